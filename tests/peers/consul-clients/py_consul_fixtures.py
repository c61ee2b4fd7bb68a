"""Fixtures for py-consul's tests: they start the program `consul` from the PATH instead of a container."""
import subprocess
import time
import types

import pytest
import requests

API = "http://127.0.0.1:8500/v1/"


def serves():
    """The same condition as in py-consul's own fixture: a registration reaches the catalog."""
    try:
        requests.put(API + "agent/service/register", json={"name": "probe"})
        return requests.get(API + "health/service/probe").json() and requests.put(API + "agent/service/deregister/probe")
    except requests.RequestException:
        return False


@pytest.fixture
def consul_instance():
    with subprocess.Popen(["consul", "agent", "-dev", "-bind=127.0.0.1"]) as agent:
        while not serves():
            assert agent.poll() is None, "the agent did not start"
            time.sleep(0.1)
        yield types.SimpleNamespace(port=8500, version="1.14.11")
        agent.kill()


@pytest.fixture
def consul_port(consul_instance):
    return consul_instance.port, consul_instance.version
