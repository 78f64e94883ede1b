// SPDX-License-Identifier: GPL-2.0
/* libc's streams, on the machine's descriptors. */

#include <fcntl.h>
#include <stdarg.h>
#include <stdio_ext.h>
#include <stdlib.h>
#include <string.h>
#include "process.h"
#include "storage.h"

/* Take @file out of libc's list of all streams, which would tie the memory of all hosts together. */
void _IO_un_link(FILE *file);

struct stdio_stream {
	struct stdio_stream *next;
	FILE *file;
	int fd;
};

static ssize_t stream_read(void *context, char *bytes, size_t size)
{
	return __wrap_read(((struct stdio_stream *)context)->fd, bytes, size);
}

static ssize_t stream_write(void *context, const char *bytes, size_t size)
{
	size_t done;
	ssize_t n;

	for (done = 0; done < size; done += n) {
		n = __wrap_write(((struct stdio_stream *)context)->fd, bytes + done, size - done);
		if (n < 0)
			break;
	}
	return done;
}

static int stream_seek(void *context, off64_t *offset, int whence)
{
	*offset = __wrap_lseek(((struct stdio_stream *)context)->fd, *offset, whence);
	return *offset < 0 ? -1 : 0;
}

static int stream_close(void *context)
{
	struct stdio_stream *stream = context, **link = &this_host->streams;
	const int fd = stream->fd;

	while (*link != stream)
		link = &(*link)->next;
	*link = stream->next;
	free(stream);
	return __wrap_close(fd);
}

LIBC(FILE *, fdopen, int fd, const char *mode)
{
	static const cookie_io_functions_t functions = {
		stream_read, stream_write, stream_seek, stream_close,
	};
	struct stdio_stream *stream = malloc(sizeof(*stream));

	*stream = (struct stdio_stream){ this_host->streams, fopencookie(stream, mode, functions), fd };
	_IO_un_link(stream->file);
	this_host->streams = stream;
	return stream->file;
}

LIBC(FILE *, fopen, const char *path, const char *mode)
{
	const int access = strchr(mode, '+') ? O_RDWR : mode[0] == 'r' ? O_RDONLY : O_WRONLY;
	const int how = mode[0] == 'r' ? 0 : O_CREAT | (mode[0] == 'a' ? O_APPEND : O_TRUNC);
	const int fd = __wrap_open(path, access | how | (strchr(mode, 'e') ? O_CLOEXEC : 0) |
					 (strchr(mode, 'x') ? O_EXCL : 0), 0666);

	return fd < 0 ? NULL : __wrap_fdopen(fd, mode);
}

LIBC(int, fileno, FILE *file)
{
	const struct stdio_stream *stream = this_host->streams;

	while (stream && stream->file != file)
		stream = stream->next;
	return libc_result(stream ? stream->fd : -EBADF);
}

void streams_open(struct process *process)
{
	int fd;

	for (fd = 0; fd < 3; fd++)
		process->streams[fd] = __wrap_fdopen(fd, fd ? "w" : "r");
	setvbuf(process->streams[2], NULL, _IONBF, 0);
}

LIBC(int, vprintf, const char *format, va_list args)
{
	return vfprintf(this_process->streams[1], format, args);
}

LIBC(int, printf, const char *format, ...)
{
	va_list args;
	int n;

	va_start(args, format);
	n = __wrap_vprintf(format, args);
	va_end(args);
	return n;
}

static int descriptor_print(int fd, const char *format, va_list args)
{
	char text[2048];

	vsnprintf(text, sizeof(text), format, args);
	return __wrap_write(fd, text, strlen(text));
}

LIBC(int, dprintf, int fd, const char *format, ...)
{
	va_list args;
	int n;

	va_start(args, format);
	n = descriptor_print(fd, format, args);
	va_end(args);
	return n;
}

void process_print(int fd, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	descriptor_print(fd, format, args);
	va_end(args);
}

LIBC(int, puts, const char *text)
{
	return __wrap_printf("%s\n", text);
}

LIBC(int, putchar, int byte)
{
	return fputc(byte, this_process->streams[1]);
}
