// SPDX-License-Identifier: GPL-2.0
/* These tests call methods directly, without the gate. ../etcd/auth.bash tests Auth. */
#include "gateway/etcd/services.h"

void auth_start(struct gateway *gateway)
{
	(void)gateway;
}

void auth_admin(struct call *call, const void *request)
{
	(void)request;
	call_fail(call, GRPC_UNIMPLEMENTED, "not linked");
}

void auth_login(struct call *call, const void *request)
{
	auth_admin(call, request);
}

void auth_login_gone(struct call *call)
{
	(void)call;
}
