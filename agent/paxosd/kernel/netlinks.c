// SPDX-License-Identifier: GPL-2.0
#include "kernel/netlinks.h"

struct netlinks netlinks;
