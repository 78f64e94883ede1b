// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "agent.h"
#include "base/config_lines.h"
#include "base/say.h"
#include "base/whole_file.h"
#include "member/derive.h"
#include "offline/next_config.h"
#include "offline/request.h"

#define BASE64 sodium_base64_VARIANT_ORIGINAL

struct config former_config;
static char file_path[PATH_MAX], draft_path[PATH_MAX + 8];

/**
 * struct rewrite - one pass over the file
 * @addresses: from --hosts, by id
 * @sections: how many [Member] sections have begun
 * @member: the id of the present one; 0: this is [Group]
 */
struct rewrite {
	struct config_lines file;
	FILE *out;
	const struct request *request;
	const uint8_t *cluster;
	const char *addresses[PAXOS_NL_MEMBERS_MAX + 1];
	unsigned int sections;
	uint8_t member;
};

int next_config_open(const char *path)
{
	char error[WAL_ERROR_SIZE];

	agent.path = path;
	if (config_read(&former_config, path, error, sizeof(error)) &&
	    config_read_offline(&former_config, path, error, sizeof(error)))
		return say_failed("%s", error);
	process.config = former_config;
	return 0;
}

/* An item without "ID=" is for the member that has its place in the file. */
static int hosts_parse(struct rewrite *rewrite, char *hosts)
{
	unsigned int i;
	uint64_t id;
	char *item;

	for (i = 0; (item = strsep(&hosts, ",")); i++) {
		id = i < former_config.n_members ? former_config.members[i].id : 0;
		if (strchr(item, '=') && !config_number(strsep(&item, "="), PAXOS_NL_MEMBERS_MAX, &id))
			id = 0;
		if (!config_member(&former_config, id) || rewrite->addresses[id] || !*item ||
		    strpbrk(item, "\r\n"))
			return say_failed("--hosts must give one address for each member of %s that stays, as in 10.0.0.1,10.0.0.2 or 2=10.0.0.2",
					  agent.path);
		rewrite->addresses[id] = item;
	}
	return 0;
}

static void print_identity(const struct rewrite *rewrite)
{
	char name[WAL_CLUSTER_NAME_SIZE], text[sodium_base64_ENCODED_LEN(PAXOS_KEY_SIZE, BASE64)];
	uint8_t key[DERIVED_KEY_SIZE];

	fprintf(rewrite->out, "Cluster = %s\n", wal_cluster_name(name, rewrite->cluster));
	if (rewrite->request->copy) {
		derive_key(key, former_config.key, rewrite->cluster, DERIVE_COPY);
		fprintf(rewrite->out, "Key = %s\n",
			sodium_bin2base64(text, sizeof(text), key, PAXOS_KEY_SIZE, BASE64));
	}
}

static bool is_outdated(const struct rewrite *rewrite, const char *line)
{
	if (rewrite->request->hosts && rewrite->member && !rewrite->addresses[rewrite->member])
		return true;
	if (rewrite->request->hosts && (config_named(line, "Self") || config_named(line, "SecondAddress")))
		return true;
	return rewrite->request->copy &&
	       (config_named(line, "Key") || config_named(line, "KeyFile") ||
		config_named(line, "OtherKey") || config_named(line, "OtherKeyFile"));
}

static int take_line(void *context, char *line)
{
	struct rewrite *rewrite = context;

	line = config_trim(line);
	if (*line == '[') {
		line[strcspn(line, "]")] = '\0';
		rewrite->member = 0;
		if (!strcasestr(line, "Group") && rewrite->sections < former_config.n_members)
			rewrite->member = former_config.members[rewrite->sections++].id;
	}
	if (is_outdated(rewrite, line))
		return 0;
	if (config_named(line, "Cluster"))
		print_identity(rewrite);
	else if (config_named(line, "Address") && rewrite->request->hosts)
		fprintf(rewrite->out, "Address = %s\n", rewrite->addresses[rewrite->member]);
	else
		fprintf(rewrite->out, "%s\n", rewrite->file.lines[rewrite->file.line]);
	return 0;
}

/* It belongs to whoever deploys the file. A copy's key is in it, even if it was in a KeyFile. */
static FILE *draft_create(bool private)
{
	struct stat was;
	FILE *out = NULL;
	int fd;

	if (!realpath(agent.path, file_path) || stat(file_path, &was))
		return NULL;
	snprintf(draft_path, sizeof(draft_path), "%s.draft", file_path);
	unlink(draft_path);
	fd = open(draft_path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd >= 0 && !fchown(fd, was.st_uid, was.st_gid) &&
	    !fchmod(fd, was.st_mode & (private ? 0700 : 0777)))
		out = fdopen(fd, "w");
	if (fd >= 0 && !out)
		close(fd);
	return out;
}

static int draft_write(struct rewrite *rewrite)
{
	int result = -1;

	rewrite->out = draft_create(rewrite->request->copy);
	if (rewrite->out && config_load(&rewrite->file, take_line, rewrite))
		say_error("%s", rewrite->file.error);
	else if (!rewrite->out || fflush(rewrite->out) || ferror(rewrite->out) ||
		 whole_file_sync(draft_path))
		say_error("cannot rewrite %s: %s. Nothing was changed", agent.path, strerror(errno));
	else
		result = 0;
	config_unload(&rewrite->file);
	if (rewrite->out)
		fclose(rewrite->out);
	return result;
}

int next_config_draft(const struct request *request, const uint8_t cluster[PAXOS_CLUSTER_SIZE])
{
	char error[WAL_ERROR_SIZE], *hosts = request->hosts ? strdup(request->hosts) : NULL;
	struct rewrite rewrite = {
		.file = { .path = agent.path, .error = error, .size = sizeof(error) },
		.request = request,
		.cluster = cluster,
	};
	const int result = hosts_parse(&rewrite, hosts) ?: draft_write(&rewrite);

	free(hosts);
	if (result)
		return -1;
	if (config_read_partly(&process.config, draft_path, error, sizeof(error))) {
		say_error("%s", error);
		if (process.config.unresolved && !request->hosts)
			say_notice("if the hosts have new addresses, list them with --hosts; for a test, add --copy");
		return -1;
	}
	process.filed = process.config;
	say_of(process.config.group, process.config.self);
	return 0;
}

int next_config_commit(void)
{
	if (!rename(draft_path, file_path) && !whole_file_settle(file_path))
		return 0;
	say_error("cannot replace %s: %s. Run this command again", file_path, strerror(errno));
	return -1;
}

void next_config_close(void)
{
	if (draft_path[0])
		unlink(draft_path);
}
