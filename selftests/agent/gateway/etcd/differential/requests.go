// SPDX-License-Identifier: GPL-2.0

package main

import (
	"bytes"
	"fmt"
	"math"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

const longTTL = 100000 // seconds: longer than any run

var open = []byte{0} // as a range end: all keys from the first one on

func (g *generator) chance(percent float64) bool { return g.Float64()*100 < percent }

func pick[T any](g *generator, choices ...T) T { return choices[g.Intn(len(choices))] }

func (g *generator) padded(length int) []byte {
	return append(bytes.Repeat([]byte("x"), length-1), byte('0'+g.Intn(3)))
}

// shortKey returns one of 42 keys, so that requests meet.
func (g *generator) shortKey() []byte {
	const letters = "\x00/ab\x80\xff"
	key := []byte{letters[g.Intn(len(letters))]}
	if g.chance(75) {
		key = append(key, letters[g.Intn(len(letters))])
	}
	return key
}

// key returns one that may be too long to store.
func (g *generator) key() []byte {
	if g.chance(1) {
		return g.padded(pick(g, 1025, 5000))
	}
	return g.storableKey()
}

func (g *generator) storableKey() []byte {
	switch {
	case g.chance(0.7):
		return nil
	case g.chance(1):
		return g.padded(900)
	}
	return g.shortKey()
}

func (g *generator) keyRange(percent float64) (key, end []byte) {
	key = g.key()
	if len(key) == 0 || !g.chance(percent) {
		return key, nil
	}
	if g.chance(55) {
		end = []byte{key[0] + 1} // for 0xff, an open range
		return key[:1], end
	}
	return key, pick(g, open, g.key(), g.key(), key, append(slices.Clone(key), 0),
		[]byte{0, 0}, []byte{0xff, 0xff, 0xff})
}

func (g *generator) value() []byte {
	switch {
	case g.chance(0.1):
		return g.padded(30000 + g.Intn(100000))
	case g.chance(3):
		return g.padded(1 + g.Intn(1000))
	}
	return []byte(pick(g, "", "\x00", "1", "2", "12", "\xff", fmt.Sprint(g.Intn(1000))))
}

func (g *generator) leaseID() int64 {
	return pick[int64](g, 1, 2, 3, 1<<32, 0x694d7a3b5c6e0f01, math.MaxInt64)
}

func (g *generator) anyLeaseID() int64 {
	if g.chance(5) {
		return pick[int64](g, 0, -1, math.MinInt64)
	}
	return g.leaseID()
}

func (g *generator) pastRevision() int64 {
	return g.compacted + g.Int63n(g.revision-g.compacted+1)
}

func (g *generator) someRevision() int64 {
	if g.chance(75) {
		return pick(g, g.pastRevision(), max(1, g.revision-g.Int63n(30)))
	}
	return pick(g, g.revision, g.revision+1, g.revision+5, g.compacted, g.compacted+1,
		g.compacted-1, 1, -1)
}

func (g *generator) request() message {
	switch n := g.Intn(100); {
	case n < 32:
		return g.rangeRequest()
	case n < 56:
		r := g.putRequest()
		if g.chance(1) {
			r = &pb.PutRequest{Key: g.padded(pick(g, 1025, 4096, 4353))}
		}
		return r
	case n < 62:
		return g.deleteRequest()
	case n < 89:
		return g.txnRequest(0)
	case n < 90:
		return &pb.WatchProgressRequest{}
	}
	return g.leaseRequest()
}

func (g *generator) rangeRequest() *pb.RangeRequest {
	r := &pb.RangeRequest{Serializable: g.chance(30), KeysOnly: g.chance(15),
		CountOnly: g.chance(10)}
	r.Key, r.RangeEnd = g.keyRange(70)
	if g.chance(40) {
		r.Limit = pick[int64](g, 1, 1, 2, 3, 5, 20, -1, math.MaxInt64)
	}
	if g.chance(30) {
		r.Revision = g.someRevision()
	}
	if g.chance(30) {
		r.SortOrder = pb.RangeRequest_SortOrder(g.Intn(3))
		r.SortTarget = pb.RangeRequest_SortTarget(g.Intn(5))
	}
	for _, bound := range []*int64{&r.MinModRevision, &r.MaxModRevision,
		&r.MinCreateRevision, &r.MaxCreateRevision} {
		if g.chance(6) {
			*bound = g.someRevision()
		}
	}
	return r
}

func (g *generator) putRequest() *pb.PutRequest {
	r := &pb.PutRequest{Key: g.storableKey(), PrevKv: g.chance(40), IgnoreValue: g.chance(8),
		IgnoreLease: g.chance(8)}
	if !r.IgnoreValue || g.chance(10) {
		r.Value = g.value()
	}
	if g.chance(20) && (!r.IgnoreLease || g.chance(40)) {
		r.Lease = g.anyLeaseID()
	}
	return r
}

func (g *generator) deleteRequest() *pb.DeleteRangeRequest {
	r := &pb.DeleteRangeRequest{PrevKv: g.chance(50)}
	r.Key, r.RangeEnd = g.keyRange(25)
	return r
}

func (g *generator) compare() *pb.Compare {
	c := &pb.Compare{Result: pb.Compare_CompareResult(g.Intn(4)),
		Target: pb.Compare_CompareTarget(g.Intn(5))}
	c.Key, c.RangeEnd = g.keyRange(20)
	kv := g.keys[string(c.Key)]
	operand := c.Target
	if g.chance(3) {
		operand = pb.Compare_CompareTarget(g.Intn(6)) // another target's, or none
	}
	switch operand {
	case pb.Compare_VERSION:
		c.TargetUnion = &pb.Compare_Version{Version: pick(g, kv.Version, kv.Version, 0, 1, 2, -1)}
	case pb.Compare_CREATE:
		c.TargetUnion = &pb.Compare_CreateRevision{
			CreateRevision: pick(g, kv.CreateRevision, 0, g.someRevision())}
	case pb.Compare_MOD:
		c.TargetUnion = &pb.Compare_ModRevision{
			ModRevision: pick(g, kv.ModRevision, 0, g.someRevision())}
	case pb.Compare_VALUE:
		c.TargetUnion = &pb.Compare_Value{Value: pick(g, kv.Value, g.value())}
	case pb.Compare_LEASE:
		c.TargetUnion = &pb.Compare_Lease{Lease: pick(g, kv.Lease, 0, g.anyLeaseID())}
	}
	if g.chance(0.5) {
		c.Result = 7
	} else if g.chance(0.5) {
		c.Target = 7
	}
	return c
}

func (g *generator) txnRequest(depth int) *pb.TxnRequest {
	r := &pb.TxnRequest{}
	for range pick(g, 0, 1, 1, 1, 2, 3) {
		r.Compare = append(r.Compare, g.compare())
	}
	for _, branch := range []*[]*pb.RequestOp{&r.Success, &r.Failure} {
		for range pick(g, 0, 1, 1, 1, 2, 2, 3, 4) {
			*branch = append(*branch, g.operation(depth))
		}
	}
	if g.chance(0.6) { // around the limit of 128, which nested transactions share
		r.Success = nil
		for range pick(g, 125, 128, 129, 129) {
			r.Success = append(r.Success, &pb.RequestOp{Request: &pb.RequestOp_RequestRange{
				RequestRange: &pb.RangeRequest{Key: g.shortKey()}}})
		}
	}
	return r
}

func (g *generator) operation(depth int) *pb.RequestOp {
	op := &pb.RequestOp{}
	switch n := g.Intn(200); {
	case n < 70:
		op.Request = &pb.RequestOp_RequestRange{RequestRange: g.rangeRequest()}
	case n < 150:
		op.Request = &pb.RequestOp_RequestPut{RequestPut: g.putRequest()}
	case n < 180 || depth == 3:
		op.Request = &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: g.deleteRequest()}
	case n < 199:
		op.Request = &pb.RequestOp_RequestTxn{RequestTxn: g.txnRequest(depth + 1)}
	}
	return op
}

func (g *generator) leaseRequest() message {
	switch n := g.Intn(100); {
	case n < 4:
		return &pb.LeaseGrantRequest{TTL: pick[int64](g, -1, 0, 1, 2, 60, longTTL)}
	case n < 7:
		return &pb.LeaseGrantRequest{ID: pick(g, 0, g.leaseID()), TTL: 9000000001}
	case n < 9:
		return &pb.LeaseGrantRequest{ID: -1, TTL: longTTL}
	case n < 40:
		return &pb.LeaseGrantRequest{ID: g.leaseID(), TTL: longTTL + g.Int63n(3)*longTTL}
	case n < 50:
		return &pb.LeaseRevokeRequest{ID: g.anyLeaseID()}
	case n < 65:
		return &pb.LeaseKeepAliveRequest{ID: g.anyLeaseID()}
	case n < 92:
		return &pb.LeaseTimeToLiveRequest{ID: g.anyLeaseID(), Keys: g.chance(70)}
	}
	return &pb.LeaseLeasesRequest{}
}
