// SPDX-License-Identifier: GPL-2.0

// Package testserver replaces Kubernetes's package of that name. Each test gets a new
// fake kernel and a paxos-etcd on it, from the directory $PAXOS_BUILD.
package testserver

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.uber.org/zap"
)

// Config has what the tests set in the configuration of etcd's embedded server.
type Config struct {
	ExperimentalWatchProgressNotifyInterval time.Duration
}

func NewTestConfig(t testing.TB) *Config {
	return &Config{}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// start runs a program until the test ends, and waits for its first line.
func start(t testing.TB, command *exec.Cmd) {
	output, err := command.StdoutPipe()
	must(t, err)
	command.Stderr = command.Stdout
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(t, command.Start())
	t.Cleanup(func() {
		command.Process.Kill()
		command.Wait()
	})
	line, err := bufio.NewReader(output).ReadString('\n')
	must(t, err)
	t.Log(line)
}

func RunEtcd(t testing.TB, config *Config) *kubernetes.Client {
	build := os.Getenv("PAXOS_BUILD")
	// The path of t.TempDir() may be too long for a socket.
	dir, err := os.MkdirTemp("", "")
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })

	// Some tests count events, so the default is etcd's.
	interval := 10 * time.Minute
	if config != nil && config.ExperimentalWatchProgressNotifyInterval != 0 {
		interval = config.ExperimentalWatchProgressNotifyInterval
	}
	settings := fmt.Sprintf("Listen = %s/etcd.sock\nProgressInterval = %dms\n", dir,
		interval.Milliseconds())
	must(t, os.WriteFile(dir+"/etcd.conf", []byte(settings), 0600))

	start(t, exec.Command(build+"/fake/paxos-fake", dir))
	gateway := exec.Command(build+"/paxos-etcd", dir+"/etcd.conf")
	gateway.Env = []string{"LD_PRELOAD=" + build + "/fake/preload.so", "PAXOS_FAKE=" + dir + "/1"}
	start(t, gateway)

	client, err := kubernetes.New(clientv3.Config{
		Endpoints: []string{"unix://" + dir + "/etcd.sock"},
		Logger:    zap.NewNop(),
	})
	must(t, err)
	t.Cleanup(func() { client.Close() })

	// The gateway writes its own URL first. Then the store is at revision 1, like a new etcd.
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for {
		answer, err := client.KV.Get(ctx, "none")
		must(t, err)
		if answer.Header.Revision > 0 {
			return client
		}
	}
}
