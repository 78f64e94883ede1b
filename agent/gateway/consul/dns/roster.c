// SPDX-License-Identifier: GPL-2.0
#include <search.h>
#include <sodium.h>
#include <string.h>
#include "../catalog.h"
#include "../dns.h"
#include "../options.h"
#include "roster.h"

/* TAG_ABOVE: the question has only the last labels of a tag with dots. */
enum tag_match { TAG_NONE, TAG_ABOVE, TAG_EQUAL };

static void *rosters;
static unsigned short seed[3];
/* Some rosters were made from mirror_before(), which had so many @changes. */
static struct {
	bool any;
	uint64_t changes;
} provisional;

static void roster_free(void *item)
{
	struct roster *roster = item;

	while (roster->n_all)
		free(roster->all[--roster->n_all].target.name);
	free(roster->all);
	free(roster->order);
	free(roster);
}

static void forget_all(void)
{
	tdestroy(rosters, roster_free);
	rosters = NULL;
}

static int by_key(const void *a, const void *b)
{
	return strcmp(((const struct roster *)a)->key, ((const struct roster *)b)->key);
}

static int by_prefix(const void *prefix, const void *roster)
{
	return strncmp(prefix, ((const struct roster *)roster)->key, strlen(prefix));
}

static void forget_service(const struct record *service)
{
	const char *prefix = KEY(BY_NAME, record_text(service, "Service"), "");
	struct roster **found, *roster;

	while ((found = tfind(prefix, &rosters, by_prefix))) {
		roster = *found;
		tdelete(roster, &rosters, by_key);
		roster_free(roster);
	}
}

/* Forget the rosters that depend on @record. */
static void forget(const struct record *record)
{
	const char *node = record_text(record, "Node"), *id = record_text(record, "ServiceID");
	const bool check = layout_after(record->key, LAYOUT_CHECK);
	const struct record *service;

	if (layout_after(record->key, LAYOUT_SERVICE)) {
		forget_service(record);
	} else if (check && *id) {
		service = mirror_get(KEY(LAYOUT_SERVICE, node, id));
		if (service)
			forget_service(service);
	} else if (check || layout_after(record->key, LAYOUT_NODE)) {
		mirror_for_each(service, KEY(LAYOUT_SERVICE, node, ""))
			forget_service(service);
	}
}

static void changed(const struct record *was, const struct record *is, uint64_t revision)
{
	(void)revision;
	/* Those of the old rights would only take memory. */
	if (was && layout_after(was->key, LAYOUT_POLICY))
		forget_all();
	if (rosters && was)
		forget(was);
	if (rosters && is)
		forget(is);
}

void dns_start(void)
{
	static struct observer observer = { .changed = changed, .loaded = forget_all };

	randombytes_buf(seed, sizeof(seed));
	mirror_observe(&observer);
}

static enum tag_match match_tag(const struct record *service, const char *wanted)
{
	const json_t *tags = json_object_get(service->json, "Tags");
	enum tag_match match = *wanted ? TAG_NONE : TAG_EQUAL;
	size_t i;

	for (i = 0; match != TAG_EQUAL && i < json_array_size(tags); i++) {
		const char *tag = json_string_value(json_array_get(tags, i)) ?: "";

		if (host_within(tag, wanted))
			match = strcasecmp(tag, wanted) ? TAG_ABOVE : TAG_EQUAL;
	}
	return match;
}

static bool names_itself(const struct record *service, const char *address)
{
	const char *label = record_text(service, "Service");
	char alias[DNS_NAME_SIZE], own[KEY_SIZE];

	if (strncasecmp(address, label, strlen(label)) || !host_alias(alias, address))
		return false;
	snprintf(own, sizeof(own), "%s.service.%s", label, options.domain);
	return !strcasecmp(alias, own) ||
	       (host_name(own, label, "service") && !strcasecmp(alias, own));
}

/* Find the address of @service, and the name that stands for it. False: it has none. */
static bool locate(const struct record *service, ldns_rr_type type, struct ip *ip, char *name)
{
	const char *address = host_address(service, type);
	char hex[2 * sizeof(ip->bytes) + 1];
	const struct record *node = NULL;

	if (!*address || names_itself(service, address)) {
		node = mirror_get(KEY(LAYOUT_NODE, record_text(service, "Node"), NULL));
		address = node ? host_address(node, type) : "";
	}
	*ip = host_ip(address);
	if (!ip->size)
		return host_alias(name, address);
	if (type == LDNS_RR_TYPE_SRV && node && host_name(name, record_text(node, "Node"), "node"))
		return true;
	return host_name(name, sodium_bin2hex(hex, sizeof(hex), ip->bytes, ip->size), "addr");
}

/* Returns false without memory. */
static bool consider(struct roster *roster, const struct record *service, enum tag_match match,
		     ldns_rr_type type)
{
	const json_t *weights = json_object_get(service->json, "Weights");
	struct target *target = &roster->all[roster->n_all].target;
	const enum health health = catalog_health(service);
	const char *weight = health == HEALTH_PASSING ? "Passing" : "Warning";
	char name[DNS_NAME_SIZE];

	if (health == HEALTH_CRITICAL || (options.only_passing && health != HEALTH_PASSING))
		return true;
	roster->exists = true;
	if (match != TAG_EQUAL || !locate(service, type, &target->ip, name))
		return true;
	if (target->ip.size)
		roster->has_ip = true;
	if (type == LDNS_RR_TYPE_SRV) {
		target->port = json_integer_value(json_object_get(service->json, "Port"));
		target->weight = json_integer_value(json_object_get(weights, weight));
	}
	target->name = strdup(name);
	roster->n_all++;
	return target->name;
}

/* Of duplicates, the heaviest comes first. */
static int by_target(const void *left, const void *right)
{
	const struct target *a = left, *b = right;

	return strcasecmp(a->name, b->name) ?: a->port - b->port ?: b->weight - a->weight;
}

/* A CNAME cannot stand beside addresses, so host names count only if there are no others. */
static void select_distinct(struct roster *roster, ldns_rr_type type)
{
	struct instance *it, *last = NULL;

	qsort(roster->all, roster->n_all, sizeof(*it), by_target);
	for (it = roster->all; it < roster->all + roster->n_all; it++) {
		const bool same = last && !strcasecmp(it->target.name, last->target.name);

		if (same && it->target.port == last->target.port)
			continue;
		if (type != LDNS_RR_TYPE_SRV && roster->has_ip &&
		    !host_ip_wanted(&it->target.ip, type))
			continue;
		it->host = same ? last->host : it;
		roster->order[roster->n++] = it;
		last = it;
	}
}

static bool fill(struct roster *roster, const char *prefix, const char *tag, ldns_rr_type type,
		 const struct rights *rights)
{
	const struct record *service;

	mirror_for_each(service, prefix) {
		const enum tag_match match = match_tag(service, tag);

		if (match && host_visible(rights, service) && !consider(roster, service, match, type))
			return false;
	}
	select_distinct(roster, type);
	return true;
}

static struct roster *make(const char *key, const char *prefix, const char *tag, ldns_rr_type type,
			   const struct rights *rights)
{
	const struct record *service;
	static struct roster nobody;
	struct roster *roster;
	size_t n = 0;

	mirror_for_each(service, prefix)
		n += match_tag(service, tag) != TAG_NONE && host_visible(rights, service);
	if (!n)
		return &nobody;
	roster = calloc(1, sizeof(*roster) + strlen(key) + 1);
	if (!roster)
		return NULL;
	roster->key = memcpy(roster + 1, key, strlen(key));
	roster->all = calloc(n, sizeof(*roster->all));
	roster->order = calloc(n, sizeof(*roster->order));
	if (roster->all && roster->order && fill(roster, prefix, tag, type, rights) &&
	    tsearch(roster, &rosters, by_key))
		return roster;
	roster_free(roster);
	return NULL;
}

struct roster *roster_get(const char *service, const char *tag, ldns_rr_type type,
			  const struct rights *rights)
{
	const char *prefix = KEY(BY_NAME, service, "");
	const struct snapshot *before = mirror_before();
	struct roster **found;
	char key[KEY_SIZE];

	if (provisional.any && (!before || before->changes != provisional.changes)) {
		provisional.any = false;
		forget_all();
	}
	if (type != LDNS_RR_TYPE_A && type != LDNS_RR_TYPE_AAAA && type != LDNS_RR_TYPE_SRV)
		type = LDNS_RR_TYPE_ANY;
	snprintf(key, sizeof(key), "%s%s%d.%s", prefix, rights_digest(rights), type, tag);
	found = tfind(&(struct roster){ .key = key }, &rosters, by_key);
	if (found)
		return *found;
	provisional.any = before;
	provisional.changes = before ? before->changes : 0;
	return make(key, prefix, tag, type, rights);
}

struct instance *roster_draw(struct roster *roster, size_t i)
{
	struct instance *drawn;
	size_t other;

	if (i >= roster->n)
		return NULL;
	other = i + nrand48(seed) % (roster->n - i);
	drawn = roster->order[other];
	roster->order[other] = roster->order[i];
	roster->order[i] = drawn;
	return drawn;
}
