/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_FIBER_H
#define _SYSTEM_FIBER_H

/* A stack, and a place on it to continue from. */
struct fiber;

/* Have @fiber, or a new one if that is NULL, begin with @run, wherever it was. */
struct fiber *fiber_prepare(struct fiber *fiber, void (*run)(void));
/* Returns when the fiber leaves, or its function returns. */
void fiber_enter(struct fiber *fiber);
void fiber_leave(void);

#endif
