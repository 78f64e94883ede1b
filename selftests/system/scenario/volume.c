// SPDX-License-Identifier: GPL-2.0
/* A volume and its fencing. The judges of writes and of resets watch over each of these. */

#include "holder/volume.h"
#include "machine/lun.h"
#include "machine/watchdog.h"
#include "scenario.h"

/* Three hosts with softdog and @fencing. Host 3 has the volume, and the others stand by. */
static void found_with_volume(void)
{
	watchdog_model.identity = "Software Watchdog";
	watchdog_model.passes = 1;
	volume_use();
	found(3, "");
	volume_disable(NODE(1));
	volume_disable(NODE(2));
	UNTIL(last_write.node == NODE(3));
	volume_enable(NODE(1));
	volume_enable(NODE(2));
	check_fine();
	resets_await_calm();
}

SCENARIO(a_member_moves_while_its_old_machine_still_has_a_lease)
{
	found_with_volume();
	volume_disable(NODE(2));
	node_switch_on(NODE(4));
	service_stop(NODE(2));
	ON(2, "paxosctl group del 1");
	tree_copy(NODE(2)->host, CONFIG, NODE(4)->host, CONFIG);
	tree_copy(NODE(2)->host, STATE, NODE(4)->host, STATE);
	tree_remove(NODE(4)->host, STATE "/machine");
	NODE(4)->role = VOTER;
	NODE(4)->id = 2;
	node_retire(NODE(2));
	config_derive(NODE(4), NODE(4));
	service_start(NODE(4));
	UNTIL(logged(4, "waits to start: host 2 is already registered, under the name host2"));
	UNTIL(logged(4, "paxos-dlm: host 2 is ready"));
}
