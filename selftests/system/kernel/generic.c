// SPDX-License-Identifier: GPL-2.0
/* Generic netlink: families, their commands, and the controller's GETFAMILY. */

static int family_get(struct sk_buff *skb, struct genl_info *info);
static int family_dump(struct sk_buff *skb, struct netlink_callback *cb);

static const struct nla_policy controller_policy[] = {
	[CTRL_ATTR_FAMILY_ID] = { .type = NLA_U16 },
	[CTRL_ATTR_FAMILY_NAME] = { .type = NLA_NUL_STRING, .len = GENL_NAMSIZ - 1 },
};

static struct genl_family controller = {
	.name = "nlctrl",
	.id = GENL_ID_CTRL,
	.version = 2,
	.n_ops = 1,
	.ops = &(const struct genl_ops){
		.cmd = CTRL_CMD_GETFAMILY,
		.doit = family_get,
		.dumpit = family_dump,
		.policy = controller_policy,
		.maxattr = ARRAY_SIZE(controller_policy) - 1,
	},
};

static struct genl_family *families[4] = { &controller };

int genl_register_family(struct genl_family *family)
{
	static unsigned int n = 1, groups = 20;

	family->id = GENL_ID_CTRL + 10 + n;
	family->mcgrp_offset = groups;
	groups += family->n_mcgrps;
	families[n++] = family;
	return 0;
}

static struct genl_family *family_find(unsigned int id, const char *name)
{
	struct genl_family **family = families;

	while (*family && (name ? strcmp((*family)->name, name) : (*family)->id != id))
		family++;
	return *family;
}

void *genlmsg_put(struct sk_buff *skb, u32 portid, u32 seq, const struct genl_family *family,
		  int flags, u8 command)
{
	struct nlmsghdr *header = nlmsg_put(skb, portid, seq, family->id, GENL_HDRLEN, flags);

	if (!header)
		return NULL;
	*(struct genlmsghdr *)nlmsg_data(header) = (struct genlmsghdr){ command, family->version };
	return nlmsg_attrdata(header, GENL_HDRLEN);
}

void genl_dump_check_consistent(struct netlink_callback *cb, void *payload)
{
	if (cb->prev_seq && cb->prev_seq != cb->seq)
		genlmsg_nlhdr(payload)->nlmsg_flags |= NLM_F_DUMP_INTR;
	cb->prev_seq = cb->seq;
}

static void family_put(struct sk_buff *skb, const struct genl_family *family)
{
	struct nlattr *list, *item;
	unsigned int i;

	nla_put_string(skb, CTRL_ATTR_FAMILY_NAME, family->name);
	nla_put(skb, CTRL_ATTR_FAMILY_ID, sizeof(u16), &(u16){ family->id });
	nla_put_u32(skb, CTRL_ATTR_VERSION, family->version);
	nla_put_u32(skb, CTRL_ATTR_HDRSIZE, 0);
	nla_put_u32(skb, CTRL_ATTR_MAXATTR, family->maxattr);
	list = nla_reserve(skb, CTRL_ATTR_OPS, 0);
	for (i = 0; i < family->n_ops; i++) {
		item = nla_reserve(skb, i + 1, 0);
		nla_put_u32(skb, CTRL_ATTR_OP_ID, family->ops[i].cmd);
		nla_put_u32(skb, CTRL_ATTR_OP_FLAGS, family->ops[i].flags);
		nla_nest_end(skb, item);
	}
	nla_nest_end(skb, list);
	list = nla_reserve(skb, CTRL_ATTR_MCAST_GROUPS, 0);
	for (i = 0; i < family->n_mcgrps; i++) {
		item = nla_reserve(skb, i + 1, 0);
		nla_put_u32(skb, CTRL_ATTR_MCAST_GRP_ID, family->mcgrp_offset + i);
		nla_put_string(skb, CTRL_ATTR_MCAST_GRP_NAME, family->mcgrps[i].name);
		nla_nest_end(skb, item);
	}
	nla_nest_end(skb, list);
}

static int family_get(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlattr *name = info->attrs[CTRL_ATTR_FAMILY_NAME];
	const struct nlattr *id = info->attrs[CTRL_ATTR_FAMILY_ID];
	const struct genl_family *family;
	struct sk_buff *reply;
	void *payload;

	if (!name && !id)
		return -EINVAL;
	if (name)
		request_family(nla_data(name));
	family = name ? family_find(0, nla_data(name)) : family_find(nla_get(u16, id), NULL);
	if (!family)
		return -ENOENT;
	reply = nlmsg_new(NLMSG_DEFAULT_SIZE, GFP_KERNEL);
	payload = genlmsg_put_reply(reply, info, &controller, 0, CTRL_CMD_NEWFAMILY);
	family_put(reply, family);
	genlmsg_end(reply, payload);
	return genlmsg_reply(reply, info);
}

static int family_dump(struct sk_buff *skb, struct netlink_callback *cb)
{
	const struct genl_family *family = families[cb->args[0]++];
	void *payload;

	if (!family)
		return 0;
	payload = genlmsg_put(skb, NETLINK_CB(cb->skb).portid, cb->nlh->nlmsg_seq, &controller,
			      NLM_F_MULTI, CTRL_CMD_NEWFAMILY);
	family_put(skb, family);
	genlmsg_end(skb, payload);
	return skb->len;
}

static int command_do(const struct genl_family *family, const struct genl_ops *op,
		      struct sk_buff *skb, struct genl_info *info)
{
	int error = family->pre_doit ? family->pre_doit(op, skb, info) : 0;

	if (error)
		return error;
	error = op->doit(skb, info);
	if (family->post_doit)
		family->post_doit(op, skb, info);
	return error;
}

int genl_receive(struct sk_buff *skb, const struct nlmsghdr *header, struct netlink_ext_ack *extack)
{
	const struct genl_family *family = family_find(header->nlmsg_type, NULL);
	const bool dump = (header->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP;
	struct genlmsghdr *command = nlmsg_data(header);
	const struct genl_ops *op;
	struct genl_info *info;
	int error;

	if (!family)
		return -ENOENT;
	for (op = family->ops; op < family->ops + family->n_ops && op->cmd != command->cmd;)
		op++;
	if (op == family->ops + family->n_ops || (dump ? !op->dumpit : !op->doit))
		return -EOPNOTSUPP;
	info = calloc(1, sizeof(*info) + (op->maxattr + 1) * sizeof(info->attrs[0]));
	*info = (struct genl_info){
		.snd_seq = header->nlmsg_seq,
		.snd_portid = NETLINK_CB(skb).portid,
		.nlhdr = header,
		.genlhdr = command,
		.attrs = (void *)(info + 1),
		.extack = extack,
	};
	error = nla_parse(info->attrs, min(op->maxattr, this_host->last_attribute ?: op->maxattr),
			  nlmsg_attrdata(header, GENL_HDRLEN), nlmsg_len(header) - GENL_HDRLEN,
			  op->policy, true, extack);
	if (!error && dump)
		return netlink_dump_start(skb, &(struct netlink_callback){
			.skb = skb,
			.nlh = header,
			.dump = op->dumpit,
			.done = op->done,
			.extack = extack,
			.info = info,
		}, op->start);
	error = error ?: command_do(family, op, skb, info);
	free(info);
	return error;
}
