// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "common/netlink.h"
#include "gateway.h"
#include "space.h"

bool space_fits(const struct gateway *gateway, const struct bytes *key)
{
	return strlen(gateway->settings.prefix) + key->length <=
	       PAXOS_KV_KEY_MAX;
}

static void put_bytes(struct nlmsghdr *message, uint16_t type,
		      const char *prefix, size_t length, const struct bytes *rest)
{
	struct nlattr *attr = mnl_nlmsg_get_payload_tail(message);
	const size_t size = length + rest->length;
	uint8_t *at = mnl_attr_get_payload(attr);

	attr->nla_type = type;
	attr->nla_len = MNL_ATTR_HDRLEN + size;
	memcpy(at, prefix, length);
	if (rest->length)
		memcpy(at + length, rest->at, rest->length);
	memset(at + size, 0, MNL_ALIGN(size) - size);
	message->nlmsg_len += MNL_ATTR_HDRLEN + MNL_ALIGN(size);
}

void space_put_key(const struct gateway *gateway, struct nlmsghdr *message,
		   uint16_t type, const struct bytes *key)
{
	const char *prefix = gateway->settings.prefix;

	put_bytes(message, type, prefix, strlen(prefix), key);
}

static bool endless(const struct bytes *end)
{
	return end->length == 1 && !end->at[0];
}

/* The first key after all that have the prefix; empty: there is none. */
static void put_limit(const struct gateway *gateway, struct nlmsghdr *message,
		      uint16_t type)
{
	const char *prefix = gateway->settings.prefix;
	size_t length = strlen(prefix);
	struct bytes last;
	uint8_t next;

	while (length && (uint8_t)prefix[length - 1] == 0xff)
		length--;
	if (!length) {
		mnl_attr_put(message, type, 0, "");
		return;
	}
	next = prefix[length - 1] + 1;
	last = (struct bytes){ .at = &next, .length = 1 };
	put_bytes(message, type, prefix, length - 1, &last);
}

void space_put_end(const struct gateway *gateway, struct nlmsghdr *message,
		   uint16_t type, const struct bytes *end)
{
	if (endless(end))
		put_limit(gateway, message, type);
	else
		space_put_key(gateway, message, type, end);
}

void space_put_range(const struct gateway *gateway, struct nlmsghdr *message,
		     const struct bytes *key, const struct bytes *end)
{
	space_put_key(gateway, message, PAXOS_KV_A_KEY, key);
	if (end->length)
		space_put_end(gateway, message, PAXOS_KV_A_END, end);
	else
		mnl_attr_put_u8(message, PAXOS_KV_A_EXACT, 1);
}

int space_order(const struct bytes *a, const struct bytes *b)
{
	const size_t both = a->length < b->length ? a->length : b->length;
	const int order = both ? memcmp(a->at, b->at, both) : 0;

	if (order || a->length == b->length)
		return order;
	return a->length < b->length ? -1 : 1;
}

bool space_has(const struct bytes *key, const struct bytes *end,
	       const struct bytes *other)
{
	if (!end->length)
		return !space_order(key, other);
	return space_order(other, key) >= 0 &&
	       (endless(end) || space_order(other, end) < 0);
}

static struct bytes bytes_of(const struct nlattr *attr)
{
	struct bytes bytes = { .at = NULL };

	if (attr) {
		bytes.at = mnl_attr_get_payload(attr);
		bytes.length = mnl_attr_get_payload_len(attr);
	}
	return bytes;
}

bool space_pair(const struct gateway *gateway, const struct nlattr *pair,
		struct api_key_value *kv, const struct nlattr **before)
{
	const char *prefix = gateway->settings.prefix;
	const size_t length = strlen(prefix);
	const struct nlattr *attrs[PAXOS_KV_A_PAIR_MAX + 1];

	netlink_parse_nested(pair, attrs, PAXOS_KV_A_PAIR_MAX);
	kv->key = bytes_of(attrs[PAXOS_KV_A_PAIR_KEY]);
	if (kv->key.length <= length || memcmp(kv->key.at, prefix, length))
		return false;
	kv->key.at += length;
	kv->key.length -= length;
	kv->value = bytes_of(attrs[PAXOS_KV_A_PAIR_VALUE]);
	kv->create_revision = netlink_u64(attrs[PAXOS_KV_A_PAIR_CREATE]);
	kv->mod_revision = netlink_u64(attrs[PAXOS_KV_A_PAIR_MOD]);
	kv->version = netlink_u64(attrs[PAXOS_KV_A_PAIR_VERSION]);
	kv->lease = space_lease_shown(netlink_u64(attrs[PAXOS_KV_A_PAIR_LEASE]));
	if (before)
		*before = attrs[PAXOS_KV_A_PAIR_BEFORE];
	return true;
}

uint64_t space_lease(int64_t id)
{
	return id ? PAXOS_KV_LEASE_CHOSEN | id : 0;
}

void space_put_lease(struct nlmsghdr *message, int64_t id)
{
	mnl_attr_put_u64(message, PAXOS_KV_A_LEASE,
			 PAXOS_KV_LEASE_CHOSEN | (id > 0 ? id : 0));
}

int64_t space_lease_shown(uint64_t lease)
{
	return lease & ~PAXOS_KV_LEASE_CHOSEN;
}
