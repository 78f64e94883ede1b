// SPDX-License-Identifier: GPL-2.0
/*
 * Netlink's strict validation, for paxos_kv. The tables are generated from uapi/paxos_kv.yaml,
 * with which selftests/uapi/check.py compares the module's policies.
 */
#include <string.h>
#include "fake.h"
#include "../../../net/family.h"

static int policy_attributes(struct request *request, const struct attribute_set *set,
			     const u8 *takes, const struct nlattr *attr, int rest);

static int policy_attribute(struct request *request, const struct attribute *rule,
			    const struct nlattr *attr)
{
	const unsigned int length = mnl_attr_get_payload_len(attr);
	const bool nested = attr->nla_type & NLA_F_NESTED;

	if (rule->holds < BYTES && length != rule->holds)
		return refuse(request, -EINVAL, "invalid attribute length");
	if (nested != (rule->holds == NEST))
		return refuse(request, -EINVAL, "NLA_F_NESTED %s",
			      nested ? "not expected" : "is missing");
	if (nested)
		return policy_attributes(request, rule->nest, NULL, mnl_attr_get_payload(attr),
					 length);
	if (rule->holds == BYTES && rule->max && length > rule->max)
		return refuse(request, -ERANGE, "Attribute failed policy validation");
	if (rule->holds < BYTES &&
	    (number(attr) < rule->min || (rule->max && number(attr) > rule->max)))
		return refuse(request, -ERANGE, "integer out of range");
	return 0;
}

/* @takes: the attributes of a command; NULL within a nest, which takes all of @set. */
static int policy_attributes(struct request *request, const struct attribute_set *set,
			     const u8 *takes, const struct nlattr *attr, int rest)
{
	unsigned int type;
	int error;

	for (; mnl_attr_ok(attr, rest); attr = mnl_attr_next(attr)) {
		rest -= MNL_ALIGN(attr->nla_len);
		type = mnl_attr_get_type(attr);
		if (!type || type > set->max)
			return refuse(request, -EINVAL, "Unknown attribute type");
		if (set->attributes[type].holds == PAD ||
		    (takes && !memchr(takes, type, COMMAND_ATTRIBUTES)))
			return refuse(request, -EINVAL, "Unsupported attribute");
		error = policy_attribute(request, &set->attributes[type], attr);
		if (error)
			return error;
	}
	return rest > 0 ? refuse(request, -EINVAL, "bytes leftover after parsing attributes") : 0;
}

int policy_check(struct request *request)
{
	const struct command *command = paxos_kv_commands;

	while (command->cmd != request->cmd)
		command++;
	if (is_dump(request) && !(command->ways & DUMP))
		return -EOPNOTSUPP;
	return policy_attributes(request, &paxos_kv_set, command->attributes,
				 mnl_nlmsg_get_payload_offset(request->header, GENL_HDRLEN),
				 mnl_nlmsg_get_payload_len(request->header) - GENL_HDRLEN);
}
