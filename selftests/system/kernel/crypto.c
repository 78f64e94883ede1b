// SPDX-License-Identifier: GPL-2.0
/* The kernel's ciphers, from libsodium. */

#include <sodium.h>

static_assert(sizeof(struct poly1305_desc_ctx) == sizeof(crypto_onetimeauth_state));

u64 siphash(const void *bytes, size_t size, const siphash_key_t *key)
{
	u64 hash;

	crypto_shorthash((u8 *)&hash, bytes, size, (const u8 *)key);
	return hash;
}

u64 siphash_3u64(u64 a, u64 b, u64 c, const siphash_key_t *key)
{
	return siphash((u64[]){ a, b, c }, 3 * sizeof(u64), key);
}

void chacha_init(struct chacha_state *state, const u32 *key, const u8 *iv)
{
	memcpy(state->key, key, sizeof(state->key));
	memcpy(state->iv, iv, sizeof(state->iv));
}

/* Once for each state. */
void chacha20_crypt(struct chacha_state *state, u8 *to, const u8 *from, unsigned int size)
{
	crypto_stream_chacha20_xor_ic(to, from, size, state->iv + 8, get_unaligned_le64(state->iv),
				      state->key);
}

void hchacha_block(const struct chacha_state *state, u32 *out, int rounds)
{
	crypto_core_hchacha20((u8 *)out, state->iv, state->key, NULL);
}

void poly1305_init(struct poly1305_desc_ctx *state, const u8 *key)
{
	crypto_onetimeauth_init((void *)state, key);
}

void poly1305_update(struct poly1305_desc_ctx *state, const u8 *bytes, unsigned int size)
{
	crypto_onetimeauth_update((void *)state, bytes, size);
}

void poly1305_final(struct poly1305_desc_ctx *state, u8 *tag)
{
	crypto_onetimeauth_final((void *)state, tag);
}

void crypto_xor(u8 *to, const u8 *with, unsigned int size)
{
	while (size--)
		*to++ ^= *with++;
}

void chacha20poly1305_encrypt(u8 *to, const u8 *from, size_t size, const u8 *clear,
			      size_t clear_size, u64 nonce, const u8 *key)
{
	const u64 iv[] = { 0, nonce };

	crypto_aead_chacha20poly1305_ietf_encrypt(to, NULL, from, size, clear, clear_size, NULL,
						  (const u8 *)iv + 4, key);
}

/* Unlike libsodium, the kernel leaves @to alone if the tag is wrong. */
bool chacha20poly1305_decrypt(u8 *to, const u8 *from, size_t size, const u8 *clear,
			      size_t clear_size, u64 nonce, const u8 *key)
{
	const u64 iv[] = { 0, nonce };
	u8 text[size];

	if (crypto_aead_chacha20poly1305_ietf_decrypt(text, NULL, NULL, from, size, clear, clear_size,
						      (const u8 *)iv + 4, key))
		return false;
	memcpy(to, text, size - CHACHA20POLY1305_AUTHTAG_SIZE);
	return true;
}
