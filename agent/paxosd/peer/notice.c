// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <string.h>
#include "peer/notice.h"
#include "peer/route.h"

#define FRESH_NS	3000000000ULL
#define CLEAR_SIZE	offsetof(struct notice, nonce)
#define SECRET_AT	offsetof(struct notice, kind)
#define SECRET_SIZE	(offsetof(struct notice, tag) - SECRET_AT)

static void (*receiver)(struct notice *notice, const union address *from);
/* Added to the clock, so that no other process has made this one's stamps. */
static uint64_t offset;

void notice_listen(void (*receive)(struct notice *notice, const union address *from))
{
	randombytes_buf(&offset, sizeof(offset));
	receiver = receive;
}

bool notice_receive(const void *bytes, size_t size, const union address *from)
{
	struct notice notice;

	if (!receiver || size != sizeof(notice) || *(const uint8_t *)bytes != NOTICE_VERSION)
		return false;
	memcpy(&notice, bytes, size);
	receiver(&notice, from);
	return true;
}

static void notice_add_key(struct notice_keys *keys, const struct notice *notice,
			   const uint8_t key[PAXOS_KEY_SIZE])
{
	uint8_t *derived = keys->key[keys->n];
	unsigned int i = 0;

	crypto_generichash_blake2b_salt_personal(derived, DERIVED_KEY_SIZE, notice->successor,
						 PAXOS_CLUSTER_SIZE, key, PAXOS_KEY_SIZE,
						 notice->former, (const uint8_t *)"paxos successor");
	while (sodium_memcmp(keys->key[i], derived, DERIVED_KEY_SIZE))
		i++;
	keys->n += i == keys->n;
}

void notice_derive(struct notice_keys *keys, const struct notice *notice)
{
	pthread_mutex_lock(&process.key_lock);
	notice_add_key(keys, notice, process.config.key);
	if (process.config.two_keys)
		notice_add_key(keys, notice, process.config.other_key);
	pthread_mutex_unlock(&process.key_lock);
}

bool notice_open(struct notice *notice, struct notice_keys *keys)
{
	const struct notice sealed = *notice;
	const uint8_t *from = (const uint8_t *)&sealed;
	uint8_t *to = (uint8_t *)notice + SECRET_AT;
	unsigned int i;

	for (i = 0; i < keys->n; i++) {
		if (crypto_aead_xchacha20poly1305_ietf_decrypt(to, NULL, NULL, from + SECRET_AT,
							       sizeof(sealed) - SECRET_AT, from,
							       CLEAR_SIZE, sealed.nonce, keys->key[i]))
			continue;
		memmove(keys->key[0], keys->key[i], DERIVED_KEY_SIZE);
		keys->n = 1;
		return true;
	}
	return false;
}

bool notice_is_fresh(const struct notice *notice)
{
	return offset + agent_now() - le64toh(notice->echo) < FRESH_NS;
}

bool notice_is_recent(uint64_t heard)
{
	return heard && agent_now() - heard < FRESH_NS + 3000000ULL * atomic_load(&process.interval);
}

void notice_send(const struct notice *notice, enum notice_kind kind,
		 const struct notice_keys *keys, const union address *to)
{
	struct notice sealed;
	uint8_t *bytes = (uint8_t *)&sealed, nonce[sizeof(sealed.nonce)];
	unsigned int i;

	for (i = 0; i < keys->n; i++) {
		sealed = *notice;
		sealed.version = NOTICE_VERSION;
		sealed.kind = kind;
		sealed.echo = notice->stamp;
		sealed.stamp = htole64(offset + agent_now());
		randombytes_buf(sealed.nonce, sizeof(sealed.nonce));
		/* As in heartbeat_encrypt(): random bytes repeat after a revert to a snapshot. */
		crypto_generichash(nonce, sizeof(nonce), bytes, offsetof(struct notice, tag),
				   keys->key[i], DERIVED_KEY_SIZE);
		memcpy(sealed.nonce, nonce, sizeof(nonce));
		crypto_aead_xchacha20poly1305_ietf_encrypt(bytes + SECRET_AT, NULL, bytes + SECRET_AT,
							   SECRET_SIZE, bytes, CLEAR_SIZE, NULL,
							   sealed.nonce, keys->key[i]);
		/* Most of these go to hosts that are off. */
		route_send(0, LINK_FIRST, to, bytes, sizeof(sealed));
	}
}
