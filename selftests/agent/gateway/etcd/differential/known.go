// SPDX-License-Identifier: GPL-2.0

package main

import (
	"bytes"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A difference is a kind of request that paxos-etcd is known to answer differently. etcd does not
// get these, so that the stores stay equal. paxos-etcd(8) must list each one under "Differences
// from etcd".
type difference struct {
	name    string
	code    codes.Code // with which we must refuse it; OK: we do not get it either
	applies func(request message) bool
}

var differences = []*difference{
	// etcd sorts only the first limit+1 keys.
	{"sort target and limit without a sort order", codes.OK, func(request message) bool {
		return hasRange(request, func(r *pb.RangeRequest) bool {
			return r.SortTarget != pb.RangeRequest_KEY && r.SortOrder == pb.RangeRequest_NONE &&
				r.Limit > 0
		})
	}},
	// etcd calls it compacted there, and reads the current revision elsewhere.
	{"negative revision in a transaction or watch", codes.OK, func(request message) bool {
		if r, ok := request.(*pb.WatchCreateRequest); ok {
			return r.StartRevision < 0
		}
		_, ok := request.(*pb.TxnRequest)
		return ok && hasRange(request, func(r *pb.RangeRequest) bool { return r.Revision < 0 })
	}},
	{"put of a key over the limit", codes.InvalidArgument, func(request message) bool {
		r, ok := request.(*pb.PutRequest)
		return ok && len(r.Key) > 4352
	}},
	{"negative lease id", codes.InvalidArgument, func(request message) bool {
		r, ok := request.(*pb.LeaseGrantRequest)
		return ok && r.ID < 0
	}},
	// etcd lets it hold, or takes the two sides for equal.
	{"unknown compare", codes.InvalidArgument, func(request message) bool {
		r, ok := request.(*pb.TxnRequest)
		return ok && comparesUnknown(r)
	}},
	// We say that the key is not found. etcd 3.5 panics.
	{"put that keeps something of a deleted key", codes.OK, func(request message) bool {
		r, ok := request.(*pb.TxnRequest)
		return ok && keepsDeleted(r)
	}},
	// etcd means to refuse these, too, but overlooks some nested deletes.
	{"put and delete of one key", codes.InvalidArgument, func(request message) bool {
		r, ok := request.(*pb.TxnRequest)
		return ok && hidesOverlap(r)
	}},
}

// sortRevoked hides one more known difference: etcd deletes the keys of a lease in key order.
func sortRevoked(events []*mvccpb.Event, revoked map[int64]bool) {
	for len(events) > 0 {
		n, revision := 1, events[0].Kv.ModRevision
		for n < len(events) && events[n].Kv.ModRevision == revision {
			n++
		}
		if revoked[revision] {
			slices.SortFunc(events[:n],
				func(a, b *mvccpb.Event) int { return bytes.Compare(a.Kv.Key, b.Kv.Key) })
		}
		events = events[n:]
	}
}

// writesTwice tells whether a transaction may both put and delete a key, which etcd allows if the
// delete has an open end. We never compact at its revision: etcd 3.5.16 would keep only the delete,
// and if the put came last, crash on the next read of the key. etcdctl.bash tests our side.
func writesTwice(txn *pb.TxnRequest) bool {
	all := leaves(&pb.RequestOp{Request: &pb.RequestOp_RequestTxn{RequestTxn: txn}})
	return slices.ContainsFunc(all, func(op *pb.RequestOp) bool {
		r := op.GetRequestDeleteRange()
		return r != nil && bytes.Equal(r.RangeEnd, open) && putsInto(all, r)
	})
}

// otherFault is a known difference, too: if a put's lease is missing and something else is wrong,
// we may name the other fault. A transaction names the same one as etcd.
func otherFault(request message, theirs, ours error) bool {
	_, put := request.(*pb.PutRequest)
	return put && status.Code(theirs) == codes.NotFound &&
		status.Convert(ours).Message() == "etcdserver: key not found"
}

func differenceOf(request message) *difference {
	for _, d := range differences {
		if d.applies(request) {
			return d
		}
	}
	return nil
}

func hasRange(request message, matches func(*pb.RangeRequest) bool) bool {
	switch r := request.(type) {
	case *pb.RangeRequest:
		return matches(r)
	case *pb.TxnRequest:
		return slices.ContainsFunc(slices.Concat(r.Success, r.Failure),
			func(op *pb.RequestOp) bool { return hasRange(requestOf(op), matches) })
	}
	return false
}

func comparesUnknown(txn *pb.TxnRequest) bool {
	return slices.ContainsFunc(txn.GetCompare(), func(c *pb.Compare) bool {
		return c.Result < 0 || c.Result > pb.Compare_NOT_EQUAL ||
			c.Target < 0 || c.Target > pb.Compare_LEASE
	}) || slices.ContainsFunc(slices.Concat(txn.GetSuccess(), txn.GetFailure()),
		func(op *pb.RequestOp) bool { return comparesUnknown(op.GetRequestTxn()) })
}

// leaves returns an operation, or those in all branches of a transaction.
func leaves(op *pb.RequestOp) (all []*pb.RequestOp) {
	txn := op.GetRequestTxn()
	if txn == nil {
		return []*pb.RequestOp{op}
	}
	for _, inner := range slices.Concat(txn.Success, txn.Failure) {
		all = append(all, leaves(inner)...)
	}
	return all
}

func deletes(r *pb.DeleteRangeRequest, key []byte) bool {
	if len(r.RangeEnd) == 0 {
		return bytes.Equal(r.Key, key)
	}
	return bytes.Compare(r.Key, key) <= 0 &&
		(bytes.Equal(r.RangeEnd, open) || bytes.Compare(key, r.RangeEnd) < 0)
}

func hidesOverlap(txn *pb.TxnRequest) bool {
	for _, branch := range [][]*pb.RequestOp{txn.Success, txn.Failure} {
		for i, op := range branch {
			nested := op.GetRequestTxn()
			if nested != nil && hidesOverlap(nested) {
				return true
			}
			for _, leaf := range leaves(op) {
				r := leaf.GetRequestDeleteRange()
				if r != nil && nested != nil && !bytes.Equal(r.RangeEnd, open) &&
					(putsInto(branch[:i], r) || putsInto(branch[i+1:], r)) {
					return true
				}
			}
		}
	}
	return false
}

func keepsDeleted(txn *pb.TxnRequest) bool {
	all := leaves(&pb.RequestOp{Request: &pb.RequestOp_RequestTxn{RequestTxn: txn}})
	for i, op := range all {
		r := op.GetRequestDeleteRange()
		if r != nil && bytes.Equal(r.RangeEnd, open) &&
			slices.ContainsFunc(all[i:], func(later *pb.RequestOp) bool {
				put := later.GetRequestPut()
				return (put.GetIgnoreValue() || put.GetIgnoreLease()) && deletes(r, put.Key)
			}) {
			return true
		}
	}
	return false
}

func putsInto(ops []*pb.RequestOp, r *pb.DeleteRangeRequest) bool {
	for _, op := range ops {
		for _, leaf := range leaves(op) {
			if put := leaf.GetRequestPut(); put != nil && deletes(r, put.Key) {
				return true
			}
		}
	}
	return false
}
