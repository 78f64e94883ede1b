/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_AGENT_RECIPE_H
#define _PAXOS_CONSUL_AGENT_RECIPE_H

#include "gateway/consul/body.h"

/* How to run the check @given: a new Agent (define.h) and its Type, or NULL with @fault. */
json_t *recipe_parse(const json_t *given, const char **type, struct fault *fault);

#endif
