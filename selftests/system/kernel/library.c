// SPDX-License-Identifier: GPL-2.0
/* Strings, the kernel's log, and arrays. */

/* Replace each %pe by %ld. */
static const char *format_for_libc(char *plain, size_t size, const char *format)
{
	char *at;

	snprintf(plain, size, "%s", format);
	while ((at = strstr(plain, "%pe")))
		memcpy(at, "%ld", 3);
	return plain;
}

int vscnprintf(char *text, size_t size, const char *format, va_list args)
{
	char plain[512];
	const size_t n = vsnprintf(text, size, format_for_libc(plain, sizeof(plain), format), args);

	return n < size ? n : size ? size - 1 : 0;
}

int scnprintf(char *text, size_t size, const char *format, ...)
{
	va_list args;
	int n;

	va_start(args, format);
	n = vscnprintf(text, size, format, args);
	va_end(args);
	return n;
}

void printk(const char *format, ...)
{
	char text[512];
	va_list args;

	va_start(args, format);
	vscnprintf(text, sizeof(text), format, args);
	va_end(args);
	journal("kernel: %.*s", (int)strcspn(text, "\n"), text);
}

ssize_t strscpy(char *to, const char *from, size_t size)
{
	const size_t n = strnlen(from, size - 1);

	memcpy(to, from, n);
	to[n] = '\0';
	return from[n] ? -E2BIG : (ssize_t)n;
}

static size_t xa_position(const struct xarray *array, unsigned long index)
{
	size_t i = 0;

	while (i < array->n && array->items[i].index < index)
		i++;
	return i;
}

void *xa_next(const struct xarray *array, unsigned long *index)
{
	const size_t i = xa_position(array, *index);

	if (i == array->n)
		return NULL;
	*index = array->items[i].index;
	return array->items[i].entry;
}

void *xa_load(const struct xarray *array, unsigned long index)
{
	unsigned long found = index;
	void *entry = xa_next(array, &found);

	return found == index ? entry : NULL;
}

void *xa_store(struct xarray *array, unsigned long index, void *entry, unsigned int gfp)
{
	const size_t i = xa_position(array, index), size = sizeof(*array->items);
	void *old = xa_load(array, index);

	if (old)
		memmove(&array->items[i], &array->items[i + 1], (--array->n - i) * size);
	if (!entry)
		return old;
	array->items = reallocarray(array->items, array->n + 1, size);
	memmove(&array->items[i + 1], &array->items[i], (array->n++ - i) * size);
	array->items[i] = (struct xa_item){ index, entry };
	return old;
}

int xa_insert(struct xarray *array, unsigned long index, void *entry, unsigned int gfp)
{
	if (xa_load(array, index))
		return -EBUSY;
	xa_store(array, index, entry, gfp);
	return 0;
}

void xa_destroy(struct xarray *array)
{
	free(array->items);
	xa_init(array);
}
