# SPDX-License-Identifier: GPL-2.0
"""Debian's clients, unmodified. Each knows all three hosts."""
import ctypes
import pathlib
import re
import subprocess

import cluster
import local
import servers

# A client leaves a silent host after two thirds of this, and has the rest to find another.
TIMEOUT_MS = 18000
JARS = ("zookeeper", "curator-client", "curator-framework", "curator-recipes", "guava",
        "slf4j-simple")


class Program:
    def __init__(self, name, command, **options):
        self.name = name
        local.start(name, command, stdin=subprocess.PIPE, **options)

    def said(self, pattern):
        return re.findall(pattern, local.log(self.name), re.M)

    def kill(self):
        local.stop(self.name)


class ZkCli(Program):
    def __init__(self):
        super().__init__("zkcli", ["/usr/share/zookeeper/bin/zkCli.sh", "-server",
                                   cluster.ADDRESSES, "-timeout", str(TIMEOUT_MS)],
                         env={**local.environment, "CLIENT_JVMFLAGS": " ".join(servers.SMALL_JVM)})

    def type(self, *lines):
        keyboard = local.daemons[self.name].stdin
        keyboard.write("".join(f"{line}\n" for line in lines).encode())
        keyboard.flush()

    def is_connected(self):
        return self.said(r"state:(\w+) type:None")[-1:] == ["SyncConnected"]

    def quit(self):
        self.type("quit")
        local.daemons.pop(self.name).wait(local.PATIENCE)


class Contender(Program):
    """Contender.java."""

    def __init__(self, name, rivals):
        classpath = ":".join(f"/usr/share/java/{jar}.jar" for jar in JARS)
        source = pathlib.Path(__file__).with_name("Contender.java")
        super().__init__(name, ["java", *servers.SMALL_JVM, "-cp", classpath,
                                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", source,
                                cluster.ADDRESSES, str(TIMEOUT_MS), name, str(rivals)])

    def holds(self):
        """What it has won and lost, by recipe."""
        return sorted(self.said(r"^(?:wins|loses) .*"))


class CClient:
    """libzookeeper_mt. EVENTS has the type and the path of each watch that fired."""

    CONNECTED, SESSION_EVENT = 3, -1
    WATCHER = ctypes.CFUNCTYPE(None, ctypes.c_void_p, ctypes.c_int, ctypes.c_int,
                               ctypes.c_char_p, ctypes.c_void_p)

    def __init__(self):
        self.events, self.connections = [], 0
        self.library = library = ctypes.CDLL("libzookeeper_mt.so.2")
        self.watcher = self.WATCHER(self.notice)
        library.zoo_set_debug_level(0)
        library.zookeeper_init.restype = ctypes.c_void_p
        library.zoo_client_id.restype = ctypes.POINTER(ctypes.c_int64)
        self.handle = ctypes.c_void_p(library.zookeeper_init(
            cluster.ADDRESSES.encode(), self.watcher, TIMEOUT_MS, None, None, 0))
        assert self.handle

    def notice(self, handle, kind, state, path, context):
        if kind != self.SESSION_EVENT:
            self.events.append((kind, path.decode()))
        elif state == self.CONNECTED:
            self.connections += 1

    def call(self, function, path, *arguments):
        return getattr(self.library, function)(self.handle, path.encode(), *arguments)

    def create(self, path, flags):
        acl = ctypes.byref(ctypes.c_int.in_dll(self.library, "ZOO_OPEN_ACL_UNSAFE"))
        return self.call("zoo_create", path, b"", 0, acl, flags, None, 0)

    def watch_children(self, path):
        names = ctypes.create_string_buffer(16)  # struct String_vector
        return self.call("zoo_get_children", path, 1, names)

    def session(self):
        return self.library.zoo_client_id(self.handle)[0]

    def close(self):
        self.library.zookeeper_close(self.handle)
