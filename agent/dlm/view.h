/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_DLM_VIEW_H
#define _PAXOS_DLM_VIEW_H

/*
 * Who is in a lockspace, and what its hosts do when that changes. No I/O: what
 * the store holds and what this host's kernel knows come in, the next step comes
 * out, and lockspaces.c takes it.
 *
 * The group has agreed on a view: the hosts that are in, and those that were and
 * died. When it changes, all that are in stop their kernels' DLM, and say so in
 * the store. A host starts its own with the new view when
 *
 *	- everyone in the view has stopped for it, and
 *	- everyone who died has certainly stopped writing.
 *
 * The keys of a lockspace, below dlm/view/NAME/:
 *
 *	members		the view. Its generation is the revision of this key
 *	in/ID		this host wants to be in; belongs to its lease
 *	left/ID		this host has left, and there is nothing to recover
 *	stopped/ID	the generation that this host has stopped for
 *
 * Since Linux 6.19 a GFS2 that withdraws stops writing and leaves with a dirty
 * journal. Its host then puts its life into left/ID, with 0 for "since". That covers
 * no stay, so a paxos-dlm that does not know this takes the host for dead, and
 * recovers it once it is fenced. A kernel with release_recover does so at once.
 * That life never joins again: a member that is removed and added in one step is
 * not recovered.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define VIEW_HOSTS	65	/* by the member's id, from 1 on */
#define VIEW_TEXT_MAX	(2 * VIEW_HOSTS * 40)

/**
 * struct view_host - one stay of a host in a lockspace
 * @life: of the host, from boot to boot; 0: there is no host
 * @since: when it joined, counted from that boot: a later stay has a higher one
 */
struct view_host {
	uint64_t life;
	uint64_t since;
};

struct view {
	struct view_host in[VIEW_HOSTS];
	struct view_host lost[VIEW_HOSTS];
};

/**
 * struct view_keys - what the store holds of a lockspace
 * @generation: 0: there was no view yet
 * @number: of the lockspace, the same on all hosts and in use by no other
 * @in_mod, @left_mod, @stopped_mod: revisions in which these keys last changed;
 *	0: there is no such key
 */
struct view_keys {
	struct view view;
	uint64_t generation;
	uint32_t number;
	struct view_host in[VIEW_HOSTS];
	struct view_host left[VIEW_HOSTS];
	uint64_t stopped[VIEW_HOSTS];
	uint64_t in_mod[VIEW_HOSTS];
	uint64_t left_mod[VIEW_HOSTS];
	uint64_t stopped_mod[VIEW_HOSTS];
};

/**
 * struct view_kernel - this host's kernel
 * @id, @life: of this host
 * @self: its stay; @life 0: it does not want to be in
 * @generation: the one that the kernel was started with; 0: it is stopped
 * @useless: no generation up to this one can be started: this kernel may have
 *	been started with it and was stopped since
 * @knows: the hosts that the kernel was last told of
 * @withdrew: it leaves with something that the others must recover
 * @recovers_living: it can recover a member whose host is still up
 */
struct view_kernel {
	uint8_t id;
	uint64_t life;
	struct view_host self;
	uint64_t generation;
	uint64_t useless;
	struct view_host knows[VIEW_HOSTS];
	bool withdrew;
	bool recovers_living;
};

enum view_step {
	VIEW_RUNS,		/* nothing to do; or it has left */
	VIEW_LEAVE,		/* view_change(): out */
	VIEW_REFUSE,		/* it has withdrawn, and must not join again */
	VIEW_JOIN,		/* view_change(): in */
	VIEW_PROPOSE,		/* view_change(): a new view */
	VIEW_STOP,		/* stop the kernel, then view_change() says so */
	VIEW_AWAIT_STOP,	/* of @hosts */
	VIEW_AWAIT_FENCE,	/* of @hosts */
	VIEW_START,		/* start the kernel; it must recover @hosts */
};

struct view_plan {
	enum view_step step;
	struct view view;
	uint64_t hosts;		/* bit ID - 1 */
	uint64_t withdrawn;	/* those of @hosts that have withdrawn */
};

/**
 * struct view_change - a transaction of keys below dlm/view/NAME/
 * @ifs: revisions in which they last changed; 0: there is no such key
 * @puts: these get the value @text; @deleted: or none; @leased: they belong to
 *	this host's lease
 *
 * Each fails if it comes late, after this host has changed its mind.
 */
struct view_change {
	unsigned int n_ifs;
	unsigned int n_puts;
	struct {
		char name[16];
		uint64_t mod;
	} ifs[2];
	struct {
		char name[16];
		bool deleted;
		bool leased;
	} puts[3];
	char text[VIEW_TEXT_MAX];
};

/* Has @host, whose life was @life, certainly stopped writing? */
typedef bool (*view_fenced)(void *context, uint8_t host, uint64_t life);

void view_next(const struct view_keys *keys, const struct view_kernel *kernel,
	       view_fenced fenced, void *context, struct view_plan *plan);

/* What the steps that change the store do there. */
void view_change(const struct view_keys *keys, const struct view_kernel *kernel,
		 const struct view_plan *plan, struct view_change *change);

bool view_same(const struct view_host *a, const struct view_host *b);

static inline uint64_t view_bit(uint8_t id)
{
	return 1ULL << (id - 1);
}

/*
 * Take a pair of the store whose key goes on with @name after dlm/view/NAME/, and
 * which was created and last changed in these revisions. False: it is not one of
 * a lockspace's keys, or its value makes no sense.
 */
bool view_take(struct view_keys *keys, const char *name, const void *value,
	       size_t length, uint64_t create, uint64_t mod);

#endif
