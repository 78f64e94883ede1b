# SPDX-License-Identifier: GPL-2.0
"""Two Vault servers, with their storage, their lock and their service in the gateways."""
import cluster
import local

secrets = {}


def ask(host, path, body=None):
    return cluster.ask(8200 + 10 * host, f"/v1/{path}", body,
                       headers={"X-Vault-Token": secrets.get("root_token", "")})


def start(host):
    own = f"127.0.0.1:{8200 + 10 * host}"
    file = cluster.configure(f"vault{host}.json", {
        "storage": {"consul": {"address": cluster.address(host)}}, "api_addr": f"http://{own}",
        "listener": {"tcp": {"address": own, "tls_disable": True}}, "disable_mlock": True})
    # One of its libraries would start a session bus.
    local.start(f"vault{host}", ["vault", "server", "-config", file],
                env={**local.environment, "DBUS_SESSION_BUS_ADDRESS": "disabled:"})
    if not local.until(lambda: ask(host, "sys/init"))["initialized"]:
        secrets.update(ask(host, "sys/init", {"secret_shares": 1, "secret_threshold": 1}))
    ask(host, "sys/unseal", {"key": secrets["keys"][0]})


def vault_elects_an_active_server_and_stores_a_secret():
    start(1)
    local.until(lambda: cluster.healthy("vault?tag=active") == ["host1"])
    local.until(lambda: ask(1, "sys/leader")["is_self"])
    ask(1, "sys/mounts/secret", {"type": "kv"})
    ask(1, "secret/password", {"value": "before" * 2000})
    start(2)
    local.until(lambda: cluster.healthy("vault?tag=standby") == ["host2"])


def the_standby_vault_takes_over_with_the_secret():
    local.until(lambda: cluster.healthy("vault?tag=active") == ["host2"])
    assert local.until(lambda: ask(2, "secret/password"))["data"] == {"value": "before" * 2000}
    ask(2, "secret/password", {"value": "after"})
    assert ask(2, "secret/password")["data"] == {"value": "after"}
