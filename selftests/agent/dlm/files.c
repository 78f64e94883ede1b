// SPDX-License-Identifier: GPL-2.0
/*
 * Uses a file system that other hosts use, too, and tells of everything at once:
 * a line each.
 *
 *   files write DIR NAME      files NAME-1, NAME-2 ... with these names in them,
 *                             until something fails: "synced DIR/NAME-1" when it
 *                             must outlast everything
 *   files beat FILE           writes the same block of FILE again and again: "offset"
 *                             on its device and "beats" when it has done so once
 *   files lock FILE           a POSIX lock for writing: "locked FILE" once it has
 *                             it, which it keeps until it is killed
 *   files mkdir DIR COUNT     directories in DIR: microseconds for each
 *   files flock FILE COUNT    takes the lock and gives it back: microseconds until
 *                             it had it
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static int fails(const char *what, const char *path)
{
	printf("failed %s %s: %s\n", what, path, strerror(errno));
	return 1;
}

static double now(void)
{
	struct timespec time;

	clock_gettime(CLOCK_MONOTONIC, &time);
	return time.tv_sec * 1e6 + time.tv_nsec / 1e3;
}

static void rest(long ms)
{
	const struct timespec time = { .tv_nsec = ms * 1000000 };

	nanosleep(&time, NULL);
}

static int write_files(const char *dir, const char *name)
{
	int at = open(dir, O_RDONLY | O_DIRECTORY);

	if (at < 0)
		return fails("to open", dir);
	for (unsigned int n = 1;; n++) {
		char path[256];
		int length = snprintf(path, sizeof(path), "%s-%u\n", name, n);
		int fd;

		path[length - 1] = '\0';
		fd = openat(at, path, O_CREAT | O_EXCL | O_WRONLY, 0644);
		if (fd < 0)
			return fails("to create", path);
		path[length - 1] = '\n';
		if (write(fd, path, length) != length)
			return fails("to write", path);
		/* The directory, too: it has the file's name. */
		if (fsync(fd) || fsync(at) || close(fd))
			return fails("to sync", path);
		printf("synced %s/%s", dir, path);
		rest(100);
	}
}

static int beat(const char *path)
{
	char block[4096] = "";
	int fd = open(path, O_CREAT | O_WRONLY, 0644);

	if (fd < 0)
		return fails("to open", path);
	for (unsigned int n = 0;; n++) {
		snprintf(block, sizeof(block), "%u\n", n);
		if (pwrite(fd, block, sizeof(block), 0) != sizeof(block) ||
		    fdatasync(fd))
			return fails("to write", path);
		if (!n) {
			int number = 0, size;

			if (ioctl(fd, FIBMAP, &number) || ioctl(fd, FIGETBSZ, &size))
				return fails("to map", path);
			printf("offset %lld\nbeats %s\n", (long long)number * size, path);
		}
		rest(20);
	}
}

static int lock_file(const char *path)
{
	struct flock lock = { .l_type = F_WRLCK, .l_whence = SEEK_SET };
	int fd = open(path, O_CREAT | O_RDWR, 0644);

	if (fd < 0)
		return fails("to open", path);
	if (fcntl(fd, F_SETLKW, &lock))
		return fails("to lock", path);
	printf("locked %s\n", path);
	for (;;)
		pause();
}

static int make_directories(const char *dir, unsigned int count)
{
	const int life = getpid();	/* no two of them meet in one directory */
	char host[65] = "";

	gethostname(host, sizeof(host) - 1);
	for (unsigned int n = 0; n < count; n++) {
		char path[512];
		double start = now();

		snprintf(path, sizeof(path), "%s/%s-%d-%u", dir, host, life, n);
		if (mkdir(path, 0755))
			return fails("to make", path);
		printf("took %.0f\n", now() - start);
	}
	return 0;
}

static int take_turns(const char *path, unsigned int count)
{
	int fd = open(path, O_CREAT | O_RDWR, 0644);

	if (fd < 0)
		return fails("to open", path);
	while (count--) {
		double start = now();

		if (flock(fd, LOCK_EX))
			return fails("to lock", path);
		printf("took %.0f\n", now() - start);
		if (flock(fd, LOCK_UN))
			return fails("to unlock", path);
	}
	return 0;
}

int main(int argc, char **argv)
{
	setvbuf(stdout, NULL, _IOLBF, 0);
	if (argc == 4 && !strcmp(argv[1], "write"))
		return write_files(argv[2], argv[3]);
	if (argc == 3 && !strcmp(argv[1], "beat"))
		return beat(argv[2]);
	if (argc == 3 && !strcmp(argv[1], "lock"))
		return lock_file(argv[2]);
	if (argc == 4 && !strcmp(argv[1], "mkdir"))
		return make_directories(argv[2], atoi(argv[3]));
	if (argc == 4 && !strcmp(argv[1], "flock"))
		return take_turns(argv[2], atoi(argv[3]));
	fprintf(stderr, "files: write DIR NAME, beat FILE, lock FILE, mkdir DIR COUNT or flock FILE COUNT\n");
	return 64;
}
