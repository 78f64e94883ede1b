// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include <strings.h>
#include "http1_head.h"

/* A part of the text. */
struct word {
	const char *at;
	size_t length;
};

static bool is(struct word word, const char *text)
{
	return word.length == strlen(text) &&
	       !strncasecmp(word.at, text, word.length);
}

/* The text up to @end, which is skipped. False: there is no @end. */
static bool cut(struct word *text, char end, struct word *word)
{
	const char *at = memchr(text->at, end, text->length);

	if (!at)
		return false;
	word->at = text->at;
	word->length = at - text->at;
	text->length -= word->length + 1;
	text->at = at + 1;
	return true;
}

static bool read_first(struct head *head, struct word line)
{
	struct word method, path;

	if (!cut(&line, ' ', &method) || !cut(&line, ' ', &path) ||
	    !path.length || path.at[0] != '/')
		return false;
	head->target = (struct bytes){ (const uint8_t *)path.at, path.length };
	head->post = is(method, "POST");
	head->get = is(method, "GET");
	head->bare = is(method, "HEAD");
	head->old = is(line, "HTTP/1.0");
	head->keep = !head->old;
	return is(line, "HTTP/1.1") || head->old;
}

static bool read_length(struct head *head, struct word value, bool *has_length)
{
	size_t length = 0, i;

	for (i = 0; i < value.length; i++) {
		if (value.at[i] < '0' || value.at[i] > '9' || i > 15)
			return false;
		length = length * 10 + value.at[i] - '0';
	}
	if (!i || (*has_length && length != head->length))
		return false;
	*has_length = true;
	head->length = length;
	return true;
}

static bool read_header(struct head *head, struct word line, bool *has_length)
{
	struct word name;

	/* A blank there is what smugglers use. */
	if (!cut(&line, ':', &name) || !name.length ||
	    memchr(name.at, ' ', name.length) ||
	    memchr(name.at, '\t', name.length))
		return false;
	for (; line.length && (*line.at == ' ' || *line.at == '\t');
	     line.length--)
		line.at++;
	while (line.length && (line.at[line.length - 1] == ' ' ||
			       line.at[line.length - 1] == '\t'))
		line.length--;
	if (is(name, "Content-Length"))
		return read_length(head, line, has_length);
	if (is(name, "Transfer-Encoding")) {
		head->chunked = true;
		return is(line, "chunked") && !head->old;
	}
	if (is(name, "Connection")) {
		if (is(line, "close"))
			head->keep = false;
		else if (is(line, "keep-alive"))
			head->keep = true;
	} else if (is(name, "Expect")) {
		head->waits = is(line, "100-continue");
	} else if (is(name, "Origin")) {
		head->page = true;
	}
	return true;
}

int head_read(struct head *head, const char *text, size_t length)
{
	struct word rest = { text, length }, line;
	bool has_length = false, first = true;

	memset(head, 0, sizeof(*head));
	if (!memmem(text, length, "\r\n\r\n", 4))
		return length > HEAD_MOST || memchr(text, 0, length) ? -1 : 0;
	while (cut(&rest, '\n', &line) && line.length &&
	       line.at[--line.length] == '\r') {
		if (!line.length) {
			head->size = rest.at - text;
			return first || (head->chunked && has_length) ? -1 : 1;
		}
		if (!(first ? read_first(head, line) :
			      read_header(head, line, &has_length)))
			return -1;
		first = false;
	}
	return -1;
}
