// SPDX-License-Identifier: GPL-2.0
/* This clears the red zones between variables, too, so it is compiled without sanitizers. */

#include <dlfcn.h>
#include <err.h>
#include <fcntl.h>
#include <link.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/sendfile.h>
#include <unistd.h>
#include "image.h"
#include "memory.h"

/* The variables are at @data: @initialized words as in @initial, then zeros up to @size. */
struct image {
	struct image *next;
	const char *name;
	void *handle;
	long *data, *initial;
	size_t initialized, size;
	unsigned int taken;
	int file;
	bool used;
};

static struct image *images;

const char *__asan_default_options(void);
const char *__asan_default_options(void)
{
	/* A power cut leaks, and the tasks' stacks are not ASan's. */
	return "detect_leaks=0:detect_stack_use_after_return=0:handle_sigill=1:handle_abort=1:"
	       "malloc_context_size=0:quarantine_size_mb=8";
}

/* With the same pages of code in all copies, the processor's caches hold that code once. */
static void image_share_code(const struct image *image, uintptr_t base, const ElfW(Phdr) *segment)
{
	const size_t before = segment->p_vaddr % getpagesize();

	if (mmap((void *)(base + segment->p_vaddr - before), before + segment->p_filesz,
		 PROT_READ | (segment->p_flags & PF_X ? PROT_EXEC : 0), MAP_PRIVATE | MAP_FIXED,
		 image->file, segment->p_offset - before) == MAP_FAILED)
		err(2, "%s.so", image->name);
}

static int image_find_data(struct dl_phdr_info *object, size_t size, void *context)
{
	struct image *image = context;
	const ElfW(Phdr) *segment;
	struct link_map *map;

	if (dlinfo(image->handle, RTLD_DI_LINKMAP, &map) || map->l_addr != object->dlpi_addr)
		return 0;
	for (segment = object->dlpi_phdr; segment < object->dlpi_phdr + object->dlpi_phnum; segment++)
		if (segment->p_type == PT_LOAD && segment->p_flags & PF_W) {
			if (image->data)
				errx(2, "%s.so has several writable segments", image->name);
			image->data = (long *)(object->dlpi_addr + segment->p_vaddr);
			image->initialized = (segment->p_filesz + sizeof(long) - 1) / sizeof(long);
			image->size = (segment->p_memsz + sizeof(long) - 1) / sizeof(long);
		} else if (segment->p_type == PT_LOAD) {
			image_share_code(image, object->dlpi_addr, segment);
		}
	return 1;
}

/* The loader knows a file by its inode, so each copy needs another. */
static void image_load(const char *path, const char *name)
{
	struct image *image = calloc(1, sizeof(*image));
	const int copy = memfd_create(name, 0);
	char copy_path[64];
	ssize_t n = -1;

	image->file = open(path, O_RDONLY);
	while (image->file >= 0 && copy >= 0 && (n = sendfile(copy, image->file, NULL, 1 << 30)) > 0)
		;
	if (n)
		err(2, "%s", path);
	snprintf(copy_path, sizeof(copy_path), "/proc/%d/fd/%d", getpid(), copy);
	image->name = name;
	image->handle = dlopen(copy_path, RTLD_NOW);
	if (!image->handle)
		errx(2, "%s: %s", path, dlerror());
	dl_iterate_phdr(image_find_data, image);
	close(image->file);
	image->initial = calloc(image->initialized, sizeof(long));
	memory_copy(image->initial, image->data, image->initialized * sizeof(long));
	image->next = images;
	images = image;
}

void images_load(const char *directory, const char *name, unsigned int copies)
{
	char path[4200];

	snprintf(path, sizeof(path), "%s/%s.so", directory, name);
	while (copies--)
		image_load(path, name);
}

static void image_reset(struct image *image)
{
	long *first = (long *)roundup((uintptr_t)(image->data + image->initialized), getpagesize());
	const long *end = image->data + image->size;
	volatile long *word;

	memory_copy(image->data, image->initial, image->initialized * sizeof(long));
	for (word = image->data + image->initialized; word < first; word++)
		*word = 0;
	/* This frees whole pages, which come back as zeros. Most of them are never used. */
	if (first < end && madvise(first, (end - first) * sizeof(long), MADV_DONTNEED))
		fail("cannot reset %s", image->name);
}

bool image_exists(const char *name)
{
	const struct image *image = images;

	while (image && strcmp(image->name, name))
		image = image->next;
	return image;
}

struct image *image_take(const char *name)
{
	struct image *image;

	for (image = images; image; image = image->next) {
		if (image->taken || strcmp(image->name, name))
			continue;
		if (image->used)
			image_reset(image);
		image->taken = 1;
		image->used = true;
		return image;
	}
	if (image_exists(name))
		fail("too many instances of %s are running", name);
	return NULL;
}

long *image_share(struct image *image, size_t *n)
{
	image->taken++;
	*n = image->size;
	return image->data;
}

void image_release(struct image *image)
{
	if (image)
		image->taken--;
}

void *image_symbol(const struct image *image, const char *symbol)
{
	return dlsym(image->handle, symbol);
}
