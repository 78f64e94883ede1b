// SPDX-License-Identifier: GPL-2.0
#include "membership/membership.h"

struct membership membership;
