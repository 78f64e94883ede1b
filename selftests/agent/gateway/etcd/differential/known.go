// SPDX-License-Identifier: GPL-2.0

package main

import (
	"bytes"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
)

// A refusal is a known difference: a request that etcd serves and paxos-etcd refuses. etcd does
// not get it, so that the stores stay equal. paxos-etcd(8) must list each one under
// "Differences from etcd".
type refusal struct {
	name    string
	code    codes.Code
	applies func(request message) bool
}

var refusals = []*refusal{
	{"put of a key over 1 KiB", codes.InvalidArgument, func(request message) bool {
		r, ok := request.(*pb.PutRequest)
		return ok && len(r.Key) > 1024
	}},
	{"negative lease id", codes.InvalidArgument, func(request message) bool {
		r, ok := request.(*pb.LeaseGrantRequest)
		return ok && r.ID < 0
	}},
	// etcd means to refuse these, too, but overlooks open ranges and some nested deletes.
	{"put and delete of one key", codes.InvalidArgument, func(request message) bool {
		r, ok := request.(*pb.TxnRequest)
		return ok && hidesOverlap(r)
	}},
}

func refusalOf(request message) *refusal {
	for _, r := range refusals {
		if r.applies(request) {
			return r
		}
	}
	return nil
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
				if r != nil && (nested != nil || bytes.Equal(r.RangeEnd, open)) &&
					(putsInto(branch[:i], r) || putsInto(branch[i+1:], r)) {
					return true
				}
			}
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
