# SPDX-License-Identifier: GPL-2.0
"""Tests of lists and their revisions."""
import itertools

import api
import local

TEMPLATE = {"spec": {"containers": [{"name": "c", "image": "none"}]}}
MANY = "/api/v1/namespaces/many/configmaps"


def plain(path):
    answer = api.get(path)
    return api.revision(answer), api.revisions(answer["items"])


def streamed(path):
    items = []
    for kind, item in api.watch(path, "sendInitialEvents=true&allowWatchBookmarks=true"
                                "&resourceVersionMatch=NotOlderThan"):
        if kind == "BOOKMARK":
            assert item["metadata"]["annotations"] == {"k8s.io/initial-events-end": "true"}
            return api.revision(item), api.revisions(items)
        assert kind == "ADDED", kind
        items.append(item)


def paged(path, limit=3, between=lambda: None):
    pages = [api.get(f"{path}?limit={limit}")]
    while token := pages[-1]["metadata"].get("continue"):
        between()
        pages.append(api.get(f"{path}?limit={limit}&continue={token}"))
    items = [item for page in pages for item in page["items"]]
    assert len(items) == len(api.revisions(items)), "an item is on two pages"
    assert len({api.revision(page) for page in pages}) == 1
    assert pages[0]["metadata"]["remainingItemCount"] == len(items) - limit
    return api.revision(pages[0]), api.revisions(items)


def ten_thousand_objects_are_listed_whole_in_pages_and_streamed():
    api.namespace("many")
    created = api.revisions(api.each(
        lambda i: api.create(MANY, f"m{i}", data={"a": f"{i:200}"}), range(10_000)))
    assert len(set(created.values())) == 10_000
    assert plain(MANY)[1] == created
    assert paged(MANY, 500)[1] == created
    assert streamed(MANY)[1] == created


def pages_from_the_store_ignore_later_changes():
    path = api.namespace("pages") + "/podtemplates"
    created = api.revisions(api.each(
        lambda i: api.create(path, f"p{i:03}", template=TEMPLATE), range(200)))
    last = itertools.count(199, -1)

    def change():
        name = f"p{next(last)}"
        api.text(f"{path}/{name}", "DELETE")
        api.create(path, f"{name}-new", template=TEMPLATE)

    assert paged(path, 20, change)[1] == created


def consistent_lists_come_from_the_cache():
    """The cache of an idle resource learns only from progress reports that it is current."""
    def served():
        return api.counter("apiserver_watch_cache_consistent_read_total",
                           '"resourcequotas"', 'fallback="false"', 'success="true"')

    path = api.namespace("progress") + "/configmaps"
    before = served()
    for i in range(20):
        written = api.revision(api.create(path, f"c{i}"))
        assert plain("/api/v1/resourcequotas")[0] >= written
    # A list that waits for 3 s goes to the store. Periodic reports alone would serve half.
    assert served() - before >= 15, served() - before


def lists_under_writes_are_current_and_never_go_backwards():
    base = api.namespace("busy")
    for path, fields in (f"{base}/configmaps", {}), (f"{base}/podtemplates", {"template": TEMPLATE}):
        acknowledged = api.revisions(api.create(path, f"b{i}", **fields) for i in range(4))
        idle, serial = list(acknowledged), itertools.count()

        def write():
            name = idle.pop(0)
            item = {"metadata": {"name": name, "labels": {"n": str(next(serial))}}, **fields}
            acknowledged[name] = api.revision(api.update(path, item))
            idle.append(name)

        def read(how):
            last = 0
            for _ in range(40):
                before = dict(acknowledged)
                revision, items = how(path)
                seen = f"{how.__name__} {path} at {revision} after {last}: {items}, {before}"
                assert revision >= last, seen
                assert all(before[name] <= items[name] <= revision for name in before), seen
                last = revision

        with api.Repeat(write, 3):
            api.each(read, (plain, paged, streamed))
        assert next(serial) > 3


def the_compactor_discards_history():
    path = api.namespace("compactor") + "/podtemplates"
    old = api.create(path, "c", template=TEMPLATE)
    new = api.update(path, {**old, "template": {**TEMPLATE, "metadata": {"name": "new"}}})
    exact = f"{path}?resourceVersionMatch=Exact&resourceVersion={api.revision(old)}"
    assert api.get(exact)["items"][0]["template"] == old["template"]
    local.until(lambda: api.status(api.get, exact) == 410)
    assert api.get(f"{path}/c") == new
