# SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause)
#
# The generic netlink family of paxos_kv.ko, for programs. linux/paxos_kv.h
# describes it for people; kmod/kv/netlink/netlink.c has what the kernel checks.
#
# A message may be larger than 32 KiB: give recvmsg() a buffer of 64 KiB.
---
name: paxos_kv
protocol: genetlink-legacy
uapi-header: linux/paxos_kv.h
c-family-name: paxos-kv-genl-name
c-version-name: paxos-kv-genl-version
max-by-define: true
kernel-policy: split
version: 1

doc: >-
  A replicated store of keys on top of a group of the family paxos. All commands
  need CAP_NET_ADMIN in the user namespace that owns the network namespace. Those
  without the flag uns-admin-perm also work within a scope, which a narrowed socket
  or a user with grants has.

definitions:
  -
    type: const
    name: key-max
    value: 1024
  -
    type: const
    name: small-max
    value: 32768
  -
    type: const
    name: value-max
    value: 1572864
  -
    type: const
    name: txn-max
    value: 1638400
  -
    type: const
    name: items-max
    value: 32767
  -
    type: const
    name: long-key-max
    value: 4352
  -
    type: const
    name: bulk-max
    value: 8388608
  -
    type: const
    name: bulk-items-max
    value: 262143
  -
    type: const
    name: txns-max
    value: 32
  -
    type: const
    name: txns-size
    value: 1000
  -
    type: const
    name: nests-max
    value: 256
  -
    type: const
    name: lease-chosen
    value: 0x8000000000000000
  -
    type: const
    name: history-all
    value: 0x7fffffffffffffff
  -
    type: const
    name: history-auto
    value: 0x7ffffffffffffffe
  -
    type: const
    name: prefixes-max
    value: 32
  -
    type: const
    name: grants-max
    value: 512
  -
    type: const
    name: right-compact
    value: 1
  -
    type: const
    name: right-reserve
    value: 2
  -
    type: const
    name: right-chosen
    value: 4
  -
    type: const
    name: right-attach
    value: 8
  -
    type: const
    name: rights-all
    value: 15
  -
    type: const
    name: usage-key-max
    value: 128
  -
    type: enum
    name: usage-kind
    enum-name: paxos-kv-usage-kind
    name-prefix: paxos-kv-usage-
    entries:
      - writer
      - grant
      - leases
      - quota
      - sockets
      - watches
      - users
      - requests
      - keeps
      - bytes
  -
    type: enum
    name: status
    enum-name: paxos-kv-status
    name-prefix: paxos-kv-status-
    doc: What an entry did that was chosen. Unless ok, it changed nothing.
    entries:
      - ok
      - foreign
      - malformed
      - no-space
      - no-lease
      - renewed
      - compacted
      - future
      - exists
      - no-key
      - too-large
  -
    type: enum
    name: section
    enum-name: paxos-kv-section
    name-prefix: paxos-kv-section-
    doc: Section of a transaction.
    entries: [ if, then, else ]
  -
    type: enum
    name: target
    enum-name: paxos-kv-target
    name-prefix: paxos-kv-target-
    doc: What a compare looks at.
    entries:
      - unspec
      - version
      - create
      - mod
      - lease
      - value
      - range-version
      - range-create
      - range-mod
      - range-lease
      - range-value
  -
    type: enum
    name: relation
    enum-name: paxos-kv-relation
    name-prefix: paxos-kv-relation-
    doc: How a compare compares.
    entries: [ unspec, equal, not-equal, less, greater ]
  -
    type: enum
    name: operation
    enum-name: paxos-kv-operation
    name-prefix: paxos-kv-operation-
    doc: What a transaction does to a key, or to all keys with a prefix.
    entries:
      - unspec
      - put
      - delete
      - delete-prefix
      - get
      - get-prefix
      - delete-range
      - get-range
      - put-value
      - put-lease
      - touch
      - nest
      - otherwise
      - end
      - readable
      - require
      - checkpoint
      - numbered
      - notify
      - room
      - claim
      - ack
      - release
  -
    type: enum
    name: show
    enum-name: paxos-kv-show
    name-prefix: paxos-kv-show-
    doc: What an answer has of each key.
    entries: [ pairs, keys, none ]
  -
    type: enum
    name: reserve
    name-prefix: paxos-kv-reserve-
    enum-name: paxos-kv-reserve
    entries: [ none, places, half, all ]

attribute-sets:
  -
    name: paxos-kv
    name-prefix: paxos-kv-a-
    enum-name: paxos-kv-attr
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
        name: timeout
        type: u32
        doc: ms
        checks:
          min: 1
      -
        name: outcome
        type: u8
        doc: An enum paxos-nl-outcome of the family paxos.
      -
        name: status
        type: u8
        enum: status
      -
        name: revision
        type: u64
        doc: Each change has one, which is higher than all before it.
      -
        name: sub
        type: u32
        doc: Place within a revision.
      -
        name: succeeded
        type: u8
      -
        name: deleted
        type: u64
        doc: How many keys were deleted.
      -
        name: lease
        type: u64
      -
        name: ttl
        type: u64
        doc: ms
      -
        name: renewed
        type: u64
        doc: The revision in which the lease was last granted or kept.
      -
        name: limit
        type: u64
        doc: How many bytes the store may have.
      -
        name: used
        type: u64
      -
        name: compacted
        type: u64
        doc: The first revision that can still be read, or 0.
      -
        name: key
        type: binary
        doc: At most long-key-max bytes.
      -
        name: exact
        type: u8
        doc: 1 means this key alone, not all keys that begin with it.
        checks:
          max: 1
      -
        name: count
        type: u64
        doc: At most this many keys.
      -
        name: item
        type: nest
        nested-attributes: item
        multi-attr: true
      -
        name: pair
        type: nest
        nested-attributes: pair
        multi-attr: true
      -
        name: more
        type: u8
        doc: More was found than fits.
      -
        name: history
        type: u64
        doc: How many revisions of history are kept.
      -
        name: period
        type: u64
        doc: How many ms of history are kept.
      -
        name: after
        type: binary
        doc: >-
          Only keys after this one.
          At most long-key-max bytes.
      -
        name: armed
        type: u8
        doc: 1 means that this host is restarted if it loses its lease.
        checks:
          max: 1
      -
        name: age
        type: u64
        doc: ms since the last keep that succeeded was sent.
      -
        name: remaining
        type: u64
        doc: ms until the lease is lost, or 0.
      -
        name: watchdog
        type: u32
        doc: A file descriptor.
      -
        name: end
        type: binary
        doc: >-
          Only keys below this one, and then key is where they begin, not their
          prefix. If it is empty, there is no end.
          At most 4353 bytes.
      -
        name: show
        type: u8
        enum: show
      -
        name: total
        type: u8
        doc: 1 means that the answer has the count of all such keys.
        checks:
          max: 1
      -
        name: before
        type: u8
        doc: 1 means that each pair has the one before it, too.
        checks:
          max: 1
      -
        name: live
        type: u64
        doc: Bytes without history, if that is compacted whenever room is needed.
      -
        name: full
        type: u8
        doc: 1 means that a change was refused for lack of space, and still would be.
      -
        name: reserve
        type: u8
        enum: reserve
        doc: What the request may use of the reserved places and room.
      -
        name: waits
        type: u8
        doc: 1 means that an armed host waits for a quorum instead of restarting.
        checks:
          max: 1
      -
        name: took
        type: u64
        doc: ms from sending the last keep until it was known to have succeeded.
      -
        name: data
        type: binary
        doc: >-
          A part of a value. A transaction may have any number after each item,
          but YNL's generator has no repeated binaries.
      -
        name: large
        type: u8
        doc: 1 means that a pair may have the size of its value instead of the value.
        checks:
          max: 1
      -
        name: offset
        type: u32
        doc: Where to begin within a value.
      -
        name: oldest
        type: u8
        doc: 1 means only the key that was created first.
        checks:
          max: 1
      -
        name: unless
        type: binary
        doc: >-
          Pass over a key if another exists that has this in place of the prefix.
          At most long-key-max bytes.
      -
        name: held
        type: binary
        doc: A bit for each nested transaction that was reached; set if its compares held.
      -
        name: failed
        type: u32
        doc: The position in its section of the compare after a require that failed.
      -
        name: long
        type: u8
        doc: 1 means that keys may have more than key-max bytes.
        checks:
          max: 1
      -
        name: bulk
        type: u8
        doc: 1 means that the limits of the transaction are bulk-max and bulk-items-max.
        checks:
          max: 1
      -
        name: initial
        type: u8
        doc: 1 means that the limit is set only if it has never been set.
        checks:
          max: 1
      -
        name: prefix
        type: nest
        nested-attributes: prefix
        multi-attr: true
      -
        name: rights
        type: u32
        doc: What a scope may do besides using its keys; a sum of the constants right-*.
        checks:
          max: 15
      -
        name: usage
        type: nest
        nested-attributes: usage
        multi-attr: true
      -
        name: worker
        type: u8
        doc: 1 means that a watch takes turns with others to be told of a queue's free items.
        checks:
          max: 1
      -
        name: unfed
        type: u8
        doc: 1 means that the watchdog's driver refused the last feed.
      -
        name: newest
        type: u64
        doc: Only the key that was created last before this revision; 0 means at any time.
      -
        name: queue
        type: u8
        doc: 1 means to count the items of a queue, and to find the place of the oldest.
        checks:
          max: 1
      -
        name: claimed
        type: u64
        doc: How many items of a queue are claimed.
      -
        name: delayed
        type: u64
        doc: How many items of a queue are delayed.
      -
        name: dead
        type: u64
        doc: How many dead letters a queue has.
      -
        name: next
        type: u8
        multi-attr: true
        checks:
          max: 1
        doc: 1, before the items of each further transaction of a batch.
      -
        name: lead
        type: u64
        doc: How far the revision is above its slot.
  -
    name: item
    name-prefix: paxos-kv-a-item-
    enum-name: paxos-kv-item-attr
    attributes:
      -
        name: unspec
        type: unused
        value: 0
      -
        name: pad
        type: pad
      -
        name: section
        type: u8
        enum: section
      -
        name: target
        type: u8
        enum: target
      -
        name: what
        type: u8
        doc: An enum relation in a compare, else an enum operation.
        checks:
          max: 22
      -
        name: key
        type: binary
        doc: At most long-key-max bytes.
      -
        name: value
        type: binary
      -
        name: number
        type: u64
  -
    name: pair
    name-prefix: paxos-kv-a-pair-
    enum-name: paxos-kv-pair-attr
    attributes:
      -
        name: unspec
        type: unused
        value: 0
      -
        name: pad
        type: pad
      -
        name: key
        type: binary
      -
        name: value
        type: binary
      -
        name: create
        type: u64
      -
        name: mod
        type: u64
      -
        name: version
        type: u64
        doc: 0 means that the key was deleted.
      -
        name: lease
        type: u64
      -
        name: operation
        type: u32
        doc: Which operation of a transaction found it.
      -
        name: before
        type: nest
        nested-attributes: pair-before
        doc: The pair as it was before this event.
      -
        name: size
        type: u32
        doc: The length of a value that was left out.
      -
        name: sub
        type: u32
        doc: Place within the revision, by which that value is read.
  -
    name: pair-before
    subset-of: pair
    attributes:
      - name: pad
      - name: key
      - name: value
      - name: create
      - name: mod
      - name: version
      - name: lease
      - name: size
      - name: sub
  -
    name: prefix
    name-prefix: paxos-kv-a-prefix-
    enum-name: paxos-kv-prefix-attr
    attributes:
      -
        name: unspec
        type: unused
        value: 0
      -
        name: pad
        type: pad
      -
        name: key
        type: binary
        doc: At most key-max bytes.
      -
        name: write
        type: u8
        doc: 1 means that its keys may be changed, and not only read.
        checks:
          max: 1
      -
        name: exact
        type: u8
        doc: 1 means only this key.
        checks:
          max: 1
      -
        name: uid
        type: u32
      -
        name: gid
        type: u32
      -
        name: quota
        type: u64
        doc: How many bytes the current keys of a granted prefix may take.
  -
    name: usage
    name-prefix: paxos-kv-a-usage-
    enum-name: paxos-kv-usage-attr
    attributes:
      -
        name: unspec
        type: unused
        value: 0
      -
        name: pad
        type: pad
      -
        name: kind
        type: u8
        enum: usage-kind
      -
        name: uid
        type: u32
      -
        name: gid
        type: u32
      -
        name: name
        type: binary
        doc: Of the process that first used the socket.
      -
        name: key
        type: binary
      -
        name: used
        type: u64
      -
        name: limit
        type: u64
      -
        name: refused
        type: u8
        doc: 1 means that this quota has recently refused a write.

operations:
  name-prefix: paxos-kv-cmd-
  enum-name: paxos-kv-cmd
  list:
    -
      name: txn
      doc: Compares, and operations that depend on them, all in one revision.
      value: 1
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - timeout
            - item
            - reserve
            - data
            - large
            - long
            - bulk
        reply: &changed
          attributes:
            - outcome
            - revision
            - status
            - succeeded
            - deleted
            - lease
            - pair
            - more
            - held
            - failed
    -
      name: grant
      doc: Begin a lease.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - timeout
            - ttl
            - lease
            - reserve
        reply: *changed
    -
      name: keep
      doc: The lease's time begins again.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - timeout
            - lease
            - reserve
        reply: *changed
    -
      name: revoke
      doc: The lease ends, and its keys are deleted.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - timeout
            - lease
            - reserve
        reply: *changed
    -
      name: compact
      doc: Forget the history up to a revision.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - timeout
            - revision
        reply: *changed
    -
      name: limit
      doc: Set how many bytes the store may have.
      attribute-set: paxos-kv
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - timeout
            - limit
            - initial
        reply: *changed
    -
      name: barrier
      doc: Answers with a revision that has everything that was chosen before.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - timeout
            - reserve
        reply:
          attributes:
            - revision
            - lead
    -
      name: get
      doc: Read keys, all as of one revision.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - timeout
            - key
            - exact
            - revision
            - count
            - after
            - end
            - show
            - total
            - large
            - long
            - oldest
            - unless
            - newest
            - queue
        reply:
          attributes:
            - revision
            - count
            - more
            - pair
            - claimed
            - delayed
            - dead
      dump:
        request:
          attributes:
            - group
            - key
            - exact
            - revision
            - count
            - after
            - large
            - long
        reply:
          attributes:
            - pair
    -
      name: watch
      doc: Wait for what happens next to keys.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - timeout
            - key
            - exact
            - revision
            - sub
            - end
            - before
            - reserve
            - large
            - long
            - worker
        reply:
          attributes:
            - pair
            - revision
            - sub
    -
      name: info
      doc: The state of the store on this host.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
        reply:
          attributes:
            - group
            - revision
            - compacted
            - used
            - limit
            - succeeded
            - history
            - period
            - live
            - full
            - lead
    -
      name: leases
      doc: Dump all leases, or see one with the rest of its time.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - lease
            - show
            - long
        reply:
          attributes:
            - lease
            - ttl
            - renewed
            - remaining
            - more
            - pair
      dump:
        request:
          attributes:
            - group
        reply:
          attributes:
            - lease
            - ttl
            - renewed
    -
      name: history
      doc: Set how much history is kept. What is older is compacted.
      attribute-set: paxos-kv
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - timeout
            - history
            - period
        reply: *changed
    -
      name: fence-keep
      doc: Keep a lease as this host's, or none any more.
      attribute-set: paxos-kv
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - lease
            - ttl
    -
      name: fence-arm
      doc: Whether this host is restarted if it loses its lease.
      attribute-set: paxos-kv
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - armed
            - waits
    -
      name: fence-watchdog
      doc: Give a watchdog to the kernel, or take it back.
      attribute-set: paxos-kv
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - timeout
            - watchdog
        reply:
          attributes:
            - watchdog
    -
      name: fence-get
      doc: The lease of this host.
      attribute-set: paxos-kv
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
        reply:
          attributes:
            - group
            - lease
            - ttl
            - age
            - remaining
            - armed
            - timeout
            - period
            - took
            - waits
            - unfed
    -
      name: value
      doc: A part of a value that was left out of a pair.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - revision
            - sub
            - offset
        reply:
          attributes:
            - data
    -
      name: narrow
      doc: Bind this socket to a scope, for good.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - prefix
            - rights
    -
      name: access-set
      doc: Replace the grants to users and groups of this host.
      attribute-set: paxos-kv
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
            - prefix
    -
      name: access-get
      doc: List those grants.
      attribute-set: paxos-kv
      flags: [ uns-admin-perm ]
      dump:
        request:
          attributes:
            - group
        reply:
          attributes:
            - prefix
    -
      name: usage
      doc: The busiest writer of this host, and who is closest to each kind of limit.
      attribute-set: paxos-kv
      flags: [ uns-admin-perm ]
      do:
        request:
          attributes:
            - group
        reply:
          attributes:
            - usage
    -
      name: quota
      doc: Announce a quota that the sender enforces itself, so that usage reports it.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - key
            - limit
            - used
    -
      name: lend
      doc: Bind this socket to the grants of its opener, whoever holds it.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
    -
      name: txns
      doc: A batch of independent transactions. Each is answered by a message of its own.
      attribute-set: paxos-kv
      do:
        request:
          attributes:
            - group
            - timeout
            - item
            - large
            - long
            - next
        reply: *changed
