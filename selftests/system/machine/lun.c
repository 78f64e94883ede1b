// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <errno.h>
#include <linux/ioctl.h>
#include <linux/pr.h>
#include <scsi/scsi.h>
#include <scsi/sg.h>
#include <string.h>
#include <sys/param.h>
#include "lun.h"

#define STATUS_CHECK	0x02
#define STATUS_CONFLICT	0x18
#define TYPE_ALL_REGS	7

struct lun lun;

/* Those whose alarms are set are in flight. */
static struct write {
	struct alarm alarm;
	struct tenure tenure;
} writes[4 * HOSTS_MAX];

#define for_each_write(write) for (write = writes; write < writes + COUNT(writes); write++)

uint64_t lun_answer(void)
{
	return world_now + 50 * MICROSECOND + draw(lun.slow[this_host->number] ? LUN_SLOW : lun.latency);
}

static void write_ends(struct alarm *alarm)
{
	lun.written(PARENT(alarm, struct write, alarm)->tenure);
}

uint64_t lun_write(unsigned int mapping)
{
	struct write *write;

	if (lun.reserved && !lun.keys[this_host->number]) {
		lun.refused(this_host);
		return 0;
	}
	for_each_write(write) {
		if (write->alarm.position)
			continue;
		*write = (struct write){ { write_ends }, { this_host->number, mapping } };
		alarm_set(&write->alarm, lun_answer());
		return write->alarm.when;
	}
	fail("the shared disk has too many writes in flight");
}

void lun_log_in(void)
{
	struct write *write;

	for_each_write(write)
		if (write->tenure.host == this_host->number && alarm_cancel(&write->alarm))
			lun.written(write->tenure);
}

/* Returns whether any host had it. The reservation ends with the last key. */
static bool lun_remove_key(uint64_t key, bool own)
{
	bool found = false, any = false;
	unsigned int host;

	for (host = 1; host <= HOSTS_MAX; host++) {
		if (lun.keys[host] == key && (host == this_host->number) == own) {
			lun.keys[host] = 0;
			lun.attention[host] = !own;
			found = true;
		}
		any |= lun.keys[host] != 0;
	}
	lun.reserved &= any;
	return found;
}

static int lun_register(const struct pr_registration *registration)
{
	uint64_t *key = &lun.keys[this_host->number];

	if (!(registration->flags & PR_FL_IGNORE_KEY) && registration->old_key != *key)
		return STATUS_CONFLICT;
	if (registration->new_key)
		*key = registration->new_key;
	else
		lun_remove_key(*key, true);
	return 0;
}

static bool lun_knows(uint64_t key)
{
	return key && lun.keys[this_host->number] == key;
}

static int lun_change(unsigned long request, const void *argument)
{
	const struct pr_reservation *reservation = argument;
	const struct pr_preempt *preempt = argument;

	switch (request) {
	case IOC_PR_REGISTER:
		return lun_register(argument);
	case IOC_PR_RESERVE:
	case IOC_PR_RELEASE:
		if (reservation->type != PR_WRITE_EXCLUSIVE_ALL_REGS)
			break;
		if (!lun_knows(reservation->key))
			return STATUS_CONFLICT;
		lun.reserved = request == IOC_PR_RESERVE;
		return 0;
	case IOC_PR_PREEMPT:
		if (!preempt->new_key)
			break;
		return lun_knows(preempt->old_key) && lun_remove_key(preempt->new_key, false) ?
		       0 : STATUS_CONFLICT;
	}
	fail("this use of the disk's ioctl %#lx is not simulated", request);
}

/* PERSISTENT RESERVE IN: a header with the length, and then the keys or the reservation. */
static void lun_report(struct sg_io_hdr *io)
{
	uint64_t answer[1 + HOSTS_MAX] = { 0 };
	unsigned int host, n = 0;

	if (io->cmdp[0] != PERSISTENT_RESERVE_IN || io->cmdp[1] > 1)
		fail("the SCSI command %#x is not simulated", io->cmdp[0]);
	for (host = 1; !io->cmdp[1] && host <= HOSTS_MAX; host++)
		if (lun.keys[host])
			answer[++n] = htobe64(lun.keys[host]);
	if (io->cmdp[1] && lun.reserved) {
		((uint8_t *)answer)[21] = TYPE_ALL_REGS;
		n = 2;
	}
	answer[0] = htobe64(8 * n);
	memcpy(io->dxferp, answer, MIN(8 + 8 * n, io->dxfer_len));
}

long lun_ioctl(unsigned long request, void *argument)
{
	const uint8_t sense = !lun.reserves ? ILLEGAL_REQUEST :
			      lun.attention[this_host->number] ? UNIT_ATTENTION : NO_SENSE;
	struct sg_io_hdr *io = argument;

	lun.attention[this_host->number] = false;
	if (request != SG_IO)
		return sense ? STATUS_CHECK : lun_change(request, argument);
	if (!sense) {
		lun_report(io);
		return 0;
	}
	io->info = SG_INFO_CHECK;
	io->sb_len_wr = 18;
	io->sbp[0] = 0x70;
	io->sbp[2] = sense;
	return 0;
}
