// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "view.h"

bool view_same(const struct view_host *a, const struct view_host *b)
{
	return a->life == b->life && a->since == b->since;
}

static bool same_hosts(const struct view_host *a, const struct view_host *b)
{
	uint8_t id;

	for (id = 1; id < VIEW_HOSTS; id++)
		if (!view_same(&a[id], &b[id]))
			return false;
	return true;
}

/*
 * Did this stay of host @id end without leaving? To be asked once it ended.
 * A host that is in again without having restarted has left in between: its
 * kernel has a lockspace once at most.
 */
static bool view_died(const struct view_keys *keys, uint8_t id,
		      const struct view_host *host)
{
	const struct view_host *left = &keys->left[id], *in = &keys->in[id];

	return !(left->life == host->life && left->since >= host->since) &&
	       !(in->life == host->life && in->since >= host->since);
}

static bool withdrew(const struct view_keys *keys, uint8_t id, uint64_t life)
{
	return keys->left[id].life == life && !keys->left[id].since;
}

/* Those of @among whose stay in @hosts ended in that way. */
static uint64_t withdrawn(const struct view_keys *keys,
			  const struct view_host *hosts, uint64_t among)
{
	uint8_t id;

	for (id = 1; id < VIEW_HOSTS; id++)
		if (!withdrew(keys, id, hosts[id].life))
			among &= ~view_bit(id);
	return among;
}

/* The hosts that are in now; and who died, until it is fenced. */
static void propose(const struct view_keys *keys, view_fenced fenced,
		    void *context, struct view *view)
{
	const struct view *old = &keys->view;
	const struct view_host *lost;
	uint8_t id;

	memset(view, 0, sizeof(*view));
	memcpy(view->in, keys->in, sizeof(view->in));
	for (id = 1; id < VIEW_HOSTS; id++) {
		/* Two lives of a host: the later one shows that the first ended. */
		lost = &old->in[id];
		if (!lost->life || !view_died(keys, id, lost))
			lost = &old->lost[id];
		if (lost->life && view_died(keys, id, lost) &&
		    !fenced(context, id, lost->life))
			view->lost[id] = *lost;
	}
}

static uint64_t not_stopped(const struct view_keys *keys)
{
	uint64_t hosts = 0;
	uint8_t id;

	for (id = 1; id < VIEW_HOSTS; id++)
		if (keys->view.in[id].life &&
		    keys->stopped[id] != keys->generation)
			hosts |= view_bit(id);
	return hosts;
}

/*
 * A host that has withdrawn writes no more. It is waited for only by a kernel that
 * has to recover it, and can do that only by dropping the connection to it.
 */
static uint64_t not_fenced(const struct view_keys *keys,
			   const struct view_kernel *kernel, view_fenced fenced,
			   void *context)
{
	const struct view_host *lost;
	uint64_t hosts = 0;
	uint8_t id;

	for (id = 1; id < VIEW_HOSTS; id++) {
		lost = &keys->view.lost[id];
		if (withdrew(keys, id, lost->life) &&
		    (kernel->recovers_living ||
		     kernel->knows[id].life != lost->life))
			continue;
		if (lost->life && view_died(keys, id, lost) &&
		    !fenced(context, id, lost->life))
			hosts |= view_bit(id);
	}
	return hosts;
}

static uint64_t to_recover(const struct view_keys *keys,
			   const struct view_kernel *kernel)
{
	const struct view_host *known;
	uint64_t hosts = 0;
	uint8_t id;

	for (id = 1; id < VIEW_HOSTS; id++) {
		known = &kernel->knows[id];
		if (known->life && !view_same(known, &keys->view.in[id]) &&
		    view_died(keys, id, known))
			hosts |= view_bit(id);
	}
	return hosts;
}

void view_next(const struct view_keys *keys, const struct view_kernel *kernel,
	       view_fenced fenced, void *context, struct view_plan *plan)
{
	const uint8_t self = kernel->id;

	plan->hosts = 0;
	plan->withdrawn = 0;
	if (!kernel->self.life) {
		plan->step = keys->in[self].life ? VIEW_LEAVE : VIEW_RUNS;
		return;
	}
	if (!view_same(&keys->in[self], &kernel->self)) {
		plan->step = withdrew(keys, self, kernel->life) ? VIEW_REFUSE :
								  VIEW_JOIN;
		return;
	}
	if (!same_hosts(keys->view.in, keys->in) ||
	    keys->generation <= kernel->useless) {
		propose(keys, fenced, context, &plan->view);
		plan->step = VIEW_PROPOSE;
		return;
	}
	plan->step = VIEW_RUNS;
	if (kernel->generation == keys->generation)
		return;
	plan->step = VIEW_STOP;
	if (kernel->generation || keys->stopped[self] != keys->generation)
		return;
	plan->step = VIEW_AWAIT_STOP;
	plan->hosts = not_stopped(keys);
	if (plan->hosts)
		return;
	plan->step = VIEW_AWAIT_FENCE;
	plan->hosts = not_fenced(keys, kernel, fenced, context);
	plan->withdrawn = withdrawn(keys, keys->view.lost, plan->hosts);
	if (plan->hosts)
		return;
	plan->step = VIEW_START;
	plan->hosts = to_recover(keys, kernel);
	plan->withdrawn = withdrawn(keys, kernel->knows, plan->hosts);
}

/* --- What it says in the store ------------------------------------------------ */

static size_t write_host(const struct view_host *host, char *text)
{
	return sprintf(text, "%016" PRIx64 ":%" PRIu64, host->life,
		       host->since);
}

/* "+1:LIFE:SINCE +2:LIFE:SINCE -3:LIFE:SINCE": 1 and 2 are in, 3 died. */
static void write_view(const struct view *view, char *text)
{
	char *end = text;
	uint8_t id;

	*text = '\0';
	for (id = 1; id < VIEW_HOSTS; id++) {
		if (view->in[id].life) {
			end += sprintf(end, "%s+%u:", end > text ? " " : "",
				       id);
			end += write_host(&view->in[id], end);
		}
		if (view->lost[id].life) {
			end += sprintf(end, "%s-%u:", end > text ? " " : "",
				       id);
			end += write_host(&view->lost[id], end);
		}
	}
}

static void add_if(struct view_change *change, const char *name, uint8_t id,
		   uint64_t mod)
{
	const unsigned int i = change->n_ifs++;

	snprintf(change->ifs[i].name, sizeof(change->ifs[i].name), name, id);
	change->ifs[i].mod = mod;
}

static void add_put(struct view_change *change, const char *name, uint8_t id,
		    bool deleted, bool leased)
{
	const unsigned int i = change->n_puts++;

	snprintf(change->puts[i].name, sizeof(change->puts[i].name), name, id);
	change->puts[i].deleted = deleted;
	change->puts[i].leased = leased;
}

void view_change(const struct view_keys *keys, const struct view_kernel *kernel,
		 const struct view_plan *plan, struct view_change *change)
{
	const uint8_t id = kernel->id;
	struct view_host stay = keys->in[id];
	char *text = change->text;

	change->n_ifs = change->n_puts = 0;
	switch (plan->step) {
	case VIEW_LEAVE:
		if (kernel->withdrew)
			stay.since = 0;
		write_host(&stay, text);
		add_if(change, "in/%u", id, keys->in_mod[id]);
		add_put(change, "in/%u", id, true, false);
		add_put(change, "stopped/%u", id, true, false);
		/* What an earlier life of this host left behind just goes. */
		if (keys->in[id].life == kernel->life)
			add_put(change, "left/%u", id, false, false);
		break;
	case VIEW_JOIN:
		write_host(&kernel->self, text);
		add_if(change, "in/%u", id, keys->in_mod[id]);
		add_if(change, "left/%u", id, keys->left_mod[id]);
		add_put(change, "in/%u", id, false, true);
		break;
	case VIEW_PROPOSE:
		write_view(&plan->view, text);
		add_if(change, "members", 0, keys->generation);
		add_put(change, "members", 0, false, false);
		break;
	case VIEW_STOP:
		sprintf(text, "%" PRIu64, keys->generation);
		add_if(change, "stopped/%u", id, keys->stopped_mod[id]);
		add_put(change, "stopped/%u", id, false, true);
		break;
	default:
		break;
	}
}

static bool take_number(const char **text, int base, uint64_t *number)
{
	static const char digits[] = "0123456789abcdef";
	char *end;

	if (!**text || !memchr(digits, **text, base))
		return false;
	*number = strtoull(*text, &end, base);
	*text = end;
	return true;
}

static bool take_host(const char **text, struct view_host *host)
{
	if (!take_number(text, 16, &host->life) || !host->life ||
	    *(*text)++ != ':')
		return false;
	return take_number(text, 10, &host->since);
}

static bool take_id(const char **text, uint8_t *id)
{
	uint64_t number;

	if (!take_number(text, 10, &number) || !number || number >= VIEW_HOSTS)
		return false;
	*id = number;
	return true;
}

static bool take_view(struct view *view, const char *text)
{
	struct view_host host;
	uint8_t id;
	char what;

	memset(view, 0, sizeof(*view));
	while (*text) {
		what = *text++;
		if ((what != '+' && what != '-') || !take_id(&text, &id) ||
		    *text++ != ':' || !take_host(&text, &host))
			return false;
		if (what == '+')
			view->in[id] = host;
		else
			view->lost[id] = host;
		if (*text && (*text++ != ' ' || !*text))
			return false;
	}
	return true;
}

bool view_take(struct view_keys *keys, const char *name, const void *value,
	       size_t length, uint64_t create, uint64_t mod)
{
	char copy[VIEW_TEXT_MAX + 1];
	struct view_host host;
	const char *text = copy, *rest;
	uint8_t id;

	if (length >= sizeof(copy))
		return false;
	memcpy(copy, value, length);
	copy[length] = '\0';
	if (!strcmp(name, "members")) {
		keys->generation = mod;
		keys->number = create;
		return take_view(&keys->view, copy);
	}
	rest = strchr(name, '/');
	if (!rest++ || !take_id(&rest, &id) || *rest)
		return false;
	if (!strncmp(name, "stopped/", 8)) {
		keys->stopped_mod[id] = mod;
		return take_number(&text, 10, &keys->stopped[id]) && !*text;
	}
	if (!take_host(&text, &host) || *text)
		return false;
	if (!strncmp(name, "in/", 3)) {
		keys->in[id] = host;
		keys->in_mod[id] = mod;
	} else if (!strncmp(name, "left/", 5)) {
		keys->left[id] = host;
		keys->left_mod[id] = mod;
	} else {
		return false;
	}
	return true;
}
