// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "gateway/etcd/auth/messages.h"
#include "migrate/show.h"
#include "users.h"

#define AUTH(name) "/etcdserverpb.Auth/" name

static const struct rpc role_list = { AUTH("RoleList"), &auth_empty_request, &auth_roles_response };
static const struct rpc role_get = { AUTH("RoleGet"), &auth_role_request, &auth_role_response };
static const struct rpc user_list = { AUTH("UserList"), &auth_empty_request, &auth_users_response };
static const struct rpc user_get = { AUTH("UserGet"), &auth_user_request, &auth_roles_response };

/* Print a space, and @word quoted for bash. */
static void print_word(struct bytes word)
{
	size_t i;

	if (word.length && memchr(word.at, 0, word.length))
		warnx("warning: etcdctl cannot handle the NUL byte in '%s'. The script stops there",
		      show_bytes(word));
	fputs(" $'", stdout);
	for (i = 0; i < word.length; i++)
		if (!word.at[i])
			fputs("'\"${zero_byte?}\"$'", stdout);
		else
			printf(isprint(word.at[i]) && !strchr("'\\", word.at[i]) ? "%c" : "\\x%02x",
			       word.at[i]);
	putchar('\'');
}

static bool is_zero(struct bytes bytes)
{
	return bytes.length == 1 && !bytes.at[0];
}

static void print_permission(struct bytes role, const struct auth_permission *permission)
{
	const bool endless = is_zero(permission->range_end);
	const struct bytes empty = { 0 };

	printf("etcdctl role grant-permission%s --", endless ? " --from-key" : "");
	print_word(role);
	fputs(permission->type == AUTH_READWRITE ? " readwrite" :
	      permission->type == AUTH_WRITE ? " write" : " read", stdout);
	print_word(endless && is_zero(permission->key) ? empty : permission->key);
	if (!endless && permission->range_end.length)
		print_word(permission->range_end);
	putchar('\n');
}

static void print_role(struct remote *source, struct bytes name)
{
	const struct auth_response *found =
		remote_call(source, &role_get, &(struct auth_request){ .role = name });
	const struct auth_permission *permissions = found->permissions.items;
	size_t i;

	fputs("etcdctl role add --", stdout);
	print_word(name);
	putchar('\n');
	for (i = 0; i < found->permissions.n && !bytes_are(name, "root"); i++)
		print_permission(name, &permissions[i]);
}

static void print_user(struct remote *source, struct bytes name)
{
	const struct auth_response *found =
		remote_call(source, &user_get, &(struct auth_request){ .user = name });
	const struct bytes *roles = found->names.items;
	size_t i;

	fputs("etcdctl user add --", stdout);
	print_word(name);
	putchar('\n');
	for (i = 0; i < found->names.n; i++) {
		fputs("etcdctl user grant-role --", stdout);
		print_word(name);
		print_word(roles[i]);
		putchar('\n');
	}
}

static void print_all(struct remote *source, const struct rpc *list,
		      void (*print)(struct remote *source, struct bytes name))
{
	const struct auth_response *listed = remote_call(source, list, &(struct auth_request){ 0 });
	const size_t n = listed->names.n;
	struct bytes *names = needed(calloc(n + 1, sizeof(*names)));
	size_t i;

	/* The next call replaces the response. */
	for (i = 0; i < n; i++) {
		names[i] = ((const struct bytes *)listed->names.items)[i];
		names[i].at = memcpy(needed(malloc(names[i].length + 1)), names[i].at,
				     names[i].length);
	}
	for (i = 0; i < n; i++) {
		print(source, names[i]);
		free((void *)names[i].at);
	}
	free(names);
}

void users_check(struct remote *source, bool accepted)
{
	if (!source->auth)
		return;
	puts("#!/bin/bash\n"
	     "# Recreates roles and users in the cluster that ETCDCTL_ENDPOINTS names.\n"
	     "set -e");
	print_all(source, &role_list, print_role);
	print_all(source, &user_list, print_user);
	puts("etcdctl auth enable");
	if (fflush(stdout) || ferror(stdout))
		err(EXIT_FAILURE, "standard output");
	if (!accepted)
		errx(EXIT_FAILURE,
		     "%s has authentication enabled, but passwords cannot be copied, so the copy would be open to everyone until you run the script on standard output. To accept that, use --allow-no-auth",
		     source->name);
}

void users_remind(const struct remote *source)
{
	if (source->auth)
		warnx("warning: users and roles were not copied. Run the script on standard output before you let clients in");
}
