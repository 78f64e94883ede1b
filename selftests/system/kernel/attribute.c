// SPDX-License-Identifier: GPL-2.0
/* Building and parsing netlink messages. */

struct nlmsghdr *nlmsg_put(struct sk_buff *skb, u32 portid, u32 seq, int type, int length, int flags)
{
	struct nlmsghdr *header;

	if (skb_tailroom(skb) < nlmsg_total_size(length))
		return NULL;
	header = memset(skb_put(skb, nlmsg_total_size(length)), 0, nlmsg_total_size(length));
	*header = (struct nlmsghdr){ NLMSG_LENGTH(length), type, flags, seq, portid };
	return header;
}

void nlmsg_trim(struct sk_buff *skb, const void *mark)
{
	if (mark)
		skb_trim(skb, (const u8 *)mark - skb->data);
}

struct nlattr *nla_reserve(struct sk_buff *skb, int type, int length)
{
	struct nlattr *attr;

	if (skb_tailroom(skb) < nla_total_size(length))
		return NULL;
	WARN_ON_ONCE(nla_attr_size(length) > U16_MAX);
	attr = skb_put(skb, nla_total_size(length));
	((u32 *)skb_tail_pointer(skb))[-1] = 0;
	*attr = (struct nlattr){ nla_attr_size(length), type };
	return attr;
}

int nla_put(struct sk_buff *skb, int type, int length, const void *bytes)
{
	struct nlattr *attr = nla_reserve(skb, type, length);

	if (attr && length)
		memcpy(nla_data(attr), bytes, length);
	return attr ? 0 : -EMSGSIZE;
}

int nla_nest_end(struct sk_buff *skb, struct nlattr *nest)
{
	WARN_ON_ONCE(skb_tail_pointer(skb) - (u8 *)nest > U16_MAX);
	nest->nla_len = skb_tail_pointer(skb) - (u8 *)nest;
	return skb->len;
}

struct nlattr *nla_find(const struct nlattr *first, int length, int type)
{
	struct nlattr *attr;
	int left;

	nla_for_each_attr(attr, first, length, left)
		if (nla_type(attr) == type)
			return attr;
	return NULL;
}

int nla_memcpy(void *to, const struct nlattr *attr, int size)
{
	const int n = min(size, nla_len(attr));

	memcpy(to, nla_data(attr), n);
	memset(to + n, 0, size - n);
	return n;
}

size_t nla_strlcpy(char *to, const struct nlattr *attr, size_t size)
{
	to[size - 1] = '\0';
	return nla_memcpy(to, attr, size - 1);
}

static int attribute_check(const struct nlattr *attr, const struct nla_policy *policy, bool strict,
			   struct netlink_ext_ack *extack)
{
	const bool nested = attr->nla_type & NLA_F_NESTED;
	const int length = nla_len(attr);
	u64 value = length;

	if (policy->type == NLA_REJECT ||
	    (strict && (policy->type == NLA_UNSPEC || nested != (policy->type == NLA_NESTED))))
		return -EINVAL;
	switch (policy->type) {
	case NLA_NESTED:
		return !policy->nested_policy ? 0 :
		       nla_parse(NULL, policy->len, nla_data(attr), length, policy->nested_policy,
				 strict, extack);
	case NLA_FLAG:
		return length ? -ERANGE : 0;
	case NLA_U8 ... NLA_U64:
		if (length != 1 << (policy->type - NLA_U8))
			return -ERANGE;
		value = nla_get_u64(attr);
		break;
	case NLA_NUL_STRING:
	case NLA_STRING:
		value = strnlen(nla_data(attr), length);
		if (!length || (policy->type == NLA_NUL_STRING && value == (u64)length))
			return -EINVAL;
		fallthrough;
	default:
		if (policy->len && value > policy->len)
			return -ERANGE;
	}
	if (policy->range)
		return value < policy->range->min || value > policy->range->max ? -ERANGE : 0;
	return policy->ranged && (value < policy->min || value > policy->max) ? -ERANGE : 0;
}

int nla_parse(struct nlattr **table, int most, const struct nlattr *first, int length,
	      const struct nla_policy *policy, bool strict, struct netlink_ext_ack *extack)
{
	struct nlattr *attr;
	int left, error;

	if (table)
		memset(table, 0, (most + 1) * sizeof(*table));
	nla_for_each_attr(attr, first, length, left) {
		if (!nla_type(attr) || nla_type(attr) > most) {
			if (!strict)
				continue;
			NL_SET_ERR_MSG_ATTR(extack, attr, "Unknown attribute type");
			return -EINVAL;
		}
		error = policy ? attribute_check(attr, &policy[nla_type(attr)], strict, extack) : 0;
		if (error) {
			NL_SET_ERR_MSG_ATTR(extack, attr, "Attribute failed policy validation");
			return error;
		}
		if (table)
			table[nla_type(attr)] = attr;
	}
	return strict && left > 0 ? -EINVAL : 0;
}

int nla_parse_nested(struct nlattr **table, int most, const struct nlattr *nest,
		     const struct nla_policy *policy, struct netlink_ext_ack *extack)
{
	if (!(nest->nla_type & NLA_F_NESTED))
		return -EINVAL;
	return nla_parse(table, most, nla_data(nest), nla_len(nest), policy, true, extack);
}
