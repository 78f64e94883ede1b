/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_METRICS_H
#define _PAXOS_BASE_METRICS_H

/*
 * A page in Prometheus' text format 0.0.4, and the thread that writes it for the
 * textfile collector of node_exporter. No other thread waits for that file.
 */

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/**
 * struct metrics_page - a page that is being written to @out
 * @prefix: of all names
 * @group: the first label of all samples; 0: no such label
 * @family: the current one
 * @labels: of the next sample
 */
struct metrics_page {
	FILE *out;
	const char *prefix;
	uint32_t group;
	char family[64];
	char labels[512];
};

/* Begin a family: the samples that follow belong to it. */
void metrics_family(struct metrics_page *page, const char *name,
		    const char *type, const char *help);
/* Add a label to the next sample. Its value may contain any bytes. */
__attribute__((format(printf, 3, 4)))
void metrics_label(struct metrics_page *page, const char *name, const char *format, ...);
void metrics_integer(struct metrics_page *page, uint64_t value);
void metrics_number(struct metrics_page *page, double value);
/* A family with one sample. */
void metrics_single(struct metrics_page *page, const char *name,
		    const char *type, const char *help, uint64_t value);
/* A histogram has buckets with cumulative counts, and then its totals. They share labels. */
void metrics_bucket(struct metrics_page *page, double bound, uint64_t count);
void metrics_totals(struct metrics_page *page, double sum, uint64_t count);
/* Names a member, so that rules can match the pages of its agent and its gateways. */
void metrics_identity(struct metrics_page *page, const uint8_t *cluster, uint8_t id);

#define METRICS_TIMES 16

/* A histogram of durations, from 100 us to 10 s. One thread adds to it, and any may print it. */
struct metrics_times {
	uint64_t buckets[METRICS_TIMES + 1];
	uint64_t us;
};

void metrics_observe(struct metrics_times *times, uint64_t us);
void metrics_histogram(struct metrics_page *page, const struct metrics_times *times);

/**
 * struct metrics_file - is renewed every few seconds, and removed at the end
 * @path: "": no metrics are wanted
 * @fill: prints the page, in the thread. False: there is nothing to report yet
 * @context: for @fill
 * @write, @remove: replace whole_file_write() and unlink(), unless they are NULL
 * @stop: becomes readable when the thread has to end
 */
struct metrics_file {
	const char *path;
	bool (*fill)(FILE *out, void *context);
	void *context;
	int (*write)(const char *path, const char *text, size_t size);
	int (*remove)(const char *path);
	int stop;
	pthread_t thread;
	bool runs;
};

/* Start the thread and create @stop. 0, or -1 with a sentence in @error. */
int metrics_start(struct metrics_file *file, char *error, size_t size);
void metrics_stop(struct metrics_file *file);
/* What the thread does, for a caller that has a thread and @stop of its own. */
void metrics_renew(const struct metrics_file *file);

#endif
