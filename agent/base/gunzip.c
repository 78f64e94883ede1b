// SPDX-License-Identifier: GPL-2.0
#include "gunzip.h"

#define GZIP_FIRST_BYTE 0x1f

void gunzip_begin(struct gunzip *gunzip, FILE *from)
{
	gunzip->from = from;
	gunzip->compressed = ungetc(getc(from), from) == GZIP_FIRST_BYTE;
	gunzip->error = NULL;
	isal_inflate_init(&gunzip->state);
}

size_t gunzip_read(struct gunzip *gunzip, void *bytes, size_t length)
{
	struct inflate_state *state = &gunzip->state;
	bool ended;

	if (!gunzip->compressed)
		return fread(bytes, 1, length, gunzip->from);
	state->next_out = bytes;
	state->avail_out = length;
	while (state->avail_out && !gunzip->error) {
		if (!state->avail_in) {
			state->next_in = gunzip->input;
			state->avail_in = fread(gunzip->input, 1, sizeof(gunzip->input),
						gunzip->from);
		}
		ended = !state->avail_in;
		if (state->block_state == ISAL_BLOCK_FINISH) {
			if (ended)
				break;
			/* A gzip file may have several members. */
			isal_inflate_reset(state);
		}
		state->crc_flag = ISAL_GZIP;
		if (isal_inflate(state))
			gunzip->error = "the compressed data is damaged";
		else if (ended && state->avail_out && state->block_state != ISAL_BLOCK_FINISH)
			gunzip->error = "the compressed file is truncated";
	}
	return length - state->avail_out;
}
