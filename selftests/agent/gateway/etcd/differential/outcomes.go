// SPDX-License-Identifier: GPL-2.0

package main

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

const (
	compacted = "OutOfRange: etcdserver: mvcc: required revision has been compacted"
	future    = "OutOfRange: etcdserver: mvcc: required revision is a future revision"
	noLease   = "NotFound: etcdserver: requested lease not found"
	invalid   = "InvalidArgument: etcdserver: "
	emptyKey  = invalid + "key is not provided"
)

// A run proves little unless all of these occur.
var expected = map[string][]string{
	"Range": {"OK", "keys", "more", "past", compacted, future, emptyKey},
	"Put": {"OK", "prev_kv", noLease, emptyKey, invalid + "key not found",
		invalid + "value is provided", invalid + "lease is provided"},
	"DeleteRange": {"OK", "several keys", "prev_kv", emptyKey},
	"Txn": {"succeeded", "failed", "nested", compacted, future, noLease, emptyKey,
		invalid + "key not found", invalid + "duplicate key given in txn request",
		invalid + "too many operations in txn request"},
	"Compaction": {"OK", compacted, future},
	"LeaseGrant": {"OK", "FailedPrecondition: etcdserver: lease already exists",
		"OutOfRange: etcdserver: too large lease TTL"},
	"LeaseRevoke":     {"OK", noLease},
	"LeaseKeepAlive":  {"renewed", "no lease"},
	"LeaseTimeToLive": {"keys", "no lease"},
	"LeaseLeases":     {"OK"},
	"WatchCreate": {"OK", "mvcc: watcher range is empty",
		"mvcc: duplicate watch ID provided on the WatchStream"},
	"WatchCancel":   {"OK"},
	"WatchProgress": {"OK"},
	"watch":         {"PUT", "DELETE", "prev_kv", "compacted"},
}

var (
	outcomes     = map[string]int{}
	outcomesLock sync.Mutex
)

func count(outcome string) {
	outcomesLock.Lock()
	outcomes[outcome]++
	outcomesLock.Unlock()
}

func countOutcomes(x exchange) {
	kind := kindOf(x.request)
	note := func(happened bool, outcome string) {
		if happened {
			count(kind + ": " + outcome)
		}
	}
	note(true, describe(x.err))
	if x.err != nil {
		return
	}
	switch a := x.answer.(type) {
	case *pb.RangeResponse:
		note(len(a.Kvs) > 0, "keys")
		note(a.More, "more")
		note(len(a.Kvs) > 0 && x.request.(*pb.RangeRequest).Revision > 0, "past")
	case *pb.PutResponse:
		note(a.PrevKv != nil, "prev_kv")
	case *pb.DeleteRangeResponse:
		note(a.Deleted > 1, "several keys")
		note(len(a.PrevKvs) > 0, "prev_kv")
	case *pb.TxnResponse:
		note(a.Succeeded && len(x.request.(*pb.TxnRequest).Compare) > 0, "succeeded")
		note(!a.Succeeded, "failed")
		note(slices.ContainsFunc(a.Responses,
			func(op *pb.ResponseOp) bool { return op.GetResponseTxn() != nil }), "nested")
	case *pb.LeaseKeepAliveResponse:
		note(a.TTL > 0, "renewed")
		note(a.TTL <= 0, "no lease")
	case *pb.LeaseTimeToLiveResponse:
		note(len(a.Keys) > 0, "keys")
		note(a.TTL < 0, "no lease")
	case *pb.WatchResponse:
		note(a.CancelReason != "", a.CancelReason)
	case *drained:
		kind = "watch"
		for _, w := range a.Watches {
			note(w.CompactRevision != 0, "compacted")
			for _, event := range w.Events {
				note(true, event.Type.String())
				note(event.PrevKv != nil, "prev_kv")
			}
		}
	}
}

// reportOutcomes prints the counts, and returns the expected outcomes that never occurred.
func reportOutcomes() (missing []string) {
	outcomesLock.Lock()
	defer outcomesLock.Unlock()
	for _, outcome := range slices.Sorted(maps.Keys(outcomes)) {
		fmt.Printf("%8d %s\n", outcomes[outcome], outcome)
	}
	missing = []string{"watch: fragment", "Put: " + invalid + "request is too large"}
	for kind, list := range expected {
		for _, outcome := range list {
			missing = append(missing, kind+": "+outcome)
		}
	}
	for _, d := range differences {
		missing = append(missing, "known difference: "+d.name)
	}
	return slices.DeleteFunc(missing, func(outcome string) bool { return outcomes[outcome] > 0 })
}
