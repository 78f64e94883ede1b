// SPDX-License-Identifier: GPL-2.0
/* Turns bytes into ZooKeeper's requests, by the gateway's own table of their fields. */
#include "gateway/zookeeper/layout.h"
#include "gateway/zookeeper/stats.h"
#include "zookeeper.h"

static void put_text(struct buffer *out, const char *text)
{
	jute_put_bytes(out, (struct bytes){ (const uint8_t *)text, strlen(text) });
}

/* Few, so that requests meet. */
static void put_path(struct buffer *out, struct input *input)
{
	static const char *const paths[] = {
		"/a", "/a", "/a", "/b", "/b", "/a/b", "/a/b", "/a/b/c", "/", "/a/", "/a/0000000000",
		"/zookeeper/config", "/zookeeper/quota/a", "/\xc3\xa4", "/a/..", "",
	};

	put_text(out, PICK(input, paths));
}

static void put_data(struct buffer *out, struct input *input)
{
	static const uint8_t data[40000] = "u:p";
	static const int lengths[] = { 3, 3, 3, 3, 3, 3, 0, 0, -1, -1, 500, sizeof(data) };
	const int length = PICK(input, lengths);

	jute_put_bytes(out, (struct bytes){ length < 0 ? NULL : data, length < 0 ? 0 : length });
}

static void put_acl(struct buffer *out, struct input *input)
{
	static const char *const ids[][2] = {
		{ "world", "anyone" }, { "world", "anyone" }, { "world", "anyone" },
		{ "auth", "" }, { "digest", "u:x" }, { "x509", "CN=a" },
		{ "ip", "10.0.0.0/9" }, { "ip", "::1/128" },
	};
	const bool open = choose(input, 4) < 3;
	unsigned int n = open ? 1 : choose(input, 4);
	const char *const *id;

	jute_put_int(out, n);
	while (n--) {
		id = open ? ids[0] : PICK(input, ids);
		jute_put_int(out, open ? 31 : choose(input, 32));
		put_text(out, id[0]);
		put_text(out, id[1]);
	}
}

static void put_record(struct buffer *out, struct input *input, const struct verb *verb);

static bool is_step(const struct verb *multi, const struct verb *step)
{
	if (multi->class == VERB_READ)
		return step->opcode == ZK_GET_DATA || step->opcode == ZK_GET_CHILDREN;
	return step->class == VERB_WRITE && step != multi && step->opcode != ZK_SET_ACL;
}

static void put_steps(struct buffer *out, struct input *input, const struct verb *multi)
{
	unsigned int n = choose(input, 6), i;

	while (n--) {
		for (i = choose(input, VERBS); !is_step(multi, &verbs[i]); i = (i + 1) % VERBS)
			;
		jute_put_step(out, verbs[i].opcode, -1);
		put_record(out, input, &verbs[i]);
	}
	jute_put_last_step(out);
}

static int32_t draw_number(struct input *input, const struct verb *verb)
{
	static const int32_t versions[] = { -1, -1, -1, -1, 0, 0, 1, INT32_MAX };
	static const int32_t modes[] = { 0, 0, 0, 0, 1, 1, 2, 3, 4, 5, 6, -1 };

	if (verb->opcode == ZK_CREATE_TTL)
		return ZK_TTL + choose(input, 3);
	return verb->class == VERB_WRITE && strncmp(verb->name, "create", strlen("create")) ?
		       PICK(input, versions) : PICK(input, modes);
}

static void put_record(struct buffer *out, struct input *input, const struct verb *verb)
{
	static const char *const schemes[] = { "digest", "digest", "digest", "ip", "x509" };
	const char *field;
	unsigned int n;

	for (field = verb->fields; *field; field++) {
		switch (*field) {
		case 'p':
			if (verb->opcode == ZK_AUTH)
				put_text(out, PICK(input, schemes));
			else
				put_path(out, input);
			break;
		case 'd':
			put_data(out, input);
			break;
		case 'a':
			put_acl(out, input);
			break;
		case 'n':
			jute_put_int(out, draw_number(input, verb));
			break;
		case 'w':
			jute_put_bool(out, choose(input, 2));
			break;
		case 'M':
			put_steps(out, input, verb);
			break;
		case 'L':
			n = choose(input, 3);
			jute_put_int(out, n);
			while (n--)
				put_path(out, input);
			break;
		default:
			jute_put_long(out, choose(input, 16));
		}
	}
}

void make_request(struct buffer *out, struct input *input, int32_t xid)
{
	/* The first ones twice as often: the last ones end the connection. */
	const struct verb *verb = &verbs[choose(input, 2 * VERBS - 5) % VERBS];
	const size_t start = out->length;

	jute_put_int(out, 0);
	jute_put_int(out, xid);
	jute_put_int(out, verb->opcode);
	put_record(out, input, verb);
	jute_set_int(out, start, out->length - start - sizeof(uint32_t));
}

void make_record(struct buffer *key, struct buffer *value, struct input *input)
{
	static const char *const paths[] = { "/a", "/a", "/b", "/a/b", "/zookeeper" };
	const char *name = PICK(input, paths);
	const struct bytes path = { (const uint8_t *)name, strlen(name) };
	const unsigned int part = choose(input, PART_END);
	const struct node_head head = layout_head(choose(input, NODE_BUILTIN + 2), 1, 1, 1, path);
	uint8_t room[LAYOUT_KEY_MOST];
	const struct paxos_bytes made = part ? layout_key(room, path, part) :
					       layout_reap_key(room, path);

	buffer_add(key, made.at, made.length);
	if (part == PART_ACL) {
		put_acl(value, input);
	} else {
		buffer_add(value, &head, sizeof(head));
		buffer_add(value, path.at, path.length);
	}
}

bool anything_counted(void)
{
	return stats.outstanding || stats.watches;
}
