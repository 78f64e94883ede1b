// SPDX-License-Identifier: GPL-2.0
/* A flow over a simulated link, which has a delay, a rate, a queue and seeded faults. */
#include <linux/minmax.h>
#include "core/flow.h"
#include "unit.h"

#define FULL	1472
#define MIB	713	/* full packets */
#define IDS	80000

struct frame {
	struct frame *next;
	u64 arrives;
	u32 id;
	u32 len;
	u8 to;
	u64 bytes[8];
};

static struct paxos_flow flows[2];	/* the sender's, the receiver's */
static struct frame *air;
static u64 now, arrived[IDS];
static struct link {
	u32 delay, jitter;	/* us, one way */
	u32 loss, copies;	/* per cent */
	u32 mbit, queue, mtu;	/* towards the receiver */
	u32 lose;		/* the next so many */
	u64 busy;
	u32 ids, sent, dropped, acks;
} net;

static void transmit(u8 to, const void *bytes, u32 len, u32 size, u32 id)
{
	struct frame *frame, **at = &air;
	u64 leaves = now;

	net.sent += !!id;
	if (net.lose ? net.lose-- : random() % 100 < net.loss || (net.mtu && size > net.mtu))
		return;
	if (to && net.mbit) {
		net.busy = max(net.busy, now);
		if ((net.busy - now) * net.mbit / 8 + size > net.queue) {
			net.dropped++;
			return;
		}
		net.busy += size * 8 / net.mbit;
		leaves = net.busy;
	}
	do {
		frame = malloc(sizeof(*frame));
		*frame = (struct frame){ .to = to, .id = id, .len = len };
		frame->arrives = leaves + net.delay + random() % (net.jitter + 1);
		memcpy(frame->bytes, bytes, len);
		for (at = &air; *at && (*at)->arrives <= frame->arrives;)
			at = &(*at)->next;
		frame->next = *at;
		*at = frame;
	} while (random() % 100 < net.copies);
}

static void emit(u8 from, const struct paxos_packet *packet, bool numbered)
{
	struct paxos_message message = {
		.type = packet ? PAXOS_WAIT : PAXOS_ACK, .from = 1, .to = 2,
		.ack.seen = flows[from].seen,
	};
	u32 len = paxos_wire_size(&message);
	u64 bytes[8];

	paxos_wire_encode(&message, GROUP, bytes);
	if (packet)
		paxos_flow_mark(&flows[from], numbered ? packet : NULL, bytes);
	else
		paxos_flow_mark_ack(&flows[from], bytes, now);
	net.acks += !packet;
	transmit(!from, bytes, len, packet ? packet->len : len, packet ? packet->first : 0);
}

static void flush(u8 end)
{
	struct paxos_flow *flow = &flows[end];
	struct paxos_packet *packet;

	while ((packet = paxos_flow_next(flow, now)))
		emit(end, packet, true);
	if (flow->ack)
		emit(end, NULL, false);
	while (!list_empty(&flow->done)) {
		packet = list_first_entry(&flow->done, struct paxos_packet, node);
		list_del_init(&packet->node);
		free(packet);
	}
}

static u32 offer(u8 from, u32 count, u32 len)
{
	while (count--) {
		struct paxos_packet *packet = malloc(sizeof(*packet));

		*packet = (struct paxos_packet){
			.first = ++net.ids, .count = 1, .len = len, .bulk = len > PAXOS_SMALL,
		};
		arrived[net.ids] = 0;
		if (paxos_flow_send(&flows[from], packet, now))
			emit(from, packet, true);
		flush(from);
	}
	return net.ids;
}

static void step(void)
{
	u8 end = flows[1].wake < flows[0].wake;
	const struct paxos_packet *copy;
	struct paxos_message message;
	struct frame *frame = air;

	if (frame && frame->arrives <= flows[end].wake) {
		now = frame->arrives;
		end = frame->to;
		air = frame->next;
		assert_drop(0, paxos_wire_decode(frame->bytes, frame->len, &message));
		arrived[frame->id] = arrived[frame->id] ?: now;
		paxos_flow_receive(&flows[end], &message, now);
		free(frame);
	} else {
		assert_true(flows[end].wake != PAXOS_NEVER);
		now = max(now, flows[end].wake);
		copy = paxos_flow_tick(&flows[end], now);
		if (copy)
			emit(end, copy, false);
	}
	flush(end);
}

/* How long it takes until packet @id is there. */
static u64 await(u32 id)
{
	u64 start = now;

	while (!arrived[id])
		step();
	return now - start;
}

/* The same for @count new packets, which are all acknowledged in the end. */
static u64 carry(u32 count, u32 len)
{
	u32 last = offer(0, count, len);
	u64 took = 0;

	while (count--)
		took += await(last - count);
	while (flows[0].packets)
		step();
	assert_int_equal(flows[0].flight | flows[0].flight_bulk | flows[0].waiting, 0);
	return took;
}

static void connect_by(struct link link)
{
	for (u8 end = 0; end < 2; end++) {
		if (now) {
			paxos_flow_reset(&flows[end]);
			flush(end);
		}
		paxos_flow_init(&flows[end], 65000);
	}
	while (air) {
		struct frame *frame = air;

		air = frame->next;
		free(frame);
	}
	net = link;
	now = 100000 * MS;
	carry(1, 100);
}

static void test_rides(void **state)
{
	connect_by((struct link){ .delay = 100 });
	for (u32 i = 0; i < 2000; i++)
		await(offer(i & 1, 1, 150));
	assert_in_range(net.acks, 0, 2);
	assert_int_equal(net.sent, net.ids);
}

static void test_exempt(void **state)
{
	const struct paxos_message answer = { .type = PAXOS_READ_REPLY };

	connect_by((struct link){ .delay = 100 });
	assert_false(paxos_flow_exempts(flows, PAXOS_FORWARD, now));
	assert_true(paxos_flow_exempts(flows, PAXOS_READ, now));
	paxos_flow_exchange(flows, &answer, false);
	assert_true(paxos_flow_exempts(flows, PAXOS_ACCEPT, now));
	assert_false(paxos_flow_exempts(flows, PAXOS_ACCEPT, now));
	paxos_flow_exchange(flows, &answer, false);
	now += PAXOS_BUSY_US;
	assert_true(paxos_flow_exempts(flows, PAXOS_READ, now));
	paxos_flow_exchange(flows, &answer, false);
	net.lose = 1;
	carry(1, 100);
	assert_false(paxos_flow_exempts(flows, PAXOS_READ, now));
}

static void test_tail(void **state)
{
	connect_by((struct link){ .delay = 100 });
	net.lose = 1;
	assert_in_range(carry(1, 100), PAXOS_ACK_DELAY_US, PAXOS_ACK_DELAY_US + 2 * MS);
	net.lose = 1;
	assert_in_range(carry(1, 100), 0, 1300);
	net.lose = 1;
	assert_in_range(carry(4, 100), 0, 400);
}

static void test_selective(void **state)
{
	connect_by((struct link){ .delay = 100, .loss = 5 });
	assert_in_range(carry(3 * MIB, FULL), 0, 200 * MS);
	assert_in_range(net.sent, 3 * MIB, 3 * MIB * 108 / 100);
}

static void test_queue(void **state)
{
	for (u32 delay = 100; delay <= 10000; delay *= 10) {
		connect_by((struct link){ .delay = delay, .mbit = 100, .queue = 65536 });
		carry(3 * MIB, FULL);
		assert_in_range(net.dropped, 0, net.sent / 20);
		net.dropped = 0;
		/* The link alone takes 252 ms. */
		assert_in_range(carry(3 * MIB, FULL), 0, 370 * MS);
		assert_in_range(net.dropped, 0, 3 * MIB / 100);
	}
}

static void test_far(void **state)
{
	connect_by((struct link){ .delay = 50 * MS });
	assert_true(carry(MIB, FULL) > 500 * MS);
	carry(MIB, FULL);
	assert_in_range(carry(MIB, FULL), 60 * MS, 100 * MS);
	assert_true(paxos_congestion_capacity(&flows[0].path) > 1 << 20);
	for (u32 i = 0; i < 600; i++)
		paxos_congestion_age(&flows[0].path, now + i * 1000 * MS);
	assert_int_equal(flows[0].path.window, PAXOS_FLIGHT_INITIAL);
}

static void test_far_loss(void **state)
{
	connect_by((struct link){ .delay = 50 * MS });
	carry(MIB, FULL);
	carry(MIB, FULL);
	net.lose = 1;
	carry(10, FULL);
	assert_true(flows[0].path.reduced);
	assert_in_range(carry(MIB, FULL), 60 * MS, 115 * MS);
}

static void test_priority(void **state)
{
	u32 last;

	connect_by((struct link){ .delay = 100, .mbit = 100, .queue = 8 << 20 });
	last = offer(0, 2 * MIB, FULL);
	await(MIB);
	assert_in_range(await(offer(0, 1, 100)), 0, 6 * MS);
	assert_int_equal(paxos_flow_carries(&flows[0], false, last), last);
	assert_in_range(paxos_flow_carries(&flows[0], false, 1), MIB, MIB + 100);
	assert_true(paxos_flow_carries(&flows[0], true, 1) == PAXOS_NEVER);
}

static void test_backlog(void **state)
{
	for (u32 len = 200; len <= FULL; len += FULL - 200) {
		connect_by((struct link){ .delay = 50 * MS, .loss = 5 });
		carry(200, FULL);
		while (!paxos_flow_congested(flows))
			offer(0, 1, len);
		assert_in_range(await(net.ids), 0, 2000 * MS);
	}
}

static void test_unused(void **state)
{
	connect_by((struct link){ .delay = 10 * MS });
	offer(0, 24, FULL);
	for (u32 i = 0; i < 1000; i++)
		await(offer(0, 12, 200));
	assert_in_range(flows[0].path.window, 0, 100000);
}

static void test_overtaken(void **state)
{
	connect_by((struct link){ .delay = 100 });
	for (u32 round = 0; round < 2; round++) {
		net.sent = 0;
		net.delay = 150;
		offer(0, 8, FULL);
		net.delay = 100;
		carry(1, 100);
		assert_true(flows[0].path.window >= PAXOS_FLIGHT_INITIAL);
	}
	assert_int_equal(net.sent, 9);
}

static void test_floor(void **state)
{
	connect_by((struct link){ .delay = 100 });
	net.delay = 800;
	offer(0, 1, 100);
	net.delay = 100;
	carry(1, 100);
	assert_int_equal(net.sent, net.ids);
}

static void test_partly_late(void **state)
{
	for (u32 lost = 0; lost < 2; lost++) {
		connect_by((struct link){ .delay = 100 });
		net.lose = lost;
		net.delay = 150;
		offer(0, 8, FULL);
		net.delay = 100;
		carry(1, 100);
		assert_int_equal(!!flows[0].path.reduced, lost);
		assert_int_equal(flows[0].path.window < PAXOS_FLIGHT_INITIAL, lost);
	}
}

static void test_orderly_again(void **state)
{
	u64 took;

	test_overtaken(state);
	for (u32 i = 0; i < 20; i++) {
		net.lose = 1;
		took = carry(4, 100);
	}
	assert_in_range(took, 0, 400);
}

static void exchange(u32 rounds)
{
	for (u32 i = 0; i < rounds; i++) {
		u32 last = offer(i & 1, 8, 150);

		for (u32 id = last - 7; id <= last; id++)
			await(id);
	}
}

static void test_steady_jitter(void **state)
{
	for (u32 seed = 1; seed <= 20; seed++) {
		srandom(seed);
		connect_by((struct link){ .delay = 100, .jitter = 100 });
		exchange(200);
		assert_in_range(net.acks, 0, net.sent / 20);
		assert_int_equal(flows[0].path.reduced | flows[1].path.reduced, 0);
		net.lose = 1;
		assert_in_range(carry(4, 100), 0, 3 * MS);
	}
}

static void test_sudden_jitter(void **state)
{
	u32 sent = 0;

	for (u32 seed = 1; seed <= 100; seed++) {
		srandom(seed);
		connect_by((struct link){ .delay = 100 });
		net.jitter = 40 * MS;
		carry(50, 330);
		net.sent = 0;
		carry(50, 330);
		assert_false(flows[0].failed);
		sent += net.sent;
	}
	assert_in_range(sent / 100, 50, 55);
}

static void test_holds_on(void **state)
{
	connect_by((struct link){ .delay = 700 * MS });
	assert_false(flows[0].failed);
	connect_by((struct link){ .delay = 100, .loss = 30 });
	carry(5 * MIB, FULL);
	assert_false(flows[0].failed);
}

static void test_gives_up(void **state)
{
	for (u32 mtu = 1; mtu < FULL; mtu += 1000) {
		u64 start;

		connect_by((struct link){ .delay = 100 });
		net.mtu = mtu;
		offer(0, MIB, FULL);
		for (start = now; !flows[0].failed; step())
			assert_in_range(now - start, 0, mtu > 1 ? 50 * MS : 1200 * MS);
		assert_in_range(net.sent + net.acks, 0, 100);
	}
}

static void test_restart(void **state)
{
	for (int jump = -40000; jump < 40000; jump += abs(jump) < 200 ? 7 : 199) {
		connect_by((struct link){ .delay = 100 });
		carry(70, 100);
		paxos_flow_init(&flows[jump & 1], flows[0].next + jump);
		assert_in_range(carry(30, FULL), 0, 210 * MS);
		assert_false(flows[0].failed);
	}
}

static void test_random(void **state)
{
	for (u32 seed = 1; seed <= 100; seed++) {
		srandom(seed);
		connect_by((struct link){
			.delay = 50 << seed % 11, .jitter = seed % 3 * 2000,
			.loss = seed % 7 * 5, .copies = seed % 2 * 10,
		});
		for (u32 i = 0; i < 20; i++) {
			offer(random() & 1, random() % 40, 100 + random() % 1300);
			await(offer(random() & 1, 1, 100));
		}
		for (u32 id = 1; id <= net.ids; id++)
			await(id);
		carry(1, 100);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("without loss, acks cost no datagram", test_rides),
		TEST("RFC 8085, 3.1.3: only a lone exchange on a clean path is exempt",
		     test_exempt),
		TEST("RFC 9002, 6: a loss costs a probe, or a round trip", test_tail),
		TEST("only what was lost is sent again", test_selective),
		TEST("RFC 8085, 3.1: a short queue is used, and seldom overrun", test_queue),
		TEST("a long path starts slowly, is paced, and cools down", test_far),
		TEST("one loss does not halve the speed of a long path", test_far_loss),
		TEST("small packets do not wait behind bulk data", test_priority),
		TEST("a slow path is congested before its backlog outlasts a lease", test_backlog),
		TEST("RFC 9002, 7.8: a window that is not used does not grow", test_unused),
		TEST("reordering is taken for loss only once", test_overtaken),
		TEST("RFC 9002, 6.1.2: less than a millisecond late is not lost", test_floor),
		TEST("a path is clean again only if all its losses were spurious",
		     test_partly_late),
		TEST("RFC 8985, 6.2: past reordering does not slow recovery forever",
		     test_orderly_again),
		TEST("despite jitter, acks ride on other messages", test_steady_jitter),
		TEST("sudden jitter does not end a flow, which learns to wait",
		     test_sudden_jitter),
		TEST("it holds on to a very long path, and a very lossy one", test_holds_on),
		TEST("it gives up on a silent peer, and on a size that is lost", test_gives_up),
		TEST("either end may restart with any number", test_restart),
		TEST("everything arrives despite loss, copies and reordering", test_random),
	};

	return RUN_TESTS(tests);
}
