// SPDX-License-Identifier: GPL-2.0
/* Messages as text. Attributes are sorted by type, since their order means nothing. */
#include <inttypes.h>
#include <string.h>
#include "replay.h"

static void show_attributes(FILE *out, const struct attribute_set *set, void *start, size_t size);

static uint32_t hash(const uint8_t *bytes, size_t length)
{
	uint32_t sum = 0;

	while (length--)
		sum = sum * 257 + *bytes++;
	return sum;
}

static void show_attribute(FILE *out, const struct attribute *known, const struct nlattr *attr)
{
	const size_t length = mnl_attr_get_payload_len(attr);
	void *payload = mnl_attr_get_payload(attr);

	fprintf(out, " %s=", known->name);
	if (known == &paxos_kv_attributes[PAXOS_KV_A_REMAINING]) {
		fputs("some", out);
	} else if (known->holds == NEST) {
		fputc('{', out);
		show_attributes(out, known->nest, payload, length);
		fputs(" }", out);
	} else if (known->holds == BYTES || known->holds != length) {
		fprintf(out, "%zu:%" PRIx32, length, hash(payload, length));
	} else {
		fprintf(out, "%" PRIu64, length == sizeof(uint8_t) ? mnl_attr_get_u8(attr) :
			length == sizeof(uint32_t) ? mnl_attr_get_u32(attr) :
						     mnl_attr_get_u64(attr));
	}
}

static void show_attributes(FILE *out, const struct attribute_set *set, void *start, size_t size)
{
	const struct nlattr *attr;
	uint64_t types = 0;
	unsigned int type;

	mnl_attr_for_each_payload(start, size) {
		type = mnl_attr_get_type(attr);
		if (!type || type > set->max)
			fprintf(out, " unknown-%u", type);
		else if (set->attributes[type].holds != PAD)
			types |= 1ULL << type;
	}
	for (; types; types &= types - 1) {
		type = __builtin_ctzll(types);
		mnl_attr_for_each_payload(start, size)
			if (mnl_attr_get_type(attr) == type)
				show_attribute(out, &set->attributes[type], attr);
	}
}

void show_message(FILE *out, const struct nlmsghdr *message)
{
	struct genlmsghdr *generic = mnl_nlmsg_get_payload(message);

	if (message->nlmsg_type < NLMSG_MIN_TYPE) {
		fprintf(out, "  %s: %s: %s\n", message->nlmsg_type == NLMSG_DONE ? "done" : "ack",
			strerror(-genl_error(message)), genl_sentence(message) ?: "");
		return;
	}
	fprintf(out, "  command %u, flags %#x:", generic->cmd, message->nlmsg_flags);
	show_attributes(out, &paxos_kv_set, generic + 1,
			mnl_nlmsg_get_payload_len(message) - GENL_HDRLEN);
	fputc('\n', out);
}
