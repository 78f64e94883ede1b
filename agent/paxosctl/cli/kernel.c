// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <netlink/genl/ctrl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "lib/borrow.h"
#include "lib/module_missing.h"
#include "kernel.h"
#include "names.h"

#define MESSAGE_SIZE	(128 << 10)	/* the largest attribute, and more */

/* NLMSGERR_ATTR_MISS_*, which the headers of Linux before 6.1 lack. */
enum { ERROR_MISS_TYPE = 5, ERROR_MISS_NEST, ERROR_MAX = ERROR_MISS_NEST };

struct kernel {
	struct nl_sock *sock;
	int family;
	struct failure failure;
};

static struct failure no_connection;
static struct borrower borrower;
static uint32_t borrow_timeout;

void kernel_may_borrow(uint32_t timeout)
{
	borrow_timeout = timeout;
}

/* Returns -1. */
static int fail(struct failure *failure, int error, const char *sentence)
{
	memset(failure, 0, sizeof(*failure));
	failure->error = error;
	snprintf(failure->sentence, sizeof(failure->sentence), "%s", sentence);
	return -1;
}

static void fail_without(const char *module)
{
	char why[sizeof(no_connection.sentence)];

	module_missing_here(module, why, sizeof(why));
	fail(&no_connection, ENOPROTOOPT, why);
}

static int connect_to(struct kernel *kernel)
{
	int fd = borrow_timeout ? paxos_borrow(&borrower, borrow_timeout) : -1, on = 1, error;

	if (borrower.last.error)
		return fail(&no_connection, ECONNREFUSED, borrower.last.text);
	error = fd < 0 ? genl_connect(kernel->sock) :
			 nl_socket_set_fd(kernel->sock, NETLINK_GENERIC, fd);
	if (error) {
		if (fd >= 0)
			close(fd);
		fail(&no_connection, EPROTONOSUPPORT, borrow_timeout && error == -NLE_AF_NOSUPPORT ?
		     "cannot open a netlink socket. " BORROW_HINT : nl_geterror(error));
		return -1;
	}
	fd = nl_socket_get_fd(kernel->sock);
	/* A kernel without these options says less; nothing else changes. */
	(void)setsockopt(fd, SOL_NETLINK, NETLINK_EXT_ACK, &on, sizeof(on));
	(void)setsockopt(fd, SOL_NETLINK, NETLINK_CAP_ACK, &on, sizeof(on));
	nl_socket_enable_msg_peek(kernel->sock);
	kernel->family = genl_ctrl_resolve(kernel->sock, PAXOS_GENL_NAME);
	if (kernel->family >= 0)
		return 0;
	if (kernel->family == -NLE_OBJ_NOTFOUND)
		fail_without(PAXOS_GENL_NAME);
	else
		fail(&no_connection, EPROTO, nl_geterror(kernel->family));
	return -1;
}

struct kernel *kernel_open(void)
{
	struct kernel *kernel = calloc(1, sizeof(*kernel));

	if (!kernel)
		abort();
	kernel->sock = nl_socket_alloc();
	if (!kernel->sock)
		abort();
	/* kernel_call() asks for acknowledgements and checks the numbers. */
	nl_socket_disable_auto_ack(kernel->sock);
	nl_socket_disable_seq_check(kernel->sock);
	if (connect_to(kernel)) {
		kernel_close(kernel);
		return NULL;
	}
	return kernel;
}

void kernel_close(struct kernel *kernel)
{
	if (!kernel)
		return;
	nl_socket_free(kernel->sock);
	free(kernel);
}

const struct failure *kernel_failure(const struct kernel *kernel)
{
	return kernel ? &kernel->failure : &no_connection;
}

void kernel_set_failure(struct kernel *kernel, const struct failure *failure)
{
	kernel->failure = *failure;
}

struct nl_msg *kernel_request(const struct kernel *kernel, uint8_t cmd, uint32_t group)
{
	struct nl_msg *request = nlmsg_alloc_size(MESSAGE_SIZE);

	if (!request || !genlmsg_put(request, NL_AUTO_PORT, NL_AUTO_SEQ,
				     kernel->family, 0, NLM_F_REQUEST, cmd,
				     PAXOS_GENL_VERSION))
		abort();
	if (group)
		nla_put_u32(request, PAXOS_A_GROUP, group);
	return request;
}

/*
 * The attribute that starts @offset bytes into the request, or NULL. *parent:
 * the MEMBER that contains it, or NULL.
 */
static struct nlattr *attribute_at(const struct nlmsghdr *request,
				   uint32_t offset, struct nlattr **parent)
{
	struct nlattr *attr = genlmsg_attrdata(nlmsg_data(request), 0), *inner;
	int left = genlmsg_attrlen(nlmsg_data(request), 0), inner_left;
	const char *wanted = (const char *)request + offset;

	*parent = NULL;
	nla_for_each_attr(attr, attr, left, left) {
		if ((const char *)attr == wanted)
			return attr;
		if (nla_type(attr) != PAXOS_A_MEMBER)
			continue;
		nla_for_each_nested(inner, attr, inner_left) {
			if ((const char *)inner == wanted) {
				*parent = attr;
				return inner;
			}
		}
	}
	return NULL;
}

static void blame_missing(struct failure *failure, uint32_t type, bool nested)
{
	const char *words = nested ? name_member_attribute(type) :
				     name_attribute(type);

	if (words && nested)
		snprintf(failure->blame, sizeof(failure->blame),
			 "%s of a member is missing", words);
	else if (words)
		snprintf(failure->blame, sizeof(failure->blame),
			 "%s is missing", words);
}

void kernel_parse_failure(const struct nlmsghdr *message,
			  const struct nlmsghdr *request,
			  struct failure *failure)
{
	const struct nlmsgerr *error = nlmsg_data(message);
	struct nlattr *tlvs[ERROR_MAX + 1] = { NULL }, *attr, *parent;
	int left = nlmsg_datalen(message), skip = sizeof(*error);

	memset(failure, 0, sizeof(*failure));
	/* A dump says how it ended in its last message, without the request. */
	if (message->nlmsg_type == NLMSG_DONE)
		skip = sizeof(int);
	if (left < skip) {
		fail(failure, EPROTO,
		     "the kernel's error message is too short");
		return;
	}
	failure->error = -error->error;
	if (!(message->nlmsg_flags & NLM_F_ACK_TLVS))
		return;
	if (message->nlmsg_type != NLMSG_DONE &&
	    !(message->nlmsg_flags & NLM_F_CAPPED))
		skip += error->msg.nlmsg_len - sizeof(error->msg);
	skip = NLMSG_ALIGN(skip);
	if (left < skip ||
	    nla_parse(tlvs, ERROR_MAX,
		      (struct nlattr *)((char *)nlmsg_data(message) + skip),
		      left - skip, NULL))
		return;
	attr = tlvs[NLMSGERR_ATTR_MSG];
	if (attr)
		nla_strlcpy(failure->sentence, attr,
			    sizeof(failure->sentence));
	attr = tlvs[NLMSGERR_ATTR_OFFS];
	if (attr && request && nla_len(attr) >= 4) {
		attr = attribute_at(request, nla_get_u32(attr), &parent);
		if (attr)
			name_value(failure->blame, sizeof(failure->blame),
				   attr, parent);
		return;
	}
	attr = tlvs[ERROR_MISS_TYPE];
	if (attr && nla_len(attr) >= 4)
		blame_missing(failure, nla_get_u32(attr),
			      tlvs[ERROR_MISS_NEST]);
}

/*
 * Netlink itself refuses what an older module does not know, in words that mean
 * nothing to a user.
 */
static void explain_too_old(struct kernel *kernel)
{
	struct failure *failure = &kernel->failure;
	const char *said = failure->sentence;

	if ((failure->error == EOPNOTSUPP && !*said) ||
	    !strcmp(said, "Unknown attribute type") ||
	    !strcmp(said, "Unsupported attribute"))
		fail(failure, failure->error, MODULE_TOO_OLD);
}

/* Returns the number of bytes in *buffer, or -1. */
static int receive(struct kernel *kernel, unsigned char **buffer)
{
	struct sockaddr_nl from;
	int length;

	*buffer = NULL;
	errno = 0;
	length = nl_recv(kernel->sock, &from, buffer, NULL);
	if (length > 0)
		return length;
	fail(&kernel->failure,
	     length == -NLE_NOMEM ? ENOBUFS : errno ? errno : EIO,
	     nl_geterror(length));
	free(*buffer);
	return -1;
}

/*
 * Take one of the messages that answer @request. *more becomes false with the
 * last one.
 */
static int take(struct kernel *kernel, struct nlmsghdr *message,
		const struct nlmsghdr *request, enum reply reply,
		answer_fn answer, void *arg, bool *more)
{
	switch (message->nlmsg_type) {
	case NLMSG_NOOP:
		return 0;
	case NLMSG_DONE:
	case NLMSG_ERROR:
		*more = false;
		kernel_parse_failure(message, request, &kernel->failure);
		explain_too_old(kernel);
		return kernel->failure.error ? -1 : 0;
	case NLMSG_OVERRUN:
		return fail(&kernel->failure, ENOBUFS, "messages were lost");
	}
	if (message->nlmsg_flags & NLM_F_DUMP_INTR)
		return fail(&kernel->failure, EINTR, "it changed while it was read");
	*more = reply != REPLY_ONE;
	return answer ? answer(message, arg) : 0;
}

/*
 * The module may have been loaded again, as in an upgrade. Then its family has
 * another number, which the next request needs.
 */
static void find_again(struct kernel *kernel)
{
	int family;

	if (kernel->failure.error != ENOENT || *kernel->failure.sentence)
		return;
	family = genl_ctrl_resolve(kernel->sock, PAXOS_GENL_NAME);
	if (family >= 0)
		kernel->family = family;
}

int kernel_call(struct kernel *kernel, struct nl_msg *request,
		enum reply reply, answer_fn answer, void *arg)
{
	struct nlmsghdr *sent = nlmsg_hdr(request), *message;
	unsigned char *buffer;
	bool more = true;
	int length, left, result = 0;

	fail(&kernel->failure, 0, "");
	if (reply == REPLY_ACK)
		sent->nlmsg_flags |= NLM_F_ACK;
	if (reply == REPLY_DUMP)
		sent->nlmsg_flags |= NLM_F_DUMP;
	length = nl_send_auto(kernel->sock, request);
	if (length < 0)
		result = fail(&kernel->failure, EIO, nl_geterror(length));
	while (more && !result) {
		left = receive(kernel, &buffer);
		if (left < 0) {
			result = -1;
			break;
		}
		message = (struct nlmsghdr *)buffer;
		for (; more && !result && nlmsg_ok(message, left);
		     message = nlmsg_next(message, &left))
			if (message->nlmsg_seq == sent->nlmsg_seq)
				result = take(kernel, message, sent, reply,
					      answer, arg, &more);
		free(buffer);
	}
	nlmsg_free(request);
	if (result)
		find_again(kernel);
	return result;
}

int kernel_join(struct kernel *kernel, const char *group)
{
	struct nl_sock *sock = nl_socket_alloc();
	int id, error;

	if (!sock)
		abort();
	/* Use another socket: this one may already receive other messages. */
	id = genl_connect(sock);
	if (!id)
		id = genl_ctrl_resolve_grp(sock, PAXOS_GENL_NAME, group);
	nl_socket_free(sock);
	if (id < 0)
		return fail(&kernel->failure, ENOENT, nl_geterror(id));
	/* A burst of events must not overrun the default 32 KiB. */
	nl_socket_set_buffer_size(kernel->sock, 4 << 20, 0);
	error = nl_socket_add_membership(kernel->sock, id);
	if (!error)
		return 0;
	if (error == -NLE_PERM)
		return fail(&kernel->failure, EPERM, "");
	return fail(&kernel->failure, EIO, nl_geterror(error));
}

int kernel_listen(struct kernel *kernel, int timeout, answer_fn answer,
		  void *arg)
{
	struct pollfd poller = {
		.fd = nl_socket_get_fd(kernel->sock),
		.events = POLLIN,
	};
	struct nlmsghdr *message;
	unsigned char *buffer;
	int left, result = 0;
	bool more;

	fail(&kernel->failure, 0, "");
	if (poll(&poller, 1, timeout) <= 0)
		return 0;
	left = receive(kernel, &buffer);
	if (left < 0)
		return -1;
	message = (struct nlmsghdr *)buffer;
	for (; !result && nlmsg_ok(message, left);
	     message = nlmsg_next(message, &left))
		if (message->nlmsg_type == kernel->family)
			result = take(kernel, message, NULL, REPLY_DUMP,
				      answer, arg, &more);
	free(buffer);
	return result;
}

int kernel_parse(struct nlmsghdr *message, struct nlattr **attrs)
{
	return genlmsg_parse(message, 0, attrs, PAXOS_A_MAX, NULL) ? -1 : 0;
}

struct maybe kernel_number(struct nlattr *attr)
{
	switch (attr ? nla_len(attr) : 0) {
	case 1:
		return (struct maybe){ true, nla_get_u8(attr) };
	case 2:
		return (struct maybe){ true, nla_get_u16(attr) };
	case 4:
		return (struct maybe){ true, nla_get_u32(attr) };
	case 8:
		return (struct maybe){ true, nla_get_u64(attr) };
	default:
		return (struct maybe){ false, 0 };
	}
}
