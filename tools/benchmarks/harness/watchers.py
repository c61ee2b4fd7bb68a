"""A Consul server, an agent, and a client that watches many services through it, as Prometheus does."""
import http.client
import json
import threading
import time
from contextlib import suppress

from . import agents
from .clients import Client, read
from .trial import Process, await_true

FIRST_PORT, NEW_PORT = 8080, 8081


class WatchedServices:
    """Holds one blocking query at the agent for each service. The watchers end with the agent."""

    def __init__(self, server: Process, server_ip: str, agent_ip: str, count: int) -> None:
        self.server = server
        self._writer = Client(server_ip)
        self._sent: dict[int, float] = {}
        self._seen: dict[tuple[int, int], float] = {}
        for number in range(count):
            self._register(number, FIRST_PORT)
        self._writer.disconnect()
        agents.await_catalog(agent_ip)
        for number in range(count):
            threading.Thread(target=self._watch, args=(agent_ip, number), daemon=True).start()
        await_true(f'the watchers at {agent_ip}', lambda: len(self._seen) == count)

    def _register(self, number: int, port: int) -> None:
        service = {'Service': f'watched{number}', 'Port': port}
        self._writer.put('/v1/catalog/register', {'Node': f'host{number}', 'Address': '10.1.0.1', 'Service': service})

    def _watch(self, ip: str, number: int) -> None:
        connection = http.client.HTTPConnection(ip, 8500, timeout=600)
        index: str | None = '0'
        with suppress(OSError, http.client.HTTPException):
            while True:
                path = f'/v1/health/service/watched{number}?stale&wait=5m&index={index}'
                connection.request('GET', path)
                index, body = read(connection, path)
                received = time.monotonic()
                for entry in json.loads(body):
                    self._seen.setdefault((number, entry['Service']['Port']), received)
        connection.close()

    def change(self, number: int) -> None:
        """Moves a service to another port. Each service can change once."""
        self._sent[number] = time.monotonic()
        self._register(number, NEW_PORT)

    def await_delays(self) -> list[float]:
        """Returns the seconds from sending each change until its watcher had it."""
        await_true('the watchers to see all changes', lambda: all((number, NEW_PORT) in self._seen for number in self._sent))
        return [self._seen[number, NEW_PORT] - sent for number, sent in self._sent.items()]
