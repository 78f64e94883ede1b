# SPDX-License-Identifier: GPL-2.0
"""The program with TLS, and clients that use OpenSSL. Prints TAP.

usage: tls.py PROGRAM
"""
import base64
import contextlib
import http.client
import json
import os
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import traceback
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "lib"))
import selftest
from pki import issue, openssl, read, revocations, write
from ports import free_port

PROGRAM = os.path.abspath(sys.argv[1])
HERE = os.path.dirname(os.path.abspath(__file__))
PATIENCE = 60
FILES = {"Certificate": "server.pem", "PrivateKey": "server.key", "ClientCA": "ca.pem"}
PAST = "-startdate 20200101000000Z -enddate 20200102000000Z"


def until(condition):
    selftest.until(condition, PATIENCE)


def configure(files, more=""):
    write("etcd.conf", more + "".join(f"{key} = {os.path.abspath(name)}\n"
                                      for key, name in files.items() if name))


def logged(text, times=1):
    until(lambda: read("log").count(text) >= times)


@contextlib.contextmanager
def running(*command, **options):
    with open("log", "w") as log:
        process = subprocess.Popen([*command, PROGRAM, "etcd.conf"], stderr=log, **options)
    try:
        until(lambda: "serving" in read("log") or process.poll() is not None)
        yield process
    finally:
        process.terminate()
        status = process.wait(PATIENCE)
    assert status == 0, status


@contextlib.contextmanager
def server(more="", **files):
    global port, monitor
    port, monitor = free_port(), free_port()
    configure(FILES | files,
              f"Listen = https://127.0.0.1:{port}\nMetricsListen = 127.0.0.1:{monitor}\n{more}")
    with running() as process:
        yield process


def context(name="alice", version=None):
    result = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    result.load_verify_locations("ca.pem")
    if name:
        result.load_cert_chain(f"{name}.pem", f"{name}.key")
    if version:
        result.minimum_version = result.maximum_version = version
    return result


def connect(name="alice", version=None):
    return http.client.HTTPSConnection("127.0.0.1", port, timeout=PATIENCE,
                                       context=context(name, version))


def raw(settings):
    return settings.wrap_socket(socket.create_connection(("127.0.0.1", port), PATIENCE),
                                server_hostname="127.0.0.1", suppress_ragged_eofs=False)


def put(client, value=b"v"):
    client.request("POST", "/v3/kv/put",
                   json.dumps({"key": "aw==", "value": base64.b64encode(value).decode()}))
    answer = client.getresponse()
    assert answer.status == 200 and answer.read()


def watch(name):
    client = connect(name)
    client.request("POST", "/v3/watch", '{"create_request":{"key":"aw=="}}')
    stream = client.getresponse()
    assert b"created" in stream.readline()
    return stream


def refused(client, why):
    times = read("log").count(why)
    try:
        put(client)
    except OSError:
        return logged(why, times + 1)
    raise AssertionError(f"accepted in spite of: {why}")


def served_name():
    with raw(context()) as client:
        return client.getpeercert()["subject"][0][0][1]


def plain(method, path, at=None):
    client = http.client.HTTPConnection("127.0.0.1", at or monitor, timeout=PATIENCE)
    client.request(method, path)
    answer = client.getresponse()
    return answer.status, answer.read().decode()


def metric(name):
    return next(int(line.split()[1]) for line in plain("GET", "/metrics")[1].splitlines()
                if line.startswith(f"paxos_etcd_tls_{name} "))


def check(more="", **files):
    configure(FILES | files, more)
    done = subprocess.run([PROGRAM, "--check", "etcd.conf"], capture_output=True, text=True)
    return done.returncode, done.stderr


def test_formats_of_files():
    issue("rsa", "server", "ca", key="-algorithm RSA")
    issue("ed", "server", "ca", key="-algorithm ED25519")
    openssl("rsa -traditional -in rsa.key -out pkcs1.key")
    openssl("ec -in server.key -out sec1.key")
    write("both.pem", read("pkcs1.key", "rsa.pem"))
    write("windows.pem", "\ufeff" + read("server.pem").replace("\n", "\r\n").rstrip())
    for pair in (("rsa.pem", "rsa.key"), ("both.pem", None), ("ed.pem", "ed.key"),
                 ("windows.pem", "sec1.key")):
        with server(Certificate=pair[0], PrivateKey=pair[1]):
            put(connect(version=ssl.TLSVersion.TLSv1_2))
            put(connect(version=ssl.TLSVersion.TLSv1_3))


def test_certificates_without_digital_signature():
    issue("encipher", "kubernetes", "ca", key="-algorithm RSA")
    issue("alien", "kubernetes", "other")
    with server(Certificate="encipher.pem", PrivateKey="encipher.key"):
        for version in ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3:
            put(connect("encipher", version))
            refused(connect("alien", version), "not issued by a CA")
    assert check(Certificate="encipher.pem", PrivateKey="encipher.key") == (0, "")


def test_check_and_reload_need_a_handshake():
    only_ecdsa = "CipherPriority = NORMAL:-SIGN-ALL:+SIGN-ECDSA-SECP256R1-SHA256\n"
    issue("unfit", "server", "ca", key="-algorithm ED25519")
    write("pair.pem", read("server.pem", "server.key"))
    with server(only_ecdsa, Certificate="pair.pem", PrivateKey=None) as process:
        write("pair.pem", read("unfit.pem", "unfit.key"))
        process.send_signal(signal.SIGHUP)
        logged("a test handshake failed")
        assert served_name() == "server" and metric("reload_failed") == 1
    status, words = check(only_ecdsa, Certificate="pair.pem", PrivateKey=None)
    assert status == 1 and "CipherPriority that allows" in words, words


def test_check_names_the_mistake():
    openssl("pkey -in server.key -aes128 -passout pass:secret -out locked.key")
    openssl("ec -in server.key -aes128 -passout pass:secret -out locked-sec1.key")
    openssl("x509 -in server.pem -outform DER -out server.der")
    write("cut.pem", read("ca.pem", "other.pem")[:-100])
    write("foreign.crl", revocations("other"))
    write("empty", "")
    write("bad.pem", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n")
    write("bad.crl", read("bad.pem").replace("CERTIFICATE", "X509 CRL"))
    assert check() == (0, "")
    for files, why in (
            ({"PrivateKey": "alice.key"}, "does not match"),
            ({"PrivateKey": "locked.key"}, "is encrypted"),
            ({"PrivateKey": "locked-sec1.key"}, "is encrypted"),
            ({"PrivateKey": None}, "set PrivateKey"),
            ({"PrivateKey": "absent"}, "No such file"),
            ({"Certificate": "server.der"}, "convert it to PEM"),
            ({"Certificate": "server.key"}, "no PEM block 'CERTIFICATE'"),
            ({"Certificate": "old.pem", "PrivateKey": "old.key"}, "expired on 2020-01-02"),
            ({"ClientCA": "cut.pem"}, "incomplete"),
            ({"ClientCA": "empty"}, "is empty"),
            ({"ClientCA": "."}, "not a regular file"),
            ({"Certificate": "bad.pem"}, "cannot parse a certificate"),
            ({"RevocationList": "bad.crl"}, "cannot parse the list"),
            ({"RevocationList": "ca.pem"}, "no PEM block 'X509 CRL'"),
            ({"RevocationList": "absent"}, "No such file"),
            ({"RevocationList": "foreign.crl"}, "'CN=other', is not in ClientCA")):
        status, words = check(**files)
        assert status == 1 and why in words, (files, words)
    assert subprocess.run([PROGRAM, "etcd.conf"], capture_output=True,
                          timeout=PATIENCE).returncode == 3


def test_bad_clients_are_refused_and_counted():
    issue("stranger", "client", "other")
    issue("late", "client", "ca", dates=PAST)
    write("list.pem", revocations("ca", "bob"))
    openssl("crl -in list.pem -outform DER -out list.der")
    with server(RevocationList="list.der"):
        socket.create_connection(("127.0.0.1", port)).close()
        assert plain("GET", "/version", port)[0] == 400
        logged("sent plain text")
        for name, why in ((None, "sent no certificate"), ("stranger", "not issued by a CA"),
                          ("late", "has expired"), ("server", "lacks clientAuth"),
                          ("bob", "is in RevocationList")):
            refused(connect(name), why)
        refused(connect(None, ssl.TLSVersion.TLSv1_2), "sent no certificate")
        refused(connect("bob", ssl.TLSVersion.TLSv1_2), "is in RevocationList")
        refused(http.client.HTTPSConnection("127.0.0.1", port), "trust this server")
        put(connect())
        for _ in range(20):
            plain("GET", "/version", port)
        assert metric("handshake_failures_total") == 29
        logged("further failures are not logged")
    assert read("log").count("TLS handshake") == 10


def test_intermediate_cas():
    issue("middle", "authority", "ca")
    for name, kind in (("deep", "server"), ("carol", "client")):
        issue(name, kind, "middle")
        write(f"{name}.pem", read(f"{name}.pem", "middle.pem"))
    write("list.pem", revocations("ca"))
    with server(Certificate="deep.pem", PrivateKey="deep.key",
                RevocationList="list.pem") as process:
        put(connect("carol"))
        write("list.pem", revocations("ca", "middle"))
        process.send_signal(signal.SIGHUP)
        logged("reloaded")
        refused(connect("carol"), "is in RevocationList")


def test_a_ca_that_is_only_for_servers():
    issue("servers", "server_authority")
    issue("grace", "client", "servers")
    with server(ClientCA="servers.pem"):
        refused(connect("grace"), "CA whose extended key usage lacks clientAuth")


def test_revoked_cas_that_are_in_client_ca():
    """No client sends the certificate of its CA."""
    for name, kind, ca in (("upper", "authority", "ca"), ("lower", "authority", "upper"),
                           ("sibling", "authority", "ca"), ("dave", "client", "upper"),
                           ("erin", "client", "lower"), ("frank", "client", "sibling")):
        issue(name, kind, ca)
    everyone = read("lower.pem", "upper.pem", "sibling.pem", "ca.pem")
    for afterwards, why in ((everyone, "RevocationList"),
                            (read("sibling.pem", "ca.pem"), "not issued by a CA")):
        write("cas.pem", everyone)
        write("list.pem", revocations("ca"))
        with server(ClientCA="cas.pem", RevocationList="list.pem"):
            dave, erin, frank = watch("dave"), watch("erin"), watch("frank")
            write("list.pem", revocations("ca", "upper"))
            write("cas.pem", afterwards)
            logged("reloaded")
            put(connect("frank"))
            assert b"events" in frank.readline()
            assert not dave.readline() and not erin.readline()
            refused(connect("dave"), why)
            refused(connect("erin"), why)


def test_large_messages_and_a_slow_reader():
    value = os.urandom(1500000)
    ask = b'POST /v3/kv/range HTTP/1.1\r\nContent-Length: 14\r\n%s\r\n{"key":"aw=="}'
    with server():
        put(connect(), value)
        with raw(context()) as slow:
            slow.sendall(ask % b"" * 7 + ask % b"Connection: close\r\n")
            until(lambda: 'KV/Range",code="OK"} 0' not in plain("GET", "/metrics")[1])
            # This raises an error unless close_notify ends the data.
            assert slow.makefile("rb").read().count(base64.b64encode(value)) == 8


def test_grpc_and_alpn():
    with server():
        for offer, choice in ((["h2", "http/1.1"], "http/1.1"), (["grpc-exp", "h2"], "h2")):
            settings = context()
            settings.set_alpn_protocols(offer)
            with raw(settings) as client:
                assert client.selected_alpn_protocol() == choice
        python = "/usr/bin/python3"
        if subprocess.run([python, "-c", "import grpc"], capture_output=True).returncode:
            return "python3-grpcio is not installed"
        subprocess.run([python, f"{HERE}/grpcio.py", f"127.0.0.1:{port}", "ca.pem", "alice.key",
                        "alice.pem"], check=True)


def test_reload_under_open_watches():
    issue("renewed", "server", "ca", dates="-days 9")
    shutil.copy("server.key", "live.key")
    os.symlink("server.pem", "live.pem")
    write("list.pem", revocations("ca"))
    with server(Certificate="live.pem", PrivateKey="live.key",
                RevocationList="list.pem") as process:
        alice, bob = watch("alice"), watch("bob")
        expiry = metric("certificate_expiry_timestamp_seconds")
        os.symlink("renewed.pem", "next.pem")
        os.rename("next.pem", "live.pem")
        logged("does not match")
        assert served_name() == "server" and metric("reload_failed") == 1
        shutil.copy("renewed.key", "live.key")
        logged("reloaded")
        assert served_name() == "renewed" and metric("reload_failed") == 0
        assert metric("certificate_expiry_timestamp_seconds") >= expiry + 7 * 86400
        process.send_signal(signal.SIGHUP)
        logged("reloaded", 2)
        put(connect())
        assert b"events" in alice.readline() and b"events" in bob.readline()

        write("list.pem", revocations("ca", "bob"))
        logged("its certificate 'bob' was revoked")
        put(connect())
        assert b"events" in alice.readline() and not bob.readline()


def test_expired_server_certificate():
    write("pair.pem", read("old.pem", "old.key"))
    with server(Certificate="pair.pem", PrivateKey=None) as process:
        logged("clients will reject this server")
        for name, words in (("server", "reloaded"), ("old", "keeping the previous")):
            write("pair.pem", read(f"{name}.pem", f"{name}.key"))
            process.send_signal(signal.SIGHUP)
            logged(words)
            assert served_name() == "server"


def test_metrics_listener_serves_no_keys():
    with server():
        assert plain("GET", "/version")[0] == 200
        assert plain("POST", "/v3/kv/range")[0] == plain("POST", "/version")[0] == 404
        with socket.create_connection(("127.0.0.1", monitor), PATIENCE) as client:
            client.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
            assert client.recv(99).startswith(b"HTTP/1.1 400")


def test_cipher_priority():
    with server("CipherPriority = NORMAL:-VERS-TLS1.3:-CIPHER-ALL:+AES-128-GCM\n"):
        with raw(context()) as client:
            assert client.cipher()[0] == "ECDHE-ECDSA-AES128-GCM-SHA256"
        refused(connect(version=ssl.TLSVersion.TLSv1_3), "TLS handshake")


def test_socket_activation():
    global port
    with socket.socket() as given:
        # A wildcard address that other hosts still cannot reach.
        given.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"lo")
        given.bind(("0.0.0.0", 0))
        given.listen()
        port = given.getsockname()[1]
        script = 'LISTEN_PID=$$ LISTEN_FDS=1 LISTEN_FDNAMES=%s exec "$0" "$@" 3<&0'
        configure(FILES | {"ClientCA": None})
        done = subprocess.run(["sh", "-c", script % "etcd", PROGRAM, "etcd.conf"], stdin=given,
                              capture_output=True, timeout=PATIENCE)
        assert done.returncode == 3 and b"without TLS" in done.stderr
        with running("sh", "-c", script % "https", stdin=given):
            put(connect(None))
            logged("has TLS but no ClientCA")


def main():
    issue("ca", "authority")
    issue("other", "authority")
    issue("server", "server", "ca")
    issue("old", "server", "ca", dates=PAST)
    issue("alice", "client", "ca")
    issue("bob", "client", "ca")
    tests = [(name, test) for name, test in globals().items() if name.startswith("test_")]
    for name, test in tests:
        write("log", "")
        try:
            skip = test()
            selftest.report(True, name + (f" # SKIP {skip}" if skip else ""))
        except Exception:
            selftest.comment(read("log") + traceback.format_exc())
            selftest.report(False, name)
    selftest.finish()


with tempfile.TemporaryDirectory(prefix="paxos-tls.") as work:
    os.chdir(work)
    main()
