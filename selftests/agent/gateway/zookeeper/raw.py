# SPDX-License-Identifier: GPL-2.0
"""A blocking client of ZooKeeper's wire protocol (3.8) that does only what it is told.

    with Connection(port) as zk:
        zk.ok(create("/a", b"x"))                   # "/a"; asserts that there is no error
        zk.call(delete("/b")).err                   # Error.NO_NODE
        zk.send(get_data("/a", watch=True), set_data("/a", b"y"))
        zk.receive(), zk.receive(), zk.receive()    # Reply, Event, Reply

It sends no pings, never reconnects and checks no argument. None is sent as a null string,
buffer or vector. A string may be given as bytes. An answer with bytes missing or left over
raises Malformed.
"""
import base64
import collections
import enum
import hashlib
import select
import socket
import ssl
import struct


class Op(enum.IntEnum):
    ERROR = -1
    CLOSE_SESSION = -11
    CREATE = 1
    DELETE = 2
    EXISTS = 3
    GET_DATA = 4
    SET_DATA = 5
    GET_ACL = 6
    SET_ACL = 7
    GET_CHILDREN = 8
    SYNC = 9
    PING = 11
    GET_CHILDREN2 = 12
    CHECK = 13
    MULTI = 14
    CREATE2 = 15
    RECONFIG = 16
    CHECK_WATCHES = 17
    REMOVE_WATCHES = 18
    CREATE_CONTAINER = 19
    CREATE_TTL = 21
    MULTI_READ = 22
    AUTH = 100
    SET_WATCHES = 101
    SASL = 102
    GET_EPHEMERALS = 103
    GET_ALL_CHILDREN_NUMBER = 104
    SET_WATCHES2 = 105
    ADD_WATCH = 106
    WHO_AM_I = 107


class Error(enum.IntEnum):
    OK = 0
    SYSTEM_ERROR = -1
    RUNTIME_INCONSISTENCY = -2
    DATA_INCONSISTENCY = -3
    CONNECTION_LOSS = -4
    MARSHALLING_ERROR = -5
    UNIMPLEMENTED = -6
    OPERATION_TIMEOUT = -7
    BAD_ARGUMENTS = -8
    UNKNOWN_SESSION = -12
    NEW_CONFIG_NO_QUORUM = -13
    RECONFIG_IN_PROGRESS = -14
    API_ERROR = -100
    NO_NODE = -101
    NO_AUTH = -102
    BAD_VERSION = -103
    NO_CHILDREN_FOR_EPHEMERALS = -108
    NODE_EXISTS = -110
    NOT_EMPTY = -111
    SESSION_EXPIRED = -112
    INVALID_CALLBACK = -113
    INVALID_ACL = -114
    AUTH_FAILED = -115
    SESSION_MOVED = -118
    NOT_READ_ONLY = -119
    EPHEMERAL_ON_LOCAL_SESSION = -120
    NO_WATCHER = -121
    REQUEST_TIMEOUT = -122
    RECONFIG_DISABLED = -123
    SESSION_CLOSED_REQUIRE_SASL_AUTH = -124
    QUOTA_EXCEEDED = -125
    THROTTLED = -127


class Change(enum.IntEnum):
    NONE = -1
    CREATED = 1
    DELETED = 2
    DATA = 3
    CHILDREN = 4
    DATA_WATCH_REMOVED = 5
    CHILD_WATCH_REMOVED = 6
    PERSISTENT_WATCH_REMOVED = 7


# The flags of create.
PERSISTENT, EPHEMERAL, SEQUENTIAL, EPHEMERAL_SEQUENTIAL, CONTAINER, TTL, TTL_SEQUENTIAL = range(7)
READ, WRITE, CREATE, DELETE, ADMIN, ALL = 1, 2, 4, 8, 16, 31
# The kinds of check_watches and remove_watches.
CHILD_WATCHES, DATA_WATCHES, ANY_WATCHES, PERSISTENT_WATCHES, RECURSIVE_WATCHES = range(1, 6)
EVENT_XID = -1
FIXED_XIDS = {Op.PING: -2, Op.AUTH: -4, Op.SET_WATCHES: -8, Op.SET_WATCHES2: -8}

Acl = collections.namedtuple("Acl", "perms scheme id")
Stat = collections.namedtuple("Stat", "czxid mzxid ctime mtime version cversion aversion "
                                      "ephemeral_owner data_length num_children pzxid")
Request = collections.namedtuple("Request", "op body")
Reply = collections.namedtuple("Reply", "xid zxid err value op")
Event = collections.namedtuple("Event", "type path state zxid")
# One result of a multi. If the multi failed, op is Op.ERROR in all of them.
Step = collections.namedtuple("Step", "op err value")

OPEN = (Acl(ALL, "world", "anyone"),)
INT, LONG = struct.Struct(">i"), struct.Struct(">q")
STAT, REPLY, STEP = struct.Struct(">qqqqiiiqiiq"), struct.Struct(">iqi"), struct.Struct(">i?i")


class Closed(ConnectionError):
    """The server closed the connection."""


class Malformed(Exception):
    """The server broke the protocol."""


def digest(login):
    """The id that an ACL of the scheme digest needs for "user:password"."""
    hashed = base64.b64encode(hashlib.sha1(login.encode()).digest()).decode()
    return f"{login.partition(':')[0]}:{hashed}"


# Encoding

def buffer(value):
    if value is None:
        return INT.pack(-1)
    if isinstance(value, str):
        value = value.encode(errors="surrogateescape")
    return INT.pack(len(value)) + value


def vector(items, encode=buffer):
    if items is None:
        return INT.pack(-1)
    return INT.pack(len(items)) + b"".join(map(encode, items))


def acls(entries):
    return vector(entries, lambda acl: INT.pack(acl[0]) + buffer(acl[1]) + buffer(acl[2]))


def frame(xid, request):
    return struct.pack(">iii", 8 + len(request.body), xid, request.op) + request.body


def greeting(timeout=30000, session=0, password=bytes(16), zxid=0, read_only=False):
    """The first frame. With read_only=None it lacks that field, as from old clients."""
    return buffer(struct.pack(">iqiq", 0, zxid, timeout, session) + buffer(password) +
                  (b"" if read_only is None else bytes([read_only])))


def create(path, data=b"", flags=PERSISTENT, acl=OPEN, ttl=None, op=None):
    """Without OP, use the operation that the Java client uses for FLAGS and TTL (in ms)."""
    if op is None:
        op = (Op.CREATE_TTL if ttl is not None else
              Op.CREATE_CONTAINER if flags == CONTAINER else Op.CREATE)
    return Request(op, buffer(path) + buffer(data) + acls(acl) + INT.pack(flags) +
                   (b"" if ttl is None else LONG.pack(ttl)))


def create2(path, data=b"", flags=PERSISTENT, acl=OPEN):
    return create(path, data, flags, acl, op=Op.CREATE2)


def delete(path, version=-1):
    return Request(Op.DELETE, buffer(path) + INT.pack(version))


def set_data(path, data, version=-1):
    return Request(Op.SET_DATA, buffer(path) + buffer(data) + INT.pack(version))


def set_acl(path, acl, version=-1):
    return Request(Op.SET_ACL, buffer(path) + acls(acl) + INT.pack(version))


def check(path, version=-1):
    return Request(Op.CHECK, buffer(path) + INT.pack(version))


def multi(*requests, op=Op.MULTI):
    return Request(op, b"".join(STEP.pack(step.op, False, -1) + step.body for step in requests) +
                   STEP.pack(-1, True, -1))


def multi_read(*requests):
    return multi(*requests, op=Op.MULTI_READ)


def exists(path, watch=False):
    return Request(Op.EXISTS, buffer(path) + bytes([watch]))


def get_data(path, watch=False):
    return Request(Op.GET_DATA, buffer(path) + bytes([watch]))


def get_children(path, watch=False):
    return Request(Op.GET_CHILDREN, buffer(path) + bytes([watch]))


def get_children2(path, watch=False):
    return Request(Op.GET_CHILDREN2, buffer(path) + bytes([watch]))


def get_acl(path):
    return Request(Op.GET_ACL, buffer(path))


def get_ephemerals(prefix="/"):
    return Request(Op.GET_EPHEMERALS, buffer(prefix))


def get_all_children_number(path):
    return Request(Op.GET_ALL_CHILDREN_NUMBER, buffer(path))


def sync(path="/"):
    return Request(Op.SYNC, buffer(path))


def add_watch(path, recursive=False):
    return Request(Op.ADD_WATCH, buffer(path) + INT.pack(recursive))


def check_watches(path, kind=ANY_WATCHES):
    return Request(Op.CHECK_WATCHES, buffer(path) + INT.pack(kind))


def remove_watches(path, kind=ANY_WATCHES):
    return Request(Op.REMOVE_WATCHES, buffer(path) + INT.pack(kind))


def set_watches(zxid, data=(), exist=(), child=()):
    return Request(Op.SET_WATCHES, LONG.pack(zxid) + vector(data) + vector(exist) + vector(child))


def set_watches2(zxid, data=(), exist=(), child=(), persistent=(), recursive=()):
    return Request(Op.SET_WATCHES2, set_watches(zxid, data, exist, child).body +
                   vector(persistent) + vector(recursive))


def auth(scheme, credentials):
    return Request(Op.AUTH, INT.pack(0) + buffer(scheme) + buffer(credentials))


def sasl(token=b""):
    return Request(Op.SASL, buffer(token))


def reconfig(joining=None, leaving=None, members=None, version=-1):
    return Request(Op.RECONFIG,
                   buffer(joining) + buffer(leaving) + buffer(members) + LONG.pack(version))


def who_am_i():
    return Request(Op.WHO_AM_I, b"")


def ping():
    return Request(Op.PING, b"")


def close_session():
    return Request(Op.CLOSE_SESSION, b"")


# Decoding

def named(kind, number):
    """The member of KIND, or the bare number if there is none."""
    try:
        return kind(number)
    except ValueError:
        return number


class Reader:
    def __init__(self, data):
        self.data, self.at = data, 0

    def take(self, size):
        if not 0 <= size <= len(self.data) - self.at:
            raise Malformed(f"no {size} bytes at {self.at} of {self.data[:200]!r}")
        self.at += size
        return self.data[self.at - size:self.at]

    def unpack(self, layout):
        return layout.unpack(self.take(layout.size))

    def end(self):
        if self.at != len(self.data):
            raise Malformed(f"bytes left at {self.at} of {self.data[:200]!r}")

    def int(self):
        return self.unpack(INT)[0]

    def buffer(self):
        size = self.int()
        return None if size == -1 else self.take(size)

    def string(self):
        value = self.buffer()
        return None if value is None else value.decode(errors="surrogateescape")

    def vector(self, item):
        count = self.int()
        return None if count == -1 else [item() for _ in range(count)]

    def strings(self):
        return self.vector(self.string)

    def stat(self):
        return Stat._make(self.unpack(STAT))

    def acls(self):
        return self.vector(lambda: Acl(self.int(), self.string(), self.string()))

    def steps(self):
        results = []
        while True:
            op, done, err = self.unpack(STEP)
            if done:
                return results
            value = VALUES.get(op, nothing)(self)
            results.append(Step(named(Op, op), named(Error, err), value))


def nothing(reader):
    return None


# Reply.value for each operation. It is None for the others, and after an error.
VALUES = {
    Op.ERROR: lambda r: named(Error, r.int()),
    Op.CREATE: Reader.string,
    Op.CREATE2: lambda r: (r.string(), r.stat()),
    Op.CREATE_CONTAINER: lambda r: (r.string(), r.stat()),
    Op.CREATE_TTL: lambda r: (r.string(), r.stat()),
    Op.EXISTS: Reader.stat,
    Op.GET_DATA: lambda r: (r.buffer(), r.stat()),
    Op.SET_DATA: Reader.stat,
    Op.GET_ACL: lambda r: (r.acls(), r.stat()),
    Op.SET_ACL: Reader.stat,
    Op.GET_CHILDREN: Reader.strings,
    Op.GET_CHILDREN2: lambda r: (r.strings(), r.stat()),
    Op.SYNC: Reader.string,
    Op.MULTI: Reader.steps,
    Op.MULTI_READ: Reader.steps,
    Op.RECONFIG: lambda r: (r.buffer(), r.stat()),
    Op.SASL: Reader.buffer,
    Op.GET_EPHEMERALS: Reader.strings,
    Op.GET_ALL_CHILDREN_NUMBER: Reader.int,
    Op.ADD_WATCH: Reader.int,
    Op.WHO_AM_I: lambda r: r.vector(lambda: (r.string(), r.string())),
}


class Connection:
    """A connection with a new session, or with SESSION if its PASSWORD is given.

    After the handshake, self.timeout is the time-out granted, in ms: 0 if the session has
    expired. With greet=False there is no handshake until greet() is called. TLS is an
    ssl.SSLContext. PATIENCE is how many seconds any call waits before it raises TimeoutError.
    """

    def __init__(self, port, host="127.0.0.1", *, tls=None, patience=60, source=None, greet=True,
                 **handshake):
        self.socket = socket.create_connection((host, port), patience, source and (source, 0))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.patience = patience
        self.input = bytearray()
        self.waiting = collections.deque()  # (xid, op) of the requests without an answer
        self.events = []                    # those that reply() and call() have passed
        self.xid = self.zxid = 0            # the last one sent; the highest one seen
        self.session = self.password = self.timeout = self.read_only = None
        try:
            if tls:
                self.socket = tls.wrap_socket(self.socket, server_hostname=host)
            if greet:
                self.greet(**handshake)
        except BaseException:
            self.drop()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *exception):
        self.drop()

    def drop(self):
        """Close the socket. The session lives on."""
        self.socket.close()

    def close(self):
        """End the session and close the socket."""
        self.ok(close_session())
        self.drop()

    def greet(self, **handshake):
        self.write(greeting(**handshake))
        reader = Reader(self.read_frame())
        _, self.timeout, self.session = reader.unpack(struct.Struct(">iiq"))
        self.password = reader.buffer()
        if reader.at < len(reader.data):
            self.read_only = reader.take(1) != b"\0"
        reader.end()
        self.zxid = handshake.get("zxid", 0)

    def resume(self, port, host="127.0.0.1", **options):
        """Another connection for this session. This one is left as it is."""
        return Connection(port, host, **{
            "session": self.session, "password": self.password, "timeout": self.timeout,
            "zxid": self.zxid, "patience": self.patience, **options})

    def fill(self):
        try:
            data = self.socket.recv(1 << 16)
        except (ConnectionResetError, ssl.SSLEOFError):
            data = b""
        if not data:
            raise Closed
        self.input += data

    def write(self, data):
        """Send DATA. While the server takes no more, keep what it sends for receive()."""
        left = memoryview(data)
        self.socket.settimeout(0)
        try:
            while left:
                try:
                    left = left[self.socket.send(left):]
                except (BlockingIOError, ssl.SSLWantWriteError, ssl.SSLWantReadError):
                    self.make_room()
        except (BrokenPipeError, ConnectionResetError, ssl.SSLEOFError):
            raise Closed from None
        finally:
            self.socket.settimeout(self.patience)

    def make_room(self):
        poll = select.poll()
        poll.register(self.socket, select.POLLIN | select.POLLOUT)
        ready = poll.poll(self.patience * 1000)
        if not ready:
            raise TimeoutError
        if ready[0][1] & select.POLLIN:
            try:
                self.fill()
            except ssl.SSLWantReadError:
                pass

    def read_frame(self):
        while len(self.input) < 4:
            self.fill()
        end = 4 + INT.unpack_from(self.input)[0]
        if end < 4:
            raise Malformed(f"a frame of {end - 4} bytes")
        while len(self.input) < end:
            self.fill()
        body = bytes(self.input[4:end])
        del self.input[:end]
        return body

    def encode(self, *requests):
        """The frames for REQUESTS, which then await their answers."""
        frames = []
        for request in requests:
            xid = FIXED_XIDS.get(request.op)
            if xid is None:
                xid = self.xid = self.xid + 1
            self.waiting.append((xid, request.op))
            frames.append(frame(xid, request))
        return b"".join(frames)

    def send(self, *requests):
        self.write(self.encode(*requests))

    def answered(self, xid):
        """Only pings and auth may be answered out of turn."""
        for place, (expected, op) in enumerate(self.waiting):
            if expected == xid:
                del self.waiting[place]
                return op
            if xid > 0 and op not in (Op.PING, Op.AUTH):
                break
        raise Malformed(f"an answer to {xid}, but next are {list(self.waiting)[:5]}")

    def receive(self):
        """The next frame: a Reply or an Event."""
        reader = Reader(self.read_frame())
        xid, zxid, err = reader.unpack(REPLY)
        if xid == EVENT_XID:
            change, state = named(Change, reader.int()), reader.int()
            result = Event(change, reader.string(), state, zxid)
        else:
            op = self.answered(xid)
            value = None if err else VALUES.get(op, nothing)(reader)
            result = Reply(xid, zxid, named(Error, err), value, op)
            self.zxid = max(self.zxid, zxid)
        reader.end()
        return result

    def reply(self):
        """The next Reply. Events before it are added to self.events."""
        while isinstance(result := self.receive(), Event):
            self.events.append(result)
        return result

    def event(self):
        """The next Event, from self.events or from the server."""
        result = self.events.pop(0) if self.events else self.receive()
        assert isinstance(result, Event), result
        return result

    def pipeline(self, requests):
        """Send all of REQUESTS at once, and return their replies."""
        requests = list(requests)
        self.send(*requests)
        return [self.reply() for _ in requests]

    def call(self, request):
        self.send(request)
        return self.reply()

    def ok(self, request):
        """The value of a call that must succeed."""
        reply = self.call(request)
        assert reply.err == Error.OK, reply
        return reply.value


def four_letters(port, word, host="127.0.0.1", **options):
    """The answer to ruok, srvr and the like."""
    with Connection(port, host, greet=False, **options) as connection:
        connection.write(word.encode())
        try:
            while True:
                connection.fill()
        except Closed:
            return connection.input.decode()
