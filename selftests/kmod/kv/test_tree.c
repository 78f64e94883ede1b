// SPDX-License-Identifier: GPL-2.0
/* The tree and the spans, against brute force. */
#include "store.h"

#define TEST(rule, function)	{ rule, function, NULL, NULL, NULL }

#define N	300

struct thing {
	struct kv_node node;
	u64 number;
	u32 size;
	bool there;
};

static u32 size_of(const struct kv_node *node)
{
	return node ? ((const struct thing *)node)->size : 0;
}

static void sum(struct kv_node *node)
{
	((struct thing *)node)->size = 1 + size_of(node->child[0]) + size_of(node->child[1]);
}

static int order(const struct kv_node *node, const void *number)
{
	return kv_order_numbers(((const struct thing *)node)->number, *(const u64 *)number);
}

/* Returns the height. */
static int check_subtree(const struct kv_node *node, const struct kv_node *parent)
{
	int left, right;

	if (!node)
		return 0;
	assert_true(kv_parent(node) == parent);
	left = check_subtree(node->child[0], node);
	right = check_subtree(node->child[1], node);
	assert_in_range(right - left + 1, 0, 2);
	assert_int_equal(size_of(node), 1 + size_of(node->child[0]) + size_of(node->child[1]));
	return 1 + (left > right ? left : right);
}

static void test_tree(void **state)
{
	static struct thing things[N];
	struct kv_tree tree = { NULL };
	struct random random;
	struct kv_node *node;
	u32 left;

	random_seed(&random, 1);
	for (int round = 0; round < 4000; round++) {
		u64 i = round < N ? (u64)round : random_below(&random, N);

		things[i].number = i;
		things[i].there = !things[i].there;
		if (things[i].there) {
			kv_tree_insert(&tree, &things[i].node, order, &i, sum);
			kv_tree_update(&things[i].node, sum);
		} else {
			kv_tree_remove(&tree, &things[i].node, sum);
		}
		check_subtree(tree.root, NULL);
		assert_int_equal(!!kv_tree_find(&tree, order, &i), things[i].there);
		for (node = kv_tree_seek(&tree, order, &i); i < N; i++) {
			if (!things[i].there)
				continue;
			assert_true(node == &things[i].node);
			node = kv_tree_step(node, 1);
		}
		assert_null(node);
	}
	for (left = size_of(tree.root); kv_tree_pluck(&tree); left--)
		continue;
	assert_int_equal(left, 0);
}

struct watched {
	struct kv_span span;
	u8 key[4], end[4];
	bool there;
};

/* The lowest and the highest byte are special at the end of a span. */
static u16 draw_bytes(struct random *random, u8 bytes[4])
{
	u16 len = random_below(random, 4);

	for (int i = 0; i < len; i++)
		bytes[i] = "\0a\xff"[random_below(random, 3)];
	return len;
}

static bool contains(const struct kv_span *span, const u8 *key, u16 len)
{
	if (span->reach == KV_REACH_BELOW)
		return kv_order_bytes(key, len, span->key, span->key_len) >= 0 &&
		       (!span->end_len || kv_order_bytes(key, len, span->end, span->end_len) < 0);
	return (span->reach == KV_REACH_EXACT ? len == span->key_len : len >= span->key_len) &&
	       !memcmp(key, span->key, span->key_len);
}

static void test_spans(void **state)
{
	static struct watched all[30];
	struct kv_tree spans = { NULL };
	struct random random;

	random_seed(&random, 2);
	for (int round = 0; round < 20000; round++) {
		struct watched *one = &all[random_below(&random, 30)];
		const struct kv_span *found = NULL;
		u8 key[4];
		u16 len = draw_bytes(&random, key);
		int count = 0;

		one->there = !one->there;
		if (one->there) {
			one->span.key = one->key;
			one->span.key_len = draw_bytes(&random, one->key);
			one->span.end = one->end;
			one->span.end_len = draw_bytes(&random, one->end);
			one->span.reach = random_below(&random, 3);
			kv_spans_add(&spans, &one->span);
		} else {
			kv_spans_remove(&spans, &one->span);
		}
		for (one = all; one < all + 30; one++)
			count += one->there && contains(&one->span, key, len);
		for (; (found = kv_spans_find(&spans, found, key, len)); count--)
			assert_true(contains(found, key, len));
		assert_int_equal(count, 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("a tree stays ordered, balanced and summed", test_tree),
		TEST("all spans that contain a key are found", test_spans),
	};

	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
