/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_CPUID_H
#define _SYSTEM_CPUID_H

/* In place of the compiler's header, which would ask the real processor. */

#include "watchdog.h"

static inline int __get_cpuid(unsigned int leaf, unsigned int *eax, unsigned int *ebx,
			      unsigned int *ecx, unsigned int *edx)
{
	*eax = 0;
	*ebx = 0;
	*ecx = leaf == 1 && hosts_are_virtual ? 1U << 31 : 0;
	*edx = 0;
	return 1;
}

#endif
