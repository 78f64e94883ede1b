# SPDX-License-Identifier: GPL-2.0
"""Replaces python-consul's top conftest.py, which starts a Docker container for each test."""
from collections.abc import Iterator
from typing import NamedTuple

import pytest

from servers import Agent, Consul, Gateways

# The tests' HTTP checks expect the server here.
PORT = 8500
TOKEN = "0123456789abcdef0123456789abcdef"
NAMES = {"consul_port", "acl_consul_instance"}


class Instance(NamedTuple):
    port: int
    version: str


def instance(agent: Agent) -> Instance:
    return Instance(PORT, agent.ok("GET", "/v1/agent/self")["Config"]["Version"])


class OnConsul:
    @pytest.fixture
    def consul_port(self) -> Iterator[Instance]:
        with Consul(PORT, enable_script_checks=True) as consul:
            yield instance(consul)

    @pytest.fixture
    def acl_consul_instance(self) -> Iterator[tuple[Instance, str]]:
        with Consul(PORT, primary_datacenter="dc1",
                    acl={"enabled": True, "tokens": {"master": TOKEN}}) as consul:
            yield instance(consul), TOKEN


class OnGateway:
    @pytest.fixture
    def consul_port(self) -> Iterator[Instance]:
        with Gateways(1, "Listen = 127.0.0.1:{port}", f"Listen = 127.0.0.1:{PORT}") as gateways:
            yield instance(gateways[0])

    @pytest.fixture
    def acl_consul_instance(self) -> Iterator[tuple[Instance, str]]:
        with Gateways(1, "Listen = 127.0.0.1:{port}", f"Listen = 127.0.0.1:{PORT}",
                      "ACLDefaultPolicy = allow") as gateways:
            yield instance(gateways[0]), gateways[0].ok("PUT", "/v1/acl/bootstrap")["SecretID"]
