// SPDX-License-Identifier: GPL-2.0
/*
 * swapcontext() makes a system call, and ASan clears the whole stack's shadow in it. So a
 * context is used only to get onto a new stack, and the compiler's own jumps do the rest.
 * This file is compiled without sanitizers.
 */

#include <errno.h>
#include <sanitizer/asan_interface.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <ucontext.h>
#include "fiber.h"
#include "schedule.h"

#define STACK_SIZE	(2 << 20)
#define GUARD_SIZE	(64 << 10)

#pragma weak __sanitizer_start_switch_fiber
#pragma weak __sanitizer_finish_switch_fiber
#pragma weak __asan_unpoison_memory_region

/* @in_use: the frames from @low on belong to a function that has not returned. */
struct fiber {
	void *jump[5];
	char *stack, *low;
	void (*run)(void);
	bool started, in_use;
	int error;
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

void fiber_leave(void)
{
	running->low = __builtin_frame_address(0);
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
		fiber = calloc(1, sizeof(*fiber));
		fiber->stack = mmap(NULL, STACK_SIZE, PROT_READ | PROT_WRITE,
				    MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
		if (fiber->stack == MAP_FAILED || mprotect(fiber->stack, GUARD_SIZE, PROT_NONE))
			fail("no memory for a stack");
	}
	if (fiber->in_use) {
		if (__asan_unpoison_memory_region)
			__asan_unpoison_memory_region(fiber->low,
						      fiber->stack + STACK_SIZE - fiber->low);
		fiber->started = false;
		fiber->in_use = false;
	}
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
	switch_begin(fiber->stack, STACK_SIZE);
	if (!__builtin_setjmp(scheduler)) {
		if (!fiber->started)
			fiber_begin(fiber);
		fiber_jump(fiber->jump);
	}
	switch_end(NULL, NULL);
}
