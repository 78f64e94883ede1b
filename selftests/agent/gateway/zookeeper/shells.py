#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""ZooKeeper's own tools against two gateways on the fake kernel: zkCli.sh, zkServer.sh, cli_mt.

usage: shells.py [WORD...]     only tests with all of these in their names
"""
import contextlib
import logging
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import pexpect
from kazoo.client import KazooClient

sys.path.append(str(Path(__file__).resolve().parents[3] / "lib"))
import selftest
from servers import PATIENCE, SMALL_JVM, Gateways
import pki
from kdc import REALM, Kdc

BIN = "/usr/share/zookeeper/bin"
# Debian's zookeeper.jar names only some of the parts of Netty that TLS needs.
NETTY = "-cp", ":".join(f"/usr/share/java/{name}.jar" for name in (
    "zookeeper", "netty-codec", "netty-resolver", "netty-transport-native-unix-common"))


def java(*flags):
    return dict(os.environ, TERM="dumb", JMXDISABLE="true",
                CLIENT_JVMFLAGS=" ".join((*SMALL_JVM, *flags)))


class Shell(pexpect.spawn):
    def __init__(self, program, *arguments, env=None):
        super().__init__(program, list(arguments), PATIENCE, env=env, encoding="utf-8", echo=False,
                         dimensions=(24, 1000))
        self.delaybeforesend, self.delayafterclose = None, 0.01
        cleanup.callback(self.close)


class ZkCli(Shell):
    def __init__(self, hosts, *flags):
        super().__init__(f"{BIN}/zkCli.sh", "-server", hosts, env=java(*flags))
        self.expect("state:SyncConnected")
        self.heard = ""
        self.run("")

    def run(self, command, *patterns):
        """COMMAND must print a line for each of PATTERNS, and no error if there are none."""
        self.send(f"{command}\nprintwatches\n")
        self.expect_exact("printwatches is on")
        self.heard += self.before
        # Without prompts, echoes and events, which come at any time.
        text = re.sub(r"\[zk: .*?\] |printwatches|WATCHER::|WatchedEvent .*|\bzxid: .*", "",
                      self.before)
        lines = [line for line in map(str.strip, text.splitlines()) if line not in ("", command)]
        for pattern in patterns:
            assert any(re.fullmatch(pattern, line) for line in lines), (command, pattern, lines)
        assert patterns or not command or not lines, (command, lines)
        return lines

    def event(self, text):
        if text not in self.heard:
            self.expect_exact(text)
        self.heard = self.heard.partition(text)[2]


class CliMt(Shell):
    def __init__(self, hosts):
        super().__init__("/usr/lib/zookeeper/bin/cli_mt", "-h", hosts)
        self.expect(r"Got a new session id: 0x(\w+)\s")
        self.session = self.match[1]

    def run(self, command, *patterns, error=0):
        self.sendline(command)
        self.expect(r"rc = (-?\d+)\s")
        assert int(self.match[1]) == error, (command, self.match[0])
        for pattern in patterns:
            self.expect(pattern)


def gone(path):
    selftest.until(lambda: not other.exists(path), PATIENCE)


def zkcli_creates_and_reads_nodes():
    cli.run("create /a one", "Created /a")
    cli.run("create -s /a/s", "Created /a/s0000000000")
    cli.run("create -s -e /a/e", "Created /a/e0000000001")
    cli.run("create /a", "Node already exists: /a")
    cli.run("create /a/e0000000001/x", "Ephemerals cannot have children.*")
    assert cli.run("ls -R /a", "/a") == ["/a", "/a/e0000000001", "/a/s0000000000"]
    cli.run("set -v 0 /a two")
    cli.run("set -v 0 /a three", "version No is not valid.*")
    cli.run("get -s /a", "two", "cversion = 2", "dataVersion = 1", "aclVersion = 0",
            "ephemeralOwner = 0x0", "dataLength = 3", "numChildren = 2")
    cli.run("get /a/s0000000000", "null")
    cli.run("create /a/s0000000000/deep", "Created .*")
    cli.run("getAllChildrenNumber /a", "3")
    cli.run("getEphemerals /a", r"\[/a/e0000000001\]")
    cli.run("sync /a", "Sync is OK")
    cli.run("delete /a", "Node not empty: /a")
    cli.run("ls /zookeeper", r"\[config, quota\]")


def zkcli_creates_container_and_ttl_nodes():
    cli.run("create -c /box", "Created /box")
    cli.run("create /box/item", "Created /box/item")
    cli.run("create -t 3600000 /slow", "Created /slow")
    cli.run("create -t 100 /brief", "Created /brief")
    other.sync("/")
    gone("/brief")
    cli.run("delete /box/item")
    gone("/box")
    assert other.exists("/slow")


def zkcli_logs_in_and_sets_acls():
    cli.run("create /secret x", "Created /secret")
    cli.run("setAcl /secret auth::cdrwa", "Acl is not valid.*")
    cli.run("addauth digest ann:password")
    cli.run("whoami", "ip: 127.0.0.1", "digest: ann")
    cli.run("setAcl /secret auth::cdrwa")
    cli.run("getAcl /secret", r"'digest,'ann:\S{27}=", ": cdrwa")
    cli.run("get /secret", "x")
    cli.run("setAcl /secret ip:127.0.0.0/8:r,digest:bob:none:w")
    cli.run("get /secret", "x")
    cli.run("set /secret y", "Insufficient permission.*")


def zkcli_watches():
    cli.run("create /w", "Created /w")
    cli.run("addWatch -m PERSISTENT_RECURSIVE /w")
    other.create("/w/x/y", makepath=True)
    other.set("/w/x/y", b"new")
    other.delete("/w/x/y")
    for kind in "Created", "DataChanged", "Deleted":
        cli.event(f"type:Node{kind} path:/w/x/y")
    cli.run("removewatches /w -a")
    cli.event("WatchRemoved path:/w")
    cli.run("removewatches /w -a", ".*No such watcher.*")
    cli.run("ls -w /w", r"\[x\]")
    other.delete("/w/x")
    cli.event("type:NodeChildrenChanged path:/w")


def zkcli_deletes_2500_nodes():
    other.create("/many")
    for result in [other.create_async(f"/many/{i}" if i < 50 else f"/many/{i % 50}/{i}")
                   for i in range(2500)]:
        result.get()
    cli.run("sync /", "Sync is OK")
    cli.run("getAllChildrenNumber /many", "2500")
    cli.run("deleteall /many")
    cli.run("ls /many", "Node does not exist: /many")


def zkcli_is_refused_quotas_and_reconfig():
    cli.run("create /q", "Created /q")
    cli.run("setquota -n 5 /q", ".*Unimplemented.*")
    cli.run("reconfig -remove 3", ".*Unimplemented.*")
    cli.run("ls /zookeeper/quota", r"\[\]")


def zkcli_uses_tls_and_an_x509_acl():
    pki.write("ann.both", pki.read("ann.key", "ann.pem"))
    ann = ZkCli(f"127.0.0.1:{gateways[0].spare_port}", *NETTY, *(f"-Dzookeeper.{flag}" for flag in (
        "client.secure=true", "clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty",
        "ssl.keyStore.location=ann.both", "ssl.keyStore.type=PEM",
        "ssl.trustStore.location=ca.pem", "ssl.trustStore.type=PEM")))
    ann.run("whoami", "x509: CN=ann")
    ann.run("create /ann mine x509:CN=ann:cdrwa", "Created /ann")
    ann.run("create /bob his x509:CN=bob:cdrwa", "Created /bob")
    ann.run("get /ann", "mine")
    ann.run("get /bob", "Insufficient permission.*")
    cli.run("sync /", "Sync is OK")
    cli.run("get /ann", "Insufficient permission.*")


def sasl_shell(module, options):
    pki.write("jaas.conf", f"Client {{ {module} required {options}; }};")
    # Newer clients refuse DIGEST-MD5 in FIPS mode, which is their default.
    return ZkCli(gateways[0].address, "-Djava.security.auth.login.config=jaas.conf",
                 "-Djava.security.krb5.conf=krb5.conf", "-Dzookeeper.fips-mode=false",
                 "-Dzookeeper.server.principal=zookeeper/localhost")


def zkcli_logs_in_with_digest_md5():
    ann = sasl_shell("org.apache.zookeeper.server.auth.DigestLoginModule",
                     'username="ann" password="her password"')
    ann.run("whoami", "sasl: ann")
    ann.run("create /digest mine sasl:ann:cdrwa", "Created /digest")
    ann.run("get /digest", "mine")
    cli.run("sync /", "Sync is OK")
    cli.run("get /digest", "Insufficient permission.*")


def zkcli_logs_in_with_kerberos():
    bob = sasl_shell("com.sun.security.auth.module.Krb5LoginModule",
                     'useKeyTab=true keyTab="client.keytab" principal="bob"')
    bob.run("create /kerberos mine auth::cdrwa", "Created /kerberos")
    bob.run("getAcl /kerberos", f"'sasl,'bob@{REALM}")
    bob.run("get /kerberos", "mine")
    cli.run("sync /", "Sync is OK")
    cli.run("get /kerberos", "Insufficient permission.*")


def zkserver_shows_the_status():
    pki.write("zoo.cfg", f"dataDir={os.getcwd()}\nclientPortAddress=127.0.0.1\n"
              f"clientPort={gateways[0].port}\n")
    status = subprocess.run([f"{BIN}/zkServer.sh", "status", "./zoo.cfg"], env=java(), text=True,
                            capture_output=True)
    assert not status.returncode and re.search("^Mode: (leader|follower)$", status.stdout,
                                               re.MULTILINE), status


def the_c_client_reads_writes_and_watches():
    c = CliMt(gateways.hosts)
    c.run("create /c", "name = /c")
    c.run("create /c", error=-110)
    c.run("create2 +es /c/e", "name = /c/e0000000000", f"ephemeralOwner = {c.session}")
    c.run("set /c hello", "version=1")
    c.run("sync /c")
    c.run("get /c", "value_len = 5", "hello")
    other.set("/c", b"changed")
    c.expect("CHANGED_EVENT .* for path /c")
    c.run("ls2 /c", "e0000000000")
    other.create("/c/more")
    c.expect("CHILD_EVENT .* for path /c")
    c.run("delete /c", error=-111)
    c.run("delete /c/more")
    c.sendline("quit")
    c.expect(pexpect.EOF)
    other.sync("/")
    assert other.get_children("/c") == []


def the_c_client_pipelines_large_requests():
    c = CliMt(gateways.hosts)
    c.run("create /od")
    c.sendline("od")
    c.expect_exact("Recvd 200 responses for 200 requests sent")
    assert c.before.count("Data completion /od rc = 0") == 200, c.before
    other.sync("/")
    data, stat = other.get("/od")
    assert (data, stat.version) == (b"\xff" * 65535, 201)


def both_keep_their_sessions_and_watches_when_a_gateway_dies():
    # cli_mt takes the first address. zkCli.sh chooses at random, so the gateways die in turn.
    c = CliMt(gateways.hosts)
    c.run("create +e /from-c")
    c.run("get /from-c", "ephemeralOwner")
    cli.run("create -e /from-java", "Created /from-java")
    cli.run("get -w /from-java", "null")
    cli.run("addWatch -m PERSISTENT /from-c")
    for gateway in gateways:
        gateway.kill()
        gateway.start()
    cli.event("state:Disconnected")
    cli.event("state:SyncConnected")
    for path in "/from-java", "/from-c":
        other.retry(other.set, path, b"moved")
        cli.event(f"type:NodeDataChanged path:{path}")
    c.expect("CHANGED_EVENT .* for path /from-c")
    c.run("get /from-c", "moved", f"ephemeralOwner = {c.session}")
    cli.run("getEphemerals /from", r"\[/from-java\]")


TESTS = (zkcli_creates_and_reads_nodes, zkcli_creates_container_and_ttl_nodes,
         zkcli_logs_in_and_sets_acls, zkcli_watches, zkcli_deletes_2500_nodes,
         zkcli_is_refused_quotas_and_reconfig, zkcli_uses_tls_and_an_x509_acl,
         zkcli_logs_in_with_digest_md5, zkcli_logs_in_with_kerberos,
         zkserver_shows_the_status, the_c_client_reads_writes_and_watches,
         the_c_client_pipelines_large_requests,
         both_keep_their_sessions_and_watches_when_a_gateway_dies)
tests = [test for test in TESTS if all(word in test.__name__ for word in sys.argv[1:])]
logging.disable(logging.WARNING)
with contextlib.ExitStack() as cleanup:
    work = cleanup.enter_context(tempfile.TemporaryDirectory())
    os.chdir(work)
    pki.issue("ca", "authority")
    pki.issue("server", "server", "ca")
    pki.issue("ann", "client", "ca")
    cleanup.enter_context(Kdc(server=["zookeeper/localhost"], client=["bob"]))
    pki.write("users", "ann:her password\n")
    os.chmod("users", 0o600)
    gateways = cleanup.enter_context(Gateways(
        2, "Listen = 127.0.0.1:{port}", "Listen = https://127.0.0.1:{spare_port}",
        f"Certificate = {work}/server.pem", f"PrivateKey = {work}/server.key",
        f"ClientCA = {work}/ca.pem", "ReapInterval = 100ms",
        f"SASLUserFile = {work}/users", f"KerberosKeytab = {work}/server.keytab"))
    other = KazooClient(gateways.hosts, 40, command_retry={"max_tries": -1, "deadline": PATIENCE})
    other.start(PATIENCE)
    cleanup.callback(other.stop)
    cli = ZkCli(gateways.hosts)
    selftest.run_tests(tests)
