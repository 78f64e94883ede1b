// SPDX-License-Identifier: GPL-2.0
#include <fnmatch.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sodium.h>
#include "base/config_table.h"
#include "resource/placement.h"
#include "settings.h"

#define UNIT_MAX	255

static const char *add_part(struct settings *settings, const struct part_spec *part)
{
	unsigned int at = settings->n_parts;

	if (at == PARTS_MAX)
		return "among the first 32 volumes, addresses, units and checks: that is the limit";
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
	return add_part(settings, &part);
}

static const char *set_check(struct settings *settings, const char *value)
{
	struct part_spec part = { .kind = PART_CHECK };

	if (!*value || strlen(value) >= sizeof(part.name))
		return "a shell command of 1 to 1023 bytes";
	strcpy(part.name, value);
	return add_part(settings, &part);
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
	{ "Check", CONFIG_REPEATED | CONFIG_PATH | CONFIG_SECRET | CONFIG_COMMAND, .set = set_check },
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
		moves |= settings->parts[i].kind != PART_CHECK;
	if (!moves)
		return config_fault(file, 0, "there is no Volume, Address or Unit");
	if (file->mode & S_IWOTH)
		return config_fault(file, 0, "any user can change what it runs as root: chmod o-w");
	text = open_memstream(&settings->text, &size);
	for (unsigned int i = 1; text && i <= file->n_lines && file->lines[i]; i++)
		fprintf(text, "%s%s", i > 1 ? "\n" : "", file->lines[i]);
	return text && !fclose(text) ? 0 : config_fault(file, 0, "out of memory");
}

int settings_read(struct settings *settings, const char *path, bool lenient, char *error,
		  size_t size)
{
	struct config_lines file = { .path = path, .error = error, .size = size, .lenient = lenient };
	int result;

	*settings = (struct settings){
		.lease = 5000,
		.kill_after = 4000,
		.policy = { .tolerance = 10000, .start = 300000, .stop = 90000 },
	};
	result = config_read_table(&file, keys, sizeof(keys) / sizeof(*keys), settings) ?:
		 check_whole(settings, &file);
	config_unload(&file);
	return result;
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
		if (part->kind != PART_CHECK)
			digest += hash[0] << 16 | hash[1] << 8 | hash[2];
	}
	return digest;
}
