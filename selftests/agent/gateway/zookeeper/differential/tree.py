# SPDX-License-Identifier: GPL-2.0
"""An outline of the tree, so that most random requests succeed. It judges no answer."""
import collections

from call import CREATES, EPHEMERAL, SEQUENTIAL
from raw import Op

Node = collections.namedtuple("Node", "version aversion creates children owner",
                              defaults=(0, 0, 0, 0, None))
BUILT_IN = ("/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota")


def parent_of(path):
    return path.rpartition("/")[0] or "/"


def child_of(path, name):
    return f"{path.rstrip('/')}/{name}"


class Tree(dict):
    """Nodes by path."""

    @classmethod
    def new(cls):
        return cls.fromkeys(BUILT_IN, Node())

    def apply(self, call, session):
        """Do what CALL probably does, ignoring ACLs. Returns the path that it changed."""
        path = call.path
        if not path:
            return None
        if call.op in CREATES:
            return self.create(path, call, session)
        node = self.get(path)
        if not node:
            return None
        if call.op == Op.SET_ACL and call.version in (-1, node.aversion):
            self[path] = node._replace(aversion=node.aversion + 1)
        elif call.op == Op.SET_DATA and call.version in (-1, node.version):
            self[path] = node._replace(version=node.version + 1)
        elif (call.op == Op.DELETE and call.version in (-1, node.version) and not node.children
              and path not in BUILT_IN):
            self.remove(path)
        return path

    def create(self, path, call, session):
        above = parent_of(path)
        parent = self.get(above)
        if not parent or parent.owner:
            return None
        if call.flags in SEQUENTIAL:
            path += f"{parent.creates:010}"
        if path not in self:
            self[above] = parent._replace(creates=parent.creates + 1, children=parent.children + 1)
            owned = call.flags in EPHEMERAL and call.op != Op.CREATE_CONTAINER
            self[path] = Node(owner=session if owned else None)
        return path

    def remove(self, path):
        del self[path]
        above = parent_of(path)
        if parent := self.get(above):
            self[above] = parent._replace(children=parent.children - 1)

    def close(self, session):
        for path in [path for path, node in self.items() if node.owner == session]:
            self.remove(path)
