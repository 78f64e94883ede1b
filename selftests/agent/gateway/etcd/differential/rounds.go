// SPDX-License-Identifier: GPL-2.0

package main

import (
	"math/rand"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc/codes"
)

// Events that race with a compaction or a cancellation may or may not be delivered. So requests
// come in rounds, and those two wait for the end of a round, when all watches have caught up.
const (
	roundLength = 800
	keptWatches = 2 // on each stream, from one round to the next
)

// A generator makes up requests and sends them to etcd.
type generator struct {
	*rand.Rand
	servers   []*server // all are etcd
	member    int
	exchanges chan<- exchange
	sent      int

	revision  int64
	compacted int64
	lastStart int64                      // of any watch
	keys      map[string]mvccpb.KeyValue // as last read, so that compares can hit
	twice     map[int64]bool             // the revisions of which writesTwice holds
	watches   [][]int64                  // the ids that may be cancelled, by member
	lastID    []int64                    // that etcd chose, by member
}

func newGenerator(address string, members int, exchanges chan<- exchange) *generator {
	g := &generator{
		Rand:      rand.New(rand.NewSource(*seed)),
		exchanges: exchanges,
		keys:      map[string]mvccpb.KeyValue{},
		twice:     map[int64]bool{},
		watches:   make([][]int64, members),
		lastID:    make([]int64, members),
	}
	for range members {
		g.servers = append(g.servers, connect(address, false))
	}
	return g
}

func (g *generator) send(request message) {
	x := exchange{member: g.member, request: request, known: differenceOf(request)}
	if x.known != nil {
		count("known difference: " + x.known.name)
		if x.known.code != codes.OK {
			g.exchanges <- x
		}
		return
	}
	x.answer, x.err = g.servers[g.member].ask(request)
	if x.err == nil {
		g.learn(request, x.answer)
	}
	g.sent++
	g.exchanges <- x
}

func (g *generator) learn(request, answer message) {
	g.revision = max(g.revision, headerOf(answer).GetRevision())
	switch r := request.(type) {
	case *pb.RangeRequest:
		for _, kv := range answer.(*pb.RangeResponse).Kvs {
			g.keys[string(kv.Key)] = *kv
		}
	case *pb.TxnRequest:
		if writesTwice(r) {
			g.twice[g.revision] = true
		}
	case *pb.CompactionRequest:
		g.compacted = r.Revision
	case *pb.WatchCreateRequest:
		a := answer.(*pb.WatchResponse)
		if !a.Canceled && r.WatchId == 0 {
			g.lastID[g.member] = a.WatchId
		}
		// Watch 0 stays: etcd reports no progress on a stream without watches.
		if !a.Canceled && !g.doomed(r) && a.WatchId != 0 {
			g.watches[g.member] = append(g.watches[g.member], a.WatchId)
		}
		g.lastStart = max(g.lastStart, r.StartRevision)
	}
}

func (g *generator) run() {
	g.send(&pb.CompactionRequest{Revision: 1})
	for g.member = range g.servers {
		first := &pb.WatchCreateRequest{Key: []byte("idle")}
		if g.member == 0 {
			first = &pb.WatchCreateRequest{Key: open, RangeEnd: open, PrevKv: true, Fragment: true}
		}
		g.send(first)
	}
	for round := 0; g.sent < *requests; round++ {
		for i := range roundLength {
			if g.chance(15) {
				g.member = g.Intn(len(g.servers))
			}
			// Early in the round, because etcd lets watches catch up only every 100 ms.
			if i < roundLength/3 && g.chance(4) {
				g.send(g.watchRequest())
			}
			g.send(g.request())
		}
		if round%50 == 0 {
			g.sendLargeValues()
		}
		g.endRound()
	}
	close(g.exchanges)
}

// sendLargeValues makes a revision whose events need fragments.
func (g *generator) sendLargeValues() {
	for _, key := range []string{"large/1", "large/2", "large/3"} {
		g.send(&pb.PutRequest{Key: []byte(key), Value: g.padded(800<<10 + g.Intn(700<<10))})
	}
	g.send(&pb.PutRequest{Key: []byte("large/4"), Value: g.padded(1700 << 10)})
	g.send(&pb.RangeRequest{Key: []byte("large/"), RangeEnd: []byte("large0")})
	g.send(&pb.DeleteRangeRequest{Key: []byte("large/"), RangeEnd: []byte("large0"), PrevKv: true})
}

func (g *generator) endRound() {
	// Only progress at a new revision proves that the new watches have caught up.
	for last := max(g.revision, g.lastStart); g.revision <= last; {
		g.send(&pb.PutRequest{Key: g.shortKey()})
	}
	for g.member = range g.servers {
		g.send(&drain{pb.ResponseHeader{Revision: g.revision}})
		ids := g.watches[g.member]
		for len(ids) > keptWatches {
			i := g.Intn(len(ids))
			g.send(&pb.WatchCancelRequest{WatchId: ids[i]})
			ids = slices.Delete(ids, i, i+1)
		}
		g.watches[g.member] = ids
		g.send(&pb.WatchCancelRequest{WatchId: -2})
	}
	g.member = g.Intn(len(g.servers))
	g.send(&pb.CompactionRequest{Revision: pick(g, g.compacted, g.compacted-1, -1, g.revision+1)})
	g.send(&pb.CompactionRequest{Revision: g.revision + 1 + g.Int63n(3)})
	compaction := &pb.CompactionRequest{Physical: g.chance(10),
		Revision: pick(g, g.revision, g.revision-g.Int63n(200), g.pastRevision())}
	for g.twice[compaction.Revision] {
		compaction.Revision--
	}
	g.send(compaction)
}

func (g *generator) doomed(r *pb.WatchCreateRequest) bool {
	return r.StartRevision != 0 && r.StartRevision < g.compacted
}

func (g *generator) watchRequest() message {
	r := &pb.WatchCreateRequest{PrevKv: g.chance(50), Fragment: g.chance(30),
		ProgressNotify: g.chance(30)}
	r.Key, r.RangeEnd = g.keyRange(50)
	if g.chance(8) {
		r.Key, r.RangeEnd = []byte("b"), pick(g, []byte("a"), []byte("b"))
	}
	if g.chance(70) {
		r.StartRevision = pick(g, g.someRevision(), g.revision+g.Int63n(10), g.compacted,
			g.compacted-1)
	}
	for g.chance(25) {
		r.Filters = append(r.Filters, pb.WatchCreateRequest_FilterType(g.Intn(3)))
	}
	// When the id of a compacted watch is free again depends on timing.
	if ids := g.watches[g.member]; !g.doomed(r) && g.chance(40) {
		r.WatchId = g.lastID[g.member] + 1 + g.Int63n(3)
		if len(ids) > 0 && g.chance(40) {
			r.WatchId = pick(g, ids...)
		}
	}
	return r
}
