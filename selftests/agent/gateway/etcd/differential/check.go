// SPDX-License-Identifier: GPL-2.0

package main

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc/status"
)

type gateway struct {
	*server
	seen   int64           // the highest revision in its answers
	starts map[int64]int64 // etcd's start revision, by watch id
}

// A checker replays etcd's requests on the gateways.
type checker struct {
	revisions
	gateways   []*gateway
	revoked    map[int64]bool // etcd's revisions that ended a lease
	count      int
	mismatches map[string]int
}

func newChecker(addresses []string) *checker {
	c := &checker{revoked: map[int64]bool{}, mismatches: map[string]int{}}
	for _, address := range addresses {
		c.gateways = append(c.gateways,
			&gateway{server: connect(address, true), starts: map[int64]int64{}})
	}
	// An empty etcd is at revision 1. Ours must be at a positive one, too.
	g := c.gateways[0]
	_, err := c.ask(g, &pb.PutRequest{Key: []byte("first")})
	must(err)
	_, err = c.ask(g, &pb.DeleteRangeRequest{Key: []byte("first")})
	must(err)
	c.ours = []int64{0, c.latest}
	return c
}

// local tells whether a member may answer without asking the others.
func local(request message) bool {
	switch r := request.(type) {
	case *pb.RangeRequest:
		return r.Serializable
	case *pb.TxnRequest:
		return !slices.ContainsFunc(slices.Concat(r.Success, r.Failure),
			func(op *pb.RequestOp) bool { return !op.GetRequestRange().GetSerializable() })
	case *pb.PutRequest, *pb.DeleteRangeRequest, *pb.CompactionRequest,
		*pb.LeaseGrantRequest, *pb.LeaseRevokeRequest:
		return false
	}
	return true
}

// ask also checks that revisions never go backwards.
func (c *checker) ask(g *gateway, request message) (message, error) {
	answer, err := g.ask(request)
	if header := headerOf(answer); header != nil {
		least := c.latest
		if local(request) {
			least = g.seen
		}
		if header.Revision < least || header.ClusterId == 0 || header.MemberId == 0 ||
			header.RaftTerm == 0 {
			c.mismatch(kindOf(request)+": header", "a bad header after revision %d\n"+
				"  request: %s\n  answer:  %s", least, show(request), show(answer))
		}
		g.seen = max(g.seen, header.Revision)
		c.latest = max(c.latest, header.Revision)
	}
	return answer, err
}

func (c *checker) catchUp(g *gateway) {
	_, err := c.ask(g, &pb.RangeRequest{Key: []byte("first")})
	must(err)
}

const fragments = 64 // more than any transaction has

func (c *checker) translate(g *gateway, original message) message {
	request := clone(original)
	_, compaction := request.(*pb.CompactionRequest)
	_, txn := request.(*pb.TxnRequest)
	eachRevision(request, func(name string, revision *int64) {
		if *revision > c.current() {
			// A refused request may have taken a revision without telling us.
			c.catchUp(g)
			// A large transaction takes a revision for each fragment before it is applied.
			if txn && name == "Revision" {
				*revision += fragments
			}
		} else if name == "Revision" && *revision > 0 && !compaction && c.count%2 == 0 {
			*revision = c.lastAlias(*revision)
			return
		}
		*revision = c.toOurs(*revision)
	})
	return request
}

func (c *checker) replay(x exchange) {
	g := c.gateways[x.member]
	if local(x.request) && g.seen < c.latest {
		c.catchUp(g)
	}
	request := c.translate(g, x.request)
	answer, err := c.ask(g, request)
	if x.known != nil {
		if status.Code(err) != x.known.code {
			fail("%s: expected %v\n  request: %s\n  answer:  %s", x.known.name,
				x.known.code, show(request), showAnswer(answer, err))
		}
		return
	}
	if c.count++; c.count%100000 == 0 {
		fmt.Printf("%d requests in %.0f s\n", c.count, time.Since(start).Seconds())
	}
	countOutcomes(x)
	if otherFault(request, x.err, err) {
		return
	}
	if headerOf(x.answer).GetRevision() > c.current() {
		revision := headerOf(answer).GetRevision()
		if revision <= c.ours[c.current()] {
			fail("request %d changed only etcd\n  request: %s\n  etcd:    %s\n  ours:    %s",
				c.count, show(x.request), show(x.answer), showAnswer(answer, err))
		}
		c.ours = append(c.ours, revision)
		if _, ok := request.(*pb.LeaseRevokeRequest); ok {
			c.revoked[c.current()] = true
		}
	}
	if err == nil && answer != nil {
		eachRevision(answer, func(name string, revision *int64) {
			*revision = c.toEtcd(*revision, name == "Revision")
		})
	}
	if all, ok := answer.(*drained); ok {
		c.compareWatches(g, x.answer.(*drained).Watches, all.Watches)
		return
	}
	if r, ok := x.request.(*pb.WatchCreateRequest); ok && !answer.(*pb.WatchResponse).Canceled {
		g.starts[answer.(*pb.WatchResponse).WatchId] = r.StartRevision
	}
	if describe(err) != describe(x.err) || err == nil && !same(x.request, x.answer, answer) {
		c.mismatch(fmt.Sprintf("%s: %s / %s", kindOf(request), describe(x.err), describe(err)),
			"the answers differ (shown with etcd's revisions, now at %d)\n"+
				"  request: %s\n%s", c.current(), show(x.request),
			showBoth(showAnswer(x.answer, x.err), showAnswer(answer, err)))
	}
}

func (c *checker) compareWatches(g *gateway, theirs, ours []*pb.WatchResponse) {
	if len(theirs) != len(ours) {
		fail("request %d: etcd has %d watches, we have %d", c.count, len(theirs), len(ours))
	}
	for i, w := range ours {
		// Because of our gaps, a start in the future comes sooner than etcd's.
		start := g.starts[w.WatchId]
		w.Events = slices.DeleteFunc(w.Events, func(e *mvccpb.Event) bool {
			return e.Kv.ModRevision > 0 && e.Kv.ModRevision < start
		})
		sortRevoked(w.Events, c.revoked)
		if !bytes.Equal(encode(theirs[i]), encode(w)) {
			c.mismatch("watch", "the events of watch %d from revision %d differ\n%s",
				w.WatchId, start, showBoth(showWhole(theirs[i]), showWhole(w)))
		}
	}
}

func (c *checker) mismatch(kind, format string, arguments ...any) {
	text := fmt.Sprintf("request %d: %s", c.count, fmt.Sprintf(format, arguments...))
	if !*keepGoing {
		fail("%s", text)
	}
	if c.mismatches[kind]++; c.mismatches[kind] == 1 {
		fmt.Println(text)
	}
}

func same(request, theirs, ours message) bool {
	if theirs == nil || ours == nil {
		return theirs == ours
	}
	normalize(request, theirs)
	normalize(request, ours)
	return bytes.Equal(encode(theirs), encode(ours))
}

// normalize removes what two etcd clusters would not agree on either.
func normalize(request, answer message) {
	if header := headerOf(answer); header != nil {
		*header = pb.ResponseHeader{Revision: header.Revision}
	}
	switch a := answer.(type) {
	case *pb.RangeResponse:
		if r, ok := request.(*pb.RangeRequest); ok {
			hideTies(r, a)
		}
	case *pb.TxnResponse:
		r, _ := request.(*pb.TxnRequest)
		ops := r.GetFailure()
		if a.Succeeded {
			ops = r.GetSuccess()
		}
		for i := range min(len(ops), len(a.Responses)) {
			normalize(requestOf(ops[i]), responseOf(a.Responses[i]))
		}
	case *pb.LeaseTimeToLiveResponse:
		slices.SortFunc(a.Keys, bytes.Compare)
		if a.TTL > 0 && a.TTL <= a.GrantedTTL && a.TTL > a.GrantedTTL-longTTL {
			a.TTL = a.GrantedTTL
		}
	case *pb.LeaseLeasesResponse:
		slices.SortFunc(a.Leases, func(x, y *pb.LeaseStatus) int { return cmp.Compare(x.ID, y.ID) })
	}
}

// hideTies keeps only the sorted field where etcd's sort is not stable: above 12 keys.
func hideTies(r *pb.RangeRequest, a *pb.RangeResponse) {
	if a.Count <= 12 {
		return
	}
	for _, kv := range a.Kvs {
		switch r.SortTarget {
		case pb.RangeRequest_VERSION:
			*kv = mvccpb.KeyValue{Version: kv.Version}
		case pb.RangeRequest_CREATE:
			*kv = mvccpb.KeyValue{CreateRevision: kv.CreateRevision}
		case pb.RangeRequest_MOD:
			*kv = mvccpb.KeyValue{ModRevision: kv.ModRevision}
		case pb.RangeRequest_VALUE:
			*kv = mvccpb.KeyValue{Value: kv.Value}
		}
	}
}

func requestOf(op *pb.RequestOp) message {
	switch r := op.Request.(type) {
	case *pb.RequestOp_RequestRange:
		return r.RequestRange
	case *pb.RequestOp_RequestPut:
		return r.RequestPut
	case *pb.RequestOp_RequestDeleteRange:
		return r.RequestDeleteRange
	case *pb.RequestOp_RequestTxn:
		return r.RequestTxn
	}
	return nil
}

func responseOf(op *pb.ResponseOp) message {
	switch r := op.Response.(type) {
	case *pb.ResponseOp_ResponseRange:
		return r.ResponseRange
	case *pb.ResponseOp_ResponsePut:
		return r.ResponsePut
	case *pb.ResponseOp_ResponseDeleteRange:
		return r.ResponseDeleteRange
	case *pb.ResponseOp_ResponseTxn:
		return r.ResponseTxn
	}
	return nil
}
