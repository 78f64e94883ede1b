// SPDX-License-Identifier: GPL-2.0
/* Grant = USER|@GROUP read|write|lock|service PREFIX|NAME [QUOTA] */
#include <stdio.h>
#include <string.h>
#include <linux/paxos_keys.h>
#include "config_keys.h"

#define BLANKS		" \t"
#define MARKS		"#;"	/* of a comment */
#define QUOTA_MIN	(16U << 10)
#define QUOTA_MAX	(1ULL << 40)
#define QUOTA_DEFAULT	(4U << 20)

#define wrong(parser, ...) config_wrong(parser, (parser)->file.line, __VA_ARGS__)

static const char *const kinds[] = {
	[CONFIG_GRANT_READ] = "read",
	[CONFIG_GRANT_WRITE] = "write",
	[CONFIG_GRANT_LOCK] = "lock",
	[CONFIG_GRANT_SERVICE] = "service",
};

/* Keys that no prefix may reach by accident. With @inside, it may name them on purpose. */
static const struct {
	const char *prefix, *owner, *instead;
	bool readable, inside;
} reserved[] = {
	{ PAXOS_KEYS_DLM, "fencing", "", false, false },
	{ PAXOS_KEYS_LOCK, "locks", ": grant lock NAME", true, false },
	{ PAXOS_KEYS_ELECT, "elections", ": grant lock NAME", true, false },
	{ PAXOS_KEYS_QUEUE, "queues", ": grant lock NAME", true, false },
	{ PAXOS_KEYS_SERVICE, "services", ": grant service NAME", true, false },
	{ PAXOS_KEYS_ETCD, "paxos-etcd", "", false, true },
	{ PAXOS_KEYS_ZOOKEEPER, "paxos-zookeeper", "", false, true },
	{ PAXOS_KEYS_CONSUL, "paxos-consul", "", false, true },
	{ PAXOS_KEYS_GATEWAYS, "the gateways", "", false, false },
	{ PAXOS_KEYS_ETCD_AUTH, "paxos-etcd's users", "", false, false },
	{ PAXOS_KEYS_ETCD_URLS, "paxos-etcd", "", false, false },
};

static int check_prefix(struct parser *parser, const struct config_grant *grant)
{
	const size_t length = strlen(grant->what);
	unsigned int i;

	if (grant->what[length - 1] == '*')
		return wrong(parser, "Grant: a prefix needs no *, it covers all keys that begin with it");
	for (i = 0; i < sizeof(reserved) / sizeof(*reserved); i++) {
		if (!paxos_keys_overlap(grant->what, length, reserved[i].prefix) ||
		    (reserved[i].readable && grant->kind == CONFIG_GRANT_READ) ||
		    (reserved[i].inside && length >= strlen(reserved[i].prefix)))
			continue;
		return wrong(parser, "Grant: this prefix reaches keys of %s, below %s%s",
			     reserved[i].owner, reserved[i].prefix, reserved[i].instead);
	}
	return 0;
}

static int check_name(struct parser *parser, const char *name)
{
	const char *star = strchr(name, '*');

	if (strchr(name, '/') || (star && star[1]))
		return wrong(parser, "Grant: a name has no /, and a * only at its end");
	return 0;
}

/* Copy the next word of *@text. False: there is none, or it does not fit. */
static bool take_word(const char **text, char *word, size_t size)
{
	const size_t length = strcspn(*text, BLANKS);

	if (!length || length >= size)
		return false;
	memcpy(word, *text, length);
	word[length] = '\0';
	*text += length + strspn(*text + length, BLANKS);
	return true;
}

static int parse_grant(struct parser *parser, const char *value)
{
	struct config *config = parser->config;
	struct config_grant *grant = &config->grants[config->n_grants];
	char kind[16];

	if (config->n_grants == CONFIG_GRANTS_MAX)
		return wrong(parser, "more than %u lines of Grant: grant to a @group",
			     CONFIG_GRANTS_MAX);
	grant->line = parser->file.line;
	if (!take_word(&value, grant->who, sizeof(grant->who)) || !strcmp(grant->who, "@") ||
	    !take_word(&value, kind, sizeof(kind)))
		return -1;
	while (strcasecmp(kind, kinds[grant->kind]))
		if (++grant->kind == sizeof(kinds) / sizeof(*kinds))
			return -1;
	if (!take_word(&value, grant->what, sizeof(grant->what)))
		return wrong(parser, "Grant: %s needs a %s of 1 to %zu bytes", kinds[grant->kind],
			     grant->kind < CONFIG_GRANT_LOCK ? "prefix" : "name",
			     sizeof(grant->what) - 1);
	if (strpbrk(grant->what, "\"'"))
		return wrong(parser, "Grant: a prefix or a name is written without quotes");
	if (grant->kind < CONFIG_GRANT_LOCK ? check_prefix(parser, grant) :
					      check_name(parser, grant->what))
		return -1;
	if (grant->kind != CONFIG_GRANT_READ)
		grant->quota = QUOTA_DEFAULT;
	if (*value && !grant->quota)
		return wrong(parser, "Grant: read takes one prefix, and no quota");
	if (*value && (!config_size(value, QUOTA_MAX, &grant->quota) || grant->quota < QUOTA_MIN))
		return wrong(parser, "Grant: a quota is from 16K to 1T with its unit, such as 4M");
	config->n_grants++;
	return 0;
}

/* A comment that began within the prefix or name would leave a wider one. */
char *config_grant_value(struct config_lines *file, char *value)
{
	char *end, *comment;
	int i;

	value = config_trim(value);
	if (config_is_quoted(value))
		return config_value(file, value, false);
	for (end = value, i = 0; i < 3; i++) {
		end += strspn(end, BLANKS);
		if (!strchr(MARKS, *end))
			end += strcspn(end, BLANKS);
	}
	comment = end + strcspn(end, MARKS);
	*comment = '\0';
	return config_trim(value);
}

int config_set_grant(struct parser *parser, const char *value)
{
	struct config *config = parser->config;
	const size_t used = strlen(config->warning);

	if (!parse_grant(parser, value))
		return 0;
	if (parser->running || config->n_grants == CONFIG_GRANTS_MAX ||
	    !strpbrk(config->grants[config->n_grants].what, MARKS))
		return -1;
	/* Version 1.5 saw a comment there, so this must not keep a member from starting. */
	snprintf(config->warning + used, sizeof(config->warning) - used,
		 "%s%s. This line grants nothing. If its # or ; begins a comment, put a space before it",
		 used ? ". " : "", parser->file.error);
	parser->file.error[0] = '\0';
	memset(&config->grants[config->n_grants], 0, sizeof(config->grants[0]));
	return 0;
}

unsigned int config_grant_prefixes(const struct config_grant *grant,
				   char prefixes[][CONFIG_GRANT_PREFIX_SIZE])
{
	static const char *const below[][CONFIG_GRANT_PREFIXES + 1] = {
		[CONFIG_GRANT_READ] = { "" },
		[CONFIG_GRANT_WRITE] = { "" },
		[CONFIG_GRANT_LOCK] = { PAXOS_KEYS_LOCK, PAXOS_KEYS_ELECT, PAXOS_KEYS_QUEUE },
		[CONFIG_GRANT_SERVICE] = { PAXOS_KEYS_SERVICE },
	};
	const bool named = grant->kind >= CONFIG_GRANT_LOCK;
	const int length = named ? strcspn(grant->what, "*") : strlen(grant->what);
	unsigned int n;

	for (n = 0; below[grant->kind][n]; n++)
		snprintf(prefixes[n], CONFIG_GRANT_PREFIX_SIZE, "%s%.*s%s", below[grant->kind][n],
			 length, grant->what, named && !grant->what[length] ? "/" : "");
	return n;
}
