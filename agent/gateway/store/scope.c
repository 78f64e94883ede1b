// SPDX-License-Identifier: GPL-2.0
#include <assert.h>
#include <string.h>
#include "claim.h"
#include "gateway/dialect.h"
#include "gateway/gateway.h"
#include "scope.h"
#include "store.h"

void scope_add(struct scope *scope, const char *key, enum scope_access access)
{
	assert(scope->n < SCOPE_PREFIXES && strlen(key) < sizeof(*scope->keys));
	scope->prefixes[scope->n] = (struct paxos_prefix){
		.key = paxos_string(strcpy(scope->keys[scope->n], key)), .flags = access,
	};
	scope->n++;
}

int scope_confine(struct gateway *gateway)
{
	struct scope scope = { .rights = PAXOS_KV_RIGHT_RESERVE };

	scope_add(&scope, gateway->settings.prefix, SCOPE_WRITE);
	claim_scope(&scope, &gateway->settings);
	if (dialect.scope)
		dialect.scope(&scope, &gateway->settings);
	return store_narrow(gateway->store, &scope);
}
