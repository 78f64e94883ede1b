// SPDX-License-Identifier: GPL-2.0
#include <crypto/chacha20poly1305.h>
#include <linux/hash.h>
#include <linux/random.h>
#include <linux/seqlock.h>
#include <linux/slab.h>
#include <linux/suspend.h>
#include <linux/timex.h>
#include "aead.h"
#include "net.h"
#include <uapi/linux/paxos.h>

/*
 * Encrypted datagrams (core/wire.h): XChaCha20-Poly1305, whose nonce is a random prefix
 * and a counter. That cipher is ChaCha20-Poly1305 under a subkey, which depends only
 * on key and prefix. Both ends keep the subkey for as long as the prefix stays.
 *
 * All members share the key, and nothing is stored. So a nonce is unique because
 * each sender draws its own prefix, and draws another whenever its memory may have
 * been copied.
 */
#define PREFIX_LIFE	(10 * HZ)

static_assert(PAXOS_CIPHER_KEY_SIZE == CHACHA20POLY1305_KEY_SIZE);
static_assert(sizeof_field(struct paxos_wire_seal, tag) == CHACHA20POLY1305_AUTHTAG_SIZE);

struct subkey {
	u8 prefix[sizeof_field(struct paxos_wire_seal, prefix)];
	u8 key[CHACHA20POLY1305_KEY_SIZE] __aligned(sizeof(u32));
};

/**
 * struct paxos_cipher - a key for encrypted datagrams
 * @key: constant
 * @own_lock: protects the next four
 * @own: for sending
 * @counter: of the last datagram
 * @era: seal_era when @own was drawn
 * @until: jiffies after which it is replaced
 * @lock: protects @heard
 * @heard: by member, that of its last authentic datagram; 0: for any other id
 */
struct paxos_cipher {
	u32 key[CHACHA_KEY_SIZE / sizeof(u32)];
	spinlock_t own_lock;	/* see above */
	struct subkey own;
	u64 counter;
	unsigned int era;
	unsigned long until;
	seqlock_t lock;
	struct subkey heard[PAXOS_MEMBERS_MAX + 1];
};

/* Rises whenever this kernel's memory may exist twice. */
static atomic_t seal_era = ATOMIC_INIT(1);
static bool seal_hibernating;

/* Compute the key for subkey->prefix: draft-irtf-cfrg-xchacha-03, 2.3. */
static void subkey_derive(struct subkey *subkey, const struct paxos_cipher *cipher)
{
	u32 *words = (u32 *)subkey->key;
	struct chacha_state state;

	if (!PAXOS_CAN_ENCRYPT)
		return;
	chacha_init(&state, cipher->key, subkey->prefix);
	hchacha_block(&state, words, 20);
	cpu_to_le32_array(words, ARRAY_SIZE(cipher->key));
	memzero_explicit(&state, sizeof(state));
}

/* @secret: PAXOS_CIPHER_KEY_SIZE bytes. Free it with kfree_sensitive(). NULL: no memory. */
struct paxos_cipher *paxos_cipher_new(const u8 *secret)
{
	struct paxos_cipher *cipher = kzalloc(sizeof(*cipher), GFP_KERNEL_ACCOUNT);
	unsigned int i;

	if (!cipher)
		return NULL;
	memcpy(cipher->key, secret, sizeof(cipher->key));
	le32_to_cpu_array(cipher->key, ARRAY_SIZE(cipher->key));
	spin_lock_init(&cipher->own_lock);
	seqlock_init(&cipher->lock);
	/* Anybody can send a prefix of zeros: its subkey must not be zeros, too. */
	subkey_derive(&cipher->heard[0], cipher);
	for (i = 1; i <= PAXOS_MEMBERS_MAX; i++)
		cipher->heard[i] = cipher->heard[0];
	return cipher;
}

/*
 * A hibernation image holds the random generator's state, too, and resuming does not reseed
 * it. So a prefix that was drawn after the image was made could be drawn again.
 */
static noinline bool seal_renew(struct paxos_cipher *cipher)
{
	unsigned int era = atomic_read_acquire(&seal_era);

	if (READ_ONCE(seal_hibernating))
		return false;
	get_random_bytes(cipher->own.prefix, sizeof(cipher->own.prefix));
	subkey_derive(&cipher->own, cipher);
	cipher->counter = 0;
	cipher->era = era;
	cipher->until = jiffies + PREFIX_LIFE;
	return true;
}

/*
 * paxos_seal - encrypt the @len bytes of @datagram, and append a struct paxos_wire_seal
 *
 * The random generator must be ready. Returns false while the host hibernates.
 */
bool paxos_seal(struct paxos_cipher *cipher, void *datagram, size_t len)
{
	struct paxos_wire_header *header = datagram;
	struct paxos_wire_seal *seal = datagram + len;
	struct subkey own;

	spin_lock(&cipher->own_lock);
	if (unlikely(cipher->era != atomic_read(&seal_era) || cipher->counter > S64_MAX ||
		     time_after(jiffies, cipher->until)) && !seal_renew(cipher)) {
		spin_unlock(&cipher->own_lock);
		return false;
	}
	/*
	 * Not every kernel is told that its virtual machine was copied. Such copies have
	 * the same prefix, but their timing differs, and so their counters part.
	 */
	cipher->counter += 1ULL + __hash_32(random_get_entropy());
	put_unaligned_le64(cipher->counter, &header->tag);
	own = cipher->own;
	spin_unlock(&cipher->own_lock);

	header->version |= PAXOS_WIRE_SEALED;
	paxos_aead_encrypt(own.key, datagram, len);
	memcpy(seal->prefix, own.prefix, sizeof(seal->prefix));
	memzero_explicit(own.key, sizeof(own.key));
	return true;
}

/*
 * paxos_unseal - decrypt the @len bytes of @datagram, which a struct paxos_wire_seal follows
 *
 * They are at least a header. Returns false, and changes nothing, unless the tag is valid.
 */
bool paxos_unseal(struct paxos_cipher *cipher, void *datagram, size_t len)
{
	struct paxos_wire_header *header = datagram;
	const struct paxos_wire_seal *seal = datagram + len;
	struct subkey *heard, subkey;
	bool known, valid;
	unsigned int seq;

	heard = &cipher->heard[header->from <= PAXOS_MEMBERS_MAX ? header->from : 0];
	do {
		seq = read_seqbegin(&cipher->lock);
		subkey = *heard;
	} while (read_seqretry(&cipher->lock, seq));
	known = !memcmp(subkey.prefix, seal->prefix, sizeof(subkey.prefix));
	if (unlikely(!known)) {
		memcpy(subkey.prefix, seal->prefix, sizeof(subkey.prefix));
		subkey_derive(&subkey, cipher);
	}
	valid = paxos_aead_decrypt(subkey.key, datagram, len);
	if (likely(valid))
		header->version &= ~PAXOS_WIRE_SEALED;
	if (unlikely(valid && !known)) {
		write_seqlock(&cipher->lock);
		*heard = subkey;
		write_sequnlock(&cipher->lock);
	}
	memzero_explicit(subkey.key, sizeof(subkey.key));
	return valid;
}

static int seal_forked(struct notifier_block *block, unsigned long action, void *unused)
{
	atomic_inc(&seal_era);
	return NOTIFY_DONE;
}

static int seal_sleeps(struct notifier_block *block, unsigned long action, void *unused)
{
	if (action == PM_HIBERNATION_PREPARE || action == PM_POST_HIBERNATION) {
		WRITE_ONCE(seal_hibernating, action == PM_HIBERNATION_PREPARE);
		atomic_inc_return_release(&seal_era);
	}
	return NOTIFY_DONE;
}

static struct notifier_block seal_fork_notifier = { .notifier_call = seal_forked };
static struct notifier_block seal_pm_notifier = { .notifier_call = seal_sleeps };

int __init paxos_seal_init(void)
{
	int err = register_pm_notifier(&seal_pm_notifier);

	if (err)
		return err;
	err = register_random_vmfork_notifier(&seal_fork_notifier);
	if (err)
		unregister_pm_notifier(&seal_pm_notifier);
	return err;
}

void paxos_seal_exit(void)
{
	unregister_random_vmfork_notifier(&seal_fork_notifier);
	unregister_pm_notifier(&seal_pm_notifier);
}
