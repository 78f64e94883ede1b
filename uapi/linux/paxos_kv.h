/* SPDX-License-Identifier: GPL-2.0 WITH Linux-syscall-note */
/*
 * Generic netlink family "paxos_kv": a replicated store of keys on top of a
 * group of the family "paxos".
 *
 * uapi/paxos_kv.yaml has the same definitions for programs; a test checks that
 * both agree with the kernel's policies. Integers are in host order. "admin"
 * means CAP_NET_ADMIN in the user namespace that owns the network namespace, on a
 * socket that is not narrowed. "scope" means that, or a scope that covers the
 * request: see PAXOS_KV_CMD_NARROW. Otherwise the error is -EPERM.
 * Every refusal carries an extack message and, if a single attribute is to
 * blame, points at it.
 *
 * Commands with PAXOS_KV_A_TIMEOUT may answer late. With NLM_F_ACK, the ACK or an
 * error comes last, after the answer.
 * linux/paxos.h says what -ENOBUFS means.
 *
 * Each change has a revision of its own, which is higher than all before. It is the
 * change's slot in the group's log, plus what batches have added so far. BARRIER and INFO
 * give that as PAXOS_KV_A_LEAD: u64, unless it is 0. Every command names
 * PAXOS_KV_A_GROUP: u32. The first command makes this host hold the store: it
 * applies the log from the first slot on or, if the log no longer begins there,
 * from a snapshot on. -ENOENT: no such group; -ESTALE: there is no such
 * snapshot either; -EBADMSG: this member's log differs from the others';
 * -EPROTO: the store has entries of a later version; -EDQUOT: the store is
 * larger than allowed outside the initial user namespace; -ESHUTDOWN: the group
 * is being deleted; -ENOMEM.
 *
 * Commands that change the store have the group choose an entry, and take
 * PAXOS_KV_A_TIMEOUT: u32, ms. Their answer has
 *
 *	PAXOS_KV_A_OUTCOME: u8, enum paxos_nl_outcome. If the entry was chosen:
 *	PAXOS_KV_A_REVISION: u64
 *	PAXOS_KV_A_STATUS: u8, enum paxos_kv_status; unless OK, nothing changed
 *	PAXOS_KV_A_SUCCEEDED: u8, 1: the compares of a transaction held
 *	PAXOS_KV_A_HELD: binary, if nested transactions were reached: a bit for
 *		each, in order, the lowest of the first byte first: its compares held
 *	PAXOS_KV_A_FAILED: u32, if a compare after a REQUIRE failed: its position
 *		in its section, from 0
 *	PAXOS_KV_A_DELETED: u64, how many keys were deleted
 *	PAXOS_KV_A_LEASE: u64, the lease that was granted, kept or revoked
 *	PAXOS_KV_A_PAIR, repeated, each nested: what the gets found
 *	PAXOS_KV_A_MORE: u8, 1: they found more than fits
 *
 * -EAGAIN: too many requests are under way; -ENOLINK: there is no leader or no
 * quorum, or this host is not a member; -EUNATCH: there is no agent; -EMSGSIZE:
 * a value is over PAXOS_KV_VALUE_MAX, or the transaction, with 16 bytes for each
 * item and 32 for itself, is over PAXOS_KV_TXN_MAX;
 * -E2BIG: a section has more than PAXOS_KV_ITEMS_MAX
 * items, or more than PAXOS_KV_NESTS_MAX nested transactions.
 *
 * A value is large if it has more than PAXOS_KV_SMALL_MAX bytes with its key.
 * TXN, GET and WATCH take PAXOS_KV_A_LARGE: u8, 1: a pair may have, instead of its
 * value, PAXOS_KV_A_PAIR_SIZE: u32, the value's length, and PAXOS_KV_A_PAIR_SUB:
 * u32, for PAXOS_KV_CMD_VALUE. Without it, a GET or WATCH that meets a large value
 * fails with -EMSGSIZE, and a TXN takes effect, but its outcome is UNKNOWN.
 * Modules that know these attributes, and OLDEST, have PAXOS_KV_CMD_VALUE.
 *
 * A key is long if it has more than PAXOS_KV_KEY_MAX bytes; it may have
 * PAXOS_KV_LONG_KEY_MAX. TXN, GET, WATCH and LEASES take PAXOS_KV_A_LONG: u8, 1: the
 * caller has room for such keys. Without it, a command that would show one fails as
 * for a large value, and a TXN that names one with -ERANGE; counts and deletions of
 * ranges still include them. A TXN cannot put one where paxos_keys_short() of
 * linux/paxos_keys.h says so (-ENAMETOOLONG).
 *
 * TXN takes PAXOS_KV_A_BULK: u8, 1: its limits are
 * PAXOS_KV_BULK_MAX and PAXOS_KV_BULK_ITEMS_MAX. Modules that know LONG, BULK and
 * INITIAL say so in their family's CTRL_ATTR_MAXATTR, which is 0 in older ones.
 *
 * Some places among the requests under way are reserved, and so is
 * room above the store's limit. TXN, GRANT, KEEP, REVOKE, BARRIER and
 * WATCH may use them with PAXOS_KV_A_RESERVE: u8, enum paxos_kv_reserve. Never
 * set it on behalf of a client. A KEEP has some reserved places without it; fewer
 * if the lease's id was chosen. Modules that know the attribute answer INFO with
 * PAXOS_KV_A_FULL.
 *
 * PAXOS_KV_CMD_TXN (scope): a transaction: PAXOS_KV_A_ITEM, repeated, each
 *	nested. If all compares (section IF) hold, the operations of section
 *	THEN are done, else those of section ELSE, one after the other, all in
 *	one revision:
 *
 *	PAXOS_KV_A_ITEM_SECTION: u8, enum paxos_kv_section, in ascending order
 *	PAXOS_KV_A_ITEM_TARGET: u8, enum paxos_kv_target, of a compare
 *	PAXOS_KV_A_ITEM_WHAT: u8, enum paxos_kv_relation in a compare, else
 *		enum paxos_kv_operation
 *	PAXOS_KV_A_ITEM_KEY: binary, at least 1 byte; a prefix may be empty
 *	PAXOS_KV_A_ITEM_VALUE: binary; of a range: the first key after it
 *		(default: it has no end)
 *	PAXOS_KV_A_ITEM_NUMBER: u64, to compare with; or the lease of a PUT; or
 *		how many keys GET_PREFIX finds at most
 *
 *	-EPERM: a prefix or range to delete starts before a gateway's keys, and
 *	includes them: see linux/paxos_keys.h. This host's replica decides.
 *
 *	An attribute holds less than 64 KiB. PAXOS_KV_A_DATA: binary, repeated,
 *	right after an item, continues that item's value. The transaction is one
 *	message however large it is, so raise the socket's SO_SNDBUF for it.
 *
 *	Transactions nest: NEST, as many compares as its
 *	NUMBER says, operations, and END, all in the section of the NEST. The
 *	operations are done if those compares held before the whole transaction,
 *	or, after OTHERWISE, if they did not. The status is MALFORMED if NEST and
 *	END do not match. RANGE_VALUE, the other operations
 *	from PUT_VALUE on, and the NUMBER of GET work as follows:
 *
 *	GET: finds only the first NUMBER bytes of the value (0: all)
 *	PUT_VALUE: the first NUMBER bytes of the old value stay, or all of it if it
 *		is shorter, and VALUE follows them
 *	TOUCH: the key's version rises by 1, or to NUMBER (at most 2^62) if that
 *		is higher
 *	REQUIRE: NUMBER (1..511) compares follow, which see what the operations
 *		before them did. If one fails, everything since the last CHECKPOINT,
 *		or since the start of the section, is undone, and the transaction
 *		ends there: ELSE is not done. The status is OK, SUCCEEDED is 0, and
 *		FAILED names the compare. DELETED counts only what stays. What gets
 *		have found stays in the answer, but PAXOS_KV_CMD_VALUE cannot read a
 *		value that was undone. Any other status than OK undoes everything
 *	NUMBERED: KEY is a counter. In the key of the next item that has one, other
 *		than NUMBERED and NOTIFY, the ten bytes before the last NUMBER bytes
 *		become the counter's current version (0 if it does not exist), modulo
 *		10^10, in decimal with leading zeros. That item must be about a single
 *		key, and no NEST, OTHERWISE or END may come before it. It may be the
 *		first compare of a REQUIRE
 *	NOTIFY: comes right before a PUT with a lease. If the end of that lease
 *		deletes the key of the PUT, then KEY is put right after that, in the
 *		same revision, with an empty value and no lease, even if the store is
 *		full. So its version counts such keys. PUT_VALUE and TOUCH keep the
 *		notification; PUT and PUT_LEASE drop it. Pairs do not show it. Each
 *		version with one counts 768 bytes more, plus twice the length of KEY
 *	ROOM: the status is NO_SPACE unless NUMBER (at most 2^62) more bytes fit.
 *		If history is compacted automatically, it counts as free
 *
 *	The status is MALFORMED if REQUIRE, NUMBERED or NOTIFY lacks the items that
 *	it needs.
 *
 *	A transaction may have one operation on a queue. See
 *	linux/paxos_keys.h for the keys, and for the terms in NUMBER:
 *
 *	CLAIM: KEY is queue/NAME/, and VALUE 8 bytes that tell this claimant from
 *		others. Claims the first free item under a new lease, whose id is the
 *		revision, and finds the item; PAIR_VERSION is its number of deliveries.
 *		Items that have had their attempts become dead letters instead. If
 *		there is no item, or after 64 of those, PAXOS_KV_A_LEASE is 0
 *	ACK: KEY is a claim, whose mod revision the transaction should compare with
 *		the token. Deletes the item's keys, and ends the lease from CLAIM
 *	RELEASE: the same, but the item returns to its position, at once or after a
 *		delay, or becomes a dead letter. A dead letter returns with no deliveries
 *
 * PAXOS_KV_CMD_TXNS (scope): a batch of independent transactions, which share a slot and
 *	a TIMEOUT. It is like TXN, but PAXOS_KV_A_NEXT: u8, 1, begins the items of another
 *	transaction. Each has its own revision, status and outcome, in a message whose
 *	sequence number is the command's plus its position, from 0. These messages share
 *	datagrams of up to 64 KiB, and an ACK follows the last. One that would have to wait
 *	for a compaction is NOT_CHOSEN. An error is about the whole batch. In both cases,
 *	send the transactions one by one.
 *
 *	-EMSGSIZE: there are more than PAXOS_KV_TXNS_MAX, or their keys and values, with 10
 *	bytes for each and 16 for each item, are over PAXOS_KV_TXNS_SIZE; -EINVAL: there is an
 *	operation on a queue; -EOPNOTSUPP: the feature level is below 7; -EBUSY: this host
 *	cannot tell whether a lease may be used
 *
 * PAXOS_KV_CMD_GRANT (scope): PAXOS_KV_A_TTL: u64, ms: begin a lease. If it is
 *	not kept for that long it ends, and its keys are deleted.
 *	PAXOS_KV_A_LEASE: the id that it is to have, with PAXOS_KV_LEASE_CHOSEN;
 *	the status is EXISTS if there is such a lease. Otherwise the id is the
 *	revision
 *
 * PAXOS_KV_CMD_COMPACT (scope): forget the history up to PAXOS_KV_A_REVISION,
 *	which can still be read. A watch can begin there, too
 * PAXOS_KV_CMD_KEEP (scope): the time of PAXOS_KV_A_LEASE begins again. A keep
 *	usually makes no revision, and waits neither for a disk nor for long work on
 *	earlier entries. Its PAXOS_KV_A_REVISION is the last one that this host has applied
 * PAXOS_KV_CMD_REVOKE (scope): PAXOS_KV_A_LEASE ends now
 * PAXOS_KV_CMD_LIMIT (admin): PAXOS_KV_A_LIMIT: u64, how many bytes the store
 *	may have. -EPERM: more than 64 MiB, outside the initial user namespace;
 *	-EFBIG: it is raised above both 64 MiB and what this host's RAM can hold.
 *	PAXOS_KV_A_INITIAL: u8, 1: only if the limit has never been set, not even
 *	to its default. Otherwise the status is EXISTS,
 *	or the error -EEXIST. It is also -EEXIST if this host cannot tell, because
 *	its store came from a snapshot. Send BARRIER first
 *
 * PAXOS_KV_CMD_HISTORY (admin): how much history is kept; what is older is
 *	compacted. PAXOS_KV_A_HISTORY: u64, revisions, or PAXOS_KV_A_PERIOD:
 *	u64, ms; without either, all of it is kept. The default is
 *	PAXOS_KV_HISTORY_AUTO: the oldest history is compacted when the store
 *	nears its limit, and a change that needs the room waits for that
 *
 * PAXOS_KV_CMD_BARRIER (scope): answers, within PAXOS_KV_A_TIMEOUT, with a
 *	PAXOS_KV_A_REVISION that has everything that was chosen before the
 *	command. A GET of that revision is linearizable. Costs a round trip to a
 *	quorum.
 *
 * PAXOS_KV_CMD_GET (scope): dumps the keys that begin with PAXOS_KV_A_KEY:
 *	binary (default: all), one PAXOS_KV_A_PAIR in each message; with
 *	PAXOS_KV_A_EXACT: u8, 1: that key alone. PAXOS_KV_A_REVISION: as the
 *	keys were then (default: now, as far as this host knows);
 *	PAXOS_KV_A_COUNT: u64, at most this many; PAXOS_KV_A_AFTER: binary, only
 *	keys after this one, for example to go on after the last one. All
 *	messages are of one revision.
 *	-ESTALE: that revision was compacted; -ERANGE: it does not exist yet;
 *	-EINVAL: PAXOS_KV_A_AFTER does not begin with PAXOS_KV_A_KEY, or is
 *	given with EXACT; -EAGAIN: a long read could not keep up with writes.
 *
 *	Without NLM_F_DUMP, one message has as much as it can:
 *	PAXOS_KV_A_REVISION, of which all of it is; PAXOS_KV_A_PAIR, repeated;
 *	and PAXOS_KV_A_MORE: u8, 1: there is more after the last one. If it takes
 *	long, later commands may be answered first. Then there are also
 *	PAXOS_KV_A_TIMEOUT: u32, ms: first wait until this host has all that was
 *		chosen before, as BARRIER does, with its errors;
 *	PAXOS_KV_A_END: binary: the keys from PAXOS_KV_A_KEY on that are below
 *		this one, instead of a prefix. If it is empty, there is no end;
 *	PAXOS_KV_A_SHOW: u8, enum paxos_kv_show;
 *	PAXOS_KV_A_TOTAL: u8, 1: the answer has PAXOS_KV_A_COUNT: how many such
 *		keys there are, even if it has room for fewer;
 *	PAXOS_KV_A_OLDEST: u8, 1: of these keys, only the one that was created
 *		first, or the first in order if several were. TOTAL still counts
 *		all of them. Not with EXACT;
 *	PAXOS_KV_A_UNLESS: binary, with OLDEST and a prefix: pass over a key if
 *		another exists that has this in place of the prefix;
 *	PAXOS_KV_A_NEWEST: u64, like OLDEST, and not with it: only the key that was
 *		created last before this revision (0: at any time);
 *	PAXOS_KV_A_QUEUE: u8, 1, for the prefix queue/NAME/, without OLDEST, NEWEST,
 *		END, AFTER, SHOW and TOTAL: the pair is the place of the oldest item.
 *		COUNT is the number of items, PAXOS_KV_A_CLAIMED: u64 and
 *		PAXOS_KV_A_DELAYED: u64 are among them, and the dead letters,
 *		PAXOS_KV_A_DEAD: u64, are not. The modules of 1.6 lack NEWEST and QUEUE
 *
 *	PAXOS_KV_A_PAIR_KEY: binary, PAXOS_KV_A_PAIR_VALUE: binary,
 *	PAXOS_KV_A_PAIR_CREATE: u64, PAXOS_KV_A_PAIR_MOD: u64, the revisions in
 *	which the key was created and last changed;
 *	PAXOS_KV_A_PAIR_VERSION: u64, 0: a deletion;
 *	PAXOS_KV_A_PAIR_LEASE: u64;
 *	PAXOS_KV_A_PAIR_OPERATION: u32, the operation of a transaction that
 *		found it
 *
 * PAXOS_KV_CMD_VALUE (scope): a part of the value of a pair. Give its PAIR_MOD as
 *	PAXOS_KV_A_REVISION, its PAIR_SUB as PAXOS_KV_A_SUB. The answer comes
 *	at once, and has PAXOS_KV_A_DATA: as much as fits from PAXOS_KV_A_OFFSET:
 *	u32 (default: 0) on. -ESTALE: the value was replaced and compacted since;
 *	-ERANGE: that revision does not exist yet; -EINVAL: the value is shorter
 *
 * PAXOS_KV_CMD_WATCH (scope): what happened to keys, which are named as for
 *	GET, from PAXOS_KV_A_REVISION on (default: from now on, which a quorum
 *	is asked for). PAXOS_KV_A_SUB: u32, the place within that revision to
 *	begin at (default: 0). Answers as soon as something has happened, or
 *	after PAXOS_KV_A_TIMEOUT (at most a minute), with PAXOS_KV_A_PAIR,
 *	repeated, and with the REVISION and SUB to ask for next, so that nothing
 *	is missed. If that REVISION is 0, no quorum has said yet where "now" is.
 *	With a TIMEOUT of 1 it does not wait for something to happen. Looking through
 *	much history may outlast any TIMEOUT, and later commands may be answered first.
 *	PAXOS_KV_A_BEFORE: u8, 1: each pair also has PAXOS_KV_A_PAIR_BEFORE,
 *	the pair as it was before that revision, unless there was none, or it was
 *	compacted, or, without PAXOS_KV_A_LARGE, it is large or both are larger than
 *	48 KiB. If it has a size instead of its value, the event has a PAIR_SUB.
 *	PAXOS_KV_A_WORKER: u8, 1, for the prefix queue/NAME/: while it waits, it misses
 *	events. Each item that becomes free ends one such watch on each host.
 *	-ESTALE: some of it was compacted; -EAGAIN: too many watches wait (16384).
 *
 * PAXOS_KV_CMD_INFO (scope): PAXOS_KV_A_REVISION, the last one applied here;
 *	PAXOS_KV_A_COMPACTED: u64; PAXOS_KV_A_USED: u64, bytes, of
 *	PAXOS_KV_A_LIMIT; PAXOS_KV_A_SUCCEEDED: u8, 1: this member leads;
 *	PAXOS_KV_A_HISTORY or PAXOS_KV_A_PERIOD, if history is limited by them;
 *	PAXOS_KV_A_LIVE: u64, bytes without history, only with
 *	PAXOS_KV_HISTORY_AUTO: then this, not USED, says how full the store is;
 *	PAXOS_KV_A_FULL: u8, 1: a change from any host was refused for lack of
 *	space, and still would be. A TXN without items resets it on all hosts
 *
 * PAXOS_KV_CMD_LEASES (scope): dumps the leases: PAXOS_KV_A_LEASE,
 *	PAXOS_KV_A_TTL, and PAXOS_KV_A_RENEWED: u64, the revision in which the
 *	lease was last granted or kept in the log: by a new leader, but by few
 *	keeps. Without NLM_F_DUMP, it answers for
 *	PAXOS_KV_A_LEASE alone, also with PAXOS_KV_A_REMAINING: u64, ms, as far as
 *	this host knows, and if PAXOS_KV_A_SHOW is KEYS, with PAXOS_KV_A_PAIR,
 *	repeated, and PAXOS_KV_A_MORE. -EKEYEXPIRED: there is no such lease
 *
 * The next four commands are about the lease of this host, which the kernel keeps
 * by itself, whatever becomes of the program that asked for it. The first three
 * also need CAP_SYS_BOOT, and a network namespace of the initial user namespace;
 * otherwise: -EPERM. kmod/include/linux/paxos_fence.h says what follows when.
 *
 * PAXOS_KV_CMD_FENCE_KEEP (admin): keep PAXOS_KV_A_LEASE, which was just granted,
 *	as this host's; without it, keep none any more, and leave the lease to
 *	end. -EEXIST: the host has another lease; -EKEYEXPIRED: there is no such
 *	lease; -EINVAL: its time is not 1 s to 10 min, or does not fit the
 *	watchdog; -EBUSY: the host is armed or has a watchdog.
 *	PAXOS_KV_A_TTL: the kernel has the group change the lease's time to this
 *	one, also while the host is armed; FENCE_GET shows a longer time when the
 *	group has agreed on it, and a shorter one as soon as the host keeps to it.
 *	-EUSERS: a kernel subsystem relies on the lease
 *
 * PAXOS_KV_CMD_FENCE_ARM (admin): PAXOS_KV_A_ARMED: u8, 1: if the host's lease is
 *	lost, the kernel restarts the host at once. Meanwhile the group cannot be
 *	deleted. -ENOKEY: the host has no lease; -EKEYEXPIRED: it was lost;
 *	-EAGAIN: it was not kept lately, or not yet; -EUSERS, for 0: the kernel
 *	holds a fenced lock, such as a volume's, or is taking one. If no program
 *	could write now, 0 also tries to delete the lease's key in dlm/fence/.
 *	PAXOS_KV_A_WAITS: u8, alone or with ARMED; arming without it resets it.
 *	1: an armed host that cannot keep its lease goes on trying, and its
 *	watchdog is fed. It is restarted only when it learns that the lease has
 *	ended, so first tell the others that time proves nothing. -EUSERS: a
 *	kernel subsystem relies on the restart; one that joins later overrides the
 *	setting. Going back to 0 fails as arming does
 *
 * PAXOS_KV_CMD_FENCE_WATCHDOG (admin): the kernel feeds PAXOS_KV_A_WATCHDOG: u32,
 *	a file descriptor of /dev/watchdogN, from now on. PAXOS_KV_A_TIMEOUT is
 *	the longest time from a feed to the reset. If the host is armed, it is fed
 *	only while the lease is kept. The caller should close its descriptor.
 *	Without PAXOS_KV_A_WATCHDOG, the answer has a new descriptor, and the
 *	caller must feed the watchdog or stop it. -ERANGE: the time-out does not
 *	fit the lease; -EEXIST: there is a watchdog already; -ENOENT: there is
 *	none; -ENOKEY; -EBUSY: the host is armed; or an error of the driver.
 *	To change the time-out, also while the host is armed, send the new one
 *	without PAXOS_KV_A_WATCHDOG: the kernel goes on feeding, and the answer has
 *	a descriptor. Set the time-out at once, and give that descriptor back with
 *	the one that the driver took. -EAGAIN: the lease was not kept lately.
 *	If the group is deleted, the kernel goes on feeding, and the watchdog can
 *	still be taken or borrowed under that group's id. Once the group is back,
 *	FENCE_GET shows it again, with a lost lease whose id is 0
 *
 * PAXOS_KV_CMD_FENCE_GET (admin): PAXOS_KV_A_GROUP, and if the host has a lease:
 *	PAXOS_KV_A_LEASE; PAXOS_KV_A_TTL; PAXOS_KV_A_AGE: u64, ms since the last
 *	keep that succeeded was sent; PAXOS_KV_A_REMAINING: u64, ms until the
 *	lease is lost, 0: it is; PAXOS_KV_A_ARMED; and PAXOS_KV_A_TIMEOUT of the
 *	watchdog, if there is one. Modules that know PAXOS_KV_A_WAITS answer with
 *	it; with PAXOS_KV_A_PERIOD: u64, ms between keeps; and with
 *	PAXOS_KV_A_TOOK: u64, ms that the last keep took. They also know
 *	FENCE_KEEP with a time, and how to change a watchdog's time-out.
 *	PAXOS_KV_A_UNFED: u8, 1: the watchdog's driver refused the last feed
 *
 * A scope is one group, some key prefixes, and its own leases. A socket has one if it
 * was narrowed, or if its user has grants. A prefix is PAXOS_KV_A_PREFIX, repeated,
 * each nested:
 *
 *	PAXOS_KV_A_PREFIX_KEY: binary, at most PAXOS_KV_KEY_MAX bytes
 *	PAXOS_KV_A_PREFIX_WRITE: u8, 1: its keys may be changed, and not only read.
 *		-EINVAL: that would include keys below dlm/
 *	PAXOS_KV_A_PREFIX_EXACT: u8, 1: only this key
 *
 * Every key that a request names must be in the scope, even in a branch that is not
 * taken, and a range must lie within one prefix. A scope that may write nothing has
 * no GRANT, KEEP or REVOKE, and if it is narrowed no TXN. No scope has PAXOS_KV_RESERVE_ALL.
 *
 * A lease is a scope's own if that scope was granted it through this host, or may
 * write its oldest key; but never if the lease has a key in dlm/fence/. To the scope,
 * other leases do not exist: NO_LEASE, or -EKEYEXPIRED. If this host learns only
 * meanwhile that a lease is the scope's, the outcome is NOT_CHOSEN: send it again.
 * LEASES shows only the keys that the scope may read.
 *
 * PAXOS_KV_CMD_NARROW (scope): bind this socket to PAXOS_KV_A_GROUP, which need not
 *	exist yet, to at most PAXOS_KV_PREFIXES_MAX prefixes, and to PAXOS_KV_A_RIGHTS:
 *	u32, a sum of PAXOS_KV_RIGHT_*. From then on, whoever holds it needs no
 *	capability, and gains nothing from one, also in the family "paxos". It receives no
 *	more notifications. Requests that were accepted before are still answered.
 *	The first narrowing needs "admin". Later ones can only take away: -EPERM. -EBUSY:
 *	the socket has a filter. If the module is unloaded, the socket stays useless: all
 *	its commands then fail with -EBADFD
 *
 * PAXOS_KV_CMD_ACCESS_SET (admin): replace the grants of the group on this host by at
 *	most PAXOS_KV_GRANTS_MAX prefixes. Each also has either PAXOS_KV_A_PREFIX_UID:
 *	u32, or PAXOS_KV_A_PREFIX_GID: u32; and if it is writable,
 *	PAXOS_KV_A_PREFIX_QUOTA: u64, how many bytes its current keys may take, as in
 *	PAXOS_KV_A_LIVE. Grants last until the group is deleted or the module unloaded.
 *
 *	The scope of a socket that is neither privileged nor narrowed has the prefixes
 *	that apply both to its opener and to the sender: by effective uid, effective or
 *	supplementary gid, or CAP_NET_ADMIN. It has no rights and no BULK, and its
 *	time-outs for changes are at least a second. A change of the grants ends its
 *	waiting watches as if their time were over, and its waiting reads with -EAGAIN.
 *	Beyond the limits of a user, requests with a TIMEOUT wait for their turn, so their
 *	errors may come late; a change of the grants ends them with -EAGAIN. The error
 *	is -EAGAIN for other requests, watches and sockets, and -ENOSPC for leases and
 *	stored bytes
 *
 * PAXOS_KV_CMD_ACCESS_GET (admin): dumps the grants, one PAXOS_KV_A_PREFIX in each
 *	message
 *
 * PAXOS_KV_CMD_USAGE (admin): who uses most on this host. PAXOS_KV_A_USAGE, nested, at
 *	most once for each kind:
 *
 *	PAXOS_KV_A_USAGE_KIND: u8, enum paxos_kv_usage_kind
 *	PAXOS_KV_A_USAGE_UID or PAXOS_KV_A_USAGE_GID: u32; neither for QUOTA, or
 *		if the limit is that of all users together
 *	PAXOS_KV_A_USAGE_NAME: binary, for WRITER and QUOTA: the name of the process
 *		that first used the socket. A process can choose any name
 *	PAXOS_KV_A_USAGE_KEY: binary, for GRANT and QUOTA: the prefix, cut to
 *		PAXOS_KV_USAGE_KEY_MAX bytes
 *	PAXOS_KV_A_USAGE_USED, PAXOS_KV_A_USAGE_LIMIT: u64; a WRITER's limit is 0
 *	PAXOS_KV_A_USAGE_REFUSED: u8, 1: this GRANT's quota refused a write in the
 *		last 30 s, and so ranks as full
 *
 * PAXOS_KV_CMD_QUOTA (scope): announce that the sender itself limits the keys with the
 *	prefix PAXOS_KV_A_KEY to PAXOS_KV_A_LIMIT bytes. This only affects USAGE, and lasts
 *	until the socket announces another, is narrowed or is closed. A scope needs
 *	PAXOS_KV_RIGHT_RESERVE. -ENAMETOOLONG: the prefix is over PAXOS_KV_USAGE_KEY_MAX;
 *	-EBUSY: 8 other sockets have announced one. PAXOS_KV_A_USED, optional: what the
 *	keys take by the sender's count. Without it, or with 0, the store's count is used
 *
 * PAXOS_KV_CMD_LEND (scope): narrow this socket, for good, to the grants that its opener
 *	has at the time of each later command, in any group. The sender's ids and
 *	capabilities no longer count, and the opener's limits apply. This outlasts a reload
 *	of the module. -EPERM: the opener has CAP_NET_ADMIN or no grant in PAXOS_KV_A_GROUP,
 *	or the sender's credentials are not the very same; -EBUSY: the socket has a filter
 */
#ifndef _UAPI_LINUX_PAXOS_KV_H
#define _UAPI_LINUX_PAXOS_KV_H

#define PAXOS_KV_GENL_NAME	"paxos_kv"
#define PAXOS_KV_GENL_VERSION	1

#define PAXOS_KV_KEY_MAX	1024
#define PAXOS_KV_SMALL_MAX	32768
#define PAXOS_KV_VALUE_MAX	1572864	/* 1.5 MiB */
#define PAXOS_KV_TXN_MAX	1638400	/* 64 KiB more */
#define PAXOS_KV_ITEMS_MAX	32767	/* in a section */
#define PAXOS_KV_LONG_KEY_MAX	4352	/* 4 KiB and a prefix; with PAXOS_KV_A_LONG */
#define PAXOS_KV_BULK_MAX	8388608	/* of a transaction with PAXOS_KV_A_BULK */
#define PAXOS_KV_BULK_ITEMS_MAX	262143	/* in one of its sections */
#define PAXOS_KV_TXNS_MAX	32	/* in a batch */
#define PAXOS_KV_TXNS_SIZE	1000	/* of a batch, so that it overtakes bulk data */
#define PAXOS_KV_NESTS_MAX	256	/* bits of PAXOS_KV_A_HELD */
/*
 * This flag is in the ids of leases that were chosen with GRANT, and only there:
 * so they never meet the ids that are revisions.
 */
#define PAXOS_KV_LEASE_CHOSEN	0x8000000000000000ULL
/* Values of PAXOS_KV_A_HISTORY. Modules before 1.4 keep all history for both. */
#define PAXOS_KV_HISTORY_ALL	0x7fffffffffffffffULL
#define PAXOS_KV_HISTORY_AUTO	0x7ffffffffffffffeULL
#define PAXOS_KV_PREFIXES_MAX	32	/* of a narrowed socket */
#define PAXOS_KV_GRANTS_MAX	512	/* prefixes, of all users and groups */
/* COMPACT, and the TXN without items. Both affect the whole store. */
#define PAXOS_KV_RIGHT_COMPACT	1
/* PAXOS_KV_RESERVE_PLACES and PAXOS_KV_RESERVE_HALF; and PAXOS_KV_CMD_QUOTA */
#define PAXOS_KV_RIGHT_RESERVE	2
/* Leases with chosen ids. While one has no key, all scopes with this right own it. */
#define PAXOS_KV_RIGHT_CHOSEN	4
/* Attach keys to a lease if the scope may read one of its 16 oldest keys. */
#define PAXOS_KV_RIGHT_ATTACH	8
#define PAXOS_KV_RIGHTS_ALL	15
#define PAXOS_KV_USAGE_KEY_MAX	128

enum paxos_kv_usage_kind {
	PAXOS_KV_USAGE_WRITER,	/* the busiest sender of changes: per second, an estimate */
	PAXOS_KV_USAGE_GRANT,	/* the grant that is closest to its quota: bytes */
	PAXOS_KV_USAGE_LEASES,	/* the user with grants who has the most leases */
	PAXOS_KV_USAGE_QUOTA,	/* the fullest quota from PAXOS_KV_CMD_QUOTA: bytes */
	/* Of a user with grants, or of all together: whichever is closest to its limit. */
	PAXOS_KV_USAGE_SOCKETS,
	PAXOS_KV_USAGE_WATCHES,
	PAXOS_KV_USAGE_USERS,	/* that have a socket or a request */
	PAXOS_KV_USAGE_REQUESTS,	/* under way, like the next two */
	PAXOS_KV_USAGE_KEEPS,
	PAXOS_KV_USAGE_BYTES,
};

enum paxos_kv_status {
	PAXOS_KV_STATUS_OK,
	PAXOS_KV_STATUS_FOREIGN,
	PAXOS_KV_STATUS_MALFORMED,
	PAXOS_KV_STATUS_NO_SPACE,	/* the store's limit is reached */
	PAXOS_KV_STATUS_NO_LEASE,	/* it never existed, or has ended */
	PAXOS_KV_STATUS_RENEWED,	/* the lease was kept meanwhile */
	PAXOS_KV_STATUS_COMPACTED,	/* that far, or further, already */
	PAXOS_KV_STATUS_FUTURE,		/* that revision does not exist yet */
	PAXOS_KV_STATUS_EXISTS,		/* a lease with that id, or a limit */
	PAXOS_KV_STATUS_NO_KEY,		/* for PUT_VALUE, PUT_LEASE or TOUCH */
	PAXOS_KV_STATUS_TOO_LARGE,	/* PUT_VALUE would pass PAXOS_KV_VALUE_MAX */
};

enum paxos_kv_section {
	PAXOS_KV_SECTION_IF,
	PAXOS_KV_SECTION_THEN,
	PAXOS_KV_SECTION_ELSE,
};

/*
 * A key that does not exist has 0 for each number, and no value: no compare of
 * its value holds. A compare of a range must hold for every key there; if there is
 * none, it is that of a key that does not exist. The VALUE of RANGE_VALUE is the end
 * of the range, of NUMBER bytes, followed by the value to compare with.
 */
enum paxos_kv_target {
	PAXOS_KV_TARGET_UNSPEC,
	PAXOS_KV_TARGET_VERSION,
	PAXOS_KV_TARGET_CREATE,
	PAXOS_KV_TARGET_MOD,
	PAXOS_KV_TARGET_LEASE,
	PAXOS_KV_TARGET_VALUE,
	PAXOS_KV_TARGET_RANGE_VERSION,
	PAXOS_KV_TARGET_RANGE_CREATE,
	PAXOS_KV_TARGET_RANGE_MOD,
	PAXOS_KV_TARGET_RANGE_LEASE,
	PAXOS_KV_TARGET_RANGE_VALUE,
};

enum paxos_kv_relation {
	PAXOS_KV_RELATION_UNSPEC,
	PAXOS_KV_RELATION_EQUAL,
	PAXOS_KV_RELATION_NOT_EQUAL,
	PAXOS_KV_RELATION_LESS,
	PAXOS_KV_RELATION_GREATER,
};

/*
 * PUT_VALUE puts a key that exists and keeps its lease, PUT_LEASE keeps its value,
 * and TOUCH keeps both. READABLE refuses the transaction as COMPACTED or FUTURE
 * unless revision NUMBER can be read. It has no key, nor have NEST, OTHERWISE, END,
 * REQUIRE, CHECKPOINT and ROOM. See PAXOS_KV_CMD_TXN for the rest.
 */
enum paxos_kv_operation {
	PAXOS_KV_OPERATION_UNSPEC,
	PAXOS_KV_OPERATION_PUT,
	PAXOS_KV_OPERATION_DELETE,
	PAXOS_KV_OPERATION_DELETE_PREFIX,
	PAXOS_KV_OPERATION_GET,
	PAXOS_KV_OPERATION_GET_PREFIX,
	PAXOS_KV_OPERATION_DELETE_RANGE,
	PAXOS_KV_OPERATION_GET_RANGE,
	PAXOS_KV_OPERATION_PUT_VALUE,
	PAXOS_KV_OPERATION_PUT_LEASE,
	PAXOS_KV_OPERATION_TOUCH,
	PAXOS_KV_OPERATION_NEST,
	PAXOS_KV_OPERATION_OTHERWISE,
	PAXOS_KV_OPERATION_END,
	PAXOS_KV_OPERATION_READABLE,
	PAXOS_KV_OPERATION_REQUIRE,
	PAXOS_KV_OPERATION_CHECKPOINT,
	PAXOS_KV_OPERATION_NUMBERED,
	PAXOS_KV_OPERATION_NOTIFY,
	PAXOS_KV_OPERATION_ROOM,
	PAXOS_KV_OPERATION_CLAIM,
	PAXOS_KV_OPERATION_ACK,
	PAXOS_KV_OPERATION_RELEASE,
};

enum paxos_kv_show {
	PAXOS_KV_SHOW_PAIRS,
	PAXOS_KV_SHOW_KEYS,	/* values are empty */
	PAXOS_KV_SHOW_NONE,	/* only the COUNT */
};

enum paxos_kv_reserve {
	PAXOS_KV_RESERVE_NONE,
	PAXOS_KV_RESERVE_PLACES,	/* most of the places, and no room */
	PAXOS_KV_RESERVE_HALF,		/* those places, and half of the room */
	PAXOS_KV_RESERVE_ALL,		/* for fencing and recovery */
};

enum paxos_kv_attr {
	PAXOS_KV_A_UNSPEC,
	PAXOS_KV_A_PAD,
	PAXOS_KV_A_GROUP,
	PAXOS_KV_A_TIMEOUT,
	PAXOS_KV_A_OUTCOME,
	PAXOS_KV_A_STATUS,
	PAXOS_KV_A_REVISION,
	PAXOS_KV_A_SUB,
	PAXOS_KV_A_SUCCEEDED,
	PAXOS_KV_A_DELETED,
	PAXOS_KV_A_LEASE,
	PAXOS_KV_A_TTL,
	PAXOS_KV_A_RENEWED,
	PAXOS_KV_A_LIMIT,
	PAXOS_KV_A_USED,
	PAXOS_KV_A_COMPACTED,
	PAXOS_KV_A_KEY,
	PAXOS_KV_A_EXACT,
	PAXOS_KV_A_COUNT,
	PAXOS_KV_A_ITEM,
	PAXOS_KV_A_PAIR,
	PAXOS_KV_A_MORE,
	PAXOS_KV_A_HISTORY,
	PAXOS_KV_A_PERIOD,
	PAXOS_KV_A_AFTER,
	PAXOS_KV_A_ARMED,
	PAXOS_KV_A_AGE,
	PAXOS_KV_A_REMAINING,
	PAXOS_KV_A_WATCHDOG,
	PAXOS_KV_A_END,
	PAXOS_KV_A_SHOW,
	PAXOS_KV_A_TOTAL,
	PAXOS_KV_A_BEFORE,
	PAXOS_KV_A_LIVE,
	PAXOS_KV_A_FULL,
	PAXOS_KV_A_RESERVE,
	PAXOS_KV_A_WAITS,
	PAXOS_KV_A_TOOK,
	PAXOS_KV_A_DATA,
	PAXOS_KV_A_LARGE,
	PAXOS_KV_A_OFFSET,
	PAXOS_KV_A_OLDEST,
	PAXOS_KV_A_UNLESS,
	PAXOS_KV_A_HELD,
	PAXOS_KV_A_FAILED,
	PAXOS_KV_A_LONG,
	PAXOS_KV_A_BULK,
	PAXOS_KV_A_INITIAL,
	PAXOS_KV_A_PREFIX,
	PAXOS_KV_A_RIGHTS,
	PAXOS_KV_A_USAGE,
	PAXOS_KV_A_WORKER,
	PAXOS_KV_A_UNFED,
	PAXOS_KV_A_NEWEST,
	PAXOS_KV_A_QUEUE,
	PAXOS_KV_A_CLAIMED,
	PAXOS_KV_A_DELAYED,
	PAXOS_KV_A_DEAD,
	PAXOS_KV_A_NEXT,
	PAXOS_KV_A_LEAD,
	__PAXOS_KV_A_MAX
};

#define PAXOS_KV_A_MAX (__PAXOS_KV_A_MAX - 1)

enum paxos_kv_item_attr {
	PAXOS_KV_A_ITEM_UNSPEC,
	PAXOS_KV_A_ITEM_PAD,
	PAXOS_KV_A_ITEM_SECTION,
	PAXOS_KV_A_ITEM_TARGET,
	PAXOS_KV_A_ITEM_WHAT,
	PAXOS_KV_A_ITEM_KEY,
	PAXOS_KV_A_ITEM_VALUE,
	PAXOS_KV_A_ITEM_NUMBER,
	__PAXOS_KV_A_ITEM_MAX
};

#define PAXOS_KV_A_ITEM_MAX (__PAXOS_KV_A_ITEM_MAX - 1)

enum paxos_kv_pair_attr {
	PAXOS_KV_A_PAIR_UNSPEC,
	PAXOS_KV_A_PAIR_PAD,
	PAXOS_KV_A_PAIR_KEY,
	PAXOS_KV_A_PAIR_VALUE,
	PAXOS_KV_A_PAIR_CREATE,
	PAXOS_KV_A_PAIR_MOD,
	PAXOS_KV_A_PAIR_VERSION,
	PAXOS_KV_A_PAIR_LEASE,
	PAXOS_KV_A_PAIR_OPERATION,
	PAXOS_KV_A_PAIR_BEFORE,
	PAXOS_KV_A_PAIR_SIZE,
	PAXOS_KV_A_PAIR_SUB,
	__PAXOS_KV_A_PAIR_MAX
};

#define PAXOS_KV_A_PAIR_MAX (__PAXOS_KV_A_PAIR_MAX - 1)

enum paxos_kv_prefix_attr {
	PAXOS_KV_A_PREFIX_UNSPEC,
	PAXOS_KV_A_PREFIX_PAD,
	PAXOS_KV_A_PREFIX_KEY,
	PAXOS_KV_A_PREFIX_WRITE,
	PAXOS_KV_A_PREFIX_EXACT,
	PAXOS_KV_A_PREFIX_UID,
	PAXOS_KV_A_PREFIX_GID,
	PAXOS_KV_A_PREFIX_QUOTA,
	__PAXOS_KV_A_PREFIX_MAX
};

#define PAXOS_KV_A_PREFIX_MAX (__PAXOS_KV_A_PREFIX_MAX - 1)

enum paxos_kv_usage_attr {
	PAXOS_KV_A_USAGE_UNSPEC,
	PAXOS_KV_A_USAGE_PAD,
	PAXOS_KV_A_USAGE_KIND,
	PAXOS_KV_A_USAGE_UID,
	PAXOS_KV_A_USAGE_GID,
	PAXOS_KV_A_USAGE_NAME,
	PAXOS_KV_A_USAGE_KEY,
	PAXOS_KV_A_USAGE_USED,
	PAXOS_KV_A_USAGE_LIMIT,
	PAXOS_KV_A_USAGE_REFUSED,
	__PAXOS_KV_A_USAGE_MAX
};

#define PAXOS_KV_A_USAGE_MAX (__PAXOS_KV_A_USAGE_MAX - 1)

enum paxos_kv_cmd {
	PAXOS_KV_CMD_UNSPEC,
	PAXOS_KV_CMD_TXN,
	PAXOS_KV_CMD_GRANT,
	PAXOS_KV_CMD_KEEP,
	PAXOS_KV_CMD_REVOKE,
	PAXOS_KV_CMD_COMPACT,
	PAXOS_KV_CMD_LIMIT,
	PAXOS_KV_CMD_BARRIER,
	PAXOS_KV_CMD_GET,
	PAXOS_KV_CMD_WATCH,
	PAXOS_KV_CMD_INFO,
	PAXOS_KV_CMD_LEASES,
	PAXOS_KV_CMD_HISTORY,
	PAXOS_KV_CMD_FENCE_KEEP,
	PAXOS_KV_CMD_FENCE_ARM,
	PAXOS_KV_CMD_FENCE_WATCHDOG,
	PAXOS_KV_CMD_FENCE_GET,
	PAXOS_KV_CMD_VALUE,
	PAXOS_KV_CMD_NARROW,
	PAXOS_KV_CMD_ACCESS_SET,
	PAXOS_KV_CMD_ACCESS_GET,
	PAXOS_KV_CMD_USAGE,
	PAXOS_KV_CMD_QUOTA,
	PAXOS_KV_CMD_LEND,
	PAXOS_KV_CMD_TXNS,
	__PAXOS_KV_CMD_MAX
};

#define PAXOS_KV_CMD_MAX (__PAXOS_KV_CMD_MAX - 1)

#endif
