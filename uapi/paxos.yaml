# SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause)
#
# The generic netlink family of paxos.ko, for programs. linux/paxos.h describes it
# for people; kmod/netlink/policy.c has what the kernel checks.
#
# A dumped message may be larger than 32 KiB: give recvmsg() a buffer of 48 KiB
# (144 KiB for PULL), or ask for the size with MSG_PEEK | MSG_TRUNC first.
---
name: paxos
protocol: genetlink-legacy
uapi-header: linux/paxos.h
c-family-name: paxos-genl-name
c-version-name: paxos-genl-version
max-by-define: true
kernel-policy: split
version: 1

doc: >-
  Groups of members, one on each of several hosts, that agree on a log. Commands
  that change anything or show values need CAP_NET_ADMIN in the user namespace
  that owns the network namespace.

definitions:
  -
    type: const
    name: key-size
    value: 16
  -
    type: const
    name: cipher-key-size
    value: 32
  -
    type: const
    name: cluster-size
    value: 16
  -
    type: const
    name: nl-members-max
    value: 64
  -
    type: const
    name: nl-value-max
    value: 32768
  -
    type: const
    name: nl-groups-max
    doc: How many groups a network namespace may have.
    value: 256
  -
    type: const
    name: nl-consumers-max
    doc: How many kernel subsystems on one host may apply what a group chooses.
    value: 64
  -
    type: const
    name: nl-digests
    doc: How many digests of a consumer's state are kept.
    value: 7
  -
    type: const
    name: nl-name-max
    doc: How many bytes the name of such a subsystem may have.
    value: 15
  -
    type: const
    name: nl-build-max
    doc: How many bytes the name of a build may have.
    value: 15
  -
    type: const
    name: nl-window-min
    value: 16
  -
    type: const
    name: nl-window-max
    value: 4096
  -
    type: const
    name: nl-log-size-max
    value: 65536
  -
    type: const
    name: nl-latencies
    doc: How many buckets the attribute latency has.
    value: 24
  -
    type: const
    name: nl-mark-every
    doc: >-
      Every member keeps its checksum at each slot that is a multiple of this.
    value: 64
  -
    type: const
    name: nl-double
    doc: Stands for a record that no disk reaches. See the attribute forgot.
    value: 4611686018427387903
  -
    type: const
    name: nl-bytes-min
    value: 1048576
  -
    type: const
    name: nl-bytes-max
    value: 1073741824
  -
    type: enum
    name: durability
    enum-name: paxos-nl-durability
    name-prefix: paxos-nl-durability-
    entries:
      -
        name: sync
        doc: >-
          A reply waits until the record of what it says is on stable storage.
      -
        name: memory
        doc: Nothing is recorded. The group survives the loss of a minority.
  -
    type: enum
    name: encryption
    enum-name: paxos-nl-encryption
    name-prefix: paxos-nl-encryption-
    entries:
      -
        name: "no"
        doc: Sends plain traffic, and accepts both kinds.
      -
        name: send
        doc: Sends encrypted traffic, and accepts both kinds.
      -
        name: "yes"
        doc: Sends and accepts only encrypted traffic.
  -
    type: enum
    name: roaming
    enum-name: paxos-nl-roaming
    name-prefix: paxos-nl-roaming-
    entries:
      -
        name: interface
        doc: On the interface of the member's own address.
      -
        name: any
        doc: Wherever the routes lead.
      -
        name: "no"
        doc: Only configured addresses are used.
  -
    type: enum
    name: role
    enum-name: paxos-nl-role
    name-prefix: paxos-nl-role-
    entries: [ voter, learner, none ]
  -
    type: enum
    name: state
    enum-name: paxos-nl-state
    name-prefix: paxos-nl-state-
    entries:
      -
        name: restoring
        doc: The member takes records, and does not take part yet.
      -
        name: running
      -
        name: stopped
        doc: The member never takes part again.
  -
    type: enum
    name: phase
    enum-name: paxos-nl-phase
    name-prefix: paxos-nl-phase-
    entries: [ follower, candidate, leader ]
  -
    type: enum
    name: wait
    doc: Why nothing can be decided.
    enum-name: paxos-nl-wait
    name-prefix: paxos-nl-wait-
    entries:
      -
        name: none
      -
        name: agent
        doc: No agent is attached.
      -
        name: start
        doc: The group is not restored and started.
      -
        name: leader
        doc: No leader is known.
      -
        name: quorum
        doc: This member leads, but hears too few voters.
      -
        name: promises
        doc: This member is a candidate and waits for promises.
      -
        name: disk
        doc: The oldest record has waited for the disk for over a second.
      -
        name: behind
        doc: Others have trimmed slots that this member needs.
      -
        name: member
        doc: No configuration names this host.
      -
        name: memory
        doc: This member has voted, and lost its votes.
      -
        name: path
        doc: Values do not reach members that answer.
      -
        name: witness
        doc: Too few members have said that this one has lost no votes.
      -
        name: forgot
        doc: The disk of this member is an older copy.
      -
        name: double
        doc: Another host takes part as this member.
  -
    type: enum
    name: outcome
    enum-name: paxos-nl-outcome
    name-prefix: paxos-nl-outcome-
    entries:
      -
        name: unspec
      -
        name: chosen
      -
        name: not-chosen
        doc: The value is not chosen, and never will be.
      -
        name: unknown
        doc: The value may be chosen, or may be later.
  -
    type: enum
    name: record
    enum-name: paxos-nl-record
    name-prefix: paxos-nl-record-
    entries: [ unspec, promise, accept, commit, config, trim ]
  -
    type: enum
    name: kind
    enum-name: paxos-nl-kind
    name-prefix: paxos-nl-kind-
    entries: [ noop, data, config ]
  -
    type: enum
    name: feed
    doc: What the agent brings for a consumer.
    enum-name: paxos-nl-feed
    name-prefix: paxos-nl-feed-
    entries: [ unspec, begin, load, section, values, nothing, agrees, differs,
               reload ]
  -
    type: enum
    name: differs
    doc: >-
      Whether a consumer's state differs from other members'. held: it applies,
      but does not serve; reloads: it waits for another member's snapshot.
    enum-name: paxos-nl-differs
    name-prefix: paxos-nl-differs-
    entries: [ "no", held, reloads ]
  -
    type: enum
    name: event
    enum-name: paxos-nl-event
    name-prefix: paxos-nl-event-
    entries:
      -
        name: unspec
      -
        name: leader
        doc: "Carries ballot, leader (0: none)."
      -
        name: quorum-lost
        doc: Carries up, needed.
      -
        name: quorum-regained
        doc: Carries up, needed.
      -
        name: member-up
        doc: Carries member with its id.
      -
        name: member-down
        doc: Carries member with its id.
      -
        name: agent-attached
        doc: Carries agent.
      -
        name: agent-detached
      -
        name: stalled
        doc: Carries stalled.
      -
        name: resumed
      -
        name: behind
        doc: "Carries slot: other members have trimmed the slots below it."
      -
        name: group-deleted
      -
        name: epoch
        doc: >-
          Carries epoch, slot: that configuration is in force after that slot.
      -
        name: space
        doc: >-
          Carries space-used, space, space-first, space-goes, space-held: slots
          will be deleted that a member does not have yet.
      -
        name: diverged
        doc: >-
          Carries slot, self, member: these two members hold different logs up
          to that slot.
      -
        name: halted
        doc: >-
          Carries halted: 1: because of that, this member stops applying; 0: it
          resumes.
      -
        name: converged
        doc: No member's log differs any more.
      -
        name: forgot
        doc: Carries the member whose disk is an older copy.
      -
        name: double
        doc: Carries the member that two hosts are.

attribute-sets:
  -
    name: paxos
    name-prefix: paxos-a-
    enum-name: paxos-nl-attr
    attributes:
      -
        name: unspec
        type: unused
        value: 0
      -
        name: pad
        type: pad
      -
        name: group
        type: u32
        checks:
          min: 1
      -
        name: cluster
        type: binary
        doc: Hosts of other clusters never mix.
        checks:
          exact-len: cluster-size
      -
        name: key
        type: binary
        doc: Can be set, but is never shown.
        checks:
          exact-len: key-size
      -
        name: self
        type: u8
        doc: Id of the member that this host is.
        checks:
          min: 1
          max: 64
      -
        name: durability
        type: u8
        enum: durability
      -
        name: epoch
        type: u32
        doc: "Number of the configuration. 0: none names this host yet."
      -
        name: q1
        type: u8
        doc: Voters in a Prepare quorum; q1 + q2 exceeds the number of voters.
        checks:
          min: 1
          max: 64
      -
        name: q2
        type: u8
        doc: Voters in an Accept quorum.
        checks:
          min: 1
          max: 64
      -
        name: window
        type: u32
        doc: How many slots may be undecided, a power of two.
        checks:
          min: 16
          max: 4096
      -
        name: log-size
        type: u32
        doc: >-
          How many slots the kernel holds, a power of two, at least twice the
          window.
        checks:
          min: 32
          max: 65536
      -
        name: bytes
        type: u32
        doc: How many bytes of values the kernel holds at most.
        checks:
          min: 1048576
          max: 1073741824
      -
        name: member
        type: nest
        multi-attr: true
        nested-attributes: member
      -
        name: instance
        type: u64
        doc: A random number that identifies this group in this kernel.
      -
        name: state
        type: u8
        enum: state
      -
        name: phase
        type: u8
        enum: phase
      -
        name: wait
        type: u8
        enum: wait
      -
        name: ballot
        type: u64
        doc: >-
          The round in the high 56 bits, and the member that owns it in the
          rest.
      -
        name: promised
        type: u64
      -
        name: leader
        type: u8
        doc: "Id of a member. 0: no leader is known."
      -
        name: slot
        type: u64
      -
        name: first
        type: u64
        doc: The lowest slot that is held, or that is asked for.
      -
        name: last
        type: u64
      -
        name: commit
        type: u64
        doc: >-
          This member knows everything that was chosen in the slots up to here.
      -
        name: lsn
        type: u64
        doc: Number of a record; may stand for all records up to it.
      -
        name: durable
        type: u64
        doc: The last record on stable storage.
      -
        name: incarnation
        type: u64
        doc: Counts the lives of a member.
      -
        name: pending
        type: u32
        doc: Proposals of this member under way.
      -
        name: bytes-used
        type: u32
      -
        name: up
        type: u8
        doc: How many voters were heard recently, including this member.
      -
        name: needed
        type: u8
        doc: How many voters are needed.
      -
        name: agent
        type: u32
        doc: "Netlink port of the agent. 0: none is attached."
      -
        name: stalled
        type: u32
        doc: How many ms the oldest record has waited for the disk.
      -
        name: value
        type: binary
        doc: >-
          At most nl-value-max bytes; a longer value is refused with an errno of
          its own.
      -
        name: timeout
        type: u32
        doc: ms
        checks:
          min: 1
      -
        name: outcome
        type: u8
        enum: outcome
      -
        name: elapsed
        type: u64
        doc: ns from the command to its end.
      -
        name: kind
        type: u8
        enum: kind
      -
        name: origin
        type: u8
        doc: Id of the member that proposed the value.
      -
        name: seq
        type: u64
        doc: Counts the proposals of one life of a member.
      -
        name: counter
        type: nest
        multi-attr: true
        nested-attributes: counter
      -
        name: drop
        type: nest
        multi-attr: true
        nested-attributes: counter
      -
        name: record
        type: nest
        multi-attr: true
        nested-attributes: record
      -
        name: event
        type: u8
        enum: event
      -
        name: from
        type: u8
        doc: Id of the member whose log is being transferred.
        checks:
          min: 1
          max: 64
      -
        name: goal
        type: u64
        doc: The last slot of that log.
      -
        name: latency
        type: binary
        sub-type: u64
        doc: >-
          Number i, from 0, counts the proposals of this host that were chosen
          in less than 2^i us, and not in less than half of that. The last one
          also counts all that took longer.
        checks:
          exact-len: 192
      -
        name: space-used
        type: u64
        doc: How many bytes the agent's log takes on the disk.
      -
        name: space
        type: u64
        doc: How many bytes the agent's log may take.
      -
        name: space-first
        type: u64
        doc: The first slot that the agent's log holds.
      -
        name: space-goes
        type: u64
        doc: Slots up to here are deleted when the log is full.
      -
        name: space-held
        type: u8
        doc: Id of a member that does not have those slots yet.
        checks:
          min: 1
          max: 64
      -
        name: trimmed
        type: u64
        doc: >-
          The first slot that any other log holds, if this member lacks slots
          below it.
      -
        name: accepted
        type: u64
        doc: ns from the command until this member accepted the no-op.
      -
        name: persisted
        type: u64
        doc: ns from the command until this member's vote was on stable storage.
      -
        name: chosen
        type: u64
        doc: >-
          ns from the command until this member knew that the no-op is chosen.
      -
        name: delivered
        type: u64
        doc: ns from the command until this member also knew all slots before.
      -
        name: checksum
        type: u64
        doc: >-
          Checksum of all slots up to commit; every member has the same for the
          same slots. 0: not known.
      -
        name: mark
        type: u64
        doc: Checksum of all slots up to the last multiple of nl-mark-every.
      -
        name: diverged
        type: u64
        doc: >-
          The lowest slot at which another member is known to have a different
          checksum.
      -
        name: halted
        type: u8
        doc: >-
          This member applies nothing, because its log differs from the others'.
      -
        name: consumer
        type: nest
        multi-attr: true
        nested-attributes: consumer
      -
        name: which
        type: u32
        doc: Id of a consumer.
      -
        name: feed
        type: u8
        enum: feed
        checks:
          min: 1
          max: 8
      -
        name: snapshot
        type: u64
        doc: Slot of the newest snapshot beside the agent's log.
      -
        name: unsaved
        type: u8
        doc: The log cannot be trimmed before there is a newer snapshot.
        checks:
          max: 1
      -
        name: missing
        type: string
        doc: >-
          A subsystem whose state belongs in snapshots, but which does not have
          the group open.
        checks:
          max-len: nl-name-max
      -
        name: forgot
        type: u64
        doc: >-
          This member's disk is known to have held records up to this one, and now
          has fewer, so it never votes again. nl-double: another host takes part as
          the same member.
      -
        name: twin
        type: u32
        doc: >-
          ms since another host asked for something as this member, from the same
          address.
      -
        name: away
        type: u32
        doc: >-
          ms since this host no longer has the address on which the member listens,
          and no other from which it reaches a member.
      -
        name: level
        type: u8
        doc: >-
          The feature level on which the group has agreed: all members know it.
      -
        name: other-key
        type: binary
        doc: >-
          Another key that is accepted until "key" is set again: so a group changes
          its key while it works.
        checks:
          exact-len: key-size
      -
        name: untold
        type: u64
        doc: >-
          Bit id - 1 for each id that must not be told "durable" yet, because it
          has not said what it knows of this member's disk.
      -
        name: discreet
        type: u8
        doc: 1 tells the module of 1.6 that the agent's heartbeats obey "untold".
        checks:
          max: 1
      -
        name: removed
        type: u8
        doc: >-
          1: this host was removed from the group. With 0, a host that is not
          among the members is still joining.
      -
        name: roaming
        type: u8
        enum: roaming
        doc: Where members may change their addresses by themselves.
      -
        name: dscp
        type: u8
        checks:
          max: 63
        doc: The code point in the IP header of this member's datagrams.
      -
        name: generation
        type: u32
        doc: >-
          Of this host: the epoch that admitted it in place of an earlier one
          with its id. Absent: 0.
      -
        name: encryption
        type: u8
        enum: encryption
        doc: >-
          Whether datagrams are encrypted. Absent from answers if this kernel
          cannot encrypt.
      -
        name: cipher-key
        type: binary
        doc: The key of encrypted datagrams. It is replaced whenever "key" is.
        checks:
          exact-len: cipher-key-size
      -
        name: other-cipher-key
        type: binary
        doc: As "other-key", for encrypted datagrams.
        checks:
          exact-len: cipher-key-size
      -
        name: behind
        type: u64
        doc: >-
          This member lacks slots below this one, which the other kernels no
          longer hold. "wait" may name another reason.
      -
        name: unready
        type: u64
        doc: >-
          Bit id - 1 for each id whose disk is not known to hold the state of
          every consumer. peer-set takes it only with the epoch in force.
      -
        name: epoch-heard
        type: u32
        doc: >-
          A host that is not known here has sent this member an authentic
          datagram of this later epoch.
      -
        name: probing
        type: u64
        doc: >-
          The set of members whose Probes have arrived in the last second. One
          that is not heard gets no datagrams from here.
      -
        name: disk-error
        type: u32
        doc: >-
          The errno with which writing has failed. It outlasts the agent, until
          one gives "space-used".
      -
        name: batch
        type: u32
        doc: >-
          Allows so many bytes of records, up to 480 KiB, instead of 128 KiB.
          Half of it is used unless a transfer runs, and 64 KiB are always allowed.
  -
    name: member
    name-prefix: paxos-a-member-
    enum-name: paxos-nl-member-attr
    attributes:
      -
        name: unspec
        type: unused
        value: 0
      -
        name: pad
        type: pad
      -
        name: id
        type: u8
        checks:
          min: 1
          max: 64
      -
        name: role
        type: u8
        enum: role
      -
        name: address
        type: binary
        doc: >-
          4 or 16 bytes in network order.
          At most 16 bytes.
        checks:
          min-len: 4
      -
        name: port
        type: u16
        byte-order: big-endian
      -
        name: scope
        type: u32
        doc: Interface of a link-local address.
      -
        name: up
        type: u8
        doc: Its kernel or its agent was heard recently.
      -
        name: heard
        type: u32
        doc: ms since its kernel was heard, in answer to a probe or otherwise.
      -
        name: agent-heard
        type: u32
        doc: ms since its agent was heard.
      -
        name: rtt
        type: u32
        doc: us, smoothed round trip of the network.
      -
        name: response
        type: u32
        doc: us, smoothed time from Accept to Accepted.
      -
        name: commit
        type: u64
        doc: As the member last said.
      -
        name: durable
        type: u64
        doc: As the member last said.
      -
        name: incarnation
        type: u64
      -
        name: suspected
        type: u8
        checks:
          max: 1
        doc: Our agent suspects that its agent has failed.
      -
        name: checksum
        type: u64
        doc: Checksum of all slots up to the member's commit, as its agent says.
      -
        name: mark
        type: u64
        doc: Checksum of all slots up to the last multiple of nl-mark-every.
      -
        name: same
        type: u64
        doc: >-
          The highest slot at which it was known to have the same checksum as
          this member.
      -
        name: differs
        type: u64
        doc: >-
          The lowest slot at which its checksum has differed since. 0: none.
      -
        name: other-key
        type: u32
        doc: >-
          ms since its address last sent a datagram that was not made with this
          group's key and cluster id. Given only while the member's kernel is
          not heard, and for 5 s. A hint: anybody can forge such a datagram.
      -
        name: path
        type: u32
        doc: >-
          Bytes of the largest datagram that is known to reach it. Larger values
          travel in parts.
      -
        name: narrow
        type: u8
        doc: >-
          1: it answers small datagrams, but not one of 1232 bytes, which every
          IPv6 link carries.
      -
        name: lacks
        type: u64
        doc: As "forgot" of the group, of that member.
      -
        name: build
        type: string
        doc: The build of paxos that it runs; an empty one is 1.1 or older.
        checks:
          max-len: nl-build-max
      -
        name: level
        type: u8
        doc: The highest feature level that this build knows.
      -
        name: instance
        type: u64
        doc: Identifies the kernel that answers as this member.
      -
        name: interface
        type: u32
        doc: >-
          Traffic to it must use this interface. 0: it has no permitted route.
          Absent: any. For this member: the VRF or interface of its socket.
      -
        name: second-address
        type: binary
        doc: As given to links-set.
      -
        name: second-port
        type: u16
        byte-order: big-endian
      -
        name: second-interface
        type: u32
        doc: As "interface", for traffic to the second address.
      -
        name: link
        type: u8
        doc: >-
          The link in use: 1 between the first addresses, 2 between the second
          ones. Absent: there is only one link to it.
      -
        name: links-up
        type: u8
        doc: Bit link - 1 for each link on which it has answered within a second.
      -
        name: links-barred
        type: u8
        doc: >-
          The same for a link that is ignored: it is not known to lead to the
          same host as the link in use.
      -
        name: generation
        type: u32
        doc: >-
          The epoch that admitted its host in place of an earlier one. Absent: 0.
      -
        name: renew
        type: u8
        checks:
          max: 1
        doc: >-
          1: give this member, which must be down, a new generation as a learner.
      -
        name: other-mode
        type: u32
        doc: >-
          As "other-key", for a datagram that was plain although encryption is
          yes here, or encrypted although the group has no "cipher-key".
      -
        name: exclusive
        type: u8
        doc: With 1, reconfigure only adds, and leaves an existing member alone.
        checks:
          max: 1
  -
    name: record
    name-prefix: paxos-a-record-
    enum-name: paxos-nl-record-attr
    attributes:
      -
        name: unspec
        type: unused
        value: 0
      -
        name: pad
        type: pad
      -
        name: lsn
        type: u64
      -
        name: type
        type: u8
        enum: record
        checks:
          min: 1
          max: 5
      -
        name: slot
        type: u64
        doc: Of accept and commit.
      -
        name: ballot
        type: u64
        doc: Of promise and accept.
      -
        name: kind
        type: u8
        enum: kind
      -
        name: origin
        type: u8
        checks:
          max: 64
      -
        name: incarnation
        type: u64
      -
        name: seq
        type: u64
      -
        name: value
        type: binary
        doc: At most nl-value-max bytes.
  -
    name: counter
    name-prefix: paxos-a-counter-
    enum-name: paxos-nl-counter-attr
    attributes:
      -
        name: unspec
        type: unused
        value: 0
      -
        name: pad
        type: pad
      -
        name: name
        type: string
      -
        name: value
        type: u64
  -
    name: consumer
    name-prefix: paxos-a-consumer-
    enum-name: paxos-nl-consumer-attr
    doc: A kernel subsystem that applies what the group chooses.
    attributes:
      -
        name: unspec
        type: unused
        value: 0
      -
        name: pad
        type: pad
      -
        name: name
        type: string
        doc: At most 15 bytes.
      -
        name: applied
        type: u64
        doc: It has applied all slots up to here.
      -
        name: stalled
        type: u32
        doc: >-
          How many ms its current callback has been running, if it is over a
          second.
      -
        name: stopped
        type: u32
        doc: The errno with which it was stopped; it is told nothing more.
      -
        name: id
        type: u32
      -
        name: next
        type: u64
        doc: >-
          The next slot to apply. 0: its state is of no use until it has loaded
          a snapshot.
      -
        name: saves
        type: u8
        doc: It can save snapshots.
      -
        name: loads
        type: u8
        doc: It can load snapshots.
      -
        name: wants
        type: u8
        doc: It needs slots that this kernel no longer holds, or a reload.
      -
        name: agreed
        type: u64
        doc: The last slot at which a majority had the same digest of its state.
      -
        name: differs
        type: u8
        enum: differs
      -
        name: reloads
        type: u32
        doc: How often its state had to be replaced since it opened the group.
      -
        name: digest-version
        type: u32
      -
        name: digests
        type: binary
        doc: Pairs of u64, a slot and the digest of the state after it.

operations:
  name-prefix: paxos-cmd-
  enum-name: paxos-nl-cmd
  list:
    -
      name: group-add
      doc: >-
        Start a member of a group. It listens on its own address and port, and
        takes no part until it is started.
      value: 1
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - cluster
            - key
            - self
            - durability
            - epoch
            - q1
            - q2
            - window
            - log-size
            - bytes
            - roaming
            - dscp
            - generation
            - encryption
            - cipher-key
            - member
    -
      name: group-set
      doc: >-
        Change the key, the limit for values held, or the addresses of members
        other than self.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - key
            - other-key
            - bytes
            - roaming
            - dscp
            - encryption
            - cipher-key
            - other-cipher-key
            - member
    -
      name: group-del
      doc: |
        Delete a group. Requests under way end. With its own cluster, the group
        will be added again, and kernel subsystems wait for that.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - cluster
    -
      name: group-get
      doc: What GROUP_ADD took, except the key, and the state of the group.
      attribute-set: paxos
      do:
        request:
          attributes:
            - group
        reply: &group
          attributes:
            - group
            - cluster
            - self
            - durability
            - epoch
            - q1
            - q2
            - window
            - log-size
            - bytes
            - roaming
            - dscp
            - generation
            - encryption
            - instance
            - state
            - phase
            - wait
            - ballot
            - promised
            - leader
            - slot
            - first
            - commit
            - lsn
            - durable
            - incarnation
            - pending
            - bytes-used
            - up
            - agent
            - stalled
            - from
            - goal
            - space-used
            - space
            - space-first
            - space-goes
            - space-held
            - trimmed
            - checksum
            - mark
            - diverged
            - halted
            - untold
            - behind
            - unready
            - epoch-heard
            - probing
            - removed
            - snapshot
            - unsaved
            - missing
            - disk-error
            - member
            - consumer
      dump:
        reply: *group
    -
      name: propose
      doc: >-
        The answer comes when the proposal has ended. A no-op has no value and
        is delivered to nobody; its answer tells when it reached each stage.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - value
            - timeout
            - kind
        reply:
          attributes:
            - outcome
            - slot
            - elapsed
            - up
            - needed
            - accepted
            - persisted
            - chosen
            - delivered
    -
      name: read
      doc: >-
        A linearizable read. The answer comes when this member knows everything
        that was chosen before the command.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - timeout
        reply:
          attributes:
            - outcome
            - slot
            - elapsed
            - up
            - needed
    -
      name: log-get
      doc: >-
        One message for each chosen slot. NLM_F_DUMP_INTR means that slots were
        trimmed before they could be shown.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      dump:
        request:
          attributes:
            - group
            - first
            - last
        reply:
          attributes: &chosen
            - group
            - slot
            - ballot
            - kind
            - origin
            - incarnation
            - seq
            - value
    -
      name: campaign
      doc: Run phase 1 with a ballot higher than any seen.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
    -
      name: stats-get
      doc: >-
        Counters of a group; without a group, of datagrams that belong to none.
      attribute-set: paxos
      do:
        request:
          attributes:
            - group
        reply:
          attributes:
            - group
            - counter
            - drop
            - latency
            - encryption
    -
      name: attach
      doc: >-
        This socket is the group's agent from now on, until it is closed. What
        was restored before, if the group was not started, is forgotten.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - discreet
        reply:
          attributes:
            - instance
            - state
            - durable
            - lsn
            - durability
    -
      name: restore
      doc: Records from the disk, in the order of their lsn.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - record
    -
      name: start
      doc: All records were restored. From now on the member takes part.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - incarnation
            - lsn
            - durable
    -
      name: pull
      doc: >-
        All records up to lsn are on stable storage. The answer holds the
        records that follow, and comes when a reply waits for one of them.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - lsn
            - batch
        reply:
          attributes:
            - record
    -
      name: peer-set
      doc: What the heartbeats of other agents say.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - member
            - epoch
            - unready
    -
      name: event
      doc: Something happened to a group.
      attribute-set: paxos
      event:
        attributes:
          - group
          - event
          - ballot
          - leader
          - slot
          - up
          - needed
          - agent
          - stalled
          - member
          - epoch
          - space-used
          - space
          - space-first
          - space-goes
          - space-held
          - self
          - halted
      mcgrp: events
    -
      name: chosen
      doc: A slot was chosen. These messages come in the order of the slots.
      attribute-set: paxos
      event:
        attributes: *chosen
      mcgrp: log
    -
      name: resign
      doc: Stop leading, or stop campaigning.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
    -
      name: transfer
      doc: Hand the lead over to the voter that is named as leader.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - leader
            - timeout
    -
      name: learn
      doc: >-
        Values that are chosen, from another member's log, in the order of the
        slots, from the one after commit.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - agent
            - from
            - goal
            - feed
            - record
    -
      name: reconfigure
      doc: >-
        Have another configuration chosen. The answer comes when that has ended.
        The attribute member names the member to change, and its new role or
        address; or level is the feature level on which the group is to agree.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - timeout
            - member
            - q1
            - q2
            - level
        reply:
          attributes:
            - outcome
            - slot
            - elapsed
            - up
            - needed
            - epoch
    -
      name: checkpoint-get
      doc: >-
        A checkpoint for a trim record, which says what the slots up to commit
        leave behind.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
        reply:
          attributes:
            - slot
            - value
    -
      name: space-set
      doc: What the agent says about its log, for the status.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - agent
            - space-used
            - space
            - space-first
            - space-goes
            - space-held
            - trimmed
            - snapshot
            - unsaved
            - missing
            - disk-error
    -
      name: consumer-get
      doc: Subsystems that save snapshots of the group, or lack slots of it.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
        reply:
          attributes:
            - commit
            - consumer
    -
      name: consumer-feed
      doc: Bring a consumer what it lacks, from the agent's disk.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - agent
            - which
            - feed
            - slot
            - value
            - record
    -
      name: snapshot-begin
      doc: Have all consumers pin a view of their state at the same slot.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - agent
        reply:
          attributes:
            - slot
            - epoch
            - value
            - consumer
    -
      name: snapshot-pull
      doc: >-
        The next bytes of a consumer's state. Without a value, the state is
        complete.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - agent
            - which
        reply:
          attributes:
            - which
            - value
    -
      name: snapshot-end
      doc: The snapshot is complete, or given up.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - agent
    -
      name: links-set
      doc: >-
        Replace the second addresses of all members. Unless this member has one,
        none is used.
      attribute-set: paxos
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - member

mcast-groups:
  list:
    -
      name: events
      c-define-name: paxos-mcgrp-events
    -
      name: log
      c-define-name: paxos-mcgrp-log
      flags: [ uns-admin-perm ]
