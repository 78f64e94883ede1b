// SPDX-License-Identifier: GPL-2.0
/* failover list: what each host reports about each service. */
#include "failover.h"
#include "fence.h"
#include "paxosctl/cli/subcommands.h"

static const char *state_of(const struct placement *service, uint8_t id)
{
	const struct placement_host *host = &service->hosts[id];

	if (host->report.role == ROLE_RUNNING && *host->report.trouble)
		return "failing";
	if (host->report.role != ROLE_STANDBY)
		return role_names[host->report.role];
	if (*host->report.trouble && strcmp(host->report.trouble, PLACEMENT_FOLLOW))
		return "unfit";
	return service->mode == PLACEMENT_STOPPED ? "stopped" : "standby";
}

static enum placement_mode mode_of(const struct placement *service)
{
	return service->mode ?: placement_hold(service) ? PLACEMENT_PAUSED : PLACEMENT_NORMAL;
}

static bool is_listed(const struct placement *service, uint8_t id)
{
	return service->hosts[id].report.role || service->hosts[id].failures ||
	       id == service->prefer || placement_is_drained(service, id) ||
	       id == placement_holder(service);
}

static const char *reason_of(const struct placement *service, uint8_t id)
{
	static char text[PLACEMENT_LINE];

	return placement_delay(service, id, text) ?: service->hosts[id].report.trouble;
}

static void print_as_json(const struct placement *service)
{
	json_put_object(NULL);
	json_put_string("service", service->name);
	json_maybe("owner", unless_zero(service->owner));
	json_maybe("preferred", unless_zero(service->prefer));
	json_put_string("mode", placement_modes[mode_of(service)]);
	json_bool("shared", service->shared);
	json_number("moves", service->last.moves);
	json_put_array("hosts");
	for_each_host(id) {
		const struct placement_host *host = &service->hosts[id];

		if (!is_listed(service, id))
			continue;
		json_put_object(NULL);
		json_number("host", id);
		json_put_string("name", host->report.name);
		json_put_string("state", state_of(service, id));
		json_put_string("reason", reason_of(service, id));
		json_bool("drained", placement_is_drained(service, id));
		json_number("failures", host->failures);
		json_put_string("last_failure", host->failure);
		json_end();
	}
	json_end();
	json_end();
}

/* @id 0 stands for a service that no host reports. */
static void add_row(struct table *table, const struct placement *service, uint8_t id)
{
	const struct placement_host *host = &service->hosts[id];

	table_cell(table, "%s", service->name);
	table_maybe(table, unless_zero(id));
	table_cell(table, "%s", *host->report.name ? host->report.name : "-");
	table_cell(table, "%s%s%s%s", state_of(service, id),
		   mode_of(service) == PLACEMENT_PAUSED ? ",paused" : "",
		   id && id == service->prefer ? ",preferred" : "",
		   placement_is_drained(service, id) ? ",drained" : "");
	table_cell(table, "%u", host->failures);
	table_cell(table, "%s", *reason_of(service, id) ? reason_of(service, id) :
				host->failures ? host->failure : "-");
}

static void add_rows(struct table *table, const struct placement *service)
{
	const unsigned int before = table->n_cells;

	for_each_host(id)
		if (is_listed(service, id))
			add_row(table, service, id);
	if (table->n_cells == before)
		add_row(table, service, 0);
}

/* Returns how many services there are. */
static unsigned int print_services(const struct paxos_result *list, const char *only)
{
	struct table table = { .columns = 6, .right = 0x12 };
	unsigned int n = 0;

	for (size_t at = 0; placement_next(&service, list, &at);) {
		if (!service.known || (only && strcmp(service.name, only)))
			continue;
		n++;
		if (print_json) {
			print_as_json(&service);
			continue;
		}
		if (!table.n_cells)
			table_titles(&table, "SERVICE|HOST|NAME|STATE|FAILURES|REASON");
		add_rows(&table, &service);
	}
	if (table.n_cells)
		table_print(&table, "");
	return n;
}

int run_failover_list(struct store *store)
{
	const struct arguments *arguments = store->arguments;
	const char *only = arguments->n_operands ? arguments->operands[0] : NULL;
	const struct paxos_result *list;
	struct inert inert;
	int result;

	list = placement_read_maintenance(store->client, 0, &service);
	if (!list->error)
		list = placement_list(store->client, NULL, PAXOS_F_LOCAL);
	result = store_complain(store, list->error, list->text);
	if (!result && !print_services(list, only)) {
		if (only)
			result = wrong(arguments, "no service is called '%s'", only);
		else if (!print_json)
			print("no service is defined: see paxosctl failover add\n");
	}
	if (!result && !inert_read(store->client, PAXOS_F_LOCAL, &inert)->error)
		fence_print_inert(&inert);
	return result;
}
