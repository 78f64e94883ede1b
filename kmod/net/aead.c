// SPDX-License-Identifier: GPL-2.0
#include "aead.h"

#if PAXOS_CAN_ENCRYPT
#include <crypto/algapi.h>
#include <crypto/chacha20poly1305.h>
#include <crypto/poly1305.h>

/*
 * ChaCha20-Poly1305 (RFC 8439, 2.8) of a datagram, in place. The first PAXOS_WIRE_CLEAR
 * bytes are associated data and begin with the nonce. The tag follows the last byte.
 *
 * chacha20poly1305_encrypt() makes the block for Poly1305's key on its own, without SIMD.
 * For a vote or a small value, that costs more than all other blocks together. So short
 * messages take all their blocks from one call of the same library. The result is identical.
 */
#define STREAM_SIZE	(4 * CHACHA_BLOCK_SIZE)
#define SHORT_MAX	(PAXOS_WIRE_CLEAR + STREAM_SIZE - CHACHA_BLOCK_SIZE)

static_assert(PAXOS_WIRE_CLEAR == POLY1305_BLOCK_SIZE, "associated data needs no padding");

struct stream {
	u8 poly1305_key[CHACHA_BLOCK_SIZE];	/* block 0, of which half is used */
	u8 text[STREAM_SIZE - CHACHA_BLOCK_SIZE];
};

static void aead_stream(struct stream *stream, const u8 *key, const u8 *datagram, size_t len)
{
	static const u8 zeros[STREAM_SIZE];
	u32 words[CHACHA_KEY_SIZE / sizeof(u32)];
	u8 iv[CHACHA_IV_SIZE] = {};
	struct chacha_state state;

	memcpy(words, key, sizeof(words));
	le32_to_cpu_array(words, ARRAY_SIZE(words));
	memcpy(iv + sizeof(iv) - sizeof(__le64), datagram, sizeof(__le64));
	chacha_init(&state, words, iv);
	chacha20_crypt(&state, (u8 *)stream, zeros,
		       CHACHA_BLOCK_SIZE + round_up(len - PAXOS_WIRE_CLEAR, CHACHA_BLOCK_SIZE));
	memzero_explicit(words, sizeof(words));
	memzero_explicit(&state, sizeof(state));
}

static void aead_tag(u8 *tag, const struct stream *stream, const u8 *datagram, size_t len)
{
	/* Up to a block of padding, and the lengths. */
	const __le64 end[] = {
		0, 0, cpu_to_le64(PAXOS_WIRE_CLEAR), cpu_to_le64(len - PAXOS_WIRE_CLEAR),
	};
	const size_t tail = POLY1305_BLOCK_SIZE + -len % POLY1305_BLOCK_SIZE;
	struct poly1305_desc_ctx poly1305;

	poly1305_init(&poly1305, stream->poly1305_key);
	poly1305_update(&poly1305, datagram, len);
	poly1305_update(&poly1305, (const u8 *)end + sizeof(end) - tail, tail);
	poly1305_final(&poly1305, tag);
}

void paxos_aead_encrypt(const u8 *key, u8 *datagram, size_t len)
{
	u8 *text = datagram + PAXOS_WIRE_CLEAR;
	struct stream stream;

	if (len > SHORT_MAX) {
		chacha20poly1305_encrypt(text, text, len - PAXOS_WIRE_CLEAR, datagram,
					 PAXOS_WIRE_CLEAR, get_unaligned_le64(datagram), key);
		return;
	}
	aead_stream(&stream, key, datagram, len);
	crypto_xor(text, stream.text, len - PAXOS_WIRE_CLEAR);
	aead_tag(datagram + len, &stream, datagram, len);
	memzero_explicit(&stream, sizeof(stream));
}

/* Returns false, and changes nothing, unless the tag is valid. */
bool paxos_aead_decrypt(const u8 *key, u8 *datagram, size_t len)
{
	u8 *text = datagram + PAXOS_WIRE_CLEAR, tag[POLY1305_DIGEST_SIZE];
	struct stream stream;
	bool valid;

	if (len > SHORT_MAX)
		return chacha20poly1305_decrypt(text, text, len - PAXOS_WIRE_CLEAR + sizeof(tag),
						datagram, PAXOS_WIRE_CLEAR,
						get_unaligned_le64(datagram), key);
	aead_stream(&stream, key, datagram, len);
	aead_tag(tag, &stream, datagram, len);
	valid = !crypto_memneq(tag, datagram + len, sizeof(tag));
	if (likely(valid))
		crypto_xor(text, stream.text, len - PAXOS_WIRE_CLEAR);
	memzero_explicit(&stream, sizeof(stream));
	memzero_explicit(tag, sizeof(tag));
	return valid;
}
#endif
