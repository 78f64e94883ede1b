// SPDX-License-Identifier: GPL-2.0

// Send the same random requests to etcd and to paxos-etcd, and compare the answers.
//
// Both must start empty. Requests depend only on the seed and on etcd's answers, so etcd runs
// ahead in one goroutine while another replays its requests on the gateways.
package main

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"time"
)

const patience = 2 * time.Minute // for one answer

var start = time.Now()

var (
	etcdAddress = flag.String("etcd", "", "etcd's `address`")
	gateways    = flag.String("gateways", "", "the gateways' `addresses`, with commas")
	seed        = flag.Int64("seed", 1, "selects the requests")
	requests    = flag.Int("requests", 10000, "how many to send, at least")
	keepGoing   = flag.Bool("keep-going", false, "show each kind of mismatch once, and go on")
)

// An exchange is a request and etcd's answer, both with etcd's revisions.
type exchange struct {
	member  int // which gateway or watch stream
	request message
	answer  message
	err     error
	known   *difference // if set, etcd was not asked
}

func fail(format string, arguments ...any) {
	fmt.Printf("seed %d: %s\n", *seed, fmt.Sprintf(format, arguments...))
	os.Exit(1)
}

func must(err error) {
	if err != nil {
		fail("%v", err)
	}
}

func main() {
	flag.Parse()
	if *etcdAddress == "" || *gateways == "" || flag.NArg() > 0 {
		flag.Usage()
		os.Exit(64)
	}
	runtime.GOMAXPROCS(1) // handing goroutines to another thread costs more than they do
	debug.SetGCPercent(400)
	addresses := strings.Split(*gateways, ",")
	check := newChecker(addresses)
	exchanges := make(chan exchange, 2*roundLength)
	go newGenerator(*etcdAddress, len(addresses), exchanges).run()

	for x := range exchanges {
		check.replay(x)
	}
	missing := reportOutcomes()
	if len(check.mismatches) > 0 {
		fail("mismatches: %v", check.mismatches)
	}
	if len(missing) > 0 {
		fail("these outcomes never occurred: %s", strings.Join(missing, "; "))
	}
	fmt.Printf("seed %d: %d requests matched in %.0f s\n", *seed, check.count,
		time.Since(start).Seconds())
}
