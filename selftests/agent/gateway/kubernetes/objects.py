# SPDX-License-Identifier: GPL-2.0
"""Tests of what users keep in Kubernetes."""
import base64
import json
import os
import random

import api
import control_plane
import local

CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
draw = random.Random(os.environ.get("PAXOS_SEED") or 1)


def noise(size):
    return base64.b64encode(draw.randbytes(size)).decode()


def kubeadm_accepts_the_version():
    # This machine is no node, so other checks fail. Each becomes a warning.
    said = control_plane.kubeadm("preflight --dry-run --ignore-preflight-errors=all -v=1")
    assert "validating the external etcd version" in said, said
    assert "ExternalEtcd" not in said, said


def the_pods_of_a_deployment_are_scheduled():
    def scheduled():
        return len(api.get("/api/v1/pods?fieldSelector=spec.nodeName=node")["items"])

    # An emulated store may be too slow for them to renew their leases in 10 s.
    flags = "--leader-elect-lease-duration=120s", "--leader-elect-renew-deadline=100s"
    control_plane.start("kube-scheduler", *flags)
    control_plane.start("kube-controller-manager", "--flex-volume-plugin-dir=flex", *flags)
    try:
        api.create("/api/v1/nodes", "node",
                   status={"capacity": {"cpu": "8", "memory": "8Gi", "pods": "110"}})
        api.create("/apis/apps/v1/namespaces/default/deployments", "web", spec={
            "replicas": 10, "selector": {"matchLabels": {"app": "web"}}, "template": {
                "metadata": {"labels": {"app": "web"}},
                "spec": {"tolerations": [{"operator": "Exists"}],
                         "containers": [{"name": "web", "image": "none"}]}}})
        local.until(lambda: scheduled() == 10)
        local.sh("kubectl scale deployment web --replicas=20")
        local.until(lambda: scheduled() == 20)
    finally:
        local.stop("kube-scheduler", "kube-controller-manager")


def helm_installs_and_upgrades_a_chart_with_a_file_of_250_kb():
    chart = local.work / "chart"
    (chart / "templates").mkdir(parents=True)
    (chart / "Chart.yaml").write_text("{apiVersion: v2, name: large, version: 1.0.0}")
    (chart / "templates/map.yaml").write_text(
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: chart}\n"
        'binaryData:\n  file: {{ .Files.Get "file" | b64enc }}\n')
    for verb in "install", "upgrade":
        content = noise(250_000)
        (chart / "file").write_bytes(base64.b64decode(content))
        local.sh(f"helm {verb} large ./chart")
        stored = api.get("/api/v1/namespaces/default/configmaps/chart")
        assert stored["binaryData"]["file"] == content
    history = json.loads(local.sh("helm history large -o json"))
    assert [release["status"] for release in history] == ["superseded", "deployed"], history


def secrets_of_1_mib_are_stored_and_watched():
    path = api.namespace("large") + "/secrets"
    events = api.watch(path, f"resourceVersion={api.revision(api.get(path))}")
    first, second = {"a": noise(1 << 20)}, {"a": noise(1 << 20)}
    secret = api.create(path, "kept", data=first)
    api.update(path, {**secret, "data": second})
    assert api.get(f"{path}/kept")["data"] == second
    api.create(path, "deleted", data=first)
    api.text(f"{path}/deleted", "DELETE")
    for wanted in ("ADDED", first), ("MODIFIED", second), ("ADDED", first), ("DELETED", first):
        kind, secret = next(events)
        assert (kind, secret["data"]) == wanted, f"{kind} where {wanted[0]} is due"


def a_crd_of_1_mb_is_served():
    fields = {f"f{i}": {"type": "string", "description": noise(750)} for i in range(1000)}
    schema = {"openAPIV3Schema": {"type": "object", "properties": fields}}
    api.create(CRDS, "larges.paxos.test", spec={
        "group": "paxos.test", "scope": "Cluster", "names": {"plural": "larges", "kind": "Large"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]})
    path = "/apis/paxos.test/v1/larges"
    local.until(lambda: api.get(path))
    value = noise(500_000)
    api.create(path, "one", apiVersion="paxos.test/v1", kind="Large", f999=value)
    assert api.get(f"{path}/one")["f999"] == value
    assert api.get(f"{CRDS}/larges.paxos.test")["spec"]["versions"][0]["schema"] == schema


def events_expire():
    path = "/api/v1/namespaces/default/events"
    event = api.create(path, "brief", involvedObject={"namespace": "default"})
    events = api.watch(path, f"resourceVersion={api.revision(event)}"
                       "&fieldSelector=metadata.name=brief")
    assert next(events)[0] == "DELETED"
    assert api.status(api.get, f"{path}/brief") == 404
