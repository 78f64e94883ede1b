/* SPDX-License-Identifier: GPL-2.0 WITH Linux-syscall-note */
#ifndef _UAPI_LINUX_PAXOS_ADDRESS_H
#define _UAPI_LINUX_PAXOS_ADDRESS_H

/*
 * paxos_address.ko lets a host use an IP address only while it holds the lock
 * address:ADDRESS, such as address:192.0.2.7 or address:2001:db8::7.
 *
 * Open the device, claim the address, wait for PAXOS_ADDRESS_HELD, and add the
 * address to an interface. To give it up, remove it and claim it with no lease.
 * Closing the descriptor releases the lock, too. The address stays blocked, even
 * if it is left on an interface. Once it is on none, adding it without a claim
 * ends the filter. So does unloading the module, or, for the oldest of 64 or more
 * such addresses of a family, claiming a new one.
 *
 * The module announces a held address: at once, about every 10 s, and after its
 * interface has changed its link or MAC. It does not check whether another
 * machine has it. A link-local address has one lock and one filter for all links.
 *
 * A descriptor belongs to the network namespace in which it was opened. That
 * needs CAP_NET_ADMIN in the user namespace that owns it.
 */

#include <linux/ioctl.h>
#include <linux/types.h>

#define PAXOS_ADDRESS_DEVICE	"paxos-address"		/* in /dev */
#define PAXOS_ADDRESS_LOCK	"address:"

/**
 * enum paxos_address_state - what this host may do with an address
 * @PAXOS_ADDRESS_UNKNOWN: it is not filtered
 * @PAXOS_ADDRESS_BLOCKED: this host does not hold the lock
 * @PAXOS_ADDRESS_HELD: it holds the lock
 * @PAXOS_ADDRESS_ANNOUNCED: and has since announced the address on an interface
 */
enum paxos_address_state {
	PAXOS_ADDRESS_UNKNOWN,
	PAXOS_ADDRESS_BLOCKED,
	PAXOS_ADDRESS_HELD,
	PAXOS_ADDRESS_ANNOUNCED,
};

/**
 * struct paxos_address_request - the argument of both ioctls
 * @family: AF_INET or AF_INET6; EAFNOSUPPORT if the kernel cannot filter it
 * @address: in network byte order; IPv4 uses the first four bytes
 * @group: for CLAIM: whose store has the lock. It need not exist yet
 * @lease_ms: for CLAIM: at least 1000; or 0, to block without campaigning
 * @state: from QUERY: enum paxos_address_state
 * @error: from QUERY: the errno of a failed campaign, until the next begins; or 0
 */
struct paxos_address_request {
	__u32 family;
	__u8 address[16];
	__u32 group;
	__u32 lease_ms;
	__u32 state;
	__u32 error;
};

/*
 * Filter the address, and campaign for its lock until the descriptor is closed.
 * Claiming it again releases the lock first, without a gap in the filter.
 * EBUSY: the address or the descriptor has another claim; EADDRINUSE: the
 * address is on an interface, and not filtered; EINVAL: the lease is too short,
 * or the address is all zeros.
 */
#define PAXOS_ADDRESS_CLAIM	_IOW(0xBA, 0x70, struct paxos_address_request)
/*
 * Works for any address. After a claim, poll() reports POLLIN from a change of
 * the state until this descriptor queries it.
 */
#define PAXOS_ADDRESS_QUERY	_IOWR(0xBA, 0x71, struct paxos_address_request)

#endif
