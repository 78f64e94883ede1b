// SPDX-License-Identifier: GPL-2.0
#include "sync/replica.h"

struct replica replica;
