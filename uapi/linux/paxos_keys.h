/* SPDX-License-Identifier: GPL-2.0 WITH Linux-syscall-note */
#ifndef _UAPI_LINUX_PAXOS_KEYS_H
#define _UAPI_LINUX_PAXOS_KEYS_H

/*
 * Locks, elections, queues and services are keys in the store of the family
 * "paxos_kv". paxos_kv.ko and paxosctl use the same keys, so their users can
 * share a lock or a queue:
 *
 *	lock/NAME/xLEASE	somebody who wants the lock alone
 *	lock/NAME/sLEASE	somebody who wants to share it
 *	elect/NAME/xLEASE	a candidate; the value is for others to read
 *	service/NAME/ID		the value is the address
 *	queue/NAME/order/ID	an item's place
 *	queue/NAME/item/ID	the item
 *	queue/NAME/claim/ID	somebody was given the item
 *	queue/NAME/order.delay/ID	its place, while it is delayed
 *	queue/NAME/order.dead/ID	its place, if it is a dead letter
 *	queue/NAME/paxos.due/TIME/ID	the timer of a delayed item
 *
 * and so does paxos-dlm, with these keys among others:
 *
 *	dlm/fence/LEASE		the host with this lease may still write
 *	dlm/maintenance		the leases in dlm/fence/ do not expire
 *	dlm/arm/LEASE		put by the kernel to have that host armed
 *	dlm/stop/ID		this voter is shutting down; the value is its incarnation
 *	dlm/lock/NAME		a fenced lock: "lease=LEASE host=NAME since=SECONDS".
 *				It is held while that lease or its key in
 *				dlm/fence/ exists. The mod revision is the token
 *
 * The first entry of a cluster that begins with another one's data puts these:
 *
 *	dlm/history/start	"restore", "recovery" or "copy". Whatever is older than
 *				its mod revision is inherited
 *	dlm/history/inert	the same; deleted by paxosctl confirm. Until then nothing
 *				is fenced, opened, announced or started
 *	dlm/history/former/ID	a cluster that it succeeds, with the addresses of that
 *				one's agents: "1=ADDRESS:PORT 2=ADDRESS:PORT"
 *
 * Each of these belongs to a lease that is kept, except the places, items and timers of a
 * queue, and dlm/fence/, dlm/maintenance, dlm/lock/ and dlm/history/.
 *
 * The value of a place or a claim is up to three little-endian 64-bit numbers: when the
 * item was pushed, in seconds since 1970; how often it was delivered; its last claimant.
 * In the place of a dead letter, the reason may follow as text.
 *
 * A delay ends with the lease of the item's place or, if that has none, at a time in ms since
 * 1970. That time is a fourth number in the place, and has 15 digits in the timer's key. The
 * timer's value is the first three numbers. It is void unless it has the place's mod revision.
 *
 * The create revision of a key in lock/ or elect/ is its place in the queue and,
 * once nobody is ahead of it, the fencing token.
 *
 * Below these prefixes, only the keys that paxos_keys_owner() recognises are reserved.
 * Users may keep their own there, so whoever lists a prefix must skip them.
 */
#define PAXOS_KEYS_LOCK		"lock/"
#define PAXOS_KEYS_ELECT	"elect/"
#define PAXOS_KEYS_SERVICE	"service/"
#define PAXOS_KEYS_QUEUE	"queue/"
#define PAXOS_KEYS_DLM		"dlm/"
#define PAXOS_KEYS_FENCE	"dlm/fence/"
#define PAXOS_KEYS_MAINTENANCE	"dlm/maintenance"
#define PAXOS_KEYS_ARM		"dlm/arm/"
#define PAXOS_KEYS_STOP		"dlm/stop/"
#define PAXOS_KEYS_FENCED	"dlm/lock/"
#define PAXOS_KEYS_VOLUME	"dlm/lock/volume:"
#define PAXOS_KEYS_START	"dlm/history/start"
#define PAXOS_KEYS_INERT	"dlm/history/inert"
#define PAXOS_KEYS_FORMER	"dlm/history/former/"
#define PAXOS_KEYS_COPY		"copy"	/* a value of the first two */
/*
 * All keys below these are the gateways': first their own, then their clients' by default.
 * A gateway claims its prefix, whichever that is, with the key /gateways/KIND/PREFIX.
 */
#define PAXOS_KEYS_GATEWAYS	"/gateways/"
#define PAXOS_KEYS_ETCD_AUTH	"/etcd-auth/"
#define PAXOS_KEYS_ETCD_URLS	"etcd-urls/"
#define PAXOS_KEYS_ETCD		"etcd/"
#define PAXOS_KEYS_ZOOKEEPER	"zookeeper/"
#define PAXOS_KEYS_CONSUL	"consul/"

/* The fenced lock of a volume of dm-paxos is called volume:NAME. */
#define PAXOS_VOLUME_LOCK	"volume:"
#define PAXOS_VOLUME_NAME_MAX	64
#define PAXOS_VOLUME_LETTERS	\
	"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-"

#define PAXOS_KEYS_ALONE	'x'
#define PAXOS_KEYS_SHARED	's'

#define PAXOS_KEYS_ORDER	"order"
#define PAXOS_KEYS_ITEM		"item"
#define PAXOS_KEYS_CLAIM	"claim"
#define PAXOS_KEYS_DELAY	"order.delay"
#define PAXOS_KEYS_DEAD		"order.dead"
#define PAXOS_KEYS_DUE		"paxos.due"

/*
 * The terms of a claim: its time in ms, plus either ATTEMPT times the deliveries that an
 * item may have (0: any number), or DEAD to claim a dead letter. Those of a release: the
 * delay in ms, or DEAD.
 */
#define PAXOS_TERMS_MS		0xffffffffffULL
#define PAXOS_TERMS_ATTEMPT	0x10000000000ULL
#define PAXOS_TERMS_DEAD	0x100000000000000ULL
#define PAXOS_ATTEMPTS_MAX	65535

/*
 * Must the key with create revision @mine wait for the one with @other?
 * @shared: the first wants to share the lock; @kind: PAXOS_KEYS_ALONE or
 * PAXOS_KEYS_SHARED of the other.
 */
#define paxos_keys_ahead(mine, shared, other, kind)			\
	((other) < (mine) && (!(shared) || (kind) == PAXOS_KEYS_ALONE))

enum paxos_keys_of {
	PAXOS_KEYS_OF_USER,	/* not reserved */
	PAXOS_KEYS_OF_LOCK,
	PAXOS_KEYS_OF_ELECT,
	PAXOS_KEYS_OF_QUEUE,
	PAXOS_KEYS_OF_SERVICE,
	PAXOS_KEYS_OF_DLM,
};

/* In a pattern, N is a name, D a decimal number and H a hexadecimal one. */
static inline int __paxos_keys_in(char field, char c)
{
	if (field == 'N')
		return c && c != '/';
	return (c >= '0' && c <= '9') || (field == 'H' && c >= 'a' && c <= 'f');
}

static inline int __paxos_keys_match(const char *pattern, const char *key,
				     unsigned int len)
{
	unsigned int at = 0, from;

	for (; *pattern; pattern++) {
		from = at;
		if (*pattern == 'N' || *pattern == 'D' || *pattern == 'H') {
			while (at < len && __paxos_keys_in(*pattern, key[at]))
				at++;
		} else if (at < len && key[at] == *pattern) {
			at++;
		}
		if (at == from)
			return 0;
	}
	return at == len;
}

/**
 * paxos_keys_owner() - what a key of the store is reserved for
 * @key: any bytes
 * @len: of @key
 * @lease: of the key, or 0. An instance of a service may have any name, so only
 *         its lease distinguishes it from a key such as service/web/config
 *
 * Return: the owner, or PAXOS_KEYS_OF_USER if the key is not reserved.
 */
static inline enum paxos_keys_of
paxos_keys_owner(const void *key, unsigned int len, unsigned long long lease)
{
	static const struct {
		enum paxos_keys_of owner;
		const char *pattern;
	} keys[] = {
		{ PAXOS_KEYS_OF_LOCK,		"lock/N/xD" },
		{ PAXOS_KEYS_OF_LOCK,		"lock/N/sD" },
		{ PAXOS_KEYS_OF_ELECT,		"elect/N/xD" },
		{ PAXOS_KEYS_OF_QUEUE,		"queue/N/order/N" },
		{ PAXOS_KEYS_OF_QUEUE,		"queue/N/item/N" },
		{ PAXOS_KEYS_OF_QUEUE,		"queue/N/claim/N" },
		{ PAXOS_KEYS_OF_QUEUE,		"queue/N/order.delay/N" },
		{ PAXOS_KEYS_OF_QUEUE,		"queue/N/order.dead/N" },
		{ PAXOS_KEYS_OF_QUEUE,		"queue/N/paxos.due/D/N" },
		{ PAXOS_KEYS_OF_SERVICE,	"service/N/N" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/cluster/D" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/host/D" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/fence/D" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/fencer/D" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/maintenance" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/arm/D" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/stop/D" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/lock/N" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/history/N" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/history/N/H" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/volume/N" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/failover/N/N/D" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/disk/N/D" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/view/N/members" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/view/N/in/D" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/view/N/left/D" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/view/N/stopped/D" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/ls/N/plock/H" },
		{ PAXOS_KEYS_OF_DLM,		"dlm/ls/N/plocker/D" },
		{ PAXOS_KEYS_OF_USER,		"" },
	};
	unsigned int i = 0;

	while (keys[i].owner &&
	       !__paxos_keys_match(keys[i].pattern, (const char *)key, len))
		i++;
	if (keys[i].owner == PAXOS_KEYS_OF_SERVICE && !lease)
		return PAXOS_KEYS_OF_USER;
	return keys[i].owner;
}

/*
 * Does @key begin with lock/, elect/, queue/, service/ or dlm/? Such a key is never
 * long (linux/paxos_kv.h), so every build can list and watch these prefixes.
 */
static inline int paxos_keys_short(const void *key, unsigned int len)
{
	static const char *const prefixes[] = {
		PAXOS_KEYS_LOCK, PAXOS_KEYS_ELECT, PAXOS_KEYS_QUEUE,
		PAXOS_KEYS_SERVICE, PAXOS_KEYS_DLM,
	};
	unsigned int i, at = 0;

	while (at < len && ((const char *)key)[at++] != '/')
		;
	for (i = 0; i < sizeof(prefixes) / sizeof(*prefixes); i++)
		if (__paxos_keys_match(prefixes[i], (const char *)key, at))
			return 1;
	return 0;
}

/* Does any key begin both with the @len bytes of @prefix and with @other? */
static inline int paxos_keys_overlap(const void *prefix, unsigned int len,
				     const char *other)
{
	unsigned int at;

	for (at = 0; at < len && other[at]; at++)
		if (((const char *)prefix)[at] != other[at])
			return 0;
	return 1;
}

/* How long @prefix is, if @key begins with it; otherwise 0. */
static inline unsigned int __paxos_keys_after(const char *prefix, const char *key,
					      unsigned int len)
{
	unsigned int at;

	for (at = 0; prefix[at]; at++)
		if (at == len || key[at] != prefix[at])
			return 0;
	return at;
}

/* Where in @key the prefix begins that it claims for a gateway; @len if it claims none. */
static inline unsigned int paxos_keys_claimed(const void *key, unsigned int len)
{
	unsigned int at = __paxos_keys_after(PAXOS_KEYS_GATEWAYS, (const char *)key, len);

	if (!at || ((const char *)key)[len - 1] != '/')
		return len;
	while (at < len && ((const char *)key)[at++] != '/')
		;
	return at;
}

#define PAXOS_KEYS_GRANT_SIZE	38

/**
 * paxos_keys_grant() - what to grant in paxosd.conf(5), so that a user may use a key
 * @text: gets the words after the user, such as "write config/" or "lock nightly"
 * @bytes: a key or a prefix
 * @len: of @bytes
 * @write: the key is to be changed
 *
 * The text ends before a byte that a configuration file cannot hold, or that does not fit.
 *
 * Return: 0 if there is nothing to suggest, as for keys below dlm/.
 */
static inline int paxos_keys_grant(char text[PAXOS_KEYS_GRANT_SIZE], const void *bytes,
				   unsigned int len, int write)
{
	const char *key = (const char *)bytes, *what = write ? "write " : "read ";
	unsigned int service = __paxos_keys_after(PAXOS_KEYS_SERVICE, key, len);
	unsigned int name = service + __paxos_keys_after(PAXOS_KEYS_LOCK, key, len) +
			    __paxos_keys_after(PAXOS_KEYS_ELECT, key, len) +
			    __paxos_keys_after(PAXOS_KEYS_QUEUE, key, len);
	unsigned int at = write ? name : 0, from, n = 0, slash = 0;

	if (paxos_keys_overlap(key, len, PAXOS_KEYS_DLM))
		return 0;
	if (write && name)
		what = service ? "service " : "lock ";
	while (*what)
		text[n++] = *what++;
	for (from = n; at < len && n < PAXOS_KEYS_GRANT_SIZE - 2; at++) {
		if (key[at] <= ' ' || key[at] > '~' || key[at] == '#' || key[at] == '"' ||
		    key[at] == '*' || (key[at] == '/' && write && name))
			break;
		text[n++] = key[at];
		if (key[at] == '/' && n > from + 1)
			slash = n;
	}
	if (n == from)
		return 0;
	if (write && name && (at == len || key[at] != '/'))
		text[n++] = '*';
	text[slash ? slash : n] = 0;
	return 1;
}

#endif
