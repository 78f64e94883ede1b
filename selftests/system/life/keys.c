// SPDX-License-Identifier: GPL-2.0
/* Changes of the key and of the encryption, and a step that is taken too early. */

#include <stdlib.h>
#include <string.h>
#include "checks.h"

/* On each host in turn, with time for faults to strike in between. */
static void reload_all(struct step *step, const char *key, const char *value, const char *other)
{
	struct node *node;

	for_each_member(node) {
		config_set(node, key, value);
		if (other)
			config_set(node, "OtherKey", other);
		node_reload(step, node);
		task_sleep(pick_time(step, 2 * SECOND));
	}
}

/* For free(). */
static char *key_new(struct node *node)
{
	return strdup(last_line(insist(NULL, node, "paxosctl genkey")));
}

/* "keys" in paxosctl(8) */
bool runbook_change_key(struct step *step)
{
	struct node *node = node_pick(step, VOTER, NULL);
	char *old = config_get(node, "Key"), *new = key_new(node);

	reload_all(step, "OtherKey", new, NULL);
	reload_all(step, "Key", new, old);
	reload_all(step, "OtherKey", NULL, NULL);
	free(old);
	free(new);
	return true;
}

bool runbook_encryption(struct step *step)
{
	static const char *const modes[] = { "no", "yes", NULL };

	reload_all(step, "Encryption", "send", NULL);
	reload_all(step, "Encryption", modes[pick(step, COUNT(modes))], NULL);
	return true;
}

static void restart(struct node *node)
{
	service_stop(node);
	service_start(node);
}

/*
 * The first step of a rotation is skipped. The reload is refused, so the agent is restarted.
 * That must cost the host nothing, unless a fault has rebooted it or cut it off meanwhile:
 * see RELOADING in paxosd(8).
 */
bool mistake_premature_key(struct step *step)
{
	struct node *node = node_pick(step, VOTER, node_is_idle);
	uint64_t begun;
	char *old, *new;

	if (!node || nodes_count(VOTER) < 2)
		return false;
	node->busy = true;
	old = config_get(node, "Key");
	new = key_new(node);
	check_fine();
	begun = world_now;
	node->miskeyed = begun;
	config_set(node, "Key", new);
	config_set(node, "OtherKey", pick(step, 2) ? old : NULL);
	if (service_reload(NULL, node) && life_calm() > world_now - begun)
		fail("host%u reloads a key that the others do not accept", NUMBER(node));
	restart(node);
	task_sleep(pick_time(step, 16 * SECOND));
	while (life_calm() > world_now - begun && look(node, "paxosctl kv put premature key")->status) {
		if (world_now - begun > PATIENCE)
			fail("a restart with a premature key has cut host%u off", NUMBER(node));
		task_sleep(SECOND);
	}
	config_set(node, "Key", old);
	config_set(node, "OtherKey", NULL);
	if (!service_reload(step, node))
		restart(node);
	check_fine();
	node->miskeyed = 0;
	node->busy = false;
	free(old);
	free(new);
	return true;
}
