# SPDX-License-Identifier: GPL-2.0
"""Kubernetes's programs, with the certificates and flags that kubeadm gives them."""
import base64

import yaml

import api
import local
import page

# There is no kubelet and no container runtime.
NODE = f"""apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {{advertiseAddress: {api.ADDRESS}}}
nodeRegistration: {{name: localhost, criSocket: "unix://{local.work}/none"}}
---
"""


def write_configuration(external):
    cluster = yaml.safe_load(page.localized(page.block("Kubernetes")))
    cluster["certificatesDir"] = page.localized("/etc/kubernetes/pki")
    cluster["kubernetesVersion"] = local.sh("kubeadm version -o short").strip()
    # An API server opens 190 connections, and RSA is slow to emulate.
    cluster["encryptionAlgorithm"] = "ECDSA-P256"
    if not external:
        del cluster["etcd"]
    (local.work / "kubeadm.yaml").write_text(NODE + yaml.safe_dump(cluster))


def kubeadm(phase):
    return local.sh(f"KUBEADM_INIT_DRYRUN_DIR=$PWD/manifests "
                    f"kubeadm init phase {phase} --config kubeadm.yaml 2>&1")


def configure():
    local.sh(f"ip address add {api.ADDRESS}/32 dev lo; mkdir -p var/backups")
    write_configuration(external=False)
    for _, command in page.commands("Certificates"):
        kubeadm(command.removeprefix("kubeadm init phase "))
    write_configuration(external=True)
    kubeadm("certs all")
    kubeadm(page.localized("kubeconfig all --kubeconfig-dir /etc/kubernetes"))
    kubeadm("control-plane all --dry-run")

    with open(local.environment["KUBECONFIG"]) as file:
        user = yaml.safe_load(file)["users"][0]["user"]
    (local.work / "admin.pem").write_bytes(b"".join(
        base64.b64decode(user[f"client-{part}-data"]) for part in ("certificate", "key")))
    api.TLS.load_cert_chain(local.work / "admin.pem")
    api.TLS.load_verify_locations(page.localized("/etc/kubernetes/pki/ca.crt"))


def start(name, *flags):
    pod = yaml.safe_load((local.work / "manifests" / f"{name}.yaml").read_text())
    command = [word.replace("=/etc/", f"={local.work}/etc/")
               for word in pod["spec"]["containers"][0]["command"]]
    local.start(name, command + list(flags))


def start_apiserver(*flags):
    # Without a cache, every list and watch of PodTemplates goes to the store.
    start("kube-apiserver", "--watch-cache-sizes=podtemplates#0", *flags)
    local.until(lambda: api.text("/readyz") == "ok")
    # It creates its namespaces and ConfigMaps in the background.
    local.until(lambda: len(api.get("/api/v1/namespaces")["items"]) >= 4)
    local.until(lambda: len(api.get("/api/v1/namespaces/kube-system/configmaps")["items"]) >= 2)
