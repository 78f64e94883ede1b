// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/file.h>
#include <unistd.h>
#include "base/say.h"
#include "part.h"
#include "session.h"

static struct part parts[PARTS_MAX];
static unsigned int n_parts, n_volumes, n_running;

#define for_each_part(part) for (struct part *part = parts; part < parts + n_parts; part++)

static const struct part_ops *ops_of(const struct part *part)
{
	static const struct part_ops *const ops[] = {
		[PART_VOLUME] = &volume_ops,
		[PART_ADDRESS] = &address_ops,
		[PART_UNIT] = &unit_ops,
		[PART_CHECK] = &check_ops,
		[PART_CONDITION] = &condition_ops,
		[PART_FOLLOW] = &condition_ops,
	};

	return ops[part->spec->kind];
}

enum verdict part_verdict(struct part *part, enum verdict verdict, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(part->why, sizeof(part->why), format, arguments);
	va_end(arguments);
	return verdict;
}

void parts_define(const struct settings *settings, bool started)
{
	for_each_part(part) {
		if (part->claim >= 0)
			close(part->claim);
		floating_close(part->floating);
		floating_probe_rest(&part->probe, 0);
		if (part->lock >= 0)
			close(part->lock);
	}
	n_parts = settings->n_parts;
	n_volumes = settings->n_volumes;
	for_each_part(part)
		*part = (struct part){
			.spec = &settings->parts[part - parts], .started = started,
			.lock = -1, .claim = -1,
		};
}

enum verdict parts_start(uint32_t timeout, bool (*cancelled)(void), const char **why)
{
	*why = "";
	for (struct part *part = parts + n_running; part < parts + n_parts; part++) {
		struct job job = { .timeout = timeout, .cancelled = cancelled, .logged = true };
		enum verdict verdict;

		if (cancelled())
			return VERDICT_ELSEWHERE;
		part->started = true;
		verdict = ops_of(part)->start ? ops_of(part)->start(part, &job) : VERDICT_GOOD;
		part->pending = verdict == VERDICT_UNCHECKED;
		if (verdict) {
			*why = part->why;
			return verdict;
		}
		n_running++;
	}
	return VERDICT_GOOD;
}

static enum verdict lock_part(struct part *part)
{
	const struct part_spec *spec = part->spec;
	char path[PATH_MAX];

	if (spec->kind == PART_CHECK)
		return VERDICT_GOOD;
	snprintf(path, sizeof(path), "%s/%d:%.240s", session.runtime, spec->kind, spec->name);
	if (part->lock < 0)
		part->lock = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (flock(part->lock, LOCK_EX | LOCK_NB) && errno == EWOULDBLOCK)
		return part_verdict(part, VERDICT_TROUBLE, "%s is part of another service", spec->name);
	return VERDICT_GOOD;
}

/* It ends at the first trouble: the parts after a dead disk would each take their time. */
enum verdict parts_look(uint32_t timeout, bool (*cancelled)(void), const char **why)
{
	enum verdict worst = VERDICT_GOOD;
	unsigned int n_here = 0;

	*why = "";
	for_each_part(part) {
		struct job job = { .timeout = timeout, .cancelled = cancelled, .hung = &part->hung };
		enum verdict verdict;

		if (part->pending)
			break;
		if (part->spec->kind > PART_CHECK)
			continue;
		verdict = lock_part(part) ?: ops_of(part)->look(part, &job);
		/* A unit that runs without the volumes has other data, and must not be adopted. */
		if (verdict == VERDICT_HERE && part->spec->kind == PART_VOLUME)
			n_here++;
		else if (verdict == VERDICT_HERE && n_here < n_volumes)
			verdict = VERDICT_TROUBLE;
		if (verdict > worst || (!worst && part->warns)) {
			worst = verdict;
			*why = part->why;
		}
		if (worst >= VERDICT_TROUBLE || (verdict == VERDICT_ELSEWHERE && part->started))
			break;
	}
	return worst;
}

/* A Follow that fails is normal, so any other trouble comes first. */
const char *parts_qualify(uint32_t timeout, bool (*cancelled)(void))
{
	for (enum part_kind kind = PART_CONDITION; kind <= PART_FOLLOW; kind++)
		for_each_part(part) {
			struct job job = { .timeout = timeout, .cancelled = cancelled, .hung = &part->hung };

			if (part->spec->kind == kind && ops_of(part)->look(part, &job))
				return part->why;
		}
	return NULL;
}

/* Closing a volume ends its mounts, but would let another host start what else still runs. */
static bool has_survivors(void)
{
	for_each_part(part)
		if (part->started && part->spec->kind == PART_UNIT &&
		    !strstr(part->spec->name, ".mount"))
			return true;
	return false;
}

static bool must_stay_open(struct part *part, uint32_t timeout)
{
	struct job job = { .timeout = timeout, .hung = &part->hung };

	if (!part->started || part->spec->kind != PART_VOLUME || !has_survivors() ||
	    ops_of(part)->look(part, &job) == VERDICT_FAILED)
		return false;
	part_verdict(part, VERDICT_FAILED, "volume %s stays open until the units have stopped",
		     part->spec->name);
	return true;
}

static const char *stop_started(uint32_t timeout)
{
	const char *why = "";

	for (unsigned int i = n_parts; i--;) {
		struct job job = { .timeout = timeout, .logged = true };
		struct part *part = &parts[i];

		part->pending = false;
		if (must_stay_open(part, timeout))
			continue;
		part->started = part->started && ops_of(part)->stop && ops_of(part)->stop(part, &job);
		if (part->started)
			why = part->why;
	}
	return why;
}

/* A busy mount fails to stop, but is gone once its volume is closed. Hence further passes. */
enum verdict parts_stop(uint32_t timeout, const char **why)
{
	n_running = 0;
	for_each_part(part)
		part->stopping = part->stopping ?: session_now();
	*why = stop_started(timeout);
	for (bool again = **why; again;) {
		again = has_survivors();
		*why = stop_started(timeout);
		again = again && **why && !has_survivors();
	}
	for_each_part(part) {
		if (part->started)
			say_warning("%s", part->why);
		else
			part->stopping = 0;
	}
	return **why ? VERDICT_FAILED : VERDICT_GOOD;
}

void parts_turn(void)
{
	for_each_part(part)
		if (ops_of(part)->turn)
			ops_of(part)->turn(part);
}

bool parts_keep_a_volume(void)
{
	for_each_part(part)
		if (part->started && part->spec->kind == PART_VOLUME)
			return true;
	return false;
}

bool parts_hold_volumes(void)
{
	return n_volumes && n_running >= n_volumes;
}
