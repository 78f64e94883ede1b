// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "model.h"

#define REFUSED(why)	((struct outcome){ .error = (why) })
#define ANSWER(what)	((struct outcome){ .digest = (what) })
#define CHANGED		((struct outcome){ .changes = true })

static bool has(unsigned int set, enum name name)
{
	return set >> name & 1;
}

/* Bit 2 * k is key k. The next bit is what lies between it and key k + 1, if anything does. */
static unsigned int span(enum key key, enum key end)
{
	const unsigned int first = 1 << 2 * key, nothing = 2 << 2 * KEY_EMPTY | 2 << 2 * KEY_A;

	if (end == KEY_NUL)
		end = KEYS;
	return end > key ? ((1 << 2 * end) - first) & ~nothing : first;
}

static bool may(const struct model *model, const struct question *q, int type)
{
	unsigned int wanted = span(q->key, q->verb == PUT ? KEY_EMPTY : q->end);

	for (enum name role = 0; role < NAMES; role++) {
		if (!has(model->user[q->caller].roles, role))
			continue;
		for (int i = 0; i < KEYS * KEYS; i++) {
			const int granted = model->grants[role][i / KEYS][i % KEYS] - 1;

			if (granted == type || granted == AUTH_READWRITE)
				wanted &= ~span(i / KEYS, i % KEYS);
		}
	}
	return !wanted;
}

static enum auth_error admit(const struct model *model, const struct question *q)
{
	const struct model_user *caller = &model->user[q->caller];
	bool allowed;

	if (q->token && q->token != caller->tenure)
		return AUTH_BAD_TOKEN;
	if (q->caller == NAME_EMPTY)
		return AUTH_USER_EMPTY;
	if (has(caller->roles, NAME_ROOT))
		return AUTH_OK;
	if (q->verb == USER_GET)
		allowed = q->user == q->caller;
	else if (q->verb == ROLE_GET)
		allowed = has(caller->roles, q->role);
	else if (q->verb == RANGE)
		allowed = may(model, q, AUTH_READ);
	else if (q->verb == PUT || q->verb == DELETE)
		allowed = may(model, q, AUTH_WRITE) && (!q->option || may(model, q, AUTH_READ));
	else
		return has(model->users, q->caller) ? AUTH_DENIED : AUTH_USER_UNKNOWN;
	return allowed ? AUTH_OK : AUTH_DENIED;
}

static struct outcome login(struct model *model, const struct question *q)
{
	/* bcrypt ignores the rest. */
	const enum password given = q->password == PASSWORD_TOO_LONG ? PASSWORD_LONGEST :
								       q->password;

	if (!model->enabled)
		return REFUSED(AUTH_NOT_ENABLED);
	if (model->user[q->user].no_password)
		return REFUSED(AUTH_PASSWORD_UNWANTED);
	if (!has(model->users, q->user) || given != model->user[q->user].password)
		return REFUSED(AUTH_FAILED);
	return ANSWER(0);
}

static struct outcome enable(struct model *model)
{
	if (model->enabled)
		return ANSWER(0);
	if (!has(model->users, NAME_ROOT))
		return REFUSED(AUTH_NO_ROOT_USER);
	if (!has(model->user[NAME_ROOT].roles, NAME_ROOT))
		return REFUSED(AUTH_NO_ROOT_ROLE);
	for (enum name name = 0; name < NAMES; name++)
		model->user[name].tenure++;
	model->enabled = true;
	return CHANGED;
}

static struct outcome set_password(struct model_user *user, const struct question *q)
{
	user->tenure++;
	user->password = q->password;
	if (!user->no_password) {
		if (q->password == PASSWORD_TOO_LONG)
			return REFUSED(AUTH_PASSWORD_LONG);
		if (q->password == PASSWORD_NUL)
			return REFUSED(AUTH_PASSWORD_NUL);
		if (q->password == PASSWORD_EMPTY && q->hash == HASH_BAD)
			return REFUSED(AUTH_BAD_HASH);
	}
	if (q->password == PASSWORD_EMPTY && q->hash == HASH_GOOD)
		user->password = PASSWORD_A;
	else if (q->password == PASSWORD_EMPTY && q->verb == USER_PASSWORD)
		user->password = PASSWORDS;
	return q->user == NAME_TOO_LONG ? REFUSED(AUTH_TOO_LARGE) : CHANGED;
}

static struct outcome ask_user(struct model *model, const struct question *q)
{
	const bool protected = model->enabled && q->user == NAME_ROOT;
	struct model_user *user = &model->user[q->user];

	if (q->verb != USER_ADD && !has(model->users, q->user))
		return REFUSED(AUTH_USER_UNKNOWN);
	switch (q->verb) {
	case USER_ADD:
		if (q->user == NAME_EMPTY)
			return REFUSED(AUTH_USER_EMPTY);
		if (has(model->users, q->user))
			return REFUSED(AUTH_USER_EXISTS);
		model->users |= 1 << q->user;
		user->no_password = q->option;
		return set_password(user, q);
	case USER_PASSWORD:
		return set_password(user, q);
	case USER_DELETE:
		model->users &= ~(1 << q->user);
		*user = (struct model_user){ .tenure = user->tenure + 1 };
		return protected ? REFUSED(AUTH_BAD_CHANGE) : CHANGED;
	case USER_GRANT:
		if (q->role != NAME_ROOT && !has(model->roles, q->role))
			return REFUSED(AUTH_ROLE_UNKNOWN);
		if (has(user->roles, q->role))
			return ANSWER(0);
		user->roles |= 1 << q->role;
		return CHANGED;
	case USER_REVOKE:
		if (!has(user->roles, q->role))
			return REFUSED(AUTH_ROLE_NOT_GRANTED);
		user->roles &= ~(1 << q->role);
		return protected && q->role == NAME_ROOT ? REFUSED(AUTH_BAD_CHANGE) : CHANGED;
	default:
		return ANSWER(user->roles);
	}
}

uint64_t model_permission(enum key key, enum key end, int type)
{
	const uint64_t mixed = ((key * KEYS + end) * 8 + type + 1) * 0x9e3779b97f4a7c15;

	return mixed ^ mixed >> 29;
}

static uint64_t role_digest(const struct model *model, enum name role)
{
	uint64_t sum = 0;

	for (enum key key = 0; key < KEYS; key++)
		for (enum key end = 0; end < KEYS; end++)
			if (model->grants[role][key][end])
				sum += model_permission(key, end,
							model->grants[role][key][end] - 1);
	return sum;
}

static struct outcome ask_role(struct model *model, const struct question *q)
{
	uint8_t *grant = &model->grants[q->role][q->key][q->end];
	const bool exists = has(model->roles, q->role);

	switch (q->verb) {
	case ROLE_ADD:
		if (q->role == NAME_EMPTY)
			return REFUSED(AUTH_ROLE_EMPTY);
		if (q->role == NAME_TOO_LONG)
			return REFUSED(AUTH_TOO_LARGE);
		model->roles |= 1 << q->role;
		return exists ? REFUSED(AUTH_ROLE_EXISTS) : CHANGED;
	case ROLE_DELETE:
		if (model->enabled && q->role == NAME_ROOT)
			return REFUSED(AUTH_BAD_CHANGE);
		model->roles &= ~(1 << q->role);
		memset(model->grants[q->role], 0, sizeof(model->grants[0]));
		for (enum name name = 0; name < NAMES; name++)
			model->user[name].roles &= ~(1 << q->role);
		break;
	case ROLE_GRANT:
		if (q->option)
			return REFUSED(AUTH_PERMISSION_EMPTY);
		if (q->key == KEY_EMPTY || (q->end > KEY_NUL && q->end <= q->key))
			return REFUSED(AUTH_BAD_CHANGE);
		if (q->key == KEY_TOO_LONG || q->end == KEY_TOO_LONG)
			return REFUSED(AUTH_TOO_LARGE);
		*grant = 1 + q->type;
		break;
	case ROLE_REVOKE:
		if (exists && !*grant)
			return REFUSED(AUTH_PERMISSION_NOT_GRANTED);
		*grant = 0;
		break;
	default:
		if (exists)
			return ANSWER(role_digest(model, q->role));
	}
	return exists ? CHANGED : REFUSED(AUTH_ROLE_UNKNOWN);
}

/* It may change @model even if it refuses. */
static struct outcome ask(struct model *model, const struct question *q)
{
	const bool enabled = model->enabled;
	const enum auth_error error = enabled && q->verb != LOGIN ? admit(model, q) : AUTH_OK;

	if (error)
		return REFUSED(error);
	switch (q->verb) {
	case LOGIN:
		return login(model, q);
	case ENABLE:
		return enable(model);
	case DISABLE:
		model->enabled = false;
		return enabled ? CHANGED : ANSWER(0);
	case STATUS:
		return ANSWER(2 * (model->changes + 1) + enabled);
	case USER_LIST:
		return ANSWER(model->users);
	case ROLE_LIST:
		return ANSWER(model->roles);
	case RANGE ... DELETE:
		return ANSWER(0);
	default:
		return q->verb < ROLE_ADD ? ask_user(model, q) : ask_role(model, q);
	}
}

struct outcome model_ask(struct model *model, const struct question *question)
{
	struct model after = *model;
	const struct outcome outcome = ask(&after, question);

	if (outcome.changes) {
		*model = after;
		model->changes += question->verb != ENABLE;
	}
	return outcome;
}
