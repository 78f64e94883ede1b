// SPDX-License-Identifier: GPL-2.0
#include "control.h"
#include "login.h"
#include "read.h"
#include "request.h"
#include "write.h"

const struct verb verbs[VERBS] = {
	{ ZK_GET_DATA, "getData", "GETD", "pw", VERB_READ, read_start, read_finish },
	{ ZK_SET_DATA, "setData", "SETD", "pdn", VERB_WRITE, write_start, NULL },
	{ ZK_EXISTS, "exists", "EXIS", "pw", VERB_READ, read_start, read_finish },
	{ ZK_PING, "ping", "PING", "", VERB_PLAIN, control_ping, NULL },
	{ ZK_CREATE, "create", "CREA", "pdan", VERB_WRITE, write_start, NULL },
	{ ZK_CREATE2, "create2", "CREA", "pdan", VERB_WRITE, write_start, NULL },
	{ ZK_DELETE, "delete", "DELE", "pn", VERB_WRITE, write_start, NULL },
	{ ZK_GET_CHILDREN, "getChildren", "GETC", "pw", VERB_READ, read_start, read_finish },
	{ ZK_GET_CHILDREN2, "getChildren2", "GETC", "pw", VERB_READ, read_start, read_finish },
	{ ZK_MULTI, "multi", "MULT", "M", VERB_WRITE, write_start, NULL },
	{ ZK_CHECK, "check", "CHEC", "pn", VERB_WRITE, write_start, NULL },
	{ ZK_CREATE_CONTAINER, "createContainer", "CREA", "pdan", VERB_WRITE, write_start, NULL },
	{ ZK_CREATE_TTL, "createTTL", "CREA", "pdant", VERB_WRITE, write_start, NULL },
	{ ZK_SYNC, "sync", "SYNC", "p", VERB_PLAIN, control_sync, NULL },
	{ ZK_GET_ACL, "getACL", "GETA", "p", VERB_READ, read_start, NULL },
	{ ZK_SET_ACL, "setACL", "SETA", "pan", VERB_WRITE, write_start, NULL },
	{ ZK_MULTI_READ, "multiRead", "MLTR", "M", VERB_READ, read_start, NULL },
	{ ZK_GET_ALL_CHILDREN_NUMBER, "getAllChildrenNumber", "GETACN", "p", VERB_READ,
	  read_start, NULL },
	{ ZK_GET_EPHEMERALS, "getEphemerals", "GETE", "p", VERB_READ, read_start, NULL },
	{ ZK_SET_WATCHES, "setWatches", "SETW", "R", VERB_READ, read_restore, read_finish },
	{ ZK_SET_WATCHES2, "setWatches2", "STW2", "R", VERB_READ, read_restore, read_finish },
	{ ZK_ADD_WATCH, "addWatch", "ADDW", "pn", VERB_READ, read_start, read_finish },
	{ ZK_CHECK_WATCHES, "checkWatches", "CHKW", "pn", VERB_READ, control_now,
	  control_watches },
	{ ZK_REMOVE_WATCHES, "removeWatches", "REMW", "pn", VERB_READ, control_now,
	  control_watches },
	{ ZK_AUTH, "auth", "NA", "npd", VERB_PLAIN, control_auth, NULL },
	{ ZK_WHO_AM_I, "whoAmI", "HOMI", "", VERB_PLAIN, control_who_am_i, NULL },
	{ ZK_CLOSE_SESSION, "closeSession", "CLOS", "", VERB_PLAIN, control_close, NULL },
	{ ZK_RECONFIG, "reconfig", "RECO", "", VERB_PLAIN, control_reconfig, NULL },
	{ ZK_SASL, "sasl", "NA", "d", VERB_PLAIN, login_start, NULL },
	{ ZK_ERROR, "unknown", "NA", "", VERB_PLAIN, control_unknown, NULL },
};
