#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
"""What users of python3-etcd3 do, with an etcd at a port of localhost."""
import os
import sys
import threading

import etcd3

client = etcd3.client(host="localhost", port=int(sys.argv[1]), timeout=30)

# Keys
client.put("key", "value")
assert client.get("key")[0] == b"value"
assert client.get("nothing") == (None, None)
for i in range(5):
    client.put(f"dir/{i}", str(i))
assert [v for v, _ in client.get_prefix("dir/")] == [b"0", b"1", b"2", b"3", b"4"]
assert [m.key for _, m in client.get_range("dir/1", "dir/3")] == [b"dir/1", b"dir/2"]
down = client.get_prefix("dir/", sort_order="descend", sort_target="key")
assert [v for v, _ in down] == [b"4", b"3", b"2", b"1", b"0"]
assert client.delete("key") and not client.delete("key")
assert client.delete_prefix("dir/").deleted == 5

# Transactions
t = client.transactions
assert client.put_if_not_exists("once", "1")
assert not client.put_if_not_exists("once", "2")
assert client.replace("once", "1", "3") and not client.replace("once", "1", "4")
done, answers = client.transaction(
    compare=[t.value("once") == "3", t.version("once") > 0],
    success=[t.put("once", "5"), t.get("once")],
    failure=[t.delete("once")],
)
assert done and answers[1][0][0] == b"5"

# Watches: of what was, and of what comes
first = client.get("once")[1].mod_revision
events, cancel = client.watch_prefix("seen/", start_revision=first)
writer = threading.Thread(
    target=lambda: [client.put(f"seen/{i}", str(i)) for i in range(50)]
)
writer.start()
assert [next(events).value for _ in range(50)] == [str(i).encode() for i in range(50)]
writer.join()
cancel()

# Leases
lease = client.lease(60)
client.put("mortal", "x", lease=lease)
assert lease.keys == [b"mortal"] and 0 < lease.remaining_ttl <= 60
list(client.refresh_lease(lease.id))
lease.revoke()
assert client.get("mortal") == (None, None)

# Locks. Debian's tenacity is too new for this library to wait for one.
for _ in range(2):
    with client.lock("mutex", ttl=30) as lock:
        assert lock.is_acquired()
    assert not lock.is_acquired()

assert len(list(client.members)) == 3
assert client.status().version
print("fine", flush=True)
os._exit(0)  # see ../grpcio.py
