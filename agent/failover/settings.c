// SPDX-License-Identifier: GPL-2.0
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/stat.h>
#include <sodium.h>
#include "base/config_table.h"
#include "resource/placement.h"
#include "settings.h"

#define UNIT_MAX	255
#define COMMAND		(CONFIG_REPEATED | CONFIG_PATH | CONFIG_SECRET | CONFIG_COMMAND)

static const char *add_part(struct settings *settings, const struct part_spec *part)
{
	unsigned int at = settings->n_parts;

	if (at == PARTS_MAX)
		return "among the first 32 volumes, addresses, units and commands: that is the limit";
	for (unsigned int i = 0; i < at; i++) {
		const struct part_spec *other = &settings->parts[i];

		if ((other->kind == part->kind && !strcmp(other->name, part->name)) ||
		    (*part->device && !strcmp(other->device, part->device)))
			return "listed only once";
	}
	for (; part->kind == PART_VOLUME && at > settings->n_volumes; at--)
		settings->parts[at] = settings->parts[at - 1];
	settings->parts[at] = *part;
	settings->n_parts++;
	settings->n_volumes += part->kind == PART_VOLUME;
	return NULL;
}

static const char *set_volume(struct settings *settings, const char *value)
{
	struct part_spec part = { .kind = PART_VOLUME };
	char extra;

	if (sscanf(value, "%1023s %511s %c", part.name, part.device, &extra) != 2 ||
	    !placement_name_fits(part.name) || !strcmp(part.name, "control") || *part.device != '/')
		return "a name of up to 64 letters, digits, _ . and -, and the path of a disk: data /dev/disk/by-id/...";
	return add_part(settings, &part);
}

static const char *set_address(struct settings *settings, const char *value)
{
	struct part_spec part = { .kind = PART_ADDRESS };
	static char should[FLOATING_TEXT + 32];
	char why[FLOATING_TEXT];

	if (floating_parse(value, &part.address, why)) {
		snprintf(should, sizeof(should), "a floating address: %s", why);
		return should;
	}
	strcpy(part.name, part.address.text);
	return add_part(settings, &part);
}

static bool matches(const char *name, const char *pattern)
{
	return !fnmatch(pattern, name, FNM_EXTMATCH);
}

static const char *set_unit(struct settings *settings, const char *value)
{
	struct part_spec part = { .kind = PART_UNIT };

	snprintf(part.name, sizeof(part.name), "%s%s", value,
		 matches(value, "*.@(service|mount|timer)") ? "" : ".service");
	/* A target stops before its members have. At shutdown, the rest outlast this process. */
	if (matches(value, "*.@(target|socket|path|automount|swap|device|slice|scope)"))
		return "a service, mount or timer";
	if (*value == '/')
		return "a unit, not a path: systemd-escape -p --suffix=mount prints the unit of a mount point";
	if (strchr(".-@", *value) || strlen(part.name) > UNIT_MAX || strstr(part.name, "@.") ||
	    value[strspn(value, PAXOS_VOLUME_LETTERS ":@\\")])
		return "the name of a systemd unit, such as nfs-server.service";
	if (settings->shared && matches(part.name, "@(paxos*|systemd-*|*getty*|debug-shell.*|emergency.*|rescue.*)"))
		return "an application's: a shared definition cannot name a console, or a unit of systemd or paxos";
	return add_part(settings, &part);
}

bool settings_is_program(const char *command)
{
	return !strncmp(command, SETTINGS_CHECKS, strlen(SETTINGS_CHECKS)) &&
	       placement_name_fits(command + strlen(SETTINGS_CHECKS));
}

/* Whoever has the group's key, or can have a backup restored, writes a shared definition. */
static const char *add_command(struct settings *settings, enum part_kind kind, const char *value)
{
	struct part_spec part = { .kind = kind };

	if (settings->shared && !settings_is_program(value))
		return "a program in " SETTINGS_CHECKS ", without arguments: a shared definition contains no commands";
	if (!*value || strlen(value) >= sizeof(part.name))
		return "a shell command of 1 to 1023 bytes";
	strcpy(part.name, value);
	settings->n_conditions += kind != PART_CHECK;
	return add_part(settings, &part);
}

static const char *set_check(struct settings *settings, const char *value)
{
	return add_command(settings, PART_CHECK, value);
}

static const char *set_condition(struct settings *settings, const char *value)
{
	return add_command(settings, PART_CONDITION, value);
}

static const char *set_follow(struct settings *settings, const char *value)
{
	return add_command(settings, PART_FOLLOW, value);
}

static const char *add_host(struct settings *settings, const char *value)
{
	if (!placement_name_fits(value) ||
	    strlen(settings->hosts) + strlen(value) + 1 >= sizeof(settings->hosts))
		return "host names or member ids, up to 1000 bytes in all";
	strcat(strcat(settings->hosts, value), " ");
	return NULL;
}

static const char *note_start(struct settings *settings, const char *value)
{
	(void)value;
	settings->policy.start_given = true;
	return NULL;
}

#define LONG_TIME(member) \
	CONFIG_RANGE(TIME, CONFIG_SETTING(member), 2000, CONFIG_DAY, "a time from 2s to 24h")

static const char *const failures[] = { "warn", "reset" };

static const struct config_key keys[] = {
	{ "Volume", CONFIG_REPEATED, .set = set_volume },
	{ "Address", CONFIG_REPEATED, .set = set_address },
	{ "Unit", CONFIG_REPEATED | CONFIG_LIST, .set = set_unit },
	{ "Check", COMMAND, .set = set_check },
	{ "Condition", COMMAND, .set = set_condition },
	{ "Follow", COMMAND, .set = set_follow },
	{ "Hosts", CONFIG_REPEATED | CONFIG_LIST, .set = add_host },
	{ "Tolerance", 0, LONG_TIME(policy.tolerance) },
	{ "StartTimeout", 0, LONG_TIME(policy.start), .set = note_start },
	{ "StopTimeout", 0, LONG_TIME(policy.stop) },
	{ "OnStopFailure", 0, CONFIG_WORD(CONFIG_SETTING(policy.reset), failures, "warn or reset") },
	{ "Lease", 0, CONFIG_RANGE(TIME, CONFIG_SETTING(lease), 1000, 60000, "a time from 1s to 60s") },
	{ "KillAfter", 0, LONG_TIME(kill_after) },
	CONFIG_KEY_GROUP,
};

static int check_whole(struct settings *settings, struct config_lines *file)
{
	bool moves = false;
	size_t size;
	FILE *text;

	for (unsigned int i = 0; i < settings->n_parts; i++)
		moves |= settings->parts[i].kind < PART_CHECK;
	if (!moves)
		return config_fault(file, 0, "there is no Volume, Address or Unit");
	if (settings->shared && settings->group)
		return config_fault(file, 0, "a shared definition has no Group: it is for the group that stores it");
	if (!settings->shared && !file->lenient && *settings->hosts)
		return config_fault(file, 0, "Hosts is only for paxosctl failover add: a local file is for the hosts that have it");
	if (!settings->shared && file->mode & S_IWOTH)
		return config_fault(file, 0, "any user can change what it runs as root: chmod o-w");
	text = open_memstream(&settings->text, &size);
	for (unsigned int i = 1; text && i <= file->n_lines && file->lines[i]; i++)
		fprintf(text, "%s%s", i > 1 ? "\n" : "", file->lines[i]);
	return text && !fclose(text) ? 0 : config_fault(file, 0, "out of memory");
}

static int read_file(struct settings *settings, struct config_lines *file, bool shared)
{
	int result;

	*settings = (struct settings){
		.shared = shared,
		.lease = 5000,
		.kill_after = 4000,
		.policy = { .tolerance = 10000, .start = 300000, .stop = 90000 },
	};
	result = config_read_table(file, keys, sizeof(keys) / sizeof(*keys), settings) ?:
		 check_whole(settings, file);
	config_unload(file);
	return result;
}

int settings_read(struct settings *settings, const char *path, bool lenient, char *error,
		  size_t size)
{
	struct config_lines file = { .path = path, .error = error, .size = size, .lenient = lenient };

	return read_file(settings, &file, false);
}

static int given_fd;

static int open_given(const char *name)
{
	(void)name;
	return given_fd;
}

int settings_read_shared(struct settings *settings, const char *name, int fd, char *error,
			 size_t size)
{
	struct config_lines file = { .path = name, .error = error, .size = size, .open = open_given };

	given_fd = fd;
	return read_file(settings, &file, true);
}

/* Either name may have a domain that the other lacks. */
bool settings_name_host(const struct settings *settings, const char *name, uint8_t id)
{
	size_t length, shorter;
	char *end;

	for (const char *word = settings->hosts; *word; word += length + 1) {
		length = strcspn(word, " ");
		shorter = length < strlen(name) ? length : strlen(name);
		if ((strtoul(word, &end, 10) == id && *end == ' ') ||
		    (!strncasecmp(word, name, shorter) && strchr(". ", word[shorter]) &&
		     strchr(".", name[shorter])))
			return true;
	}
	return !*settings->hosts;
}

bool settings_share_a_host(const struct settings *a, const struct settings *b)
{
	char word[sizeof(a->hosts)];
	int length;

	for (const char *at = a->hosts; sscanf(at, "%1023s%n", word, &length) == 1; at += length)
		if (settings_name_host(b, word, 0))
			return true;
	return !*a->hosts;
}

const char *settings_common_part(const struct settings *a, const struct settings *b, bool units)
{
	for (const struct part_spec *x = a->parts; x < a->parts + a->n_parts; x++)
		for (const struct part_spec *y = b->parts; y < b->parts + b->n_parts; y++)
			if (x->kind == y->kind && x->kind < (units ? PART_CHECK : PART_UNIT) &&
			    !strcmp(x->name, y->name))
				return x->name;
	return NULL;
}

/* Volumes and addresses are exclusive anyway. Like the lease, this has a fifth to spare. */
uint32_t settings_stop_time(const struct settings *settings)
{
	for (unsigned int i = 0; !settings->n_volumes && i < settings->n_parts; i++)
		if (settings->parts[i].kind == PART_UNIT)
			return settings->kill_after + settings->kill_after / 4;
	return 0;
}

/* Devices, interfaces and checks may differ between hosts. */
uint32_t settings_digest(const struct settings *settings)
{
	unsigned char hash[crypto_hash_sha256_BYTES];
	uint32_t digest = 0;

	for (unsigned int i = 0; i < settings->n_parts; i++) {
		const struct part_spec *part = &settings->parts[i];

		crypto_hash_sha256(hash, (const unsigned char *)part->name, strlen(part->name));
		if (part->kind < PART_CHECK)
			digest += hash[0] << 16 | hash[1] << 8 | hash[2];
	}
	return digest;
}
