// SPDX-License-Identifier: GPL-2.0
#include "base/say.h"
#include "gateway/consul/topic.h"
#include "gateway/consul/update.h"
#include "mode.h"

static const char *const names[] = {
	"off", "allow", "tokens", "deny", "certificates", "allow certificates",
};

/* @due: the store may lack @own. @named: this run has stored its Datacenter. */
static struct {
	enum mode own, now;
	char datacenter[SETTINGS_TEXT];
	struct update update;
	struct timer timer;
	bool outdated, due, writing, named;
} mode = { .outdated = true };

enum mode mode_now(void)
{
	return mode.now;
}

const char *mode_datacenter(void)
{
	return options.acl || !*mode.datacenter ? options.datacenter : mode.datacenter;
}

static const char *mode_text(const char *key, const char *absent)
{
	const struct record *record = mirror_get(key);

	return record ? json_string_value(record->json) : absent;
}

/* Release 1.6 stored no mode. Without a line of its own, a host cannot tell allow from deny. */
static bool mode_is_guessed(void)
{
	return !options.acl && !mirror_get(LAYOUT_MODE) && mirror_next(LAYOUT_ACL, NULL);
}

/* A name that is misspelled, or from a later release, means deny. */
static enum mode mode_wanted(void)
{
	const char *name = mode_text(LAYOUT_MODE, mode_is_guessed() ? "deny" : "off");
	enum mode wanted = MODE_DENY;
	unsigned int i;

	for (i = 0; i < sizeof(names) / sizeof(*names); i++)
		if (!strcmp(name, names[i]))
			wanted = i;
	wanted |= mode.own;
	return wanted & MODE_TOKENS ? wanted & MODE_DENY : wanted;
}

/* Unlike update_put(), this also works in a full store. */
static void mode_put(struct update *update, const char *key, const char *text, const char *absent)
{
	const struct record *old = mirror_get(key);

	if (!strcmp(text, mode_text(key, absent)))
		return;
	batch_guard(&update->batch, key, old ? old->mod : 0);
	batch_put(&update->batch, key, text, 0);
}

static void mode_plan(struct update *update)
{
	if (!mode_is_guessed())
		mode_put(update, LAYOUT_MODE, names[mode_wanted()], "off");
	/* Hosts that disagree must not overwrite each other for ever. */
	if (options.acl && !(mode.named && mirror_get(LAYOUT_DATACENTER)))
		mode_put(update, LAYOUT_DATACENTER, options.datacenter, OPTIONS_DATACENTER);
}

static void mode_store(struct timer *timer);

static void mode_stored(struct update *update)
{
	mode.writing = false;
	mode.named |= !update->fault.code;
	mode.due |= !!update->fault.code;
	timer_set(&mode.timer, update->fault.code ? SECOND / 5 : 0, mode_store);
}

static void mode_store(struct timer *timer)
{
	(void)timer;
	if (!mode.due || mode.writing || consul->stops)
		return;
	mode.due = false;
	mode.writing = true;
	update_submit(&mode.update, "", mode_plan, mode_stored);
}

static void mode_changed(const struct record *was, const struct record *is, uint64_t revision)
{
	const char *key = (is ?: was)->key;

	(void)revision;
	mode.outdated |= !strcmp(key, LAYOUT_MODE) || !strcmp(key, LAYOUT_DATACENTER) ||
			 (layout_after(key, LAYOUT_ACL) && !mirror_get(LAYOUT_MODE));
}

/* Half a revision or load may show neither a mode nor a token. */
static void mode_settled(void)
{
	const enum mode was = mode.now;

	if (!mode.outdated)
		return;
	mode.outdated = false;
	mode.now = mode_wanted();
	snprintf(mode.datacenter, sizeof(mode.datacenter), "%s", mode_text(LAYOUT_DATACENTER, ""));
	if (mode.now != was)
		say_notice("the access mode is \"%s\"%s: see consul-acl.md to change it",
			   names[mode.now], mode_is_guessed() ? ", because the store has ACLs" : "");
	topic_wake((struct bytes){ (const uint8_t *)LAYOUT_POLICY, strlen(LAYOUT_POLICY) }, 0);
	mode.due = mode.own;
	timer_set(&mode.timer, 0, mode_store);
}

void mode_start(void)
{
	static struct observer observer = { .changed = mode_changed, .settled = mode_settled };
	bool certificates = consul->settings.client_ca[0];
	unsigned int i;

	for (i = 0; i < consul->wire->n_listeners; i++)
		certificates &= consul->wire->listeners[i].kind != WIRE_PLAIN;
	mode.own = options.acl | (consul->settings.tokens ? MODE_TOKENS :
				  certificates ? MODE_CERTIFICATES : MODE_OFF);
	mode.now = mode.own;
	mirror_observe(&observer);
}
