# SPDX-License-Identifier: GPL-2.0
"""A client of the API server. Each thread keeps one connection."""
import concurrent.futures
import http.client
import json
import select
import ssl
import threading
import time

import local

ADDRESS = "10.77.0.1"  # that of host 1, so that its certificate for etcd names it
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
own = threading.local()


class Refused(AssertionError):
    def __init__(self, status, message):
        super().__init__(f"{status} {message}")
        self.status = status


def connect():
    return http.client.HTTPSConnection(ADDRESS, 6443, context=TLS, timeout=local.PATIENCE)


def send(link, method, path, body=None):
    end = time.monotonic() + local.PATIENCE
    while True:
        link.request(method, path, body and json.dumps(body).encode(),
                     {"Content-Type": "application/json"})
        answer = link.getresponse()
        if answer.status != 429 or time.monotonic() > end:
            break
        # A cache is still being filled. Kubernetes's own clients wait, too.
        answer.read()
        time.sleep(int(answer.getheader("Retry-After", "1")))
    if answer.status >= 300:
        raise Refused(answer.status, f"{method} {path}: {answer.read()[-400:]}")
    return answer


def text(path, method="GET", body=None):
    link = getattr(own, "link", None)
    # An idle connection is readable only if the server has closed it.
    if not link or link.sock and select.select([link.sock], [], [], 0)[0]:
        link = own.link = connect()
    try:
        return send(link, method, path, body).read().decode()
    except (OSError, http.client.HTTPException):
        own.link = None
        raise


def get(path):
    return json.loads(text(path))


def create(path, name, **fields):
    return json.loads(text(path, "POST", {"metadata": {"name": name}, **fields}))


def update(path, item):
    return json.loads(text(f"{path}/{item['metadata']['name']}", "PUT", item))


def status(function, *arguments):
    try:
        function(*arguments)
    except Refused as refused:
        return refused.status
    return 200


def watch(path, query):
    """Start a watch. Return an iterator over the type and the object of each event."""
    def events():
        try:
            for line in answer:
                event = json.loads(line)
                assert event["type"] != "ERROR", event
                yield event["type"], event["object"]
            raise AssertionError(f"the API server has ended the watch of {path}")
        finally:
            link.close()

    link = connect()
    answer = send(link, "GET", f"{path}?watch=1&{query}")
    return events()


def revision(item):
    return int(item["metadata"]["resourceVersion"])


def revisions(items):
    return {item["metadata"]["name"]: revision(item) for item in items}


def namespace(name):
    """Create one, and return the path of its core resources."""
    create("/api/v1/namespaces", name)
    return f"/api/v1/namespaces/{name}"


def counter(name, *labels):
    return sum(float(line.split()[-1]) for line in text("/metrics").splitlines()
               if line.startswith(name + "{") and all(label in line for label in labels))


def each(function, items, threads=48):
    pool = concurrent.futures.ThreadPoolExecutor(threads)
    try:
        return list(pool.map(function, items))
    finally:
        pool.shutdown(cancel_futures=True)


class Repeat:
    """Within a "with", threads call FUNCTION again and again. Their errors count."""

    def __init__(self, function, threads=1):
        self.done = False
        self.pool = concurrent.futures.ThreadPoolExecutor(threads)
        self.futures = [self.pool.submit(self.loop, function) for _ in range(threads)]

    def loop(self, function):
        while not self.done:
            function()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.done = True
        self.pool.shutdown()
        for future in self.futures:
            future.result()
