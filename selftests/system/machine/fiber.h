/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_FIBER_H
#define _SYSTEM_FIBER_H

#include <stdbool.h>
#include <stddef.h>

/* A stack, and a place on it to continue from. */
struct fiber;

/* Have @fiber, or a new one if that is NULL, begin with @run, wherever it was. */
struct fiber *fiber_prepare(struct fiber *fiber, void (*run)(void));
/* Returns when the fiber leaves, or its function returns. */
void fiber_enter(struct fiber *fiber);
void fiber_leave(void);
/*
 * Make @child a copy of the running fiber, with copies of its stack and of @n @variables. These
 * take the place of the originals while it runs. Returns twice: true in the child.
 */
bool fiber_fork(struct fiber *child, long *variables, size_t n);
/* In such a child: @parent gets the changes that it has made to the stack above @from. */
void fiber_share(struct fiber *parent, const void *from);
/* Tell of all its state: the @block of the heap, which may be NULL, and the @stack in use. */
void fiber_visit(struct fiber *fiber, void (*block)(void *), void (*stack)(void *start, size_t size));

#endif
