/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_KERNEL_H
#define _PAXOSCTL_KERNEL_H

/* Requests to paxos.ko over generic netlink, and what it answers. */

#include <netlink/genl/genl.h>
#include <linux/paxos.h>
#include "print.h"

/**
 * struct failure - why the kernel did not do what it was asked
 * @error: an errno, 0: it did
 * @sentence: the kernel's own words, "" if it gave none
 * @blame: the attribute that is wrong, in plain words, "" if none is
 */
struct failure {
	int error;
	char sentence[400];
	char blame[256];
};

struct kernel;

/* Takes one message; anything but 0 ends the call and is what it returns. */
typedef int (*answer_fn)(struct nlmsghdr *message, void *arg);

enum reply {
	REPLY_ACK,	/* done or not */
	REPLY_ONE,	/* one message, whenever it comes */
	REPLY_DUMP,	/* any number of messages */
};

/*
 * kernel_open - connect; NULL if the module is not loaded
 *
 * kernel_failure(NULL) then says why.
 */
struct kernel *kernel_open(void);
/* From now on, reach the host's groups as the library does, within @timeout ms. */
void kernel_may_borrow(uint32_t timeout);
void kernel_close(struct kernel *kernel);
const struct failure *kernel_failure(const struct kernel *kernel);
/* For a failure of an earlier call, or of the kernel of another host. */
void kernel_set_failure(struct kernel *kernel, const struct failure *failure);

/* A message about @group (0: none) with room for a value, to be passed to kernel_call(). */
struct nl_msg *kernel_request(const struct kernel *kernel, uint8_t cmd, uint32_t group);
/*
 * kernel_call - send @request, which it frees, and take the answer
 *
 * Returns 0, what @answer returned, or -1 with kernel_failure() set. A dump
 * fails with EINTR if something changed during it.
 */
int kernel_call(struct kernel *kernel, struct nl_msg *request,
		enum reply reply, answer_fn answer, void *arg);

/* Join a multicast group of the family. */
int kernel_join(struct kernel *kernel, const char *group);
/*
 * kernel_listen - take the messages that come within @timeout ms (-1: no limit)
 *
 * Returns after the first of them, or 0 if none came. Fails with ENOBUFS if
 * messages were lost.
 */
int kernel_listen(struct kernel *kernel, int timeout, answer_fn answer,
		  void *arg);

/* Find out what an error message says about @request. */
void kernel_parse_failure(const struct nlmsghdr *message,
			  const struct nlmsghdr *request,
			  struct failure *failure);

/* Attributes of a message, indexed by type. Their sizes are not checked. */
int kernel_parse(struct nlmsghdr *message, struct nlattr **attrs);
/* An integer of any width; not known if @attr is NULL or has another size. */
struct maybe kernel_number(struct nlattr *attr);

#endif
