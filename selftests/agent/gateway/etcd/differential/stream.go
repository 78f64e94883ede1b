// SPDX-License-Identifier: GPL-2.0

package main

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
)

const largestFragment = 2 << 20

// A drain asks for everything that a stream's watches report up to Revision. Servers may batch
// events as they like, so the answer has one response per watch.
type drain struct{ pb.ResponseHeader }
type drained struct {
	message
	Watches []*pb.WatchResponse
}

type watch struct {
	request   *pb.WatchCreateRequest
	collected *pb.WatchResponse
	complete  int64 // all events up to this revision have been delivered
	header    int64 // of its last response with events
	fragment  bool  // that response was one
}

type stream struct {
	client   pb.Watch_WatchClient
	ours     bool
	replies  chan *pb.WatchResponse // to create and cancel
	progress chan struct{}

	sync.Mutex // protects the rest, and sending
	creating   *pb.WatchCreateRequest
	watches    map[int64]*watch
	reported   int64 // the last progress for the whole stream
}

func openStream(connection *grpc.ClientConn, ours bool) *stream {
	client, err := pb.NewWatchClient(connection).Watch(context.Background())
	must(err)
	s := &stream{
		client:   client,
		ours:     ours,
		replies:  make(chan *pb.WatchResponse, 1),
		progress: make(chan struct{}, 1),
		watches:  map[int64]*watch{},
	}
	go func() {
		for {
			response, err := client.Recv()
			must(err)
			s.Lock()
			s.receive(response)
			s.Unlock()
		}
	}()
	return s
}

// assert checks a promise of the API, on our side only.
func (s *stream) assert(holds bool, broken string, w *watch, r *pb.WatchResponse) {
	if s.ours && !holds {
		fail("%s\n  watch:    %s\n  complete: up to %d\n  response: %s", broken,
			show(w.request), w.complete, show(r))
	}
}

func (s *stream) receive(r *pb.WatchResponse) {
	w := s.watches[r.WatchId]
	switch {
	case r.Created:
		if !r.Canceled {
			w = &watch{request: s.creating, complete: s.creating.StartRevision - 1,
				collected: &pb.WatchResponse{WatchId: r.WatchId}}
			if s.creating.StartRevision == 0 {
				w.complete = r.Header.Revision
			}
			s.watches[r.WatchId] = w
		}
		s.replies <- r
	case r.WatchId == -1:
		for _, w := range s.watches {
			s.advance(w, r)
		}
		s.reported = r.Header.Revision
		select {
		case s.progress <- struct{}{}:
		default:
		}
	case r.Canceled && (w == nil || w.collected.Canceled):
		// The reply to the cancel request below.
	case w == nil:
		fail("a response for no watch: %s", show(r))
	case r.CompactRevision != 0:
		w.collected.Canceled, w.collected.CancelReason = r.Canceled, r.CancelReason
		w.collected.CompactRevision = r.CompactRevision
		// As etcd's client does. Until then, etcd ignores progress requests.
		s.sendCancel(r.WatchId)
	case r.Canceled:
		s.assert(r.CancelReason == "", "the watch was cancelled", w, r)
		delete(s.watches, r.WatchId)
		s.replies <- r
	case len(r.Events) == 0:
		s.assert(w.request.ProgressNotify, "progress that was not asked for", w, r)
		s.advance(w, r)
	default:
		s.collect(w, r)
	}
}

func (s *stream) advance(w *watch, r *pb.WatchResponse) {
	s.assert(!w.fragment, "progress between fragments", w, r)
	s.assert(r.Header.Revision >= w.complete || w.complete < w.request.StartRevision,
		"progress trails the events", w, r)
	w.complete = max(w.complete, r.Header.Revision)
}

func (s *stream) collect(w *watch, r *pb.WatchResponse) {
	first, last := r.Events[0].Kv.ModRevision, r.Events[len(r.Events)-1].Kv.ModRevision
	s.assert(first > w.complete || w.fragment && first == w.complete,
		"an event of a revision that was complete", w, r)
	s.assert(r.Header.Revision >= max(last, w.header), "the header's revision is too low", w, r)
	s.assert(!w.collected.Canceled, "an event after the end", w, r)
	if w.request.Fragment {
		s.assert(len(r.Events) == 1 || r.Size() <= largestFragment, "not fragmented", w, r)
	} else {
		s.assert(!r.Fragment, "a fragment that was not asked for", w, r)
	}
	if s.ours && r.Fragment {
		count("watch: fragment")
	}
	w.complete, w.header, w.fragment = last, r.Header.Revision, r.Fragment
	w.collected.Events = append(w.collected.Events, r.Events...)
}

func (s *stream) sendCancel(id int64) {
	must(s.client.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CancelRequest{
		CancelRequest: &pb.WatchCancelRequest{WatchId: id}}}))
}

func (s *stream) create(r *pb.WatchCreateRequest) message {
	s.Lock()
	s.creating = r
	must(s.client.Send(&pb.WatchRequest{
		RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: r}}))
	s.Unlock()
	return <-s.replies
}

func (s *stream) cancel(r *pb.WatchCancelRequest) message {
	s.Lock()
	exists := s.watches[r.WatchId] != nil
	s.sendCancel(r.WatchId)
	s.Unlock()
	if !exists {
		return nil
	}
	return <-s.replies
}

func (s *stream) requestProgress() {
	s.Lock()
	defer s.Unlock()
	must(s.client.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{
		ProgressRequest: &pb.WatchProgressRequest{}}}))
}

func (s *stream) reached(revision int64) bool {
	s.Lock()
	defer s.Unlock()
	return s.reported >= revision
}

func (s *stream) drain(revision int64) message {
	s.requestProgress()
	for !s.reached(revision) {
		select {
		case <-s.progress:
		case <-time.After(10 * time.Millisecond):
			// etcd drops the request while a watch is catching up.
			if !s.ours {
				s.requestProgress()
			}
		}
	}
	s.Lock()
	defer s.Unlock()
	all := &drained{}
	for _, id := range slices.Sorted(maps.Keys(s.watches)) {
		w := s.watches[id]
		all.Watches = append(all.Watches, w.collected)
		if w.collected.Canceled {
			delete(s.watches, id)
		}
		w.collected = &pb.WatchResponse{WatchId: id}
	}
	return all
}
