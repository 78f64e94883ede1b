/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_CLIENT_H
#define _PAXOS_GATEWAY_CLIENT_H

/* A gateway in this process, and clients of gRPC at the other end of socket pairs. */

#include <nghttp2/nghttp2.h>
#include "echo.h"
#include "gateway/buffer.h"
#include "gateway/net/wire.h"

#define CLIENT_CALLS 16384

/**
 * struct client - one connection
 * @calls: what came for each stream; that of id 1 is the first
 * @going: no new calls, says the server
 * @plain: it has said that it reads no compressed messages
 * @deaf: does not read
 */
struct client {
	int fd;
	nghttp2_session *session;
	struct client_call {
		int status;	/* -1: open */
		char text[256];
		struct buffer got;
	} calls[CLIENT_CALLS];
	unsigned int n;
	bool going;
	bool plain;
	bool deaf;
};

extern struct gateway gateway;

void gateway_open(void);
void gateway_close(void);
/* The same, as fixtures for cmocka. */
int gateway_setup(void **state);
int gateway_teardown(void **state);
#define GATEWAY_TEST(name) cmocka_unit_test_setup_teardown(name, gateway_setup, gateway_teardown)
/* Run the loop until nothing moves any more. */
void gateway_run(void);
/* Returns the client's end. */
int gateway_connect(void);

struct client *client_open(void);
void client_close(struct client *client);
/* Send and read what there is. */
void client_run(struct client *client);
/* Begin a call, with one message if there is one. Returns its number. */
unsigned int client_call(struct client *client, const char *path, const void *request,
			 const struct message *message, const char *timeout, bool ends);
/* Let everything happen until call @n has ended, or nothing moves. */
void client_wait(struct client *client);

#endif
