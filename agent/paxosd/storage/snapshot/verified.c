// SPDX-License-Identifier: GPL-2.0
#include <pthread.h>
#include <sys/stat.h>
#include "storage/snapshot/verified.h"

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
/* Slot 0: there is none. */
static struct snapshot_content known;
static struct stat known_file;

static bool is_same_file(const struct stat *a, const struct stat *b)
{
	return a->st_dev == b->st_dev && a->st_ino == b->st_ino &&
	       a->st_size == b->st_size &&
	       a->st_ctim.tv_sec == b->st_ctim.tv_sec &&
	       a->st_ctim.tv_nsec == b->st_ctim.tv_nsec;
}

static void verified_set(const struct snapshot_content *content,
			 const struct stat *file)
{
	pthread_mutex_lock(&lock);
	known = *content;
	known_file = *file;
	pthread_mutex_unlock(&lock);
}

int verified_get(int directory, uint64_t slot, struct snapshot_content *content,
		 char *error, size_t size)
{
	char name[SNAPSHOT_FILE_SIZE];
	struct stat file;
	bool same;

	if (fstatat(directory, snapshot_file_name(name, slot), &file, 0))
		return snapshot_verify(directory, name, content, error, size);
	pthread_mutex_lock(&lock);
	same = known.about.slot == slot && is_same_file(&file, &known_file);
	if (same)
		*content = known;
	pthread_mutex_unlock(&lock);
	if (same)
		return 0;
	if (snapshot_verify(directory, name, content, error, size))
		return -1;
	verified_set(content, &file);
	return 0;
}

void verified_note(int directory, const struct snapshot_content *content)
{
	char name[SNAPSHOT_FILE_SIZE];
	struct stat file;

	if (!fstatat(directory, snapshot_file_name(name, content->about.slot),
		     &file, 0))
		verified_set(content, &file);
}

void verified_forget(void)
{
	pthread_mutex_lock(&lock);
	known.about.slot = 0;
	pthread_mutex_unlock(&lock);
}
