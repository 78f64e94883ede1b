/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_FIELDS_H
#define _PAXOS_GATEWAY_FIELDS_H

/* For the files that define the tables of message.h. */

#include "message.h"

/* A field of the message, whose name in the .proto is @text. */
#define ONE(type, member, text, number_, kind_)				\
	{ .name = text, .number = number_, .kind = KIND_##kind_,	\
	  .offset = offsetof(struct type, member) }
#define MANY(type, member, text, number_, kind_)			\
	{ .name = text, .number = number_, .kind = KIND_##kind_,	\
	  .repeated = true, .offset = offsetof(struct type, member) }
#define PART(type, member, text, number_, of)				\
	{ .name = text, .number = number_, .kind = KIND_MESSAGE,	\
	  .offset = offsetof(struct type, member), .message = &of }
#define PARTS(type, member, text, number_, of)				\
	{ .name = text, .number = number_, .kind = KIND_MESSAGE,	\
	  .repeated = true, .offset = offsetof(struct type, member),	\
	  .message = &of }
#define ENUM(type, member, text, number_, words)			\
	{ .name = text, .number = number_, .kind = KIND_ENUM,		\
	  .offset = offsetof(struct type, member), .names = words }
#define ENUMS(type, member, text, number_, words)			\
	{ .name = text, .number = number_, .kind = KIND_ENUM,		\
	  .repeated = true, .offset = offsetof(struct type, member),	\
	  .names = words }
#define MESSAGE(type, fields_, ...) const struct message type = {	\
	.size = sizeof(struct type), .fields = fields_,			\
	.n_fields = sizeof(fields_) / sizeof(fields_[0]), __VA_ARGS__	\
}

#endif
