// SPDX-License-Identifier: GPL-2.0

package main

import (
	"context"
	"fmt"
	"math"
	"reflect"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

type message interface {
	Marshal() ([]byte, error)
	Unmarshal([]byte) error
}

// codec calls the generated code directly, which is faster than gRPC's default.
type codec struct{}

func (codec) Name() string                    { return "proto" }
func (codec) Marshal(m any) ([]byte, error)   { return m.(message).Marshal() }
func (codec) Unmarshal(b []byte, m any) error { return m.(message).Unmarshal(b) }

func encode(m message) []byte {
	encoded, err := m.Marshal()
	must(err)
	return encoded
}

func clone(m message) message {
	twin := reflect.New(reflect.TypeOf(m).Elem()).Interface().(message)
	must(twin.Unmarshal(encode(m)))
	return twin
}

func headerOf(m message) *pb.ResponseHeader {
	if answer, ok := m.(interface{ GetHeader() *pb.ResponseHeader }); ok {
		return answer.GetHeader()
	}
	return nil
}

// A server is a connection to etcd or to one gateway, with one stream of each kind.
type server struct {
	connection *grpc.ClientConn
	kv         pb.KVClient
	lease      pb.LeaseClient
	keepAlive  pb.Lease_LeaseKeepAliveClient
	watches    *stream
	watchdog   *time.Timer
}

func connect(address string, ours bool) *server {
	connection, err := grpc.NewClient("passthrough:///"+address, grpc.WithNoProxy(),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithInitialWindowSize(16<<20), grpc.WithInitialConnWindowSize(16<<20),
		grpc.WithDefaultCallOptions(grpc.ForceCodec(codec{}),
			grpc.MaxCallRecvMsgSize(math.MaxInt32)))
	must(err)
	s := &server{
		connection: connection,
		kv:         pb.NewKVClient(connection),
		lease:      pb.NewLeaseClient(connection),
		watchdog:   time.AfterFunc(patience, func() { fail("%s does not answer", address) }),
	}
	s.keepAlive, err = s.lease.LeaseKeepAlive(context.Background())
	must(err)
	s.watches = openStream(connection, ours)
	return s
}

// ask returns no answer and no error for requests that have no answer.
func (s *server) ask(request message) (message, error) {
	ctx := context.Background()
	s.watchdog.Reset(patience)
	defer s.watchdog.Stop()
	switch r := request.(type) {
	case *pb.RangeRequest:
		return s.kv.Range(ctx, r)
	case *pb.PutRequest:
		return s.kv.Put(ctx, r)
	case *pb.DeleteRangeRequest:
		return s.kv.DeleteRange(ctx, r)
	case *pb.TxnRequest:
		return s.kv.Txn(ctx, r)
	case *pb.CompactionRequest:
		return s.kv.Compact(ctx, r)
	case *pb.LeaseGrantRequest:
		return s.grant(r)
	case *pb.LeaseRevokeRequest:
		return s.lease.LeaseRevoke(ctx, r)
	case *pb.LeaseTimeToLiveRequest:
		return s.lease.LeaseTimeToLive(ctx, r)
	case *pb.LeaseLeasesRequest:
		return s.lease.LeaseLeases(ctx, r)
	case *pb.LeaseKeepAliveRequest:
		must(s.keepAlive.Send(r))
		return s.keepAlive.Recv()
	case *pb.WatchCreateRequest:
		return s.watches.create(r), nil
	case *pb.WatchCancelRequest:
		return s.watches.cancel(r), nil
	case *pb.WatchProgressRequest:
		s.watches.requestProgress()
		return nil, nil
	case *drain:
		return s.watches.drain(r.Revision), nil
	}
	panic(fmt.Sprintf("%T", request))
}

// grant revokes a lease at once if the server chose its id: the two ids differ, and only such
// leases are short enough to expire.
func (s *server) grant(r *pb.LeaseGrantRequest) (message, error) {
	answer, err := s.lease.LeaseGrant(context.Background(), r)
	if err == nil && r.ID == 0 && answer.ID > 0 {
		_, err = s.lease.LeaseRevoke(context.Background(), &pb.LeaseRevokeRequest{ID: answer.ID})
		if describe(err) == noLease && answer.TTL < longTTL {
			err = nil
		}
		answer.ID = 1
	}
	return answer, err
}
