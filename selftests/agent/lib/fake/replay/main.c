// SPDX-License-Identifier: GPL-2.0
/*
 * Send COUNT random requests to the module and to the fake kernel's SOCKET, and print those
 * that get different answers. Both stores must have had the same requests so far.
 * With an ORDER instead, pass it to the fake.
 */
#include <ctype.h>
#include <string.h>
#include <sys/un.h>
#include "../../../../seed.h"
#include "replay.h"

#define USAGE		"usage: replay SOCKET COUNT|ORDER"
#define FAKE_FAMILY	33
#define WAIT_MS		60000
#define DIFFERENCES_MAX	5

/* @text: its last answer; @revision: of its store */
struct kernel {
	int fd;
	uint16_t family;
	char *text;
	uint64_t revision;
};

static struct kernel module, fake = { .family = FAKE_FAMILY };
static uint32_t timeout_ms = WAIT_MS;
static uint64_t outgoing[GENL_MESSAGE_MAX / sizeof(uint64_t)];

static void note_revision(struct kernel *kernel, const struct nlmsghdr *answer)
{
	const struct genlmsghdr *generic = mnl_nlmsg_get_payload(answer);
	const struct nlattr *attr;

	if (generic->cmd == PAXOS_KV_CMD_GET || generic->cmd == PAXOS_KV_CMD_WATCH)
		return;
	mnl_attr_for_each(attr, answer, GENL_HDRLEN)
		if (mnl_attr_get_type(attr) == PAXOS_KV_A_REVISION)
			kernel->revision = mnl_attr_get_u64(attr);
}

static void ask(struct kernel *kernel, struct nlmsghdr *request)
{
	static uint64_t incoming[GENL_MESSAGE_MAX / sizeof(uint64_t)];
	const struct nlmsghdr *answer;
	bool ended = false;
	size_t size;
	int length;
	FILE *out;

	free(kernel->text);
	out = open_memstream(&kernel->text, &size);
	request->nlmsg_type = kernel->family;
	if (!out || send(kernel->fd, request, request->nlmsg_len, 0) < 0)
		err(1, "cannot send a request");
	while (!ended) {
		length = recv(kernel->fd, incoming, sizeof(incoming), 0);
		if (length <= 0)
			errx(1, "the %s gave no answer", kernel == &fake ? "fake" : "module");
		for (answer = (void *)incoming; mnl_nlmsg_ok(answer, length);
		     answer = mnl_nlmsg_next(answer, &length)) {
			ended = answer->nlmsg_type < NLMSG_MIN_TYPE;
			if (!ended)
				note_revision(kernel, answer);
			show_message(out, answer);
		}
	}
	fclose(out);
}

static void ask_plain(struct kernel *kernel, uint8_t cmd)
{
	struct nlmsghdr *request = genl_request(outgoing, 0, cmd, NLM_F_ACK, 0);

	mnl_attr_put_u32(request, PAXOS_KV_A_GROUP, REPLAY_GROUP);
	if (cmd != PAXOS_KV_CMD_INFO)
		mnl_attr_put_u32(request, PAXOS_KV_A_TIMEOUT, timeout_ms);
	ask(kernel, request);
}

/* Turn automatic compaction off, and make up for the slots of no-ops and configurations. */
static void align(void)
{
	uint64_t slot;

	ask_plain(&module, PAXOS_KV_CMD_HISTORY);
	ask_plain(&fake, PAXOS_KV_CMD_HISTORY);
	/* Without a quorum, every read waits for its time-out. */
	if (!module.revision)
		timeout_ms = 1;
	for (slot = fake.revision; slot < module.revision; slot++)
		ask_plain(&fake, PAXOS_KV_CMD_HISTORY);
	/* Until its first barrier, the module delays watches that start "now". */
	ask_plain(&module, PAXOS_KV_CMD_BARRIER);
	ask_plain(&module, PAXOS_KV_CMD_INFO);
}

static int compare(unsigned int count)
{
	const struct timeval patience = { .tv_sec = 2 * WAIT_MS / 1000 };
	unsigned int i, differences = 0;
	struct nlmsghdr *request;

	module.fd = mnl_socket_get_fd(genl_open_family(PAXOS_KV_GENL_NAME, &module.family));
	setsockopt(module.fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
	setsockopt(fake.fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
	align();
	srand48(test_seed(1) + (module.revision << 16));
	for (i = 0; i < count && differences < DIFFERENCES_MAX; i++) {
		request = draw_request(outgoing, module.revision, timeout_ms);
		ask(&module, request);
		ask(&fake, request);
		if (!strcmp(module.text, fake.text))
			continue;
		differences++;
		printf("request %u:\n", i);
		show_message(stdout, request);
		printf("module:\n%sfake:\n%s", module.text, fake.text);
	}
	return !!differences;
}

int main(int argc, char **argv)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	char hits;

	if (argc != 3)
		errx(64, USAGE);
	snprintf(address.sun_path, sizeof(address.sun_path), "%s", argv[1]);
	fake.fd = socket(AF_UNIX, SOCK_SEQPACKET, 0);
	if (fake.fd < 0 || connect(fake.fd, (void *)&address, sizeof(address)))
		err(1, "%s", argv[1]);
	if (isdigit(*argv[2]))
		return compare(genl_number(argv[2], UINT32_MAX));
	dprintf(fake.fd, "fault %s", argv[2]);
	if (recv(fake.fd, &hits, 1, 0) != 1 || !isdigit(hits))
		errx(1, "the fake refused the order '%s'", argv[2]);
	return 0;
}
