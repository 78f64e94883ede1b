# SPDX-License-Identifier: GPL-2.0
"""Random requests. Most are valid, and those of one burst meet at a few paths."""
import raw
from call import TTL, Call
from raw import Acl, Op
from tree import BUILT_IN, Tree, child_of, parent_of

NODES = 60
SUPER = "super:secret"
LOGINS = ("ann:one", "ann:two", "bob:three", "cy:with:colon", "dee", "zoë:pässword", ":", "")
# Names that are prefixes of each other, and that sort on both sides of "/".
NAMES = ("a", "b", "c", "ab", "a-", "a0", "a.b", "...", " ", "é", "節点", "zookeeper", "n" * 100)
BAD_NAMES = ("", ".", "..", "a/", "/a", "a\0b", "\0", "a\1", "\x1f", "\x7f", "\x9f", "\ue000",
             "\ufff0", "\U0001f600", "\udcff", "\udcc0\udc80")
BAD_PATHS = ("", None, "a", "a/b", "//", " /")
IDS = (*(("digest", raw.digest(login)) for login in LOGINS[:6]), *[("world", "anyone")] * 3,
       ("auth", ""), ("auth", ""), ("auth", "ignored"), ("digest", "ann:x"),
       *(("ip", address) for address in (
           "127.0.0.1", "127.0.0.2", "127.0.0.0/8", "127.0.0.3/31", "127.0.0.1/32", "0.0.0.0/0",
           "192.0.2.1")),
       ("x509", "CN=ann"), ("x509", "CN=bob,O=Example"))
ODD_IDS = (("world", "nobody"), ("world", ""), ("world", None), ("auth", None), ("super", ""),
           ("nothing", "x"), ("", ""), (None, "x"), ("WORLD", "anyone"), ("sasl", "ann"),
           *(("digest", name) for name in ("ann", "ann:", ":x", "a:b:c", "a:b:", ":", "", None)),
           *(("ip", address) for address in (
               "", "127.0.0", "127.0.0.256", "127.0.0.1/33", "127.0.0.1/", "127.0.0.1/-1", "host",
               "127.0.0.1/8/8", "127.0.0.01", None)),
           ("x509", "ann"), ("x509", ""))
HOUR = 3600 * 1000
MAX_TTL = (1 << 40) - 1


class Generator:
    def __init__(self, random):
        self.random, self.choice = random, random.choice
        self.noise = random.randbytes(1 << 20)
        self.makers, self.weights = zip(
            (self.create, 18), (self.delete, 12), (self.set_data, 10), (self.set_acl, 4),
            (self.multi, 7), (self.read, 30), (self.inspect, 8), (self.multi_read, 2),
            (self.add_watch, 2), (self.drop_watch, 3), (self.other, 2))

    def chance(self, probability):
        return self.random.random() < probability

    def begin(self, tree, session):
        self.tree, self.session = Tree(tree), session
        self.paths = list(tree)
        self.recent = [self.choice(self.paths) for _ in range(3)]

    def burst(self):
        makers = self.random.choices(self.makers, self.weights,
                                     k=self.choice((1, 2, 5, 10, 20, 40, 40, 150)))
        return [self.expect(make()) for make in makers]

    def expect(self, call):
        """Let later requests build on CALL."""
        if path := self.tree.apply(call, self.session):
            self.recent[self.random.randrange(3)] = path
        return call

    # Arguments

    def node(self):
        """A path that probably exists."""
        path = self.choice(self.recent if self.chance(0.6) else self.paths)
        return path if path in self.tree else parent_of(path)

    def new_path(self):
        parent = self.node()
        if parent.count("/") > 3 or self.chance(0.3):
            parent = parent_of(parent)
        return child_of(parent, self.choice(NAMES))

    def odd_path(self):
        if self.chance(0.5):
            return child_of(self.node(), self.choice(BAD_NAMES))
        if self.chance(0.1):
            return child_of(self.node(), "long" * 500)
        return self.choice((*BAD_PATHS, *BUILT_IN, child_of(self.new_path(), "orphan")))

    def path(self, new=0.1):
        if self.chance(0.02):
            return self.odd_path()
        return self.new_path() if self.chance(new) else self.node()

    def data(self):
        if self.chance(0.2):
            return self.choice((None, b""))
        size = self.random.randrange(40)
        if self.chance(0.004):
            size = self.choice((4000, 24000, 32700, 32700, 32768, 32768, 70000, 1000000))
        start = self.random.randrange(len(self.noise) - size)
        return self.noise[start:start + size]

    def version(self, path, field="version"):
        right = getattr(self.tree.get(path), field, 0)
        if self.chance(0.07):
            return self.choice((right + 1, right - 1, 0, -2, 2**31 - 1, -2**31))
        return self.choice((-1, right))

    def acl(self, plain):
        if self.chance(plain):
            return raw.OPEN
        if self.chance(0.02):
            return self.choice(((), None))
        entries = [Acl(self.choice((raw.ALL, self.random.randrange(32))), *self.choice(IDS))
                   for _ in range(self.choice((1, 2, 2, 3, 6)))]
        if self.chance(0.15):
            entries.append(self.choice(entries))
        if self.chance(0.03):
            entries.append(Acl(self.choice((-1, 32, 1 << 20)), *self.choice(IDS)))
        if self.chance(0.1):
            entries.append(Acl(raw.ALL, *self.choice(ODD_IDS)))
        self.random.shuffle(entries)
        return entries

    # Requests

    def create(self):
        if len(self.tree) > NODES and self.chance(0.7):
            return self.delete()
        flags = self.choice((0, 0, 0, 0, 1, 1, 2, 2, 3, 4, 5, 6))
        path, ttl = self.path(new=0.95), None
        if flags in TTL:
            op, ttl = Op.CREATE_TTL, self.choice((HOUR, MAX_TTL))
            if self.chance(0.1):
                ttl = self.choice((0, -1, MAX_TTL + 1, -2**63))
        elif flags == raw.CONTAINER:
            op = Op.CREATE_CONTAINER
        else:
            op = self.choice((Op.CREATE, Op.CREATE2))
        if self.chance(0.03):
            flags = self.choice((*range(8), -1, 256))
        if flags == raw.SEQUENTIAL and self.chance(0.1):
            path = child_of(self.node(), self.choice(("", ".", "..")))
        elif self.chance(0.01):
            # Take the name that the next sequential node would get.
            parent = self.node()
            count = getattr(self.tree.get(parent), "creates", 0)
            path = child_of(parent, f"a{count + 1:010}")
        return Call(raw.create, path=path, data=self.data(), flags=flags, acl=self.acl(0.8),
                    ttl=ttl, op=op)

    def delete(self):
        path = self.path()
        for _ in range(3):
            if path in BUILT_IN or getattr(self.tree.get(path), "children", 0):
                path = self.path()
        return Call(raw.delete, path=path, version=self.version(path))

    def set_data(self):
        path = self.path()
        return Call(raw.set_data, path=path, data=self.data(), version=self.version(path))

    def set_acl(self):
        path = self.path()
        return Call(raw.set_acl, path=path, acl=self.acl(0.9 if path == "/" else 0.4),
                    version=self.version(path, "aversion"))

    def check(self):
        path = self.path()
        return Call(raw.check, path=path, version=self.version(path))

    def multi(self):
        if self.chance(0.004):
            return self.large_multi()
        if self.chance(0.1):
            return self.reborn_multi()
        makers = (self.create, self.create, self.delete, self.set_data, self.check)
        return Call(raw.multi, *(self.expect(self.choice(makers)())
                                 for _ in range(self.choice((0, 1, 2, 2, 2, 3, 3, 4, 8)))))

    def reborn_multi(self):
        """One node is created, changed and deleted, again and again and with different ACLs."""
        path, steps = self.new_path(), []
        for _ in range(self.random.randrange(2, 7)):
            if path not in self.tree:
                acl = (Acl(self.choice((raw.ALL, raw.ALL - raw.READ)), "world", "anyone"),)
                more = [Call(raw.create, path=path, flags=0, acl=acl)]
            else:
                more = self.choice((
                    [Call(raw.delete, path=path)], [Call(raw.set_data, path=path, data=b"")],
                    [Call(raw.create, path=f"{path}/x", flags=0), Call(raw.delete, path=f"{path}/x")]))
            steps += map(self.expect, more)
        return Call(raw.multi, *steps)

    def large_multi(self):
        """Hundreds of steps on nodes of its own, so that only the last one may fail."""
        top = child_of(self.node(), "large")
        paths = [f"{top}/{i}" for i in range(self.choice((1, 10, 100)))]
        steps = [Call(raw.create, path=path, flags=0) for path in (top, *paths)]
        steps += [Call(raw.set_data, path=paths[i % len(paths)], data=b"%d" % i,
                       version=i // len(paths)) for i in range(self.random.randrange(200, 500))]
        steps += [Call(raw.delete, path=path) for path in paths[2:]]
        return Call(raw.multi, *steps, self.check())

    def read(self):
        encode = self.choice((raw.exists, raw.get_data, raw.get_children, raw.get_children2))
        return Call(encode, path=self.path(0.3 if encode is raw.exists else 0.1),
                    watch=self.chance(0.4))

    def inspect(self):
        if self.chance(0.2):
            path = self.node()
            return Call(raw.get_ephemerals, prefix=self.choice(
                ("/", "", None, "a", path, path[:-1], path + "/", parent_of(path))))
        return Call(self.choice((raw.get_acl, raw.get_acl, raw.get_all_children_number)),
                    path=self.path())

    def multi_read(self):
        return Call(raw.multi_read, *(
            Call(self.choice((raw.get_data, raw.get_children)), path=self.path(),
                 watch=self.chance(0.1)) for _ in range(self.choice((0, 1, 2, 3, 10)))))

    def add_watch(self):
        return Call(raw.add_watch, path=self.path(0.2),
                    recursive=self.choice((2, -1) if self.chance(0.02) else (0, 1)))

    def drop_watch(self):
        kinds = (0, 6) if self.chance(0.02) else (1, 2, 3, 3)
        return Call(self.choice((raw.check_watches, raw.remove_watches)), path=self.path(),
                    kind=self.choice(kinds))

    def other(self):
        if self.chance(0.3):
            return Call(raw.sync, path=self.choice((self.new_path(), *BAD_PATHS)))
        if self.chance(0.2):
            return self.check()
        return Call(self.choice((raw.ping, raw.who_am_i)))

    def login(self):
        if self.chance(0.1):
            return Call(raw.auth, scheme="ip", credentials=b"192.0.2.1")
        return Call(raw.auth, scheme="digest",
                    credentials=SUPER if self.chance(0.1) else self.choice(LOGINS))

    def bad_login(self):
        return Call(raw.auth, scheme=self.choice(("nothing", "world", "auth", "x509", "super", "")),
                    credentials="ann:one")

    def watches(self):
        """The arguments of setWatches, or of setWatches2."""
        kinds = ("data", "exist", "child", "persistent", "recursive")[:self.choice((3, 5))]
        return {kind: [self.new_path() if self.chance(0.25) else self.node()
                       for _ in range(self.random.randrange(5))] for kind in kinds}
