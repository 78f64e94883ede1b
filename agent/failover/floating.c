// SPDX-License-Identifier: GPL-2.0
/* The module filters, campaigns and announces. This adds and removes the address. */

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/ioctl.h>
#include <linux/paxos_address.h>
#include "base/wrong.h"
#include "floating_link.h"
#include "resource/mapper.h"

#define DEVICE	"/dev/" PAXOS_ADDRESS_DEVICE
#define MODULE	"paxos_address"

struct floating {
	struct floating_spec spec;
	int fd;
	bool queued;
};

static bool module_loaded(void)
{
	return !access("/sys/module/" MODULE, F_OK);
}

static int device_open(char why[FLOATING_TEXT])
{
	char text[MAPPER_TEXT];
	int fd;

	if (!module_loaded() && mapper_modprobe(MODULE, text))
		return FLOATING_FAIL(why, "%.*s", FLOATING_TEXT - 1, text);
	fd = open(DEVICE, O_RDWR | O_CLOEXEC);
	if (fd < 0)
		return FLOATING_FAIL(why, "cannot open " DEVICE ": %s; run as root, with CAP_NET_ADMIN and the host's /dev",
				     strerror(errno));
	return fd;
}

/* Returns 0 or an errno. */
static int device_ask(int fd, unsigned long command, const struct floating_spec *spec,
		      struct paxos_address_request *request, char why[FLOATING_TEXT])
{
	const char *reason;
	int error;

	request->family = spec->family;
	memcpy(request->address, spec->address, floating_bits(spec) / 8);
	if (!ioctl(fd, command, request))
		return 0;
	error = errno;
	if (error == EBUSY)
		reason = "another process on this host manages it; give each service its own address";
	else if (error == EADDRINUSE)
		reason = "it is already configured on this host; remove it, or choose an unused address";
	else if (error == EAFNOSUPPORT)
		reason = spec->family == AF_INET ? "it needs a kernel with CONFIG_NF_TABLES_ARP" :
						   "it needs a kernel with CONFIG_IPV6";
	else if (error == EINVAL)
		reason = "the lease must be at least 1 s";
	else
		reason = strerror(error);
	snprintf(why, FLOATING_TEXT, "cannot use %s: %s", spec->text, reason);
	return error;
}

int floating_check(const struct floating_spec *spec, char why[FLOATING_TEXT])
{
	struct paxos_address_request before = {}, after = {};
	const int fd = device_open(why);
	struct floating_links links;
	bool failed;

	if (fd < 0)
		return -1;
	/* Ask twice: another process may open or close the address meanwhile. */
	failed = device_ask(fd, PAXOS_ADDRESS_QUERY, spec, &before, why) ||
		 floating_link_survey(spec, &links, why) ||
		 device_ask(fd, PAXOS_ADDRESS_QUERY, spec, &after, why);
	close(fd);
	if (failed)
		return -1;
	if (before.state == PAXOS_ADDRESS_UNKNOWN && after.state == PAXOS_ADDRESS_UNKNOWN)
		links.foreign = links.foreign ?: links.ours;
	return floating_link_check(&links, why);
}

struct floating *floating_open(const struct floating_spec *spec, uint32_t group,
			       uint32_t lease_ms, char why[FLOATING_TEXT])
{
	struct paxos_address_request request = { .group = group, .lease_ms = lease_ms };
	struct floating *floating = malloc(sizeof(*floating));

	if (!floating)
		return wrong_with(NULL, why, FLOATING_TEXT, "out of memory");
	floating->spec = *spec;
	floating->fd = device_open(why);
	if (floating->fd >= 0) {
		/* What a killed process left would keep this host from reaching the holder. */
		if (!device_ask(floating->fd, PAXOS_ADDRESS_CLAIM, spec, &request, why) &&
		    !floating_link_remove(spec, why))
			return floating;
		close(floating->fd);
	}
	free(floating);
	return NULL;
}

int floating_campaign(struct floating *floating, uint32_t group, uint32_t lease_ms,
		      char why[FLOATING_TEXT])
{
	struct paxos_address_request request = { .group = group, .lease_ms = lease_ms };
	const int result = floating_link_remove(&floating->spec, why);

	return device_ask(floating->fd, PAXOS_ADDRESS_CLAIM, &floating->spec, &request, why) ?
		       -1 : result;
}

int floating_fd(const struct floating *floating)
{
	return floating->fd;
}

static const char *wait_reason(const struct paxos_address_request *request)
{
	if (request->state == PAXOS_ADDRESS_HELD)
		return "it is being announced";
	switch (request->error) {
	case 0:
		return "another host holds its lock, or the group has not answered yet";
	case ENOSPC:
		return "the store is full; delete keys, or raise `paxosctl kv limit`";
	case EHOSTDOWN:
		return "the cluster is inert; see `paxosctl status`";
	case ENOENT:
		return "there is no such group; start paxosd";
	default:
		return "this host cannot write to the store; see `paxosctl status`";
	}
}

int floating_update(struct floating *floating, char why[FLOATING_TEXT])
{
	const struct floating_spec *spec = &floating->spec;
	struct paxos_address_request request = {};

	floating->queued = false;
	if (device_ask(floating->fd, PAXOS_ADDRESS_QUERY, spec, &request, why) ||
	    (request.state >= PAXOS_ADDRESS_HELD && floating_link_add(spec, why)))
		return -1;
	if (request.state == PAXOS_ADDRESS_ANNOUNCED)
		return 1;
	snprintf(why, FLOATING_TEXT, "waiting for %s: %s", spec->text, wait_reason(&request));
	floating->queued = request.state < PAXOS_ADDRESS_HELD && request.error != ENOSPC;
	return 0;
}

bool floating_is_queued(const struct floating *floating)
{
	return floating->queued;
}

void floating_close(struct floating *floating)
{
	char why[FLOATING_TEXT];

	if (!floating)
		return;
	/* If this fails, the address stays blocked. */
	floating_link_remove(&floating->spec, why);
	close(floating->fd);
	free(floating);
}

int floating_remove(const struct floating_spec *spec, char why[FLOATING_TEXT])
{
	struct paxos_address_request request = {};
	int fd, error;

	/* A leftover address keeps it loaded. */
	if (!module_loaded())
		return 0;
	fd = device_open(why);
	if (fd < 0)
		return -1;
	/* The claim keeps others from taking the address while it is being removed. */
	error = device_ask(fd, PAXOS_ADDRESS_CLAIM, spec, &request, why) ?:
		floating_link_remove(spec, why);
	close(fd);
	return !error || error == EBUSY || error == EADDRINUSE || error == EAFNOSUPPORT ? 0 : -1;
}
