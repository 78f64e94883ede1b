/* SPDX-License-Identifier: GPL-2.0 WITH Linux-syscall-note */
/*
 * Generic netlink family "paxos": groups of members that agree on a log.
 *
 * uapi/paxos.yaml has the same definitions for programs; a test checks that
 * both agree with the kernel's policies. Integers are in host order unless they
 * are marked be16. "admin" means CAP_NET_ADMIN in the user namespace that owns
 * the network namespace. Every refusal carries an extack message and, if a
 * single attribute is to blame, points at it. An attribute may be given only
 * once unless it is marked "repeated".
 *
 * PROPOSE, READ, RECONFIGURE and PULL answer when there is something to say. With
 * NLM_F_ACK, the ACK or an error comes last, after the answer, as everywhere in
 * netlink. Without it, there is one answer, or an error.
 *
 * -ENOBUFS, from recvmsg() or in an ACK, means that the socket had no room for an
 * answer. That is no refusal: the outcome is unknown.
 *
 * PAXOS_CMD_GROUP_ADD (admin): start a member of a group. With durability sync
 *	the member takes no part until an agent has attached, restored its
 *	records and started it; with durability memory, until it is started.
 *
 *	PAXOS_A_GROUP: u32, 1..2^32-1
 *	PAXOS_A_CLUSTER: binary, 16 bytes: hosts of other clusters never mix
 *	PAXOS_A_KEY: binary, 16 bytes
 *	PAXOS_A_SELF: u8, id of the member that this host is
 *	PAXOS_A_DURABILITY: u8, enum paxos_nl_durability (default: sync)
 *	PAXOS_A_EPOCH: u32 (default: 1). 0: this host waits until a
 *		configuration names it. PAXOS_A_MEMBER then lists this host and
 *		the members that it may ask
 *	PAXOS_A_Q1, PAXOS_A_Q2: u8, quorums (default: majority). Refused
 *		if q1 + q2 <= n
 *	PAXOS_A_WINDOW: u32, how many slots may be undecided, a power of two
 *	PAXOS_A_LOG_SIZE: u32, how many slots the kernel holds, a power of two,
 *		>= 2 * window
 *	PAXOS_A_BYTES: u32, how many bytes of values the kernel holds at most
 *	PAXOS_A_ROAMING: u8, enum paxos_nl_roaming: where members may change
 *		their addresses by themselves (default: interface)
 *	PAXOS_A_DSCP: u8, 0..63: the code point (RFC 2474) in the IP header of
 *		the datagrams that this member sends (default: 0)
 *	PAXOS_A_CIPHER_KEY: binary, 32 bytes, the same on all members: datagrams
 *		that are encrypted with this key are accepted
 *	PAXOS_A_ENCRYPTION: u8, enum paxos_nl_encryption (default: no). Send and
 *		yes need PAXOS_A_CIPHER_KEY
 *	PAXOS_A_GENERATION: u32, which RECONFIGURE made for this host and no
 *		other (default: 0). It needs PAXOS_A_EPOCH 0, and incarnations
 *		above 2^44 + 2^28 * generation
 *	PAXOS_A_MEMBER: nested, repeated, one for each member:
 *		PAXOS_A_MEMBER_ID: u8, 1..64
 *		PAXOS_A_MEMBER_ROLE: u8, enum paxos_nl_role (default: voter)
 *		PAXOS_A_MEMBER_ADDRESS: binary, 4 or 16 bytes, network order
 *		PAXOS_A_MEMBER_PORT: be16
 *		PAXOS_A_MEMBER_SCOPE: u32, interface, for link-local IPv6
 *
 *	The member listens on its own address and port.
 *	-EEXIST: the group already exists; -ENOSPC: too many groups;
 *	-EADDRINUSE, -EADDRNOTAVAIL: from binding the socket; -EOPNOTSUPP: this
 *	kernel cannot encrypt (see STATS_GET).
 *
 * PAXOS_CMD_GROUP_SET (admin): change PAXOS_A_KEY, PAXOS_A_BYTES,
 *	PAXOS_A_ROAMING, PAXOS_A_DSCP, or the addresses and ports of members
 *	other than self, in PAXOS_A_MEMBER.
 *	PAXOS_A_OTHER_KEY: binary, 16 bytes, beside PAXOS_A_KEY: datagrams with
 *	this key are accepted as well, until PAXOS_A_KEY is set again.
 *	PAXOS_A_KEY replaces all keys. These may stand beside it:
 *	PAXOS_A_CIPHER_KEY; PAXOS_A_OTHER_CIPHER_KEY, which also needs
 *	PAXOS_A_OTHER_KEY; PAXOS_A_ENCRYPTION (default: unchanged).
 *	-ENOKEY: the group would encrypt, and PAXOS_A_CIPHER_KEY is missing.
 *
 * PAXOS_CMD_LINKS_SET (admin): PAXOS_A_GROUP, PAXOS_A_MEMBER, repeated: the
 *	second addresses of all members that have one, in PAXOS_A_MEMBER_ID,
 *	_ADDRESS and _PORT. They replace the former ones, and must not be
 *	link-local. An id need not be a member yet. Unless this member is among
 *	them, none is used. It listens on its own even before the host has it.
 *	-EADDRINUSE: from binding the socket.
 *
 * PAXOS_CMD_GROUP_DEL (admin): PAXOS_A_GROUP. Requests under way end. -EBUSY: a
 *	kernel subsystem needs the group, as for this host's lease. Optional:
 *	PAXOS_A_CLUSTER, for which the group will be added again. If that is its
 *	present one, kernel subsystems wait for the new group, and are not stopped.
 *
 * PAXOS_CMD_GROUP_GET: with PAXOS_A_GROUP, that group; as a dump, all groups of
 *	this network namespace. Answers with what GROUP_ADD took, except the
 *	keys (and PAXOS_A_ENCRYPTION if this kernel cannot encrypt), and with
 *
 *	PAXOS_A_INSTANCE: u64, random, identifies this group in this kernel
 *	PAXOS_A_STATE: u8, enum paxos_nl_state
 *	PAXOS_A_PHASE: u8, enum paxos_nl_phase
 *	PAXOS_A_WAIT: u8, enum paxos_nl_wait: why nothing can be decided
 *	PAXOS_A_BALLOT: u64, of the leader that this member follows, or its own
 *	PAXOS_A_PROMISED: u64, the ballot that this member has promised
 *	PAXOS_A_LEADER: u8, member id, 0: none known
 *	PAXOS_A_SLOT: u64, highest slot with a value
 *	PAXOS_A_FIRST: u64, lowest slot held
 *	PAXOS_A_COMMIT: u64, this member knows everything that was chosen in the
 *		slots up to here
 *	PAXOS_A_LSN: u64, last record
 *	PAXOS_A_DURABLE: u64, last record on stable storage
 *	PAXOS_A_INCARNATION: u64
 *	PAXOS_A_PENDING: u32, proposals of this member under way
 *	PAXOS_A_BYTES_USED: u32
 *	PAXOS_A_UP: u8, voters heard recently, including this member
 *	PAXOS_A_AGENT: u32, netlink port of the agent, 0: none
 *	PAXOS_A_STALLED: u32, ms that the oldest record has waited for the disk;
 *		behind a backlog, only the last two writes count
 *	PAXOS_A_FROM: u8, member whose log is being transferred (LEARN)
 *	PAXOS_A_GOAL: u64, the last slot of that log
 *	PAXOS_A_SPACE_USED, PAXOS_A_SPACE, PAXOS_A_SPACE_FIRST,
 *	PAXOS_A_SPACE_GOES, PAXOS_A_SPACE_HELD, PAXOS_A_TRIMMED,
 *	PAXOS_A_SNAPSHOT, PAXOS_A_UNSAVED, PAXOS_A_MISSING: about the agent's
 *		log, as given to SPACE_SET
 *	PAXOS_A_CHECKSUM: u64, of all slots up to COMMIT; every member has the
 *		same for the same slots. 0: not known
 *	PAXOS_A_MARK: u64, checksum of all slots up to the last multiple of
 *		PAXOS_NL_MARK_EVERY
 *	PAXOS_A_DIVERGED: u64, the lowest slot at which another member is known
 *		to have a different checksum
 *	PAXOS_A_HALTED: u8, 1: this member applies nothing because of that
 *	PAXOS_A_FORGOT: u64, this member's disk is known to have held records up
 *		to this one, and now has fewer: it is an older copy, or was
 *		initialised again. So it has lost votes, and never votes again.
 *		PAXOS_NL_DOUBLE, which no disk reaches: another host takes part
 *		as the same member
 *	PAXOS_A_UNTOLD: u64, bit id - 1 for each id that must not be told
 *		PAXOS_A_DURABLE yet: it has not said what it knows of this disk
 *	PAXOS_A_BEHIND: u64, this member lacks slots below this one, which the
 *		other kernels no longer hold. PAXOS_A_WAIT may name another reason
 *	PAXOS_A_UNREADY: u64, as set by PAXOS_CMD_PEER_SET
 *	PAXOS_A_EPOCH_HEARD: u32, a host that is not known here has sent this
 *		member an authentic datagram of this later epoch
 *	PAXOS_A_PROBING: u64, the set of members whose Probes have arrived in
 *		the last second. One that is not heard gets no datagrams from here
 *	PAXOS_A_DISK_ERROR: u32, as set by PAXOS_CMD_SPACE_SET
 *	PAXOS_A_REMOVED: u8, 1: this host was removed from the group. With 0,
 *		a host that is not among the members is still joining. If the
 *		group is stopped, too, a later generation has its id
 *	PAXOS_A_TWIN: u32, ms since another host asked for something as this
 *		member, from the same address
 *	PAXOS_A_AWAY: u32, ms since this host no longer has the address on which
 *		the member listens, and no other from which it reaches a member
 *	PAXOS_A_LEVEL: u8, the feature level on which the group has agreed: all
 *		members know it
 *	PAXOS_A_MEMBER, where the member is now, which may be another address than
 *		GROUP_ADD or a configuration gave it, with, in addition:
 *		PAXOS_A_MEMBER_UP: u8, its kernel was heard recently and the
 *			group is started there; or, if this member does not
 *			lead, its agent was heard (as PEER_SET said)
 *		PAXOS_A_MEMBER_HEARD: u32, ms since its kernel was heard, which
 *			answers probes in any state of its group
 *		PAXOS_A_MEMBER_AGENT_HEARD: u32, ms since its agent was heard
 *		PAXOS_A_MEMBER_RTT: u32, us, smoothed round trip of the network
 *		PAXOS_A_MEMBER_RESPONSE: u32, us, smoothed time from Accept to
 *			Accepted
 *		PAXOS_A_MEMBER_COMMIT: u64, as the member last said
 *		PAXOS_A_MEMBER_DURABLE: u64, as the member last said
 *		PAXOS_A_MEMBER_INCARNATION: u64
 *		PAXOS_A_MEMBER_GENERATION: u32, the epoch that admitted its host
 *			in place of an earlier one; absent: 0
 *		PAXOS_A_MEMBER_SUSPECTED: u8, our agent suspects that its agent
 *			has failed
 *		PAXOS_A_MEMBER_SAME: u64, the highest slot at which it was known
 *			to have the same checksum as this member
 *		PAXOS_A_MEMBER_DIFFERS: u64, the lowest slot at which its
 *			checksum has differed since, 0: none
 *		PAXOS_A_MEMBER_OTHER_KEY: u32, ms since its address last sent a
 *			datagram that was not made with this group's key and
 *			cluster id. Given only while the member's kernel is not
 *			heard, and for 5 s. A hint: anybody can forge such a
 *			datagram
 *		PAXOS_A_MEMBER_OTHER_MODE: u32, the same for a datagram that was
 *			plain although encryption is yes here, or encrypted
 *			although the group has no PAXOS_A_CIPHER_KEY
 *		PAXOS_A_MEMBER_PATH: u32, bytes of the largest datagram that is
 *			known to reach it. Larger values travel in parts
 *		PAXOS_A_MEMBER_NARROW: u8, 1: it answers small datagrams, but
 *			not one of 1232 bytes, which every IPv6 link carries
 *		PAXOS_A_MEMBER_LACKS: u64, as PAXOS_A_FORGOT, of that member
 *		PAXOS_A_MEMBER_BUILD: string, the build of paxos that it runs, at
 *			most 15 bytes; "": 1.1 or older
 *		PAXOS_A_MEMBER_LEVEL: u8, the highest feature level that this
 *			build knows
 *		PAXOS_A_MEMBER_INSTANCE: u64, identifies the kernel that answers
 *			as this member; all hosts show the same number
 *		PAXOS_A_MEMBER_INTERFACE: u32, traffic to it must use this
 *			interface. 0: it has no permitted route. Absent: any.
 *			For this member: the VRF or interface of its socket
 *		PAXOS_A_MEMBER_SECOND_ADDRESS: binary, as given to LINKS_SET
 *		PAXOS_A_MEMBER_SECOND_PORT: be16, the same
 *		PAXOS_A_MEMBER_SECOND_INTERFACE: u32, as _INTERFACE, for traffic
 *			to that address
 *		PAXOS_A_MEMBER_LINK: u8, the link in use: 1 between the first
 *			addresses, 2 between the second ones. Absent, like the
 *			next two: there is only one link to it
 *		PAXOS_A_MEMBER_LINKS_UP: u8, bit link - 1 for each link on which
 *			it has answered within a second
 *		PAXOS_A_MEMBER_LINKS_BARRED: u8, the same for a link that is
 *			ignored: it is not known to lead to the same host as the
 *			link in use
 *	PAXOS_A_CONSUMER: nested, repeated, one for each kernel subsystem that
 *		applies what the group chooses:
 *		PAXOS_A_CONSUMER_NAME: string, at most 15 bytes
 *		PAXOS_A_CONSUMER_APPLIED: u64, it has applied all slots up to
 *			here
 *		PAXOS_A_CONSUMER_STALLED: u32, ms that its current callback has
 *			been running, if that is over 1 s
 *		PAXOS_A_CONSUMER_STOPPED: u32, errno: why it is told nothing
 *			more
 *		and, if it has a digest of its state:
 *		PAXOS_A_CONSUMER_AGREED: u64, the last slot at which a majority
 *			was seen to have the same digest; 0: none
 *		PAXOS_A_CONSUMER_DIFFERS: u8, enum paxos_nl_differs
 *		PAXOS_A_CONSUMER_RELOADS: u32, how often its state had to be
 *			replaced since it opened the group
 *	If an attribute is absent, its value is not known.
 *
 * PAXOS_CMD_PROPOSE (admin): PAXOS_A_GROUP, PAXOS_A_VALUE, PAXOS_A_TIMEOUT
 *	(u32, ms). The answer comes when the proposal has ended:
 *	PAXOS_A_OUTCOME: u8, enum paxos_nl_outcome
 *	PAXOS_A_SLOT: u64, if chosen
 *	PAXOS_A_ELAPSED: u64, ns, from the command to the end
 *	PAXOS_A_UP, PAXOS_A_NEEDED: u8, voters heard and needed, if not chosen
 *	After an error the value was certainly not proposed: -EMSGSIZE: it is
 *	too long; -EAGAIN: too many proposals are under way; -EUNATCH: there is
 *	no agent, or the group is not started; -ENOLINK: there is no leader or
 *	no quorum, or this host is not a member; -ENOMEM: there is no memory, or
 *	the group holds as many bytes as it may.
 *	If PAXOS_A_KIND (u8, enum paxos_nl_kind) is noop and there is no value,
 *	a no-op is proposed: it takes a slot and is delivered to nobody. Its
 *	answer also has the ns from the command until this member reached each
 *	of these stages, if it had when the proposal ended:
 *	PAXOS_A_ACCEPTED: u64, it accepted the no-op
 *	PAXOS_A_PERSISTED: u64, its vote was on stable storage
 *	PAXOS_A_CHOSEN: u64, it knew that the no-op is chosen
 *	PAXOS_A_DELIVERED: u64, it also knew all slots before
 *
 * PAXOS_CMD_READ (admin): PAXOS_A_GROUP, PAXOS_A_TIMEOUT. A linearizable read:
 *	the answer comes when this member knows everything that was chosen
 *	before the command:
 *	PAXOS_A_OUTCOME (chosen, or not-chosen if no quorum answered),
 *	PAXOS_A_SLOT: it knows all slots up to here; PAXOS_A_ELAPSED;
 *	PAXOS_A_UP, PAXOS_A_NEEDED.
 *	-EBADMSG: what this member holds may not be what was chosen; -EAGAIN,
 *	-EUNATCH, -ENOLINK, -ENOMEM as for PROPOSE.
 *
 * PAXOS_CMD_LOG_GET (admin, dump): PAXOS_A_GROUP, PAXOS_A_FIRST (default: the
 *	lowest slot held), PAXOS_A_LAST (default: no limit). One message for
 *	each chosen slot: PAXOS_A_GROUP, PAXOS_A_SLOT, PAXOS_A_BALLOT,
 *	PAXOS_A_KIND: u8, PAXOS_A_ORIGIN: u8, PAXOS_A_INCARNATION, PAXOS_A_SEQ,
 *	PAXOS_A_VALUE.
 *
 * PAXOS_CMD_CAMPAIGN (admin): PAXOS_A_GROUP. Run phase 1 with a ballot higher
 *	than any seen. Returns at once. -EALREADY: this member leads; -EPERM: it
 *	is a learner; -EOVERFLOW: there is no higher ballot.
 *
 * PAXOS_CMD_RESIGN (admin): PAXOS_A_GROUP. Stop leading, or stop campaigning.
 *	Proposals under way end under the next leader. -EALREADY: this member
 *	does neither.
 *
 * PAXOS_CMD_TRANSFER (admin): PAXOS_A_GROUP, PAXOS_A_LEADER: a voter, 1..64,
 *	PAXOS_A_TIMEOUT (u32, ms). Hand the lead over: propose nothing more
 *	until that member knows all that is chosen, then have it campaign.
 *	Returns at once. If nobody has taken over in time, this member goes on
 *	leading. -ENOLINK: this member does not lead; -EALREADY: it is the
 *	member that was named; -EINVAL: that member is not a voter.
 *
 * PAXOS_CMD_RECONFIGURE (admin): PAXOS_A_GROUP, PAXOS_A_TIMEOUT, and either
 *	PAXOS_A_LEVEL: u8, a feature level that is higher than the present one,
 *	on which the group is to agree (it cannot go back); or one
 *	PAXOS_A_MEMBER, the member to add, change or remove: its id; its new
 *	role (none: remove it); its address, port and scope if it is new, or if
 *	they change and its role does not. Only the leader accepts this command.
 *	PAXOS_A_MEMBER_EXCLUSIVE: u8, 1 only adds: an existing member is left
 *	alone, with -EALREADY if it has that address, else -EEXIST.
 *	PAXOS_A_MEMBER_RENEW: u8, 1, with the role of learner, gives a member that
 *	is down a new generation, from level 5. That is the PAXOS_A_EPOCH of the
 *	answer; give it to one host only. A former id is not renewed, but added
 *	as a learner, which gives it a new generation too.
 *	PAXOS_A_Q1, PAXOS_A_Q2 (default: majorities if both were majorities,
 *	else unchanged). Answers as PROPOSE does, and with
 *	PAXOS_A_EPOCH: u32, of the new configuration, if it is in force.
 *	-ENOLINK: this member does not lead, or has no quorum; -EINPROGRESS:
 *	another change is in flight, or the lead is being handed over;
 *	-EALREADY: nothing would change; -ENOENT: no such member; -EBUSY: the
 *	leader cannot change its own address, or the member to renew is up;
 *	-ENOTUNIQ: another member has that id or address; -EKEYREVOKED: the id
 *	belonged to a former member, and the level is below 5 or the role is
 *	voter or it is to be renewed; -EOVERFLOW: generations have run out;
 *	-EDOM: quorums of the old and the new configuration
 *	might not meet; -EHOSTDOWN: too few voters would be up; -EAGAIN: the
 *	member is too far behind to be promoted, or PAXOS_A_UNREADY forbids the
 *	change; -EPROTONOSUPPORT: a member's
 *	build does not know that level; -EINVAL; others as for PROPOSE.
 *
 * PAXOS_CMD_STATS_GET: PAXOS_A_GROUP. Answers PAXOS_A_COUNTER and
 *	PAXOS_A_DROP, each repeated and nested:
 *		PAXOS_A_COUNTER_NAME: string
 *		PAXOS_A_COUNTER_VALUE: u64
 *	PAXOS_A_LATENCY: binary, PAXOS_NL_LATENCIES u64: number i, from 0,
 *		counts the proposals of this host that were chosen in less than
 *		2^i us, and not in less than half of that; the last one also
 *		counts all that took longer. The counter "proposals-us" is the
 *		sum of their times.
 *	Without PAXOS_A_GROUP: datagrams that belong to no group, and
 *	PAXOS_A_ENCRYPTION (yes) if this kernel can encrypt.
 *
 * The agent's part (admin). One socket serves one group; closing it detaches
 * the agent.
 *
 * PAXOS_CMD_ATTACH: PAXOS_A_GROUP. -EBUSY: another agent is attached; the
 *	extack message names its port. Answers PAXOS_A_INSTANCE, PAXOS_A_STATE,
 *	PAXOS_A_DURABLE, PAXOS_A_LSN, PAXOS_A_DURABILITY.
 *	The agent's heartbeats must obey PAXOS_A_UNTOLD, or a member that answers
 *	late cannot reveal an older disk. Tell the module of 1.6 that they do, with
 *	PAXOS_A_DISCREET (u8, 1); later ones ignore that attribute.
 *	If the state is restoring, send all records with RESTORE, then START. If
 *	it is running, look whether the records on the disk are of this
 *	instance: if so, PULL from the last lsn on the disk; if not, leave the
 *	group alone.
 *
 * PAXOS_CMD_RESTORE: PAXOS_A_GROUP, PAXOS_A_RECORD, repeated, each nested:
 *		PAXOS_A_RECORD_LSN: u64
 *		PAXOS_A_RECORD_TYPE: u8, enum paxos_nl_record
 *		PAXOS_A_RECORD_SLOT: u64 (accept, commit, config, trim; promise:
 *			see START)
 *		PAXOS_A_RECORD_BALLOT: u64 (promise, accept, trim)
 *		PAXOS_A_RECORD_KIND: u8 (accept, config)
 *		PAXOS_A_RECORD_ORIGIN: u8 (accept, config)
 *		PAXOS_A_RECORD_INCARNATION: u64 (accept, config)
 *		PAXOS_A_RECORD_SEQ: u64 (accept, config)
 *		PAXOS_A_RECORD_VALUE: binary (accept, config, trim)
 *	A config record repeats what an accept and a commit before it have said:
 *	which configuration holds after its slot. An agent that throws records
 *	away must keep the last config record. A trim record stands for all
 *	records of the slots up to its own: its value is a checkpoint, its
 *	ballot the highest promise or vote among them. It may have the lsn of
 *	the last of them.
 *	-EINVAL: the records contradict each other, or the group is started;
 *	-ENOSPC: they do not fit in the group's log; -EOVERFLOW: a number is
 *	2^62 or more, which no log reaches; -ENOMEM: send the same again.
 *
 * PAXOS_CMD_START: PAXOS_A_GROUP, PAXOS_A_INCARNATION (higher than every
 *	earlier one), PAXOS_A_LSN: the last on the disk.
 *	PAXOS_A_DURABLE: u64, needed if the last promise on the disk has a slot:
 *	that minus 1. Records after this one were written before other members
 *	had said that nothing is missing on this disk. A group with durability
 *	memory can be started without an agent, too: the caller vouches that
 *	this member id has never voted.
 *	PAXOS_A_INCARNATION 0 says the opposite: this id has voted, and its
 *	votes are lost. The member then never takes part again, and its status
 *	says so. -EALREADY: the group was started before; -EOVERFLOW: as for
 *	RESTORE.
 *
 * PAXOS_CMD_PULL: PAXOS_A_GROUP, PAXOS_A_LSN: all records up to here are on
 *	stable storage. Answers with the records that follow: PAXOS_A_RECORD,
 *	repeated. If there are none yet, the answer comes when there are. A
 *	second PULL or an ATTACH replaces one that waits, which then ends with
 *	-ECANCELED if it has NLM_F_ACK.
 *	PAXOS_A_BATCH: u32, allows so many bytes of records, up to 480 KiB,
 *		instead of 128 KiB. Half of it is used unless a transfer runs,
 *		and 64 KiB are always allowed.
 *	-ERANGE: that lsn was never given out, or is lower than one that was
 *	acknowledged.
 *
 * PAXOS_CMD_LEARN: PAXOS_A_GROUP; PAXOS_A_AGENT: port of the socket that is
 *	attached: any socket may send this command, but must name that port;
 *	PAXOS_A_FROM: u8, the member whose log the values come from;
 *	PAXOS_A_GOAL: u64, the last slot of that log, for the status;
 *	PAXOS_A_RECORD, repeated, of type accept and without lsn: values that
 *	are chosen, in the order of the slots, from the one after
 *	PAXOS_A_COMMIT. A value that is already known here is compared, if it is
 *	still held. Records before a refused one are taken.
 *	-EAGAIN: no room until the disk has caught up: PULL, then send the same
 *	again; -ERANGE: not the next slot; -EEXIST: contradicts what is known to
 *	be chosen; -EUNATCH: not started; -ENOTCONN: not the agent's port.
 *	Instead, one record of type trim makes the log begin after its slot, for
 *	when nobody holds the slots below. -ENOTEMPTY: a slot was delivered here
 *	already. With PAXOS_A_FEED load, which says that the agent has a
 *	snapshot of that slot, this is no error if every consumer can load
 *	snapshots.
 *
 * PAXOS_CMD_CHECKPOINT_GET: PAXOS_A_GROUP. Answers PAXOS_A_SLOT: all slots up
 *	to here are chosen; PAXOS_A_VALUE: a checkpoint for a trim record: what
 *	those slots leave behind. -EUNATCH: not started.
 *
 * PAXOS_CMD_SPACE_SET: PAXOS_A_GROUP, PAXOS_A_AGENT as for LEARN; what the
 *	agent says about its log, for the status:
 *	PAXOS_A_SPACE_USED: u64, bytes on the disk
 *	PAXOS_A_SPACE: u64, how many bytes it may take (absent: any number)
 *	PAXOS_A_SPACE_FIRST: u64, the first slot that it holds
 *	PAXOS_A_SPACE_GOES: u64, slots up to here are deleted when it is full
 *	PAXOS_A_SPACE_HELD: u8, a member, 1..64, that lacks some of those slots
 *	If PAXOS_A_SPACE_USED is given, those of these five attributes that are
 *	left out are cleared.
 *	PAXOS_A_TRIMMED: u64, the first slot that any other log holds, if this
 *		member lacks slots below it; 0: it does not
 *	PAXOS_A_SNAPSHOT: u64, the slot of the newest snapshot beside the log
 *	PAXOS_A_UNSAVED: u8, 1: the log cannot be trimmed before there is a
 *		newer snapshot, and taking one has failed; only with
 *		PAXOS_A_SNAPSHOT
 *	PAXOS_A_MISSING: string, a subsystem whose state belongs in snapshots,
 *		but which does not have the group open; only with
 *		PAXOS_A_SNAPSHOT
 *	PAXOS_A_DISK_ERROR: u32, the errno with which writing has failed. It
 *		outlasts the agent, until one gives PAXOS_A_SPACE_USED
 *
 * PAXOS_CMD_CONSUMER_GET: PAXOS_A_GROUP. Answers PAXOS_A_COMMIT; and, for each
 *	subsystem of this kernel that has the group open and saves snapshots,
 *	has a digest or lacks slots, PAXOS_A_CONSUMER, repeated, each nested:
 *		PAXOS_A_CONSUMER_ID: u32
 *		PAXOS_A_CONSUMER_NAME: string
 *		PAXOS_A_CONSUMER_NEXT: u64, the next slot to apply; 0: its state
 *			is of no use until it has loaded a snapshot
 *		PAXOS_A_CONSUMER_SAVES: u8, 1: it can save snapshots
 *		PAXOS_A_CONSUMER_LOADS: u8, 1: it can load snapshots
 *		PAXOS_A_CONSUMER_WANTS: u8, 1: it needs slots, from NEXT on,
 *			that this kernel no longer holds, or a reload
 *		and, if it has a digest, _AGREED, _DIFFERS and _RELOADS as in
 *		GROUP_GET, and:
 *		PAXOS_A_CONSUMER_DIGEST_VERSION: u32
 *		PAXOS_A_CONSUMER_DIGESTS: PAXOS_NL_DIGESTS pairs of u64, a slot
 *			(0: none) and the digest after it: the latest, and those
 *			at the last multiples of 64, 512 and so on. The command
 *			has a new latest one taken, for the next answer
 *
 * PAXOS_CMD_CONSUMER_FEED: PAXOS_A_GROUP, PAXOS_A_AGENT as for LEARN,
 *	PAXOS_A_WHICH: u32, the id of a consumer whose WANTS is 1;
 *	PAXOS_A_FEED: u8, enum paxos_nl_feed:
 *	begin: values will follow, from the slot after PAXOS_A_SLOT on, which is
 *		below NEXT and whose checkpoint is PAXOS_A_VALUE (0 or absent:
 *		from slot 1 on);
 *	load: the consumer's section of the snapshot at PAXOS_A_SLOT, which is
 *		not below NEXT - 1, will follow, then values; PAXOS_A_VALUE as
 *		above;
 *	section: PAXOS_A_VALUE: the next bytes of the section; without it, the
 *		section is complete;
 *	values: PAXOS_A_RECORD, repeated, as for LEARN, slot by slot; either all
 *		of them are taken or none;
 *	nothing: the agent has nothing for the consumer, which is stopped.
 *	For a consumer with a digest, whatever its WANTS:
 *	agrees: it may serve; PAXOS_A_SLOT becomes its AGREED;
 *	differs: others have another digest at PAXOS_A_SLOT: it stops serving;
 *	reload: it also stops applying, until a load has succeeded.
 *	-EAGAIN: no room, or the load has not ended yet: send the same again in
 *	a moment; -EALREADY: the consumer lacks nothing any more; -ENOENT: it is
 *	gone; -ECANCELED: begin again; -ERANGE: another slot is expected;
 *	-EBUSY: an earlier load has not ended yet, and is cancelled if its
 *	section is not complete: send the same again in a moment; -EBADMSG: the
 *	checkpoint is of another log; -EOPNOTSUPP: LOADS is 0, or it has no
 *	digest; -EINVAL: no checkpoint, or no values.
 *
 * PAXOS_CMD_SNAPSHOT_BEGIN: PAXOS_A_GROUP, PAXOS_A_AGENT as for LEARN. All
 *	consumers that save snapshots pin a view of their state at the same
 *	slot. Answers PAXOS_A_SLOT: that slot; PAXOS_A_VALUE: its checkpoint;
 *	PAXOS_A_EPOCH; PAXOS_A_CONSUMER, one for each of them. The views are
 *	released when END comes, when the agent is gone, or when it has asked
 *	for nothing for 10 s.
 *	-EAGAIN: a consumer is behind; -EBUSY: another snapshot has not ended;
 *	-EUNATCH: not started, or nothing is chosen; -EBADMSG: what this member
 *	holds may not be what was chosen.
 *
 * PAXOS_CMD_SNAPSHOT_PULL: PAXOS_A_GROUP, PAXOS_A_AGENT, PAXOS_A_WHICH: one of
 *	those consumers. Answers PAXOS_A_VALUE, the next bytes of its state, up
 *	to 32 KiB; without it, the state is complete. -EAGAIN: no bytes yet;
 *	-ESRCH: the snapshot has ended; -ENOMEM: it ends now, because a part was
 *	lost; -EIO: the consumer failed.
 *
 * PAXOS_CMD_SNAPSHOT_END: PAXOS_A_GROUP, PAXOS_A_AGENT: the snapshot is
 *	complete or given up.
 *
 * PAXOS_CMD_PEER_SET: PAXOS_A_GROUP, PAXOS_A_MEMBER, repeated: what the
 *	heartbeats of other agents say: PAXOS_A_MEMBER_ID, _AGENT_HEARD,
 *	_COMMIT, _DURABLE (also what a former agent heard), _INCARNATION,
 *	_SUSPECTED, _BUILD, _LEVEL (absent: not known), _GENERATION (absent: 0;
 *	_DURABLE is ignored unless that is the member's),
 *	_CHECKSUM (u64, of all slots up to its _COMMIT) and _MARK (u64, as
 *	PAXOS_A_MARK). _ADDRESS, _PORT and _SCOPE say where to look for a member
 *	that is silent; it must answer there before the address is used.
 *	PAXOS_A_UNREADY: u64, bit id - 1 for each id whose disk is not known to
 *	hold the state of every consumer. These are not promoted, and do not
 *	count towards the quorum that must remain when a member is removed or
 *	demoted. It is ignored unless PAXOS_A_EPOCH is the epoch in force.
 *	ATTACH resets it to 0. A new id that is added as a voter is not checked.
 *
 * Multicast group "events" (anybody): PAXOS_CMD_EVENT: PAXOS_A_GROUP,
 *	PAXOS_A_EVENT: u8, enum paxos_nl_event, and what belongs to it:
 *	PAXOS_A_BALLOT, PAXOS_A_LEADER, PAXOS_A_SLOT, PAXOS_A_UP,
 *	PAXOS_A_NEEDED, PAXOS_A_MEMBER, PAXOS_A_EPOCH, PAXOS_A_SPACE_USED,
 *	PAXOS_A_SPACE, PAXOS_A_SPACE_FIRST, PAXOS_A_SPACE_GOES,
 *	PAXOS_A_SPACE_HELD, PAXOS_A_SELF, PAXOS_A_HALTED, PAXOS_A_AGENT,
 *	PAXOS_A_STALLED.
 * Multicast group "log" (admin): PAXOS_CMD_CHOSEN: as an answer of LOG_GET,
 *	in the order of the slots.
 */
#ifndef _UAPI_LINUX_PAXOS_H
#define _UAPI_LINUX_PAXOS_H

#define PAXOS_GENL_NAME		"paxos"
#define PAXOS_GENL_VERSION	1
#define PAXOS_MCGRP_EVENTS	"events"
#define PAXOS_MCGRP_LOG		"log"

#define PAXOS_KEY_SIZE		16
#define PAXOS_CIPHER_KEY_SIZE	32
#define PAXOS_CLUSTER_SIZE	16
#define PAXOS_NL_MEMBERS_MAX	64
#define PAXOS_NL_VALUE_MAX	32768
#define PAXOS_NL_GROUPS_MAX	256	/* in a network namespace */
#define PAXOS_NL_CONSUMERS_MAX	64	/* of a group on this host */
#define PAXOS_NL_DIGESTS	7	/* that are kept of a consumer */
#define PAXOS_NL_NAME_MAX	15	/* bytes of a consumer's name */
#define PAXOS_NL_BUILD_MAX	15	/* bytes of a build's name */
#define PAXOS_NL_WINDOW_MIN	16
#define PAXOS_NL_WINDOW_MAX	4096
#define PAXOS_NL_LOG_SIZE_MAX	65536
#define PAXOS_NL_LATENCIES	24
#define PAXOS_NL_MARK_EVERY	64	/* slots */
#define PAXOS_NL_DOUBLE		((1ULL << 62) - 1)	/* see PAXOS_A_FORGOT */
#define PAXOS_NL_BYTES_MIN	(1U << 20)
#define PAXOS_NL_BYTES_MAX	(1U << 30)

enum paxos_nl_cmd {
	PAXOS_CMD_UNSPEC,
	PAXOS_CMD_GROUP_ADD,
	PAXOS_CMD_GROUP_SET,
	PAXOS_CMD_GROUP_DEL,
	PAXOS_CMD_GROUP_GET,
	PAXOS_CMD_PROPOSE,
	PAXOS_CMD_READ,
	PAXOS_CMD_LOG_GET,
	PAXOS_CMD_CAMPAIGN,
	PAXOS_CMD_STATS_GET,
	PAXOS_CMD_ATTACH,
	PAXOS_CMD_RESTORE,
	PAXOS_CMD_START,
	PAXOS_CMD_PULL,
	PAXOS_CMD_PEER_SET,
	PAXOS_CMD_EVENT,
	PAXOS_CMD_CHOSEN,
	PAXOS_CMD_RESIGN,
	PAXOS_CMD_TRANSFER,
	PAXOS_CMD_LEARN,
	PAXOS_CMD_RECONFIGURE,
	PAXOS_CMD_CHECKPOINT_GET,
	PAXOS_CMD_SPACE_SET,
	PAXOS_CMD_CONSUMER_GET,
	PAXOS_CMD_CONSUMER_FEED,
	PAXOS_CMD_SNAPSHOT_BEGIN,
	PAXOS_CMD_SNAPSHOT_PULL,
	PAXOS_CMD_SNAPSHOT_END,
	PAXOS_CMD_LINKS_SET,
	__PAXOS_CMD_MAX
};
#define PAXOS_CMD_MAX (__PAXOS_CMD_MAX - 1)

enum paxos_nl_attr {
	PAXOS_A_UNSPEC,
	PAXOS_A_PAD,
	PAXOS_A_GROUP,
	PAXOS_A_CLUSTER,
	PAXOS_A_KEY,
	PAXOS_A_SELF,
	PAXOS_A_DURABILITY,
	PAXOS_A_EPOCH,
	PAXOS_A_Q1,
	PAXOS_A_Q2,
	PAXOS_A_WINDOW,
	PAXOS_A_LOG_SIZE,
	PAXOS_A_BYTES,
	PAXOS_A_MEMBER,
	PAXOS_A_INSTANCE,
	PAXOS_A_STATE,
	PAXOS_A_PHASE,
	PAXOS_A_WAIT,
	PAXOS_A_BALLOT,
	PAXOS_A_PROMISED,
	PAXOS_A_LEADER,
	PAXOS_A_SLOT,
	PAXOS_A_FIRST,
	PAXOS_A_LAST,
	PAXOS_A_COMMIT,
	PAXOS_A_LSN,
	PAXOS_A_DURABLE,
	PAXOS_A_INCARNATION,
	PAXOS_A_PENDING,
	PAXOS_A_BYTES_USED,
	PAXOS_A_UP,
	PAXOS_A_NEEDED,
	PAXOS_A_AGENT,
	PAXOS_A_STALLED,
	PAXOS_A_VALUE,
	PAXOS_A_TIMEOUT,
	PAXOS_A_OUTCOME,
	PAXOS_A_ELAPSED,
	PAXOS_A_KIND,
	PAXOS_A_ORIGIN,
	PAXOS_A_SEQ,
	PAXOS_A_COUNTER,
	PAXOS_A_DROP,
	PAXOS_A_RECORD,
	PAXOS_A_EVENT,
	PAXOS_A_FROM,
	PAXOS_A_GOAL,
	PAXOS_A_LATENCY,
	PAXOS_A_SPACE_USED,
	PAXOS_A_SPACE,
	PAXOS_A_SPACE_FIRST,
	PAXOS_A_SPACE_GOES,
	PAXOS_A_SPACE_HELD,
	PAXOS_A_TRIMMED,
	PAXOS_A_ACCEPTED,
	PAXOS_A_PERSISTED,
	PAXOS_A_CHOSEN,
	PAXOS_A_DELIVERED,
	PAXOS_A_CHECKSUM,
	PAXOS_A_MARK,
	PAXOS_A_DIVERGED,
	PAXOS_A_HALTED,
	PAXOS_A_CONSUMER,
	PAXOS_A_WHICH,
	PAXOS_A_FEED,
	PAXOS_A_SNAPSHOT,
	PAXOS_A_UNSAVED,
	PAXOS_A_MISSING,
	PAXOS_A_FORGOT,
	PAXOS_A_TWIN,
	PAXOS_A_AWAY,
	PAXOS_A_LEVEL,
	PAXOS_A_OTHER_KEY,
	PAXOS_A_UNTOLD,
	PAXOS_A_DISCREET,
	PAXOS_A_REMOVED,
	PAXOS_A_ROAMING,
	PAXOS_A_DSCP,
	PAXOS_A_GENERATION,
	PAXOS_A_ENCRYPTION,
	PAXOS_A_CIPHER_KEY,
	PAXOS_A_OTHER_CIPHER_KEY,
	PAXOS_A_BEHIND,
	PAXOS_A_UNREADY,
	PAXOS_A_EPOCH_HEARD,
	PAXOS_A_PROBING,
	PAXOS_A_DISK_ERROR,
	PAXOS_A_BATCH,
	__PAXOS_A_MAX
};
#define PAXOS_A_MAX (__PAXOS_A_MAX - 1)

enum paxos_nl_member_attr {
	PAXOS_A_MEMBER_UNSPEC,
	PAXOS_A_MEMBER_PAD,
	PAXOS_A_MEMBER_ID,
	PAXOS_A_MEMBER_ROLE,
	PAXOS_A_MEMBER_ADDRESS,
	PAXOS_A_MEMBER_PORT,
	PAXOS_A_MEMBER_SCOPE,
	PAXOS_A_MEMBER_UP,
	PAXOS_A_MEMBER_HEARD,
	PAXOS_A_MEMBER_AGENT_HEARD,
	PAXOS_A_MEMBER_RTT,
	PAXOS_A_MEMBER_RESPONSE,
	PAXOS_A_MEMBER_COMMIT,
	PAXOS_A_MEMBER_DURABLE,
	PAXOS_A_MEMBER_INCARNATION,
	PAXOS_A_MEMBER_SUSPECTED,
	PAXOS_A_MEMBER_CHECKSUM,
	PAXOS_A_MEMBER_MARK,
	PAXOS_A_MEMBER_SAME,
	PAXOS_A_MEMBER_DIFFERS,
	PAXOS_A_MEMBER_OTHER_KEY,
	PAXOS_A_MEMBER_PATH,
	PAXOS_A_MEMBER_NARROW,
	PAXOS_A_MEMBER_LACKS,
	PAXOS_A_MEMBER_BUILD,
	PAXOS_A_MEMBER_LEVEL,
	PAXOS_A_MEMBER_INSTANCE,
	PAXOS_A_MEMBER_INTERFACE,
	PAXOS_A_MEMBER_SECOND_ADDRESS,
	PAXOS_A_MEMBER_SECOND_PORT,
	PAXOS_A_MEMBER_SECOND_INTERFACE,
	PAXOS_A_MEMBER_LINK,
	PAXOS_A_MEMBER_LINKS_UP,
	PAXOS_A_MEMBER_LINKS_BARRED,
	PAXOS_A_MEMBER_GENERATION,
	PAXOS_A_MEMBER_RENEW,
	PAXOS_A_MEMBER_OTHER_MODE,
	PAXOS_A_MEMBER_EXCLUSIVE,
	__PAXOS_A_MEMBER_MAX
};
#define PAXOS_A_MEMBER_MAX (__PAXOS_A_MEMBER_MAX - 1)

enum paxos_nl_record_attr {
	PAXOS_A_RECORD_UNSPEC,
	PAXOS_A_RECORD_PAD,
	PAXOS_A_RECORD_LSN,
	PAXOS_A_RECORD_TYPE,
	PAXOS_A_RECORD_SLOT,
	PAXOS_A_RECORD_BALLOT,
	PAXOS_A_RECORD_KIND,
	PAXOS_A_RECORD_ORIGIN,
	PAXOS_A_RECORD_INCARNATION,
	PAXOS_A_RECORD_SEQ,
	PAXOS_A_RECORD_VALUE,
	__PAXOS_A_RECORD_MAX
};
#define PAXOS_A_RECORD_MAX (__PAXOS_A_RECORD_MAX - 1)

enum paxos_nl_counter_attr {
	PAXOS_A_COUNTER_UNSPEC,
	PAXOS_A_COUNTER_PAD,
	PAXOS_A_COUNTER_NAME,
	PAXOS_A_COUNTER_VALUE,
	__PAXOS_A_COUNTER_MAX
};
#define PAXOS_A_COUNTER_MAX (__PAXOS_A_COUNTER_MAX - 1)

enum paxos_nl_consumer_attr {
	PAXOS_A_CONSUMER_UNSPEC,
	PAXOS_A_CONSUMER_PAD,
	PAXOS_A_CONSUMER_NAME,
	PAXOS_A_CONSUMER_APPLIED,
	PAXOS_A_CONSUMER_STALLED,
	PAXOS_A_CONSUMER_STOPPED,
	PAXOS_A_CONSUMER_ID,
	PAXOS_A_CONSUMER_NEXT,
	PAXOS_A_CONSUMER_SAVES,
	PAXOS_A_CONSUMER_LOADS,
	PAXOS_A_CONSUMER_WANTS,
	PAXOS_A_CONSUMER_AGREED,
	PAXOS_A_CONSUMER_DIFFERS,
	PAXOS_A_CONSUMER_RELOADS,
	PAXOS_A_CONSUMER_DIGEST_VERSION,
	PAXOS_A_CONSUMER_DIGESTS,
	__PAXOS_A_CONSUMER_MAX
};
#define PAXOS_A_CONSUMER_MAX (__PAXOS_A_CONSUMER_MAX - 1)

enum paxos_nl_durability {
	PAXOS_NL_DURABILITY_SYNC,
	PAXOS_NL_DURABILITY_MEMORY,
};

enum paxos_nl_roaming {
	PAXOS_NL_ROAMING_INTERFACE,	/* on the interface of the own address */
	PAXOS_NL_ROAMING_ANY,		/* wherever the routes lead */
	PAXOS_NL_ROAMING_NO,		/* only configured addresses are used */
};

enum paxos_nl_encryption {
	PAXOS_NL_ENCRYPTION_NO,		/* sends plain traffic, and accepts both kinds */
	PAXOS_NL_ENCRYPTION_SEND,	/* sends encrypted traffic, and accepts both kinds */
	PAXOS_NL_ENCRYPTION_YES,	/* sends and accepts only encrypted traffic */
};

enum paxos_nl_role {
	PAXOS_NL_ROLE_VOTER,
	PAXOS_NL_ROLE_LEARNER,
	PAXOS_NL_ROLE_NONE,		/* not a member any more */
};

enum paxos_nl_state {
	PAXOS_NL_STATE_RESTORING,
	PAXOS_NL_STATE_RUNNING,
	PAXOS_NL_STATE_STOPPED,
};

enum paxos_nl_phase {
	PAXOS_NL_PHASE_FOLLOWER,
	PAXOS_NL_PHASE_CANDIDATE,
	PAXOS_NL_PHASE_LEADER,
};

enum paxos_nl_wait {
	PAXOS_NL_WAIT_NONE,
	PAXOS_NL_WAIT_AGENT,	/* no agent is attached */
	PAXOS_NL_WAIT_START,	/* the group is not restored and started */
	PAXOS_NL_WAIT_LEADER,	/* no leader is known */
	PAXOS_NL_WAIT_QUORUM,	/* this leader hears too few voters */
	PAXOS_NL_WAIT_PROMISES,	/* this candidate waits for promises */
	PAXOS_NL_WAIT_DISK,	/* the oldest record has waited for over 1 s */
	PAXOS_NL_WAIT_BEHIND,	/* others trimmed what this member needs */
	PAXOS_NL_WAIT_MEMBER,	/* no configuration names this host */
	PAXOS_NL_WAIT_MEMORY,	/* this member has voted, and lost its votes */
	PAXOS_NL_WAIT_PATH,	/* values do not reach members that answer */
	PAXOS_NL_WAIT_WITNESS,	/* too few have said that no votes are lost */
	PAXOS_NL_WAIT_FORGOT,	/* this disk is an older copy */
	PAXOS_NL_WAIT_DOUBLE,	/* another host takes part as this member */
};

enum paxos_nl_outcome {
	PAXOS_NL_OUTCOME_UNSPEC,
	PAXOS_NL_OUTCOME_CHOSEN,
	PAXOS_NL_OUTCOME_NOT_CHOSEN,
	PAXOS_NL_OUTCOME_UNKNOWN,
};

enum paxos_nl_record {
	PAXOS_NL_RECORD_UNSPEC,
	PAXOS_NL_RECORD_PROMISE,
	PAXOS_NL_RECORD_ACCEPT,
	PAXOS_NL_RECORD_COMMIT,
	PAXOS_NL_RECORD_CONFIG,
	PAXOS_NL_RECORD_TRIM,
};

enum paxos_nl_kind {
	PAXOS_NL_KIND_NOOP,
	PAXOS_NL_KIND_DATA,
	PAXOS_NL_KIND_CONFIG,
};

enum paxos_nl_feed {
	PAXOS_NL_FEED_UNSPEC,
	PAXOS_NL_FEED_BEGIN,
	PAXOS_NL_FEED_LOAD,
	PAXOS_NL_FEED_SECTION,
	PAXOS_NL_FEED_VALUES,
	PAXOS_NL_FEED_NOTHING,
	PAXOS_NL_FEED_AGREES,
	PAXOS_NL_FEED_DIFFERS,
	PAXOS_NL_FEED_RELOAD,
};

enum paxos_nl_differs {
	PAXOS_NL_DIFFERS_NO,
	PAXOS_NL_DIFFERS_HELD,		/* it applies, but does not serve */
	PAXOS_NL_DIFFERS_RELOADS,	/* it waits for another member's snapshot */
};

enum paxos_nl_event {
	PAXOS_NL_EVENT_UNSPEC,
	PAXOS_NL_EVENT_LEADER,		/* BALLOT, LEADER (0: none) */
	PAXOS_NL_EVENT_QUORUM_LOST,	/* UP, NEEDED */
	PAXOS_NL_EVENT_QUORUM_REGAINED,	/* UP, NEEDED */
	PAXOS_NL_EVENT_MEMBER_UP,	/* MEMBER: ID */
	PAXOS_NL_EVENT_MEMBER_DOWN,	/* MEMBER: ID */
	PAXOS_NL_EVENT_AGENT_ATTACHED,	/* AGENT */
	PAXOS_NL_EVENT_AGENT_DETACHED,
	PAXOS_NL_EVENT_STALLED,		/* STALLED */
	PAXOS_NL_EVENT_RESUMED,
	PAXOS_NL_EVENT_BEHIND,		/* SLOT */
	PAXOS_NL_EVENT_GROUP_DELETED,
	PAXOS_NL_EVENT_EPOCH,		/* EPOCH, in force after SLOT */
	PAXOS_NL_EVENT_SPACE,		/* SPACE_*: slots will be deleted */
	PAXOS_NL_EVENT_DIVERGED,	/* SLOT; SELF differs from MEMBER: ID */
	PAXOS_NL_EVENT_HALTED,		/* HALTED: stops or resumes applying */
	PAXOS_NL_EVENT_CONVERGED,	/* no member differs any more */
	PAXOS_NL_EVENT_FORGOT,		/* MEMBER: ID: its disk is an older copy */
	PAXOS_NL_EVENT_DOUBLE,		/* MEMBER: ID: two hosts are this member */
};

#endif /* _UAPI_LINUX_PAXOS_H */
