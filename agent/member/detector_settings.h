/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_DETECTOR_SETTINGS_H
#define _PAXOS_MEMBER_DETECTOR_SETTINGS_H

/* The settings of paxosd's failure detector, which paxosctl shows, too. */

#include <stdbool.h>
#include <stdint.h>

#define DETECTOR_WINDOW		1024
#define DETECTOR_HEALTH_MAX	8

/**
 * struct detector_settings - what is configured; all times in us
 * @interval: of the heartbeats
 * @timeout_min: a shorter silence is never suspected
 * @timeout_max: a longer one is a failure, whatever the reason
 * @threshold: of phi; if @adaptive, only the value to begin with
 * @adaptive: learn the threshold
 */
struct detector_settings {
	uint32_t interval;
	uint32_t timeout_min;
	uint32_t timeout_max;
	uint32_t threshold;
	bool adaptive;
};

#endif
