// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include <sys/stat.h>
#include "base/config_lines.h"
#include "base/say.h"
#include "gateway/privsep/paths.h"
#include "options.h"
#include "users.h"

struct search {
	struct config_lines file;
	const char *user;
	char *password;
};

/* The first line that names @user. */
static unsigned int users_first(const struct config_lines *file, const char *user)
{
	const size_t length = strlen(user);

	for (unsigned int i = 1;; i++) {
		const char *at = file->lines[i] + strspn(file->lines[i], " \t");

		if (!strncmp(at, user, length) && at[length + strspn(at + length, " \t")] == ':')
			return i;
	}
}

/* Blanks and # can be part of a password, so it is taken as it is. */
static int users_take(void *context, char *line)
{
	struct search *search = context;
	char *password = line + strspn(line, " \t");
	const char *user;

	if (!*password || *password == '#')
		return 0;
	user = config_trim(strsep(&password, ":"));
	if (!*user || !password || !*password)
		return config_stray(&search->file, "this is not 'user:password'");
	if (strlen(password) >= PASSWORD_SIZE)
		return config_stray(&search->file, "a password has at most %d bytes",
				    PASSWORD_SIZE - 1);
	if ((!*search->user || !strcmp(user, search->user)) &&
	    users_first(&search->file, user) != search->file.line)
		return config_stray(&search->file, "this user is also on line %u: remove one of them",
				    users_first(&search->file, user));
	if (!*search->user && (strchr(" \t", *password) || strchr(" \t", strchr(password, 0)[-1])))
		say_warning("%s:%u: the password begins or ends with a blank: remove that, unless clients send it, too",
			    search->file.path, search->file.line);
	if (!strcmp(user, search->user))
		strcpy(search->password, password);
	return 0;
}

bool users_find(const char *user, char password[PASSWORD_SIZE], char *error, size_t size)
{
	struct search search = {
		{ .path = options.sasl_users, .error = error, .size = size, .open = paths_open },
		user, password,
	};
	int result;

	*password = '\0';
	result = config_load(&search.file, users_take, &search);
	if (!result && search.file.mode & S_IRWXO)
		result = config_fault(&search.file, 0,
				      "all users have access to these passwords: chmod o= %s",
				      options.sasl_users);
	config_unload(&search.file);
	return !result;
}
