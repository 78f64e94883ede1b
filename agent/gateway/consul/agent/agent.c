// SPDX-License-Identifier: GPL-2.0
/* Starts and stops the agent, and brings the store in line with the service files. */
#include <stdlib.h>
#include "checks.h"
#include "base/say.h"
#include "commands.h"
#include "gateway/consul/agent.h"
#include "gateway/consul/client.h"
#include "gateway/consul/presence.h"
#include "gateway/refusal.h"
#include "gateway/worker.h"
#include "install.h"
#include "prober.h"
#include "routes.h"

#define RELOADS_MOST 16

struct reload {
	struct job job;
	struct request *request;
	json_t *reading;
	bool new_commands;
	char error[FILES_ERROR];
};

/* @again: the files changed while @update was under way. @early: SIGHUP came before the start. */
static struct {
	struct worker *worker;
	struct update update;
	struct timer retry;
	bool writing, again, failed, early;
} files;

static void plan_files(struct update *update)
{
	install_files(update, json_object_get(files_current, "Records"));
}

static void apply(struct timer *timer);

static void applied(struct update *update)
{
	if (update->fault.code && !files.failed && !consul->stops)
		say_warning("cannot apply the service files yet: %s", update->fault.text);
	files.failed = update->fault.code;
	files.writing = false;
	if (files.failed || files.again)
		timer_set(&files.retry, files.failed ? SECOND : 0, apply);
}

static void apply(struct timer *timer)
{
	timer_cancel(timer);
	files.again = files.writing;
	if (files.writing)
		return;
	/* The node's name may turn out to belong to another gateway. */
	if (!is_client() && !presence_established())
		return timer_set(timer, SECOND / 10, apply);
	files.writing = true;
	update_submit(&files.update, options.node, plan_files, applied);
}

static void refuse_reload(struct request *request, unsigned int code, const char *why)
{
	say_error("the service files are not reloaded: %s", why);
	if (request)
		reply_text(request, code, "%s", why);
}

static void count_reloads(int more)
{
	static struct gauge gauge;
	static int count;

	count += more;
	refusal_gauge(&gauge, LIMIT_JOBS)->used = (double)count / RELOADS_MOST;
}

static void reload_run(struct job *job)
{
	struct reload *reload = owner_of(job, struct reload, job);

	reload->reading = files_read(reload->error);
	if (reload->reading && !commands_reload(text_of(reload->reading, "Scripts"),
						&reload->new_commands, reload->error)) {
		json_decref(reload->reading);
		reload->reading = NULL;
	}
}

static void reload_done(struct job *job)
{
	struct reload *reload = owner_of(job, struct reload, job);

	count_reloads(-1);
	if (job->cancelled) {
		refuse_reload(reload->request, 500, "the gateway is stopping");
	} else if (!reload->reading) {
		refuse_reload(reload->request, 500, reload->error);
	} else {
		json_decref(files_current);
		files_current = json_incref(reload->reading);
		if (reload->new_commands)
			checks_restart_probe();
		say_notice("reloaded the service files");
		apply(&files.retry);
		if (reload->request)
			update_request(reload->request, options.node, plan_files, "");
	}
	json_decref(reload->reading);
	free(reload);
}

void reload_files(struct request *request)
{
	struct reload *reload = calloc(1, sizeof(*reload));

	if (!reload)
		return refuse_reload(request, 500, "out of memory");
	reload->job = (struct job){ .run = reload_run, .done = reload_done };
	reload->request = request;
	if (!files.worker || worker_add(files.worker, &reload->job)) {
		free(reload);
		refusal_note(LIMIT_JOBS);
		refuse_reload(request, 429, "too many reloads are under way");
	} else {
		count_reloads(1);
	}
}

void agent_reload(void)
{
	if (files.worker)
		reload_files(NULL);
	else
		files.early = true;
}

/* This node appears at the start, and again after somebody has removed it with its services. */
static void changed(const struct record *was, const struct record *is, uint64_t revision)
{
	(void)revision;
	if (is && (!was || was->create != is->create) && layout_after(is->key, LAYOUT_NODE) &&
	    !strcmp(is->key, KEY(LAYOUT_NODE, options.node, NULL)))
		apply(&files.retry);
}

const char *agent_configure(void)
{
	static char error[FILES_ERROR];

	files_current = files_read(error);
	if (!files_current || !commands_load(text_of(files_current, "Scripts"), error))
		return error;
	return NULL;
}

int agent_start(char *error, size_t size)
{
	static struct observer observer = { .changed = changed };

	files.worker = worker_new(consul->event, "services", RELOADS_MOST);
	if (!files.worker) {
		snprintf(error, size, "cannot start the thread that reads the service files");
		return EXIT_FAILURE;
	}
	mirror_observe(&observer);
	checks_start();
	if (files.early)
		agent_reload();
	return 0;
}

void agent_stop(void)
{
	worker_free(files.worker);
	files.worker = NULL;
	prober_stop();
}

void agent_metrics(struct metrics_page *page)
{
	checks_metrics(page);
	prober_metrics(page);
}
