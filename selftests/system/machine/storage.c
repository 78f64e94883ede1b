// SPDX-License-Identifier: GPL-2.0
/* System calls on open files of the disk, with their delays and faults. */

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include "process.h"
#include "storage.h"

#define BYTES_PER_MICROSECOND	400
#define ROOT_CAPACITY		(100ULL << 30)

static void storage_risk_power(bool names)
{
	struct disk *disk = this_host->disk;

	if (!disk->cut_in || (disk->cut_at_names && !names) || --disk->cut_in)
		return;
	journal("the power fails while %s writes", this_process->argv[0]);
	reached("the power fails during a write");
	host_die();
}

static int storage_reach(bool names, bool cached)
{
	const struct disk *disk = this_host->disk;

	process_call();
	while (world_now < disk->frozen_until)
		process_block(disk->frozen_until);
	storage_risk_power(names);
	return world_now < disk->broken_until && !(cached && disk->caches_writes) ? -EIO : 0;
}

int storage_change(bool names)
{
	return storage_reach(names, true);
}

static uint64_t storage_throttle(struct disk *disk)
{
	uint64_t turn = disk->throttled_until;

	if (turn + disk->spacing < world_now)
		turn = world_now - disk->spacing;
	disk->throttled_until = turn + disk->spacing;
	return turn > world_now ? turn - world_now : 0;
}

/* How long it takes from now until @bytes are written. */
static uint64_t storage_transfer(struct disk *disk, uint64_t bytes)
{
	if (!disk->rate)
		return 0;
	disk->busy_until = MAX(disk->busy_until, world_now) + bytes * SECOND / disk->rate;
	return disk->busy_until - world_now;
}

/* Wait for the disk's answer to a sync of @fd. */
static struct disk_file *storage_flush(int fd, uint64_t bytes, int *error)
{
	struct disk *disk = this_host->disk;
	const uint64_t latency = disk->steady ? disk->latency : disk->latency / 2 + draw(disk->latency);
	struct disk_file *open = file_of(fd, &disk_file_ops);
	const uint64_t transfer = storage_transfer(disk, open->inode->unwritten);

	open->inode->unwritten = 0;
	process_sleep(storage_throttle(disk) + latency +
		      (disk->rate ? transfer : bytes / BYTES_PER_MICROSECOND * MICROSECOND));
	open = file_of(fd, &disk_file_ops);
	*error = open ? storage_reach(S_ISDIR(open->inode->mode), false) : -EBADF;
	if (*error == -EIO && !S_ISDIR(open->inode->mode))
		inode_fail_sync(open->inode);
	return open;
}

static bool storage_misaligned(const struct open_file *file, const void *bytes, size_t size, off_t offset)
{
	return file->flags & O_DIRECT && ((uintptr_t)bytes | size | offset) % DISK_SECTOR;
}

static ssize_t storage_read_at(struct disk_file *open, void *bytes, size_t size, off_t offset)
{
	if (!open || (open->file.flags & O_ACCMODE) == O_WRONLY)
		return -EBADF;
	if (S_ISDIR(open->inode->mode))
		return -EISDIR;
	if (storage_misaligned(&open->file, bytes, size, offset))
		return -EINVAL;
	if (open->file.flags & O_DIRECT)
		inode_evict(open->inode);
	return inode_read(open->inode, bytes, size, offset);
}

static ssize_t storage_write_at(struct disk_file *open, const void *bytes, size_t size, off_t offset)
{
	if (!open || (open->file.flags & O_ACCMODE) == O_RDONLY)
		return -EBADF;
	if (storage_misaligned(&open->file, bytes, size, offset))
		return -EINVAL;
	if (!(open->file.flags & O_DIRECT))
		open->inode->unwritten += size;
	else if (this_host->disk->rate)
		process_sleep(storage_transfer(this_host->disk, size));
	return (open->inode->in_memory ? 0 : storage_change(false)) ?:
	       inode_write(open->inode, bytes, size, offset);
}

static ssize_t storage_read(struct open_file *file, void *bytes, size_t size)
{
	struct disk_file *open = (void *)file;
	const ssize_t n = storage_read_at(open, bytes, size, open->position);

	open->position += MAX(n, 0);
	return n;
}

static ssize_t storage_write(struct open_file *file, const void *bytes, size_t size)
{
	struct disk_file *open = (void *)file;
	ssize_t n;

	if (file->flags & O_APPEND)
		open->position = open->inode->cached.size;
	n = storage_write_at(open, bytes, size, open->position);
	open->position += MAX(n, 0);
	return n;
}

static void storage_close(struct open_file *file)
{
	struct inode *inode = ((struct disk_file *)file)->inode;

	if (inode->lock == file)
		inode->lock = NULL;
	inode_unuse(inode);
}

const struct file_ops disk_file_ops = {
	.read = storage_read,
	.write = storage_write,
	.close = storage_close,
	.abandon = storage_close,
};

int storage_open(struct inode *inode, int flags)
{
	struct disk_file *open = file_new(&disk_file_ops, sizeof(*open));

	if (flags & O_DSYNC)
		fail("O_SYNC and O_DSYNC are not simulated");
	inode_use(inode);
	open->inode = inode;
	open->file.flags = flags & (O_ACCMODE | O_DIRECT | O_APPEND);
	return file_install(&open->file, flags);
}

LIBC(ssize_t, pread, int fd, void *bytes, size_t size, off_t offset)
{
	const struct block_file *block = block_file_of(fd);

	if (block)
		return __wrap_read(fd, bytes, MIN(size, block->size - offset));
	process_call();
	return libc_result(storage_read_at(file_of(fd, &disk_file_ops), bytes, size, offset));
}

LIBC(ssize_t, pwrite, int fd, const void *bytes, size_t size, off_t offset)
{
	return libc_result(storage_write_at(file_of(fd, &disk_file_ops), bytes, size, offset));
}

LIBC(ssize_t, pwritev2, int fd, const struct iovec *part, int n_parts, off_t offset, int flags)
{
	const ssize_t n = __wrap_pwrite(fd, part->iov_base, part->iov_len, offset);
	struct disk_file *open;
	int error;

	if (n_parts != 1)
		fail("gathering writes are not simulated");
	if (n <= 0 || !(flags & RWF_DSYNC))
		return n;
	open = storage_flush(fd, n, &error);
	if (!error)
		inode_sync_range(open->inode, offset, n);
	return libc_result(error ?: n);
}

LIBC(int, fsync, int fd)
{
	const uint64_t last_change = this_host->disk->last_change;
	struct disk_file *open = file_of(fd, &disk_file_ops);
	int error;

	if (!open)
		return libc_result(file_of(fd, NULL) ? -EINVAL : -EBADF);
	open = storage_flush(fd, (open->inode->dirty_to - open->inode->dirty_from) * DISK_BLOCK,
			     &error);
	if (!error)
		inode_sync_until(open->inode, last_change);
	return libc_result(error);
}

LIBC(void, sync, void)
{
	if (!storage_reach(false, false))
		disk_sync_all(this_host->disk);
}

LIBC(int, fdatasync, int fd)
{
	return __wrap_fsync(fd);
}

LIBC(int, posix_fadvise, int fd, off_t offset, off_t size, int advice)
{
	const struct disk_file *open = file_of(fd, &disk_file_ops);

	if (open && advice == POSIX_FADV_DONTNEED)
		inode_evict(open->inode);
	return 0;
}

LIBC(int, fallocate, int fd, int mode, off_t offset, off_t size)
{
	const struct disk_file *open = file_of(fd, &disk_file_ops);
	ssize_t n;

	if (!open || mode)
		return libc_result(open ? -EOPNOTSUPP : -EBADF);
	n = storage_change(false) ?: inode_write(open->inode, NULL, size, offset);
	return libc_result(n < 0 ? n : n < size ? -ENOSPC : 0);
}

LIBC(int, ftruncate, int fd, off_t size)
{
	const struct disk_file *open = file_of(fd, &disk_file_ops);
	const int error = !open ? -EBADF : open->inode->in_memory ? 0 : storage_change(false);

	if (!error)
		inode_truncate(open->inode, size);
	return libc_result(error);
}

LIBC(off_t, lseek, int fd, off_t offset, int whence)
{
	struct disk_file *open = file_of(fd, &disk_file_ops);

	if (block_file_of(fd) && whence == SEEK_END)
		return block_file_of(fd)->size + offset;
	if (!open)
		return libc_result(-ESPIPE);
	offset += whence == SEEK_CUR ? open->position : whence == SEEK_END ? open->inode->cached.size : 0;
	if (offset < 0)
		return libc_result(-EINVAL);
	open->position = offset;
	return offset;
}

LIBC(int, flock, int fd, int operation)
{
	struct disk_file *open = file_of(fd, &disk_file_ops);

	if (!open || operation != (LOCK_EX | LOCK_NB))
		fail("this use of flock is not simulated");
	if (open->inode->lock && open->inode->lock != open)
		return libc_result(-EWOULDBLOCK);
	open->inode->lock = open;
	return 0;
}

/* Everything belongs to root. */
LIBC(int, fchown, int fd, uid_t owner, gid_t group)
{
	return libc_result(file_of(fd, &disk_file_ops) ? 0 : -EBADF);
}

LIBC(int, fchmod, int fd, mode_t mode)
{
	const struct disk_file *open = file_of(fd, &disk_file_ops);

	if (open)
		open->inode->mode = (open->inode->mode & S_IFMT) | mode;
	return libc_result(open ? 0 : -EBADF);
}

void storage_stat(const struct inode *inode, struct stat *status)
{
	/* By a wall clock that is right, so that it stays the same when the host's is stepped. */
	const uint64_t when = host_wall_clock() - this_host->clock_offset - (world_now - inode->modified);
	const struct timespec modified = { when / SECOND, when % SECOND };

	*status = (struct stat){
		.st_dev = 1 + inode->limited,
		.st_ino = inode->number,
		.st_mode = inode->mode,
		.st_nlink = 1,
		.st_rdev = inode->device.number,
		.st_size = inode->cached.size,
		.st_blksize = DISK_BLOCK,
		.st_blocks = roundup(inode->cached.size, DISK_BLOCK) / 512,
		.st_mtim = modified,
		.st_ctim = modified,
	};
}

LIBC(int, fstat, int fd, struct stat *status)
{
	const struct disk_file *open = file_of(fd, &disk_file_ops);
	const struct open_file *file = file_of(fd, NULL);

	if (open)
		storage_stat(open->inode, status);
	else if (file)
		*status = (struct stat){ .st_mode = (file->kind ?: S_IFIFO) | 0600, .st_rdev = file->number };
	return libc_result(file ? 0 : -EBADF);
}

void storage_statfs(const struct inode *inode, struct statfs *status)
{
	const struct disk *disk = inode->disk;
	const uint64_t capacity = inode->limited ? MAX(disk->capacity, disk->used) : ROOT_CAPACITY;
	/* ext4 shows these blocks as free, but not even root can use them. */
	const uint64_t reserved = disk->direct ? 4096 : 0;

	*status = (struct statfs){
		.f_type = disk->direct ? EXT4_SUPER_MAGIC : F2FS_SUPER_MAGIC,
		.f_bsize = DISK_BLOCK,
		.f_blocks = capacity / DISK_BLOCK,
		.f_bavail = (capacity - disk->used) / DISK_BLOCK,
	};
	status->f_blocks += reserved;
	status->f_bfree = status->f_bavail + reserved;
}

LIBC(int, fstatfs, int fd, struct statfs *status)
{
	const struct disk_file *open = file_of(fd, &disk_file_ops);

	if (open)
		storage_statfs(open->inode, status);
	return libc_result(open ? 0 : -EBADF);
}

LIBC(int, fstatvfs, int fd, struct statvfs *status)
{
	struct statfs plain;

	if (__wrap_fstatfs(fd, &plain))
		return -1;
	*status = (struct statvfs){
		.f_bsize = plain.f_bsize,
		.f_frsize = plain.f_bsize,
		.f_blocks = plain.f_blocks,
		.f_bfree = plain.f_bfree,
		.f_bavail = plain.f_bavail,
	};
	return 0;
}
