// SPDX-License-Identifier: GPL-2.0
/* The table of subcommands. What each does is in the file of its family. */
#include "paxosctl/cli/offline.h"
#include "paxosctl/cli/subcommands.h"

static const struct option_spec no_options[] = { OPTION_END };
static const struct option_spec group_options[] = { OPTION_GROUP, OPTION_END };
static const struct option_spec timeout_options[] = { OPTION_GROUP, OPTION_TIMEOUT, OPTION_END };

const struct command commands[] = {
	{
		.heading = "Monitoring",
		.name = "status",
		.common = true,
		.operands = "[GROUP]",
		.most = 1,
		.summary = "Show members, leader, progress, and what a group waits for",
		.about = "COMMIT: every slot up to this one is chosen. DURABLE: the last record that is on\n"
			 "stable storage. LAG: slots behind the highest commit known here. RTT: round trip\n"
			 "of the network. Exit status 2 if a group has no quorum.",
		.options = status_options,
		.run = run_status,
	},
	{
		.name = "health",
		.common = true,
		.operands = "",
		.summary = "Time a commit, and name what is wrong on any host",
		.about = "The no-op takes a slot and is delivered to nobody. Times count from the command:\n"
			 "accepted by this member, persisted on its disk, chosen, delivered (all slots\n"
			 "before it are known here, too), told (the answer came). A stage that was not\n"
			 "reached here by then is left out.\n"
			 "Exit status 1: not chosen, or a critical warning; 2: no quorum.",
		.options = health_options,
		.run = run_health,
	},
	{
		.name = "watch",
		.operands = "",
		.summary = "Print events as they happen: leader, quorum, members, disk",
		.options = watch_options,
		.run = run_watch,
	},
	{
		.name = "top",
		.common = true,
		.operands = "",
		.summary = "Show status, rates and latencies continuously",
		.about = "Latencies are those of this host's proposals since the command started, in\n"
			 "power-of-two buckets. Without a terminal it prints one sample and exits.\n"
			 "Exit status 2 if the group had no quorum at the last sample.",
		.options = top_options,
		.run = run_top,
	},
	{
		.name = "stats",
		.operands = "",
		.summary = "Print counters, and why datagrams were dropped",
		.options = stats_options,
		.run = run_stats,
	},
	{
		.name = "detector",
		.operands = "",
		.summary = "Show which agents are suspected to have failed, and why",
		.about = "Asks paxosd, not the kernel. PHI: how improbable the silence is. An agent is\n"
			 "suspected once PHI reaches THRESHOLD, which is after a silence of TIMEOUT. MEAN,\n"
			 "DEVIATION: of the last GAPS intervals between its heartbeats. MISTAKES: wrong\n"
			 "suspicions. FAILURES: correct ones. LATE: failures noticed later than necessary.",
		.options = group_options,
		.run = run_detector,
	},
	{
		.name = "bench",
		.operands = "[put|get]",
		.most = 1,
		.summary = "Measure latencies and rates of the store from this host",
		.about = "Measures puts and linearizable gets, first one at a time and then in parallel.\n"
			 "LIMIT says what ended a row: count, time or space. A run writes at most an\n"
			 "eighth of the store's free space, to keys of its own, and removes them.\n"
			 "Other clients are slower meanwhile.\n"
			 "Exit status 1 after an error, 2 if there was no quorum.",
		.options = bench_options,
		.run = run_bench,
	},
	{
		.heading = "The log",
		.name = "propose",
		.operands = "[VALUE|-]",
		.most = 1,
		.summary = "Propose a value; print its slot and the time taken",
		.about = "The value is the argument, standard input (-) or the content of FILE, byte for\n"
			 "byte, at most 32768 bytes. It ends as chosen, as not chosen (it never will be),\n"
			 "or as unknown: it may still be chosen, so look at the log before you try again.\n"
			 "Exit status 2 if there was no quorum.",
		.options = propose_options,
		.run = run_propose,
	},
	{
		.name = "read",
		.operands = "[SLOT]",
		.most = 1,
		.summary = "Print the log, including all that any host has seen chosen",
		.about = "Linearizable: it asks a quorum how far the log goes, waits until this member\n"
			 "knows all of it, and prints the log, one slot of it, or the last value.\n"
			 "Exit status 2 if there was no quorum.",
		.options = read_options,
		.run = run_read,
	},
	{
		.name = "log",
		.operands = "",
		.summary = "Print the log as far as this member knows it",
		.about = "Needs no quorum, and may lack what other members already know: see read.",
		.options = log_options,
		.run = run_log,
	},
	{
		.heading = "The key-value store",
		.name = "kv get",
		.common = true,
		.operands = "KEY",
		.most = 1,
		.summary = "Print the value of a key, or all keys with a prefix",
		.about = "Linearizable: it shows all that was chosen before, on any host. With\n"
			 "--serializable it shows what this host knows. --quorum shows what the store of\n"
			 "each member holds, and which answer is the latest.\n"
			 "Exit status 1 if there is no such key.",
		.options = kv_get_options,
		.on_store = run_kv_get,
	},
	{
		.name = "kv put",
		.common = true,
		.operands = "KEY [VALUE|-]",
		.least = 1,
		.most = 2,
		.summary = "Set the value of a key; print the revision",
		.about = "Without VALUE, or with -, the value is read from standard input. It may have\n"
			 "1.5 MiB.",
		.options = kv_put_options,
		.run = run_kv_put,
	},
	{
		.name = "kv del",
		.operands = "KEY",
		.least = 1,
		.most = 1,
		.summary = "Delete a key, or all keys with a prefix or in a range",
		.about = "Keys that a lock, election, queue, service, volume, gateway or the DLM uses are\n"
			 "kept, unless --reserved is given.",
		.options = kv_del_options,
		.run = run_kv_del,
	},
	{
		.name = "kv txn",
		.operands = "[if|then|else]...",
		.least = 2,
		.most = 1000,
		.summary = "Run a conditional transaction, in one revision",
		.about = "[if TARGET KEY RELATION VALUE]... [then OPERATION...] [else OPERATION...]\n"
			 "TARGET: value, or version, create, mod, lease (numbers, 0 if there is no such\n"
			 "key). RELATION: = != < >. OPERATION: put KEY VALUE [lease ID],\n"
			 "put-file KEY FILE [lease ID], del KEY, del-prefix PREFIX, del-range KEY END,\n"
			 "get KEY, get-prefix PREFIX, get-range KEY END.\n"
			 "  kv txn if version lock = 0 then put lock me else get lock",
		.options = kv_txn_options,
		.on_store = run_kv_txn,
	},
	{
		.name = "kv watch",
		.operands = "KEY",
		.most = 1,
		.summary = "Print changes of a key or a prefix, without gaps",
		.about = "Exit status 1 if changes that were not printed yet have been compacted.\n"
			 "Exit status 2 if this host has no quorum, unless --serializable is given.",
		.options = kv_watch_options,
		.run = run_kv_watch,
	},
	{
		.name = "kv lease",
		.operands = "grant|keep|revoke|show|list",
		.least = 1,
		.most = 2,
		.summary = "Grant, keep, revoke or show leases",
		.about = "grant TTL, keep ID, revoke ID, show ID, or list. A lease that is not renewed\n"
			 "(keep) within its TTL expires, and its keys are deleted. show says how soon.",
		.options = kv_lease_options,
		.run = run_kv_lease,
	},
	{
		.name = "kv compact",
		.operands = "REVISION",
		.least = 1,
		.most = 1,
		.summary = "Discard the history up to a revision",
		.options = timeout_options,
		.run = run_kv_compact,
	},
	{
		.name = "kv limit",
		.operands = "SIZE",
		.least = 1,
		.most = 1,
		.summary = "Set how many bytes the store may hold, on all hosts",
		.options = timeout_options,
		.run = run_kv_limit,
	},
	{
		.name = "kv history",
		.operands = "REVISIONS|TIME|all|auto",
		.least = 1,
		.most = 1,
		.summary = "Set how much history is kept, on all hosts",
		.about = "A number of revisions, a time such as 3600s, or all. With auto, the default,\n"
			 "the oldest history is compacted when the store nears its limit.",
		.options = timeout_options,
		.run = run_kv_history,
	},
	{
		.name = "kv grants",
		.operands = "",
		.summary = "List what users and groups may do on this host",
		.options = timeout_options,
		.on_store = run_kv_grants,
	},
	{
		.name = "kv status",
		.operands = "",
		.summary = "Show the revision and the size of the store on this host",
		.options = timeout_options,
		.on_store = run_kv_status,
	},
	{
		.heading = "Locks, queues and services",
		.name = "lock",
		.common = true,
		.operands = "NAME -- COMMAND...",
		.least = 1,
		.most = 1000,
		.summary = "Run a command while holding a lock of the group",
		.about = "The command finds its fencing token in PAXOS_TOKEN; whoever holds the lock later\n"
			 "has a higher one. If the lock is lost, the command is killed before another can\n"
			 "hold the lock. Exit status: that of the command.\n"
			 "lock NAME --show prints who holds it, on which host, since when, and who waits.",
		.options = lock_options,
		.run = run_lock,
	},
	{
		.name = "elect",
		.operands = "NAME -- COMMAND...",
		.least = 1,
		.most = 1000,
		.summary = "Run a command on one host at a time",
		.about = "Like lock, but others can see who has won: elect NAME --show.",
		.options = elect_options,
		.run = run_elect,
	},
	{
		.name = "queue push",
		.operands = "NAME [VALUE]",
		.least = 1,
		.most = 2,
		.summary = "Put an item at the end of a queue",
		.about = "Without VALUE, or with -, the item is read from standard input. Prints its ID.",
		.options = queue_push_options,
		.run = run_queue_push,
	},
	{
		.name = "queue work",
		.operands = "NAME -- COMMAND...",
		.least = 1,
		.most = 1000,
		.summary = "Run a command for each item of a queue",
		.about = "The item is the command's standard input. Exit status 0 acknowledges it; after\n"
			 "any other it is tried again, and in the end becomes a dead letter. SIGTERM lets\n"
			 "the command finish; a second one stops it.",
		.options = queue_work_options,
		.run = run_queue_work,
	},
	{
		.name = "queue pop",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "Take the first item that nobody else is working on",
		.about = "Prints ID, token and item. An item that is not acknowledged in time is delivered\n"
			 "again.",
		.options = queue_pop_options,
		.run = run_queue_pop,
	},
	{
		.name = "queue ack",
		.operands = "NAME ID TOKEN",
		.least = 3,
		.most = 3,
		.summary = "Acknowledge an item, which removes it from the queue",
		.options = timeout_options,
		.run = run_queue_ack,
	},
	{
		.name = "queue extend",
		.operands = "NAME ID TOKEN",
		.least = 3,
		.most = 3,
		.summary = "Renew the claim on an item",
		.options = timeout_options,
		.run = run_queue_extend,
	},
	{
		.name = "queue release",
		.operands = "NAME ID TOKEN",
		.least = 3,
		.most = 3,
		.summary = "Give an item back, or make it a dead letter",
		.options = queue_release_options,
		.run = run_queue_release,
	},
	{
		.name = "queue retry",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "Return all dead letters to their queue",
		.options = queue_retry_options,
		.run = run_queue_retry,
	},
	{
		.name = "queue show",
		.operands = "NAME [ID]",
		.least = 1,
		.most = 2,
		.summary = "Show items and dead letters without claiming them",
		.options = queue_show_options,
		.on_store = run_queue_show,
	},
	{
		.name = "queue delete",
		.operands = "NAME ID",
		.least = 2,
		.most = 2,
		.summary = "Delete an item or a dead letter",
		.options = timeout_options,
		.on_store = run_queue_delete,
	},
	{
		.name = "queue purge",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "Delete all items of a queue, or all its dead letters",
		.about = "Items that are being worked on stay.",
		.options = queue_purge_options,
		.on_store = run_queue_purge,
	},
	{
		.name = "queue list",
		.operands = "[NAME...]",
		.most = 1000,
		.summary = "List queues with their depth and oldest item",
		.options = timeout_options,
		.on_store = run_queue_list,
	},
	{
		.name = "queue len",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "Print how many items a queue has",
		.options = timeout_options,
		.run = run_queue_len,
	},
	{
		.name = "service register",
		.operands = "NAME ADDRESS [-- CHECK...]",
		.least = 2,
		.most = 1000,
		.summary = "Register a service for as long as this command runs",
		.about = "With a CHECK, the service is listed only while that command succeeds. It runs\n"
			 "three times in a TTL.",
		.options = service_register_options,
		.run = run_service_register,
	},
	{
		.name = "service list",
		.operands = "[NAME]",
		.most = 1,
		.summary = "List services: name, ID and address",
		.options = timeout_options,
		.run = run_service_list,
	},
	{
		.name = "service watch",
		.operands = "[NAME]",
		.most = 1,
		.summary = "Print services as they come and go",
		.options = service_watch_options,
		.run = run_service_watch,
	},
	{
		.heading = "Members and leader",
		.name = "member list",
		.common = true,
		.operands = "",
		.summary = "List the members, with their addresses and progress",
		.about = "The same table as in status, and nothing else.",
		.options = group_options,
		.run = run_member_list,
	},
	{
		.name = "member add",
		.operands = "ID ADDRESS",
		.least = 2,
		.most = 2,
		.summary = "Add a host to the group, as a learner",
		.about = "Run this and the other commands that change members on any member's host. A new\n"
			 "host adds itself after paxosd setup, so only the id of a former member needs\n"
			 "this. Its host votes once it has caught up, unless its Role is learner.",
		.options = timeout_options,
		.run = run_member_add,
	},
	{
		.name = "member promote",
		.operands = "HOST",
		.least = 1,
		.most = 1,
		.summary = "Make a learner a voter, once it has caught up",
		.options = member_wait_options,
		.run = run_member_promote,
	},
	{
		.name = "member demote",
		.operands = "HOST",
		.least = 1,
		.most = 1,
		.summary = "Make a voter a learner",
		.options = timeout_options,
		.run = run_member_demote,
	},
	{
		.name = "member move",
		.operands = "HOST ADDRESS",
		.least = 2,
		.most = 2,
		.summary = "Give a member another address",
		.about = "First, on that member's host: stop the agent, delete the group (group del), and\n"
			 "give the host and its configuration the new address. Then run this on any\n"
			 "other host. Then start the agent. The other hosts follow by themselves.\n"
			 "With Durability = memory, group del loses the votes: use member replace.",
		.options = timeout_options,
		.run = run_member_move,
	},
	{
		.name = "member remove",
		.common = true,
		.operands = "HOST",
		.least = 1,
		.most = 1,
		.summary = "Remove a host from the group",
		.about = "Refused if too few voters would be up, or if the host uses a lockspace or a\n"
			 "volume. A leader that removes its own host steps down. If the host still runs,\n"
			 "use paxosctl leave there, instead of this command or after it.",
		.options = timeout_options,
		.run = run_member_remove,
	},
	{
		.name = "member replace",
		.operands = "OLD NEW ADDRESS",
		.least = 3,
		.most = 3,
		.summary = "Replace a host with a new one",
		.about = "Adds NEW, waits until it has caught up, lets it vote if OLD did, removes OLD.\n"
			 "If both have the same ADDRESS and OLD is down, it is removed first. If this was\n"
			 "interrupted, run it again, and it continues. For a dead host, paxosd setup on\n"
			 "the new one is enough.",
		.options = member_wait_options,
		.run = run_member_replace,
	},
	{
		.name = "leave",
		.common = true,
		.operands = "",
		.summary = "Take this host out of its group",
		.about = "Shows what the group will survive, and asks. Then removes this host's member,\n"
			 "waits until the others have a leader, disables the agent, deletes the group from\n"
			 "the kernel, and sets the state aside. If this was interrupted, run it again.",
		.options = leave_options,
		.run = run_offline,
	},
	{
		.name = "campaign",
		.operands = "",
		.summary = "Let this member try to become the leader",
		.options = campaign_options,
		.run = run_campaign,
	},
	{
		.name = "transfer",
		.common = true,
		.operands = "",
		.summary = "Transfer leadership to another member",
		.about = "Run it on any member's host. The leader stops proposing until the other member\n"
			 "has caught up; then that member campaigns. Proposals wait in the meantime. If\n"
			 "the transfer times out, the old leader continues.",
		.options = transfer_options,
		.run = run_transfer,
	},
	{
		.name = "level",
		.operands = "",
		.summary = "Show the members' builds",
		.most = 1,
		.about = "That is the version of each loaded module. Also shows the feature level that\n"
			 "each build knows, and that of the group, which rises by itself.",
		.options = timeout_options,
		.run = run_level,
	},
	{
		.heading = "Backup and recovery",
		.name = "backup",
		.common = true,
		.operands = "",
		.summary = "Add a compressed, verified backup, and delete old ones",
		.about = "Backs up the group of /etc/paxos/NAME.conf to /var/backups/paxos/NAME, where\n"
			 "the link 'latest' names the newest good backup. A run that fails deletes\n"
			 "nothing. To run it every hour: systemctl enable --now paxos-backup@NAME.timer",
		.options = backup_options,
		.run = run_backup,
	},
	{
		.name = "snapshot save",
		.operands = "FILE",
		.least = 1,
		.most = 1,
		.summary = "Save the state of kernel subsystems to FILE",
		.about = "Backs up the subsystems' state as of one slot. It covers those that have the\n"
			 "group open on this host and support snapshots. They keep running. The agent\n"
			 "keeps its own copy next to its log. FILE may be a pipe, a device, or - for\n"
			 "standard output. Exit status 2: the snapshot may be stale. It then goes to\n"
			 "FILE.stale if it would replace a better backup.",
		.options = snapshot_save_options,
		.run = run_snapshot_save,
	},
	{
		.name = "snapshot show",
		.operands = "FILE",
		.least = 1,
		.most = 1,
		.summary = "Verify a snapshot, and show what is in it",
		.options = no_options,
		.run = run_offline,
	},
	{
		.name = "snapshot restore",
		.common = true,
		.operands = "FILE",
		.least = 1,
		.most = 1,
		.summary = "Create a new cluster from a snapshot",
		.about = "Makes this host the first member of a new cluster, with the data in FILE (- for\n"
			 "standard input). Whatever was written after the snapshot is lost. It shows\n"
			 "that and asks, sets the old state aside, changes Cluster in the configuration,\n"
			 "and restarts the agent. Then run rejoin on the other hosts, and confirm.",
		.options = snapshot_restore_options,
		.run = run_offline,
	},
	{
		.name = "recover",
		.common = true,
		.operands = "",
		.summary = "Continue alone after the quorum is lost for good",
		.about = "The last resort. Run this on one survivor. All other members must be off: it\n"
			 "refuses while one is heard. It shows what is known of them and what may be\n"
			 "lost, and asks. The survivor becomes the first member of a new cluster. Then\n"
			 "run rejoin on the other hosts, and confirm.",
		.options = recover_options,
		.run = run_offline,
	},
	{
		.name = "rejoin",
		.operands = "[CLUSTER]",
		.most = 1,
		.summary = "Set this host's state aside, and join a restored cluster",
		.about = "CLUSTER is the id that snapshot restore or recover has printed; without it,\n"
			 "the host starts over in the cluster of its file. It keeps its member id. Its\n"
			 "state is set aside only after that cluster's leader has admitted it.",
		.options = rejoin_options,
		.run = run_offline,
	},
	{
		.name = "confirm",
		.operands = "",
		.summary = "Confirm that the old hosts are off, after a restore",
		.about = "A restored, recovered or copied cluster fences, opens, announces and starts\n"
			 "nothing until then. This shows what the old hosts held, asks, and marks them as\n"
			 "off. It runs no FenceCommand. For a copy, it means that the copy reaches none\n"
			 "of the original's disks, addresses and power switches.",
		.options = confirm_options,
		.on_store = run_confirm,
		.reserve = true,
	},
	{
		.name = "resume",
		.operands = "",
		.summary = "Undo a stop that another host has caused",
		.about = "Shows why this member has stopped and what resuming risks, asks, and restarts\n"
			 "its agent with the state that it had. Switch the other host off first.",
		.options = resume_options,
		.run = run_offline,
	},
	{
		.name = "trust",
		.operands = "",
		.summary = "Keep this member's state where members differ",
		.about = "If the state of a kernel subsystem, such as the store, differs between members\n"
			 "and no majority decides, none of them serves it. Run this on the one whose state\n"
			 "is right. The others discard theirs, and reload it from this member.",
		.options = group_options,
		.run = run_trust,
	},
	{
		.heading = "Failover",
		.name = "failover list",
		.common = true,
		.operands = "[NAME]",
		.most = 1,
		.summary = "Show where services run, and their standbys",
		.about = "Services are defined by failover add, or in /etc/paxos/NAME.failover.",
		.options = failover_options,
		.on_store = run_failover_list,
	},
	{
		.name = "failover add",
		.operands = "NAME [SETTING...]",
		.least = 1,
		.most = 1000,
		.summary = "Define or change a service for all hosts",
		.about = "The settings are those of paxos-failover(8), such as Address=192.0.2.20/24, and\n"
			 "replace the whole definition. It is for those in Hosts=, or else for all hosts\n"
			 "that run paxos-failover.service. Waits until a new service runs.",
		.options = failover_add_options,
		.on_store = run_failover_add,
	},
	{
		.name = "failover show",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "Print the shared definition of a service",
		.about = "failover add --file takes it again.",
		.options = failover_options,
		.on_store = run_failover_show,
	},
	{
		.name = "failover remove",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "Stop a shared service, and delete its definition",
		.about = "The data on its volumes stays.",
		.options = failover_options,
		.on_store = run_failover_remove,
		.reserve = true,
	},
	{
		.name = "failover move",
		.common = true,
		.operands = "NAME [HOST]",
		.least = 1,
		.most = 2,
		.summary = "Move a service to another host",
		.about = "HOST is a member id, a host name or self; the default is the best standby. Waits\n"
			 "until the service runs there. Nothing is stopped unless HOST is a fit standby.\n"
			 "If the service fails there, it is sent back, and the command fails.",
		.options = failover_options,
		.on_store = run_failover_move,
		.reserve = true,
	},
	{
		.name = "failover prefer",
		.operands = "NAME HOST",
		.least = 2,
		.most = 2,
		.summary = "Keep a service on one host whenever possible",
		.about = "The service returns to HOST once that has been a fit standby for 30 s, unless it\n"
			 "has failed there. Give none as HOST to remove the preference.",
		.options = failover_options,
		.on_store = run_failover_prefer,
		.reserve = true,
	},
	{
		.name = "failover drain",
		.common = true,
		.operands = "HOST",
		.least = 1,
		.most = 1,
		.summary = "Move all services off a host, and keep them off",
		.about = "Waits until they run elsewhere. A service without a fit standby stays, and the\n"
			 "command fails. The host remains drained, even after a reboot, until --off.\n"
			 "If a service fails on its new host, it is sent back, and the drain is undone.",
		.options = failover_drain_options,
		.on_store = run_failover_drain,
		.reserve = true,
	},
	{
		.name = "failover stop",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "Stop a service on all hosts",
		.about = "Waits for the stop. It lasts, even through reboots, until failover start.",
		.options = failover_options,
		.on_store = run_failover_stop,
		.reserve = true,
	},
	{
		.name = "failover pause",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "Keep a service where it is, whatever happens",
		.about = "Until failover start, no failure stops it, and no other host takes over.",
		.options = failover_options,
		.on_store = run_failover_pause,
		.reserve = true,
	},
	{
		.name = "failover start",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "End a stop or a pause of a service",
		.about = "Waits until it runs.",
		.options = failover_options,
		.on_store = run_failover_start,
		.reserve = true,
	},
	{
		.name = "failover retry",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "Reset a service's failure counts",
		.about = "Hosts that are waiting after a failure try again at once, and a preferred host\n"
			 "takes the service back.",
		.options = failover_retry_options,
		.on_store = run_failover_retry,
		.reserve = true,
	},
	{
		.name = "failover forget",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "Forget a service that is stopped on all hosts",
		.about = "Until then, status --check reports that it is not running.",
		.options = failover_options,
		.on_store = run_failover_forget,
		.reserve = true,
	},
	{
		.heading = "Shared storage",
		.name = "dlm",
		.operands = "",
		.summary = "Show the DLM's lockspaces and their members",
		.about = "Asks paxos-dlm. MEMBERS: the hosts in the lockspace. DEAD: those that died and\n"
			 "must be fenced before the others continue. GENERATION grows with each change of\n"
			 "members. Exit status 2: the group has no quorum.",
		.options = group_options,
		.run = run_dlm,
	},
	{
		.name = "volume open",
		.operands = "NAME DEVICE",
		.least = 2,
		.most = 2,
		.summary = "Open a shared disk that one host at a time may use",
		.about = "Takes the lock of volume NAME, and creates /dev/mapper/NAME on top of DEVICE.\n"
			 "Use the same NAME for the disk on all hosts, and mount only the new device. If\n"
			 "another host holds the volume, this fails with that host's name; with --wait it\n"
			 "takes over once that host closes it or is fenced. paxos-dlm must be running.\n"
			 "Exit status 2 if there was no quorum.",
		.options = volume_open_options,
		.run = run_volume_open,
	},
	{
		.name = "volume close",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "Close a volume, so that another host can open it",
		.about = "Unmount it first, or use --force. It is no error if the volume is not open on\n"
			 "this host.",
		.options = volume_close_options,
		.run = run_volume_close,
	},
	{
		.name = "volume check",
		.operands = "NAME DEVICE",
		.least = 2,
		.most = 2,
		.summary = "Test whether this host could open a volume",
		.about = "DEVICE must answer, be the disk that is recorded for NAME, and be large enough.\n"
			 "It is no error if another host holds the volume.",
		.options = volume_check_options,
		.run = run_volume_check,
	},
	{
		.name = "volume forget",
		.operands = "NAME",
		.least = 1,
		.most = 1,
		.summary = "Forget which disk a closed volume is on",
		.about = "Use it to retire, rename or shrink a volume, or to move it to another disk.\n"
			 "The disk is not changed.",
		.options = timeout_options,
		.run = run_volume_forget,
	},
	{
		.name = "volume list",
		.common = true,
		.operands = "",
		.summary = "Show which host holds each volume",
		.about = "A volume whose holder is to be fenced cannot be opened yet. TOKEN is higher for\n"
			 "every later holder. Exit status 2 if there was no quorum.",
		.options = timeout_options,
		.on_store = run_volume_list,
	},
	{
		.name = "fence",
		.common = true,
		.operands = "",
		.summary = "Show this host's lease, and how each host is fenced",
		.about = "A host that uses a lockspace or a volume is armed: if it loses its lease, its\n"
			 "kernel restarts it before others take over its locks. Use --off to confirm that\n"
			 "a host is powered off, if neither a watchdog nor FenceCommand can.",
		.options = fence_options,
		.on_store = run_fence,
	},
	{
		.name = "maintenance",
		.common = true,
		.operands = "[on|off]",
		.most = 1,
		.summary = "Suspend fencing on all hosts, or resume it",
		.about = "In maintenance mode no host resets itself, none is fenced, and nothing is\n"
			 "recovered: the network may fail, and a host that dies blocks the others. on and\n"
			 "off wait until every host has confirmed; exit status 1 names those that have\n"
			 "not. Without either, shows the mode.",
		.options = timeout_options,
		.run = run_maintenance,
	},
	{
		.name = "before-shutdown",
		.operands = "",
		.summary = "Wait while an armed host needs this host's vote",
		.about = "For init systems, just before they stop paxosd at shutdown. paxosd@.service runs\n"
			 "it. Exit status 1 if the time ran out, and 2 if there is no quorum to keep.",
		.options = shutdown_options,
		.run = run_shutdown,
	},
	{
		.heading = "Setup and authentication keys",
		.name = "keys",
		.operands = "",
		.summary = "Show which key each member uses and accepts",
		.about = "To change the group's key without downtime, edit the configuration of one host\n"
			 "after the other, and reload each agent. Finish each step on all hosts first:\n"
			 "1. Set the new key as OtherKey. 2. Swap Key and OtherKey. 3. Remove OtherKey.\n"
			 "A reload that would cut a member off is refused. The numbers shown here only\n"
			 "tell keys apart.",
		.options = group_options,
		.run = run_keys,
	},
	{
		.name = "genkey",
		.operands = "",
		.summary = "Print a new key for a group",
		.about = "Nobody else should be able to read it:\n"
			 "  (umask 077; paxosctl genkey >/etc/paxos/key)",
		.options = no_options,
		.run = run_genkey,
	},
	{
		.name = "gencluster",
		.operands = "",
		.summary = "Print a new id for a cluster: the value of Cluster",
		.options = no_options,
		.run = run_gencluster,
	},
	{
		.heading = "Groups in the kernel",
		.name = "group list",
		.operands = "",
		.summary = "List the groups of this network namespace",
		.options = no_options,
		.run = run_group_list,
	},
	{
		.name = "group add",
		.operands = "[GROUP]",
		.most = 1,
		.summary = "Start a member of a group (paxosd does this by itself)",
		.about = "--config takes everything from a file; other options override it. A group with\n"
			 "durability sync does not vote until paxosd runs; one in memory, until it is\n"
			 "started. With --start you vouch that this member id has never voted: a member\n"
			 "that lost its memory must come back under a new id.",
		.options = group_add_options,
		.run = run_group_add,
	},
	{
		.name = "group set",
		.operands = "[GROUP]",
		.most = 1,
		.summary = "Change the key, the memory, or other members' addresses",
		.options = group_set_options,
		.run = run_group_set,
	},
	{
		.name = "group del",
		.operands = "GROUP",
		.least = 1,
		.most = 1,
		.summary = "Remove a group from this host's kernel; its disk is kept",
		.options = no_options,
		.run = run_group_del,
	},
	{
		.name = "start",
		.operands = "",
		.summary = "Start a group in memory whose member id has never voted",
		.about = "For groups without an agent; paxosd starts its own. A member that lost its\n"
			 "memory must come back under a new id.",
		.options = group_options,
		.run = run_start,
	},
	{ .name = NULL }
};
