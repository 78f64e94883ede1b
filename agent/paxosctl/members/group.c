// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <sodium.h>
#include <string.h>
#include "base/clock.h"
#include "genkey.h"
#include "group.h"
#include "member/derive.h"
#include "paxosctl/cli/names.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

#define OPTION_CONFIG { "config", 'c', "FILE", \
	"take everything from a paxosd configuration" }
#define OPTION_KEY_FILE { "key-file", 'k', "FILE", \
	"file that holds the key, as genkey prints it" }
#define OPTION_MEMORY { "memory", 0, "SIZE", \
	"memory for values, such as 64M" }
#define OPTION_MEMBER { "member", 'm', "MEMBER", \
	"ID,ADDRESS:PORT[,learner]; repeat it for each" }

const struct option_spec group_add_options[] = {
	OPTION_CONFIG,
	{ "cluster", 0, "HEX", "id of the cluster: 32 hexadecimal digits" },
	OPTION_KEY_FILE,
	{ "self", 's', "ID", "id of this host's member" },
	{ "durability", 'd', "sync|memory",
	  "votes are on disk (sync, default) or in memory" },
	OPTION_MEMBER,
	{ "q1", 0, "N", "voters that a Prepare needs (default: majority)" },
	{ "q2", 0, "N", "voters that an Accept needs (default: majority)" },
	{ "window", 0, "SLOTS", "slots that may be undecided (default: 1024)" },
	{ "log-size", 0, "SLOTS",
	  "slots that the kernel holds (default: 4096)" },
	OPTION_MEMORY,
	{ "start", 0, NULL, "start without an agent: the id has never voted" },
	OPTION_END
};

const struct option_spec group_set_options[] = {
	OPTION_CONFIG,
	OPTION_KEY_FILE,
	OPTION_MEMORY,
	OPTION_MEMBER,
	OPTION_END
};

const char *parse_member(const char *text, struct config_member *member)
{
	static const char form[] =
		"like 1,10.0.0.1:7400 or 2,[fd00::2]:7400,learner";
	char copy[ADDRESS_TEXT_SIZE + 16], *address, *role;
	uint64_t number;

	if (snprintf(copy, sizeof(copy), "%s", text) >= (int)sizeof(copy))
		return form;
	address = strchr(copy, ',');
	if (!address)
		return form;
	*address++ = '\0';
	role = strchr(address, ',');
	if (role)
		*role++ = '\0';
	memset(member, 0, sizeof(*member));
	if (!parse_number(copy, 1, PAXOS_NL_MEMBERS_MAX, &number))
		return "an id from 1 to 64 and an address";
	member->id = number;
	if (role && !strcmp(role, "learner"))
		member->role = PAXOS_NL_ROLE_LEARNER;
	else if (role && strcmp(role, "voter"))
		return form;
	return address_resolve(&member->address, address, ADDRESS_PORT, AF_INET);
}

/* Members on the command line replace those in the file. */
static int read_members(const struct arguments *arguments,
			struct config *config)
{
	const char *should;
	unsigned int i, n = 0;

	for (i = 0; i < arguments->n_given; i++) {
		if (strcmp(arguments->given[i].option->name, "member"))
			continue;
		if (n == PAXOS_NL_MEMBERS_MAX)
			return wrong(arguments, "more than %u members", PAXOS_NL_MEMBERS_MAX);
		should = parse_member(arguments->given[i].value,
				      &config->members[n++]);
		if (should)
			return wrong(arguments, "--member '%s' must be %s",
				     arguments->given[i].value, should);
	}
	if (n)
		config->n_members = n;
	return 0;
}

/* What add and set share; --config is first: other options override it. */
static int read_common(const struct arguments *arguments,
		       struct config *config, bool *has_key)
{
	const char *path = argument(arguments, "config"), *value;
	char error[512];

	*has_key = path;
	if (path && config_read(config, path, error, sizeof(error)))
		return wrong(arguments, "%s", error);
	if (path && config->warning[0])
		complain("%s", config->warning);
	if (arguments->n_operands && parse_group(arguments, arguments->operands[0], &config->group))
		return EXIT_ERROR;
	if (!config->group)
		return wrong(arguments, "give the group's number, or --config");
	value = argument(arguments, "key-file");
	if (value && key_read(arguments, value, config->key))
		return EXIT_ERROR;
	*has_key |= !!value;
	value = argument(arguments, "memory");
	if (value && !parse_size(value, &config->bytes))
		return wrong(arguments, "--memory must be a size such as 64M, not '%s'", value);
	return read_members(arguments, config);
}

static int read_numbers(const struct arguments *arguments,
			struct config *config)
{
	uint64_t self = config->self, q1 = config->q1, q2 = config->q2;
	uint64_t window = config->window, log_size = config->log_size;

	if (argument_number(arguments, "self", 1, PAXOS_NL_MEMBERS_MAX,
			    &self) ||
	    argument_number(arguments, "q1", 1, PAXOS_NL_MEMBERS_MAX, &q1) ||
	    argument_number(arguments, "q2", 1, PAXOS_NL_MEMBERS_MAX, &q2) ||
	    argument_number(arguments, "window", 1, UINT32_MAX, &window) ||
	    argument_number(arguments, "log-size", 1, UINT32_MAX, &log_size))
		return EXIT_ERROR;
	config->self = self;
	config->q1 = q1;
	config->q2 = q2;
	config->window = window;
	config->log_size = log_size;
	return 0;
}

static int read_cluster(const struct arguments *arguments,
			struct config *config)
{
	const char *value = argument(arguments, "cluster");
	size_t length;

	if (!value)
		return 0;
	if (!sodium_hex2bin(config->cluster, PAXOS_CLUSTER_SIZE, value,
			    strlen(value), "-", &length, NULL) &&
	    length == PAXOS_CLUSTER_SIZE)
		return 0;
	return wrong(arguments, "--cluster must be 32 hexadecimal digits, not '%s'", value);
}

static int read_durability(const struct arguments *arguments,
			   struct config *config)
{
	const char *value = argument(arguments, "durability");

	if (!value)
		return 0;
	if (!strcmp(value, "sync"))
		config->durability = PAXOS_NL_DURABILITY_SYNC;
	else if (!strcmp(value, "memory"))
		config->durability = PAXOS_NL_DURABILITY_MEMORY;
	else
		return wrong(arguments, "--durability must be sync or memory, not '%s'", value);
	return 0;
}

static int require(const struct arguments *arguments, const char *option)
{
	if (argument(arguments, "config") || argument(arguments, option))
		return 0;
	return wrong(arguments, "needs --%s, or --config; see paxosctl group add --help", option);
}

/* Roles cannot be changed this way, so a change leaves them out. */
static void put_member(struct nl_msg *request,
		       const struct config_member *member, bool role)
{
	const union address *address = &member->address;
	struct nlattr *nest;

	nest = nla_nest_start(request, PAXOS_A_MEMBER);
	nla_put_u8(request, PAXOS_A_MEMBER_ID, member->id);
	if (role)
		nla_put_u8(request, PAXOS_A_MEMBER_ROLE, member->role);
	if (address->any.sa_family == AF_INET) {
		nla_put(request, PAXOS_A_MEMBER_ADDRESS, 4,
			&address->in.sin_addr);
	} else {
		nla_put(request, PAXOS_A_MEMBER_ADDRESS, 16,
			&address->in6.sin6_addr);
		if (address->in6.sin6_scope_id)
			nla_put_u32(request, PAXOS_A_MEMBER_SCOPE,
				    address->in6.sin6_scope_id);
	}
	nla_put_u16(request, PAXOS_A_MEMBER_PORT,
		    htons(address_port(address)));
	nla_nest_end(request, nest);
}

/* What the kernel's answer to STATS_GET or GROUP_GET says. */
struct cipher {
	bool supported;
	uint8_t cluster[PAXOS_CLUSTER_SIZE];
};

static int take_cipher(struct nlmsghdr *message, void *arg)
{
	struct nlattr *attrs[PAXOS_A_MAX + 1];
	struct cipher *cipher = arg;

	if (kernel_parse(message, attrs))
		return 0;
	cipher->supported = attrs[PAXOS_A_ENCRYPTION];
	if (attrs[PAXOS_A_CLUSTER])
		nla_memcpy(cipher->cluster, attrs[PAXOS_A_CLUSTER], sizeof(cipher->cluster));
	return 0;
}

/* Can the module do what @config asks for? @exists: ask the group, whose cluster counts. */
static int ask_cipher(struct kernel *kernel, const struct config *config, bool exists,
		      struct cipher *cipher)
{
	const uint8_t cmd = exists ? PAXOS_CMD_GROUP_GET : PAXOS_CMD_STATS_GET;
	struct nl_msg *request = kernel_request(kernel, cmd, exists ? config->group : 0);

	*cipher = (struct cipher){ 0 };
	memcpy(cipher->cluster, config->cluster, sizeof(cipher->cluster));
	if (kernel_call(kernel, request, REPLY_ONE, take_cipher, cipher))
		return -1;
	if (cipher->supported || config->encryption == PAXOS_NL_ENCRYPTION_NO ||
	    config->encryption_auto)
		return 0;
	kernel_set_failure(kernel, &(struct failure){ EOPNOTSUPP, CANNOT_ENCRYPT, "" });
	return -1;
}

static void put_key(struct nl_msg *request, const struct config *config,
		    const struct cipher *cipher)
{
	uint8_t derived[PAXOS_CIPHER_KEY_SIZE];

	nla_put(request, PAXOS_A_KEY, PAXOS_KEY_SIZE, config->key);
	if (!cipher->supported)
		return;
	derive_key(derived, config->key, cipher->cluster, DERIVE_DATAGRAMS);
	nla_put(request, PAXOS_A_CIPHER_KEY, sizeof(derived), derived);
	sodium_memzero(derived, sizeof(derived));
}

/* Those that a running group can change, too. */
static void put_settings(struct nl_msg *request, const struct config *config)
{
	if (config->bytes)
		nla_put_u32(request, PAXOS_A_BYTES, config->bytes);
	if (config->roaming)
		nla_put_u8(request, PAXOS_A_ROAMING, config->roaming);
	if (config->dscp)
		nla_put_u8(request, PAXOS_A_DSCP, config->dscp);
}

static struct nl_msg *add_request(struct kernel *kernel, const struct config *config,
				  const struct cipher *cipher)
{
	struct nl_msg *request = kernel_request(kernel, PAXOS_CMD_GROUP_ADD, config->group);
	unsigned int i;

	nla_put(request, PAXOS_A_CLUSTER, PAXOS_CLUSTER_SIZE, config->cluster);
	put_key(request, config, cipher);
	if (cipher->supported)
		nla_put_u8(request, PAXOS_A_ENCRYPTION, config->encryption);
	nla_put_u8(request, PAXOS_A_SELF, config->self);
	nla_put_u8(request, PAXOS_A_DURABILITY, config->durability);
	if (config->q1)
		nla_put_u8(request, PAXOS_A_Q1, config->q1);
	if (config->q2)
		nla_put_u8(request, PAXOS_A_Q2, config->q2);
	if (config->window)
		nla_put_u32(request, PAXOS_A_WINDOW, config->window);
	if (config->log_size)
		nla_put_u32(request, PAXOS_A_LOG_SIZE, config->log_size);
	put_settings(request, config);
	for (i = 0; i < config->n_members; i++)
		put_member(request, &config->members[i], true);
	return request;
}

/*
 * An id that has never voted may start with any incarnation. This one is higher
 * than those of earlier starts, in case it was started this way by mistake.
 */
static struct nl_msg *start_request(struct kernel *kernel, uint32_t group)
{
	struct nl_msg *request = kernel_request(kernel, PAXOS_CMD_START, group);

	nla_put_u64(request, PAXOS_A_INCARNATION, clock_ms(CLOCK_REALTIME));
	nla_put_u64(request, PAXOS_A_LSN, 0);
	return request;
}

/* Say how the request ended, and close @kernel. Returns an exit status. */
static int finish(const struct arguments *arguments, struct kernel *kernel, int result,
		  uint32_t group, const char *done)
{
	if (result) {
		result = view_complain(arguments, kernel, group);
	} else if (print_json) {
		json_put_group(group);
		json_put_string("done", done);
		json_end();
	}
	kernel_close(kernel);
	return result;
}

int run_group_add(const struct arguments *arguments)
{
	bool start = argument(arguments, "start"), has_key;
	struct config config = { 0 };
	struct kernel *kernel;
	struct cipher cipher;
	int result;

	if (read_common(arguments, &config, &has_key) ||
	    read_numbers(arguments, &config) ||
	    read_cluster(arguments, &config) ||
	    read_durability(arguments, &config) ||
	    require(arguments, "cluster") || require(arguments, "key-file") ||
	    require(arguments, "self") || require(arguments, "member"))
		return EXIT_ERROR;
	if (start && config.durability != PAXOS_NL_DURABILITY_MEMORY)
		return wrong(arguments, "--start needs --durability memory; with sync, paxosd starts the group");
	kernel = view_connect(arguments);
	if (!kernel)
		return EXIT_ERROR;
	result = ask_cipher(kernel, &config, false, &cipher) ?:
		 kernel_call(kernel, add_request(kernel, &config, &cipher), REPLY_ACK,
			     NULL, NULL);
	sodium_memzero(config.key, sizeof(config.key));
	if (!result && start)
		result = kernel_call(kernel,
				     start_request(kernel, config.group),
				     REPLY_ACK, NULL, NULL);
	return finish(arguments, kernel, result, config.group, start ? "started" : "added");
}

/* @mode: set Encryption, too, if the file has that line. Otherwise the group keeps its own. */
static struct nl_msg *set_request(struct kernel *kernel, const struct config *config,
				  const struct cipher *cipher, bool mode)
{
	struct nl_msg *request = kernel_request(kernel, PAXOS_CMD_GROUP_SET, config->group);
	unsigned int i;

	if (cipher)
		put_key(request, config, cipher);
	if (cipher && cipher->supported && mode && !config->encryption_auto)
		nla_put_u8(request, PAXOS_A_ENCRYPTION, config->encryption);
	put_settings(request, config);
	for (i = 0; i < config->n_members; i++)
		if (config->members[i].id != config->self)
			put_member(request, &config->members[i], false);
	return request;
}

int run_group_set(const struct arguments *arguments)
{
	struct config config = { 0 };
	struct kernel *kernel;
	struct cipher cipher;
	bool has_key;
	int result;

	if (read_common(arguments, &config, &has_key))
		return EXIT_ERROR;
	if (!has_key && !config.bytes && !config.n_members)
		return wrong(arguments, "nothing to change: give --config, --key-file, --memory or --member");
	kernel = view_connect(arguments);
	if (!kernel)
		return EXIT_ERROR;
	result = has_key ? ask_cipher(kernel, &config, true, &cipher) : 0;
	if (!result)
		result = kernel_call(kernel, set_request(kernel, &config, has_key ? &cipher : NULL,
							 argument(arguments, "config")),
				     REPLY_ACK, NULL, NULL);
	return finish(arguments, kernel, result, config.group, "changed");
}

int run_group_del(const struct arguments *arguments)
{
	struct kernel *kernel;
	uint32_t group;
	int result;

	if (parse_group(arguments, arguments->operands[0], &group))
		return EXIT_ERROR;
	kernel = view_connect(arguments);
	if (!kernel)
		return EXIT_ERROR;
	result = kernel_call(kernel, kernel_request(kernel, PAXOS_CMD_GROUP_DEL, group), REPLY_ACK,
			     NULL, NULL);
	return finish(arguments, kernel, result, group, "deleted");
}

int run_group_list(const struct arguments *arguments)
{
	struct kernel *kernel = view_connect(arguments);
	const struct group_state *state;
	char cluster[2 * PAXOS_CLUSTER_SIZE + 1];
	struct views views;
	unsigned int i;

	if (!kernel)
		return EXIT_ERROR;
	if (views_get(kernel, &views)) {
		view_complain(arguments, kernel, 0);
		kernel_close(kernel);
		return EXIT_ERROR;
	}
	kernel_close(kernel);
	if (print_json) {
		json_put_object(NULL);
		json_put_array("groups");
	}
	for (i = 0; i < views.n; i++) {
		state = &views.views[i].state;
		sodium_bin2hex(cluster, sizeof(cluster), state->cluster, sizeof(state->cluster));
		if (print_json) {
			json_put_group(state->id);
			json_put_string("cluster", cluster);
			json_number("self", state->self);
			json_number("members", state->n_members);
			json_put_string("durability",
					name_durability(state->durability));
			json_put_string("state", name_state(state->state));
			json_end();
		} else {
			print("%u  cluster %s  member %u of %u  %s  %s\n",
			      state->id, cluster, state->self,
			      state->n_members,
			      name_durability(state->durability),
			      name_state(state->state));
		}
	}
	if (print_json) {
		json_end();
		json_end();
	}
	views_free(&views);
	return EXIT_FINE;
}

int run_start(const struct arguments *arguments)
{
	uint32_t group = 0;
	struct kernel *kernel = view_open(arguments, &group);
	int result;

	if (!kernel)
		return EXIT_ERROR;
	result = kernel_call(kernel, start_request(kernel, group), REPLY_ACK, NULL, NULL);
	return finish(arguments, kernel, result, group, "started");
}
