// SPDX-License-Identifier: GPL-2.0
/*
 * A client is a process of its own here, and may be killed at any moment. So the linker redirects
 * its calls of history.h to this file, which has the administrator's process make them. That
 * records a call early and its return late, which never makes a correct history look wrong.
 */

#include <sys/socket.h>
#include "guest.h"
#include "life/history.h"

#define KEYS_MAX 20000

#define WRAP(type, name, ...)				\
	typeof(name) __real_##name, __wrap_##name;	\
	type __wrap_##name(__VA_ARGS__)

enum function { NEW_VALUE, CALL, RETURN, WRITE, WRITTEN, COMPARE, HELD, RELEASING };

/* The answer is the same message, with the result in @call or @a. */
static struct message {
	enum function function;
	struct call call;
	uint64_t a, b, c, d, keys[KEYS_MAX];
} message;

#define HEADER offsetof(struct message, keys)

static int channel;

void record_connect(int fd)
{
	channel = fd;
}

static uint64_t request(enum function function, uint64_t a, uint64_t b, uint64_t c, uint64_t d)
{
	message.function = function;
	message.a = a;
	message.b = b;
	message.c = c;
	message.d = d;
	MUST(send(channel, &message, HEADER + (function == COMPARE ? b * sizeof(uint64_t) : 0), 0));
	MUST(recv(channel, &message, HEADER, 0));
	return message.a;
}

WRAP(uint64_t, history_new_value, void)
{
	return request(NEW_VALUE, 0, 0, 0, 0);
}

WRAP(struct call, history_call, unsigned int key, enum kind kind, uint64_t value, uint64_t expected)
{
	request(CALL, key, kind, value, expected);
	return message.call;
}

WRAP(void, history_return, struct call call, int error, bool succeeded, uint64_t found)
{
	message.call = call;
	request(RETURN, error, succeeded, found, 0);
}

WRAP(uint64_t, ledger_write, void)
{
	return request(WRITE, 0, 0, 0, 0);
}

WRAP(void, ledger_written, uint64_t key, int error, uint64_t revision)
{
	request(WRITTEN, key, error, revision, 0);
}

WRAP(void, ledger_compare, uint64_t since, const uint64_t *keys, size_t n)
{
	if (n > KEYS_MAX)
		fail("the ledger has over %d keys", KEYS_MAX);
	memcpy(message.keys, keys, n * sizeof(*keys));
	request(COMPARE, since, n, 0, 0);
}

WRAP(void, lock_held, uint64_t token, uint64_t when, uint64_t remaining)
{
	request(HELD, token, when, remaining, 0);
}

WRAP(void, lock_releasing, void)
{
	request(RELEASING, 0, 0, 0, 0);
}

static void record_call(struct message *m)
{
	switch (m->function) {
	case NEW_VALUE: m->a = __real_history_new_value(); break;
	case CALL: m->call = __real_history_call(m->a, m->b, m->c, m->d); break;
	case RETURN: __real_history_return(m->call, m->a, m->b, m->c); break;
	case WRITE: m->a = __real_ledger_write(); break;
	case WRITTEN: __real_ledger_written(m->a, m->b, m->c); break;
	case COMPARE: __real_ledger_compare(m->a, m->keys, m->b); break;
	case HELD: __real_lock_held(m->a, m->b, m->c); break;
	case RELEASING: __real_lock_releasing(); break;
	}
}

void record_serve(int fd)
{
	while (recv(fd, &message, sizeof(message), 0) > 0) {
		world_now = machine_now();
		record_call(&message);
		/* This fails if the client has been killed. */
		send(fd, &message, HEADER, MSG_NOSIGNAL);
	}
}
