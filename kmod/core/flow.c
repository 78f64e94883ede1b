// SPDX-License-Identifier: GPL-2.0
#include <asm/byteorder.h>
#include "flow.h"
#include "internal.h"

/*
 * On a path that loses nothing, acks ride on the protocol's own messages and cost no
 * datagram. The sender asks for one at once when its window needs it, when it needs a
 * round trip time, and for a while after a loss. Only those are timed.
 */
#define ACK_PACKETS	16		/* acknowledge at least so often */
#define ASK_PACKETS	8		/* full ones between requests for an ack */
#define REORDER		3		/* RFC 9002's kPacketThreshold */
#define REORDERS	16		/* reductions until reordering is forgotten: RFC 8985 */
#define GAP_US		(PAXOS_TIMER_US / 2)	/* to fill, on a path that reorders */
#define LATE_US		1000000		/* for so long after a late packet */
#define GAP_ALL		(PAXOS_ACK_BITS + 1)
#define LOSSES_MAX	6		/* of one packet: its size may not arrive */
#define PROBES_COLLAPSE	4
#define PROBE_MAX_US	100000U		/* where backing off ends */
#define BACKLOG_US	250000		/* of sending: enough waits */
#define BACKLOG_MIN	(32U << 10)
#define BACKLOG_MAX	(2U << 20)
#define ALONE		2048		/* bytes in flight that make no queue */
#define FORGOTTEN	4096		/* so far behind: the peer has restarted */
#define SEEN_MASK	((1ULL << PAXOS_ACK_BITS) - 1)

/* Numbers wrap. */
static int ahead(u16 a, u16 b)
{
	return (short)(a - b);
}

static void flow_wake(struct paxos_flow *flow, u64 when)
{
	flow->wake = min(flow->wake, when);
}

static struct paxos_packet *flow_first(struct paxos_flow *flow, int list)
{
	return list_empty(&flow->lists[list]) ? NULL :
	       list_first_entry(&flow->lists[list], struct paxos_packet, node);
}

/* The first packet gets @number, which should be random. */
void paxos_flow_init(struct paxos_flow *flow, u16 number)
{
	int i;

	memset(flow, 0, sizeof(*flow));
	flow->wake = PAXOS_NEVER;
	flow->next = number;
	INIT_LIST_HEAD(&flow->done);
	for (i = 0; i < PAXOS_FLOW_LISTS; i++)
		INIT_LIST_HEAD(&flow->lists[i]);
	paxos_flow_reset(flow);
}

/* Give up all packets, and forget what was learnt of the path. */
void paxos_flow_reset(struct paxos_flow *flow)
{
	int i;

	for (i = 0; i < PAXOS_FLOW_LISTS; i++)
		while (!list_empty(&flow->lists[i]))
			list_move_tail(flow->lists[i].next, &flow->done);
	paxos_congestion_init(&flow->path);
	flow->acked = flow->next - 1;
	flow->packets = 0;
	flow->waiting = 0;
	flow->waiting_bulk = 0;
	flow->flight = 0;
	flow->flight_bulk = 0;
	flow->asked_at = 0;
	flow->probes = 0;
	flow->probe = false;
	flow->failed = false;
	flow->missing = 0;
	flow->limited = 0;
	flow->reorders = 0;
}

/* On a lossy path, a probe is better than waiting for an ack that may be delayed. */
static u32 ack_allowance(const struct paxos_flow *flow)
{
	return flow->path.reduced ? PAXOS_TIMER_US : PAXOS_ACK_DELAY_US;
}

/* When to probe, while @oldest is in flight: RFC 9002, 6.2. */
static u64 probe_due(const struct paxos_flow *flow, const struct paxos_packet *oldest)
{
	u32 timeout = paxos_congestion_timeout(&flow->path);

	if (!flow->asked_at)
		return oldest->sent + timeout + ack_allowance(flow);
	return flow->asked_at + min_t(u64, (u64)timeout << flow->probes,
				      flow->path.sampled ? max(timeout, PROBE_MAX_US) :
							   PAXOS_SILENCE_US);
}

static void flow_ask(struct paxos_flow *flow, u16 number, u64 now)
{
	flow->asked = number;
	flow->asked_at = now;
	flow->unasked = 0;
	flow_wake(flow, probe_due(flow, NULL));
}

/* Bulk data in flight does not hold small packets back, nor can these starve it. */
static __always_inline bool flow_admits(struct paxos_flow *flow,
					const struct paxos_packet *packet, u64 now)
{
	u64 due;

	if (!packet->bulk)
		return flow->flight - flow->flight_bulk < flow->path.window;
	if (flow->flight_bulk >= flow->path.window / 2 && flow->flight >= flow->path.window)
		return false;
	if (flow->flight_bulk < PAXOS_FLIGHT_INITIAL)
		return true;
	due = paxos_congestion_pace(&flow->path, packet->len, now);
	if (due > now)
		flow_wake(flow, due);
	return due <= now;
}

static __always_inline bool flow_asks(const struct paxos_flow *flow,
				      const struct paxos_packet *packet, u64 now)
{
	const struct paxos_congestion *path = &flow->path;

	if (flow->unasked >= min(path->window / 4, ASK_PACKETS * path->packet))
		return true;
	/* Among many small packets, one ack for each round trip shows the gaps. */
	if (path->reduced || flow->limited)
		return packet->bulk ? !flow->waiting :
				      !flow->asked_at || flow->packets <= REORDER;
	return path->sampled + PAXOS_SAMPLE_US <= now && !flow->asked_at;
}

static __always_inline void flow_launch(struct paxos_flow *flow,
					struct paxos_packet *packet, u64 now)
{
	list_add_tail(&packet->node, &flow->lists[PAXOS_FLOW_FLIGHT]);
	packet->sent = now;
	packet->number = flow->next++;
	packet->alone = flow->flight < ALONE;
	flow->unasked = min(flow->unasked, flow->flight) + packet->len;
	flow->flight += packet->len;
	if (packet->bulk)
		flow->flight_bulk += packet->len;
	packet->asks = flow_asks(flow, packet, now);
	if (packet->asks)
		flow_ask(flow, packet->number, now);
	else if (flow->wake > now + ack_allowance(flow))
		flow_wake(flow, probe_due(flow, packet));
}

/*
 * Take over @packet. True: mark and send a copy of it now. False: it waits for
 * paxos_flow_next().
 */
bool paxos_flow_send(struct paxos_flow *flow, struct paxos_packet *packet, u64 now)
{
	packet->losses = 0;
	flow->packets++;
	if (!flow->waiting && flow_admits(flow, packet, now)) {
		flow_launch(flow, packet, now);
		return true;
	}
	flow->waiting += packet->len;
	flow->waiting_bulk += packet->bulk * packet->len;
	list_add_tail(&packet->node, &flow->lists[packet->bulk ? PAXOS_FLOW_BULK :
						  packet->count ? PAXOS_FLOW_SMALL :
								  PAXOS_FLOW_URGENT]);
	return false;
}

/* A packet that has waited, and is to be sent now; or NULL. */
struct paxos_packet *paxos_flow_next(struct paxos_flow *flow, u64 now)
{
	struct paxos_packet *packet;
	int i;

	for (i = PAXOS_FLOW_URGENT; i < PAXOS_FLOW_LISTS; i++) {
		packet = flow_first(flow, i);
		if (!packet)
			continue;
		if (!flow_admits(flow, packet, now)) {
			flow->limited = now;
			continue;
		}
		list_del_init(&packet->node);
		flow->waiting -= packet->len;
		flow->waiting_bulk -= packet->bulk * packet->len;
		flow_launch(flow, packet, now);
		return packet;
	}
	return NULL;
}

static __always_inline void flow_mark(struct paxos_flow *flow, void *datagram,
				      u32 flags, u32 number)
{
	u8 *at = (u8 *)datagram + offsetof(struct paxos_wire_header, count);
	__le64 word;

	if (!flow->gap) {
		flags |= __builtin_ctzll(~flow->seen);
		flow->owed = 0;
		flow->ack = flow->probe;
	}
	((u8 *)datagram)[offsetof(struct paxos_wire_header, version)] = PAXOS_WIRE_MARKED;
	memcpy(&word, at, sizeof(word));
	word |= cpu_to_le64(flags << 8 | (u64)flow->top << 16 | (u64)number << 48);
	memcpy(at, &word, sizeof(word));
}

/* Put an ack into @datagram, and the number of @packet if it is a copy of one. */
void paxos_flow_mark(struct paxos_flow *flow, const struct paxos_packet *packet,
		     void *datagram)
{
	if (packet)
		flow_mark(flow, datagram, PAXOS_MARK_NUMBER | packet->asks * PAXOS_MARK_ASKS,
			  packet->number);
	else
		flow_mark(flow, datagram, 0, 0);
}

/* The same for an Ack, which has @flow->seen in it. */
void paxos_flow_mark_ack(struct paxos_flow *flow, void *datagram, u64 now)
{
	bool probe = flow->probe;

	flow->gap = 0;
	flow->probe = false;
	if (!probe) {
		flow_mark(flow, datagram, 0, 0);
		return;
	}
	flow_mark(flow, datagram, PAXOS_MARK_NUMBER | PAXOS_MARK_ASKS, flow->next);
	flow_ask(flow, flow->next++, now);
}

static __always_inline void flow_land(struct paxos_flow *flow, struct paxos_packet *packet,
				      struct list_head *list)
{
	flow->flight -= packet->len;
	if (packet->bulk)
		flow->flight_bulk -= packet->len;
	list_move_tail(&packet->node, list);
}

static void flow_lost(struct paxos_flow *flow, const struct paxos_packet *packet, u64 now)
{
	u16 step = packet->number - flow->lost;

	if (packet->sent > flow->path.reduced) {
		flow->missing = 1;
		flow->reorders -= !!flow->reorders;
	} else if (flow->missing && step <= __builtin_clzll(flow->missing)) {
		flow->missing = flow->missing << step | 1;
	} else {
		flow->missing = 0;
	}
	flow->lost = packet->number;
	paxos_congestion_lost(&flow->path, packet->sent, now);
}

/* Have all packets of the last reduction arrived after all? */
static void flow_found(struct paxos_flow *flow, u16 top, u64 seen)
{
	u16 back = top - flow->lost;

	flow->missing &= back < PAXOS_ACK_BITS ? ~(seen >> back) : 0;
	if (!flow->missing && back < PAXOS_ACK_BITS)
		paxos_congestion_undo(&flow->path);
}

/* Which packets are lost, of those that later ones have overtaken? RFC 9002, 6.1. */
static void flow_losses(struct paxos_flow *flow, u64 now)
{
	const struct paxos_congestion *path = &flow->path;
	u32 patience = max(path->latest, path->rtt.smoothed);
	struct paxos_packet *packet;

	patience += patience / 8;
	/* On a path that loses packets and keeps their order, the floor would only delay. */
	if (!path->reduced)
		patience = max_t(u32, patience, PAXOS_TIMER_US);
	if (flow->reorders)
		patience = max(patience, paxos_congestion_timeout(path));
	while ((packet = flow_first(flow, PAXOS_FLOW_FLIGHT)) &&
	       ahead(flow->acked, packet->number) > 0) {
		if (now < packet->sent + patience &&
		    (flow->reorders || ahead(flow->acked, packet->number) < REORDER)) {
			flow_wake(flow, packet->sent + patience);
			break;
		}
		flow_lost(flow, packet, now);
		flow->failed |= ++packet->losses >= LOSSES_MAX;
		flow->waiting += packet->len;
		flow->waiting_bulk += packet->bulk * packet->len;
		flow_land(flow, packet,
			  &flow->lists[packet->bulk ? PAXOS_FLOW_LOST : PAXOS_FLOW_URGENT]);
	}
}

/* A packet of @len bytes has overtaken others. So their size is not what loses them. */
static void flow_excuse(struct paxos_flow *flow, u32 len)
{
	struct paxos_packet *packet;

	list_for_each_entry(packet, &flow->lists[PAXOS_FLOW_FLIGHT], node) {
		if (ahead(packet->number, flow->acked) > 0)
			break;
		if (packet->len <= len)
			packet->losses = 0;
	}
}

static bool seen_has(u64 seen, u16 top, u16 number)
{
	u16 back = top - number;

	return back < PAXOS_ACK_BITS && seen >> back & 1;
}

/* The peer has got number @top - n for each bit n of @seen. */
static void flow_acked(struct paxos_flow *flow, u16 top, u64 seen, u64 now)
{
	struct list_head *flight = &flow->lists[PAXOS_FLOW_FLIGHT], *at, *next;
	bool missing = false;
	u32 largest = 0;

	/* It was overtaken, or is about the packets of a former life. */
	if ((u16)(top - flow->acked) >= (u16)(flow->next - flow->acked))
		return;
	if (top != flow->acked)
		flow->probes = 0;
	flow->acked = top;
	if (flow->asked_at && ahead(top, flow->asked) >= 0) {
		flow->asked_at = 0;
		flow_wake(flow, now + ack_allowance(flow));
	}
	if (flow->path.before && seen_has(seen, top, flow->lost))
		flow->reorders = REORDERS;
	else if (ahead(top, flow->lost) >= PAXOS_ACK_BITS)
		flow->path.before = 0;
	if (flow->missing)
		flow_found(flow, top, seen);
	for (at = flight->next; at != flight; at = next) {
		struct paxos_packet *packet = list_entry(at, struct paxos_packet, node);

		next = at->next;
		if (ahead(packet->number, top) > 0)
			break;
		if (!seen_has(seen, top, packet->number)) {
			missing = true;
			continue;
		}
		if (missing)
			largest = max_t(u32, largest, packet->len);
		if (packet->asks && (packet->number == top || flow->reorders))
			paxos_congestion_sample(&flow->path, packet->sent, packet->alone, now);
		if (flow->limited)
			paxos_congestion_acked(&flow->path, packet->sent, packet->len, now);
		flow->packets--;
		flow_land(flow, packet, &flow->done);
	}
	if (missing) {
		flow_excuse(flow, largest);
		flow_losses(flow, now);
	}
	if (flow->limited && !flow->waiting &&
	    (flow->flight < ALONE || flow->limited + 2ULL * flow->path.latest < now))
		flow->limited = 0;
}

static u64 gap_due(const struct paxos_flow *flow, u64 now)
{
	return now < flow->jitters ? now + GAP_US : now;
}

/* The ack must cover the last @span numbers. If one is missing, that takes an Ack. */
static void flow_gap(struct paxos_flow *flow, int span, u64 now)
{
	if (!flow->gap)
		flow->gap_due = gap_due(flow, now);
	flow->gap = __builtin_ctzll(~flow->seen) < span ? min(span, GAP_ALL) : 0;
	if (flow->gap && flow->gap_due <= now)
		flow->ack = true;
	else if (flow->gap)
		flow_wake(flow, flow->gap_due);
}

/* A packet was overtaken by @back others. */
static void flow_late(struct paxos_flow *flow, int back, u64 now)
{
	flow->seen |= 1ULL << back;
	/* The sender has heard that it is missing. */
	if (back >= flow->gap) {
		flow->ack_due = min(flow->ack_due, gap_due(flow, now));
		flow->ack |= flow->ack_due <= now;
		flow_wake(flow, flow->ack_due);
	}
	flow->jitters = now + LATE_US;
	flow_gap(flow, max_t(int, flow->gap, back + 1), now);
}

/* A probe's number is the sender's newest, whatever came before. */
static void flow_arrived(struct paxos_flow *flow, u16 number, bool probe, u64 now)
{
	int step = ahead(number, flow->top);

	if (step > 0 && step < PAXOS_ACK_BITS) {
		flow->seen = (flow->seen << step | 1) & SEEN_MASK;
		flow->top = number;
		if (flow->gap || step > 1 || probe)
			flow_gap(flow, probe ? GAP_ALL : flow->gap + step, now);
	} else if (step > 0 || step < -FORGOTTEN || !flow->seen || (probe && step)) {
		flow->seen = 1;
		flow->top = number;
		flow_gap(flow, GAP_ALL, now);
	} else if (step > -PAXOS_ACK_BITS && !(flow->seen >> -step & 1)) {
		flow_late(flow, -step, now);
	} else {
		flow_gap(flow, GAP_ALL, now);
	}
}

/* Take in the marks of @message. Afterwards there may be packets or an Ack to send. */
void paxos_flow_receive(struct paxos_flow *flow, const struct paxos_message *message,
			u64 now)
{
	const struct paxos_marks marks = message->marks;
	bool ack = message->type == PAXOS_ACK;
	u32 run = marks.flags & PAXOS_MARK_RUN;

	if (run)
		flow_acked(flow, marks.ack, ack ? message->ack.seen : (1ULL << run) - 1, now);
	if (!(marks.flags & PAXOS_MARK_NUMBER))
		return;
	if (!flow->owed++) {
		flow->ack_due = now + PAXOS_ACK_DELAY_US;
		flow_wake(flow, flow->ack_due);
	}
	flow_arrived(flow, marks.number, ack, now);
	if (marks.flags & PAXOS_MARK_ASKS || flow->owed >= ACK_PACKETS)
		flow->ack = true;
}

static void flow_probe(struct paxos_flow *flow, u64 now)
{
	if (!flow->probes)
		flow->silent = now;
	if (flow->probes >= PROBES_COLLAPSE) {
		paxos_congestion_collapse(&flow->path);
		flow->failed |= flow->silent + PAXOS_SILENCE_US <= now;
	}
	flow->probes = min(flow->probes + 1, 16);
	flow->probe = true;
	flow->ack = true;
}

/*
 * Do what is due. Afterwards there may be packets or an Ack to send. If a packet is
 * returned, it is probably lost: a copy without a number saves the probe's round trip.
 */
const struct paxos_packet *paxos_flow_tick(struct paxos_flow *flow, u64 now)
{
	const struct paxos_packet *oldest;

	flow->wake = PAXOS_NEVER;
	if (flow->owed && flow->ack_due <= now)
		flow->ack = true;
	else if (flow->owed)
		flow_wake(flow, flow->ack_due);
	if (flow->gap)
		flow_gap(flow, flow->gap, now);
	flow_losses(flow, now);
	oldest = flow_first(flow, PAXOS_FLOW_FLIGHT);
	if (!oldest)
		return NULL;
	if (probe_due(flow, oldest) > now) {
		flow_wake(flow, probe_due(flow, oldest));
		return NULL;
	}
	flow_probe(flow, now);
	return flow->path.reduced && !oldest->bulk && flow->probes <= 2 ? oldest : NULL;
}

/* Should the core hold values back? Whatever waits here delays all later slots. */
bool paxos_flow_congested(const struct paxos_flow *flow)
{
	const struct paxos_congestion *path = &flow->path;

	if (flow->waiting - flow->waiting_bulk >= max(path->window, PAXOS_FLIGHT_INITIAL) ||
	    flow->waiting >= BACKLOG_MAX || flow->packets >= PAXOS_FLOW_PACKETS * 3 / 4)
		return true;
	return flow->waiting >= max(path->window, BACKLOG_MIN) &&
	       (u64)flow->waiting * (path->rtt.smoothed ?: PAXOS_RTO_INITIAL_US) >=
	       (u64)path->window * BACKLOG_US;
}

/* See &paxos_ops.carries. */
u64 paxos_flow_carries(const struct paxos_flow *flow, bool forward, u64 from)
{
	const struct paxos_packet *packet;
	u64 lowest = PAXOS_NEVER;
	int i;

	for (i = 0; i < PAXOS_FLOW_LISTS; i++) {
		list_for_each_entry(packet, &flow->lists[i], node) {
			if (packet->forward != forward || packet->first + packet->count <= from)
				continue;
			if (packet->first <= from)
				return from;
			lowest = min(lowest, packet->first);
		}
	}
	return lowest;
}
