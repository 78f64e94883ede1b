/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_NET_BASE64_H
#define _PAXOS_NET_BASE64_H

/* Keys and values in the JSON of etcd and Consul. */

#include <jansson.h>

#define TEXT_SIZE	256

json_t *base64_of(const char *text);
/* Decode a member of @object. What is missing is "". */
char *base64_text(const json_t *object, const char *name, char text[TEXT_SIZE]);

#endif
