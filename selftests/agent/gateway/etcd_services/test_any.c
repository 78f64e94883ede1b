// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <linux/paxos_kv.h>
#include <stdio.h>
#include "../../../seed.h"
#include "client.h"
#include "gateway/etcd/grpc/message.h"
#include "gateway/etcd/grpc/protobuf.h"
#include "gateway/draw.h"

/*
 * Whatever clients send, to all methods, while others hang up and the store fails at times.
 * Each call must end. What is answered is up to the other tests.
 */

#define CALLS  16
#define ROUNDS 20000
#define LONG   (1 << 20)

static struct call *calls[CALLS];
static uint64_t random_state;

static uint64_t draw(uint64_t below)
{
	return draw_number(&random_state) % below;
}

/* Few different keys, so that calls meet; and some that are far too long. */
static void change_bytes(struct bytes *bytes)
{
	static const uint8_t keys[] = "abcab", end[] = "", far[LONG];

	switch (draw(32)) {
	case 0:
		*bytes = (struct bytes){ far, draw(draw(2) ? LONG : 40000) };
		break;
	case 1:
		*bytes = (struct bytes){ end, 1 };
		break;
	case 2:
		bytes->length = 0;
		break;
	case 3:
		break;
	default:
		*bytes = (struct bytes){ keys + draw(3), 1 + draw(2) };
	}
}

static void change(const struct message *message, void *to)
{
	const struct field *field = message->fields;
	const struct list *list;
	unsigned int i;
	uint8_t *at;
	size_t j;

	for (i = 0; i < message->n_fields; i++, field++) {
		at = (uint8_t *)to + field->offset;
		list = (const struct list *)at;
		if (field->kind == KIND_BYTES && !field->repeated)
			change_bytes((struct bytes *)at);
		else if (field->kind == KIND_INT64 && draw(2))
			*(int64_t *)at = draw(30);
		else if (field->kind == KIND_ENUM && !field->repeated && draw(2))
			*(int32_t *)at = draw(2);
		else if (field->kind == KIND_MESSAGE && !field->repeated && *(void **)at)
			change(field->message, *(void **)at);
		for (j = 0; field->kind == KIND_MESSAGE && field->repeated && j < list->n; j++)
			change(field->message,
			       (uint8_t *)list->items + j * field->message->size);
	}
}

/* Two messages in a row are one, to which both have added. */
static void send_any(struct call *call)
{
	const struct message *message = call->method->request;
	struct arena *arena = arena_new(64 << 20);
	struct tail tail = { 0 };
	struct bytes bytes;
	void *request;
	uint8_t *copy;
	unsigned int i;

	for (i = 0; i <= draw(2); i++) {
		request = draw_message(&random_state, message, arena);
		change(message, request);
		protobuf_write(message, request, &tail);
	}
	arena_free(arena);
	copy = arena_take(call->arena, tail.length);
	request = arena_take(call->arena, message->size);
	if (copy && request) {
		memcpy(copy, tail_at(&tail), tail.length);
		if (tail.length && !draw(8))
			copy[draw(tail.length)] ^= 1 << draw(8);
		bytes = (struct bytes){ copy, tail.length };
		if (!protobuf_read(message, request, bytes, call->arena))
			client_send(call, request);
		else if (!call->method->many_requests)
			call->ended = true;
	}
	free(tail.bytes);
}

static void end_calls(void)
{
	int i;

	kernel_run();
	for (i = 0; i < CALLS; i++) {
		if (!calls[i])
			continue;
		if (!calls[i]->ended && !calls[i]->method->gone)
			fail_msg("%s does not end", calls[i]->method->path);
		client_end(calls[i]);
		calls[i] = NULL;
	}
	kernel_run();
}

static void one_round(unsigned int n_methods)
{
	static const int errors[] = {
		-ETIMEDOUT, -ESTALE, -ENOENT, -EMSGSIZE, -ENOMEM, -ERANGE,
	};
	struct call **call = &calls[draw(CALLS)];

	if (*call && ((*call)->ended || ((*call)->method->gone && !draw(4)))) {
		client_end(*call);
		*call = NULL;
	}
	if (!*call)
		*call = client_call(methods[draw(n_methods)].path, NULL);
	else if (!(*call)->method->many_requests)
		return;
	send_any(*call);
	kernel.pairs = 1 + draw(5);
	if (!draw(20))
		kernel.fail = errors[draw(6)];
	if (!draw(100))
		kernel.compacted = kernel.revision;
	while (draw(8) && kernel_step())
		;
}

static void test_any(void **state)
{
	unsigned int n_methods = 0, i;

	random_state = test_seed(1);
	srand(random_state);
	while (methods[n_methods].path)
		n_methods++;
	for (i = 0; i < ROUNDS; i++) {
		kernel.shuffle = true;
		one_round(n_methods);
		if (kernel.revision < 1000 && i < ROUNDS - 1)
			continue;
		end_calls();
		client_teardown(state);
		client_setup(state);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_any, client_setup, client_teardown),
	};

	return cmocka_run_group_tests_name("whatever clients of etcd send", tests, NULL, NULL);
}
