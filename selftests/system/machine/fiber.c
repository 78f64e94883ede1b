// SPDX-License-Identifier: GPL-2.0
/*
 * swapcontext() makes a system call, and ASan clears the whole stack's shadow in it. So a
 * context is used only to get onto a new stack, and the compiler's own jumps do the rest.
 * This file is compiled without sanitizers.
 */

#include <errno.h>
#include <sanitizer/asan_interface.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <ucontext.h>
#include "fiber.h"
#include "schedule.h"

#define STACK_SIZE	(2 << 20)
#define GUARD_SIZE	(64 << 10)
/* More than fiber_leave() and fiber_fork() keep below their frame addresses. */
#define FRAME_SIZE	512
#define CHUNK		512	/* words */

#pragma weak __sanitizer_start_switch_fiber
#pragma weak __sanitizer_finish_switch_fiber
#pragma weak __asan_unpoison_memory_region

/**
 * struct fiber - see fiber.h
 * @in_use: the frames from @low on belong to a function that has not returned
 * @lender: NULL unless it was forked. It then runs on the stack of that fiber
 * @saved: its frames, while those of another fiber are in their place
 * @forked: its frames as they were at the fork, from @forked_low on
 * @variables: are exchanged with @other_variables while it runs
 * @kept: by chunk of @other_variables. The others stand for zeros, as most of a program's variables are
 */
struct fiber {
	void *jump[5];
	char *stack, *low;
	void (*run)(void);
	bool started, in_use;
	int error;
	struct fiber *lender;
	char *saved, *forked, *forked_low;
	long *variables, *other_variables;
	size_t n_variables;
	bool kept[2048];
};

static struct fiber *running;
static void *scheduler[5];
static const void *scheduler_stack;
static size_t scheduler_size;

__attribute__((noinline, noreturn)) static void fiber_jump(void **to)
{
	__builtin_longjmp(to, 1);
}

static void switch_begin(const void *stack, size_t size)
{
	if (__sanitizer_start_switch_fiber)
		__sanitizer_start_switch_fiber(NULL, stack, size);
}

static void switch_end(const void **stack, size_t *size)
{
	if (__sanitizer_finish_switch_fiber)
		__sanitizer_finish_switch_fiber(NULL, stack, size);
}

static char *fiber_top(const struct fiber *fiber)
{
	return (fiber->lender ?: fiber)->stack + STACK_SIZE;
}

/* Remove ASan's red zones from its frames. Returns the size of those. */
static size_t frames_unpoison(const struct fiber *fiber)
{
	const size_t size = fiber_top(fiber) - fiber->low;

	if (__asan_unpoison_memory_region)
		__asan_unpoison_memory_region(fiber->low, size);
	return size;
}

static void frames_save(struct fiber *fiber)
{
	const size_t size = frames_unpoison(fiber);

	fiber->saved = ON_HOST(NULL, realloc(fiber->saved, size));
	memcpy(fiber->saved, fiber->low, size);
}

static void frames_restore(const struct fiber *fiber)
{
	memcpy(fiber->low, fiber->saved, frames_unpoison(fiber));
}

/* A lender may have ended since the fork, and its fiber may have become another. */
static bool is_on_own_stack(const struct fiber *fiber)
{
	return fiber->started && !fiber->lender;
}

static bool chunk_is_zero(const long *words)
{
	long bits = 0;
	size_t i;

	for (i = 0; i < CHUNK; i++)
		bits |= words[i];
	return !bits;
}

/* Give the other variables those of the process. With @exchange, the process gets theirs. */
static void variables_copy(struct fiber *child, bool exchange)
{
	size_t at, n;
	long word;

	for (at = 0; at < child->n_variables; at += CHUNK) {
		volatile long *one = child->variables + at, *other = child->other_variables + at;
		const bool kept = exchange && child->kept[at / CHUNK];

		n = MIN(CHUNK, child->n_variables - at);
		child->kept[at / CHUNK] = kept || n < CHUNK || !chunk_is_zero(child->variables + at);
		for (; child->kept[at / CHUNK] && n--; one++, other++) {
			word = *one;
			if (exchange && word != (kept ? *other : 0))
				*one = kept ? *other : 0;
			*other = word;
		}
	}
}

static void fork_enter(struct fiber *child)
{
	if (is_on_own_stack(child->lender))
		frames_save(child->lender);
	frames_restore(child);
	variables_copy(child, true);
}

static void fork_leave(struct fiber *child)
{
	variables_copy(child, true);
	frames_save(child);
	if (is_on_own_stack(child->lender))
		frames_restore(child->lender);
}

bool fiber_fork(struct fiber *child, long *variables, size_t n)
{
	size_t size;

	child->lender = running->lender ?: running;
	child->variables = variables;
	child->n_variables = n;
	child->other_variables = ON_HOST(NULL, realloc(child->other_variables, n * sizeof(long) + 1));
	if (n > COUNT(child->kept) * CHUNK)
		fail("a program has too many variables to fork");
	variables_copy(child, false);
	child->low = (char *)__builtin_frame_address(0) - FRAME_SIZE;
	child->started = true;
	if (__builtin_setjmp(child->jump)) {
		switch_end(NULL, NULL);
		return true;
	}
	frames_save(child);
	size = fiber_top(child) - child->low;
	child->forked = memcpy(ON_HOST(NULL, realloc(child->forked, size)), child->saved, size);
	child->forked_low = child->low;
	return false;
}

void fiber_share(struct fiber *parent, const void *from)
{
	const char *byte;

	for (byte = from; byte < fiber_top(running); byte++)
		if (*byte != running->forked[byte - running->forked_low])
			parent->saved[byte - parent->low] = *byte;
}

void fiber_visit(struct fiber *fiber, void (*block)(void *), void (*stack)(void *start, size_t size))
{
	block(fiber);
	block(fiber->saved);
	block(fiber->forked);
	block(fiber->other_variables);
	if (fiber->started && !fiber->lender)
		stack(fiber->low, fiber_top(fiber) - fiber->low);
}

void fiber_leave(void)
{
	running->low = (char *)__builtin_frame_address(0) - FRAME_SIZE;
	running->error = errno;
	switch_begin(scheduler_stack, scheduler_size);
	if (!__builtin_setjmp(running->jump))
		fiber_jump(scheduler);
	switch_end(NULL, NULL);
	errno = running->error;
}

static void fiber_main(void)
{
	switch_end(&scheduler_stack, &scheduler_size);
	for (;;) {
		running->in_use = true;
		running->run();
		running->in_use = false;
		fiber_leave();
	}
}

struct fiber *fiber_prepare(struct fiber *fiber, void (*run)(void))
{
	if (!fiber) {
		fiber = ON_HOST(NULL, calloc(1, sizeof(*fiber)));
		fiber->stack = mmap(NULL, STACK_SIZE, PROT_READ | PROT_WRITE,
				    MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
		if (fiber->stack == MAP_FAILED || mprotect(fiber->stack, GUARD_SIZE, PROT_NONE))
			fail("no memory for a stack");
	}
	if (fiber->in_use)
		frames_unpoison(fiber);
	fiber->started &= !fiber->in_use && !fiber->lender;
	fiber->in_use = false;
	fiber->lender = NULL;
	fiber->run = run;
	return fiber;
}

__attribute__((noinline)) static void fiber_begin(struct fiber *fiber)
{
	static ucontext_t context;

	getcontext(&context);
	context.uc_stack = (stack_t){ .ss_sp = fiber->stack, .ss_size = STACK_SIZE };
	makecontext(&context, fiber_main, 0);
	fiber->started = true;
	setcontext(&context);
}

void fiber_enter(struct fiber *fiber)
{
	running = fiber;
	if (fiber->lender)
		fork_enter(fiber);
	switch_begin(fiber_top(fiber) - STACK_SIZE, STACK_SIZE);
	if (!__builtin_setjmp(scheduler)) {
		if (!fiber->started)
			fiber_begin(fiber);
		fiber_jump(fiber->jump);
	}
	switch_end(NULL, NULL);
	if (running->lender)
		fork_leave(running);
}
