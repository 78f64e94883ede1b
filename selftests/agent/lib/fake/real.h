/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _FAKE_REAL_H
#define _FAKE_REAL_H

#include <dlfcn.h>

/* In a preloaded library: the function that this one hides. */
#define REAL(name) ({					\
	static typeof(name) *real;			\
							\
	real = real ?: dlsym(RTLD_NEXT, #name);		\
})

#endif
