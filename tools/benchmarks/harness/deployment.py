"""An agent with a seeded catalog, services of its own, and a Spring application that uses the same catalog."""
import json
import queue
import random
import resource
import string
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from ipaddress import IPv4Address
from typing import Any

from . import agents
from .clients import Client
from .cluster import JAVA
from .programs import ALTERNATIVES, CONSUL, JAR, LAUNCHER, ROOT, consul_agent, output, paceline_agent
from .trial import Process, Trial, await_true

OWN_SERVICE = 'web'
INSTANCES_PER_SERVICE = INSTANCES_PER_NODE = 10
CATALOG_PER_OWN_INSTANCE = 10
NODES_PER_OWNER = 900  # A Paceline member may own 10,000 records.
APPLICATIONS = ROOT / 'tools/calls-benchmark/target'
START_SECONDS = 300
CONNECTIONS = 8


def register_all(ip: str, bodies: list[dict[str, Any]]) -> None:
    def send(offset: int) -> None:
        client = Client(ip)
        for body in bodies[offset::CONNECTIONS]:
            client.put('/v1/catalog/register', body)
    with ThreadPoolExecutor(CONNECTIONS) as threads:
        list(threads.map(send, range(CONNECTIONS)))


class Deployment:
    """The measured agent owns `size` checked instances of one service, in a catalog of ten times as many on other nodes.

    With the same size and seed, both products get the same inputs.
    """

    def __init__(self, trial: Trial, number: int, is_paceline: bool, size: int) -> None:
        self.is_paceline, self.size = is_paceline, size
        self.random = random.Random(trial.seed)
        self._trial, self._subnet = trial, f'127.0.{number}'
        self.ip = f'{self._subnet}.1'
        self.client = Client(self.ip)
        count = size * CATALOG_PER_OWN_INSTANCE
        self.services = self._names(count // INSTANCES_PER_SERVICE)
        self.nodes = self._names(count // INSTANCES_PER_NODE)
        self.own_ids = self._names(size)
        self.addresses = [str(IPv4Address('10.1.0.0') + index) for index in range(count)]
        self.is_passing = True
        self._own: list[dict[str, Any]] = [
            self.definition(OWN_SERVICE, id, f'10.0.{index // 250}.{index % 250 + 1}') | {'Check': {'TTL': '24h', 'Status': 'passing'}}
            for index, id in enumerate(self.own_ids)]
        self._files = trial.scratch / self.ip
        self._processes: list[Process] = []
        self._commands_seconds = 0.0
        self._replies: queue.SimpleQueue[str] = queue.SimpleQueue()

    def _names(self, count: int) -> list[str]:
        return [''.join(self.random.choices(string.ascii_lowercase, k=self.random.randint(4, 16))) + str(index) for index in range(count)]

    def definition(self, service: str, id: str, address: str) -> dict[str, Any]:
        return {'Name': service, 'ID': id, 'Address': address, 'Port': self.random.randint(1024, 30000),
                'Tags': self.random.sample(['blue', 'green', 'v1', 'v2', 'http', 'grpc'], 2), 'Meta': {'version': str(self.random.randint(1, 9))}}

    def cpu_seconds(self) -> float:
        """Returns the CPU time of the agent, the application and the commands together."""
        return self._commands_seconds + sum(float(process.cpu_seconds()) for process in self._processes)

    def operations_seconds(self) -> float:
        """Like `cpu_seconds`, but without the JIT compilers of the agent and the application."""
        return self.cpu_seconds() - sum(float(process.compiler_seconds()) for process in self._processes)

    def start_agent(self) -> None:
        """Returns once the agent lists its own instances."""
        self._files.mkdir()
        self.edit_own_instance()
        command = (paceline_agent(self.ip, f'--service-dir={self._files}') if self.is_paceline
                   else consul_agent(self.ip, '-dev', f'-config-dir={self._files}', '-hcl=limits{http_max_conns_per_client=10000}'))
        self._processes.append(self._trial.start(self.ip, command))
        agents.await_catalog(self.ip)
        self._await_count(f'/v1/catalog/service/{OWN_SERVICE}', self.size)

    def edit_own_instance(self) -> None:
        self.random.choice(self._own)['Port'] += 1
        (self._files / 'services.json').write_text(json.dumps({'services': self._own}))

    def fill_catalog(self) -> None:
        """Registers the other nodes: with Consul's server, or with Paceline agents that then join.

        Consul gets as many client agents, so that both products have peers to gossip with. The peers are not measured.
        """
        placement = self.services * INSTANCES_PER_SERVICE
        self.random.shuffle(placement)
        bodies = [self._registration(index, name) for index, name in enumerate(placement)]
        per_owner = NODES_PER_OWNER * INSTANCES_PER_NODE
        for number, first in enumerate(range(0, len(bodies), per_owner)):
            peer = f'{self._subnet}.{10 + number}'
            if self.is_paceline:
                self._trial.start(peer, paceline_agent(peer, '--log-level=warn', program=(*JAVA, '-Xmx1g', '-jar', JAR)))
                agents.await_catalog(peer)
                register_all(peer, bodies[first:first + per_owner])
                Client(peer).put(f'/v1/agent/join/{self.ip}:7946')
            else:
                self._trial.start(peer, consul_agent(peer, f'-data-dir={self._trial.scratch / peer}', f'-retry-join={self.ip}'))
                register_all(self.ip, bodies[first:first + per_owner])
            self._await_count('/v1/agent/members', number + 2)
        # Each product also lists the `consul` service.
        self._await_count('/v1/catalog/services', len(self.services) + 2)
        self._await_count('/v1/health/state/passing?filter=ServiceID!=%22%22', len(placement) + self.size)

    def _registration(self, index: int, name: str) -> dict[str, Any]:
        node = index // INSTANCES_PER_NODE
        service = self.definition(name, f'{name}-{index}', self.addresses[index])
        service['Service'] = service.pop('Name')
        return {
            'Node': self.nodes[node], 'Address': str(IPv4Address('10.2.0.0') + node), 'Service': service,
            'Check': {'CheckID': f'up-{index}', 'Name': 'up', 'Status': 'passing', 'ServiceID': service['ID']}}

    def _await_count(self, path: str, count: int) -> None:
        def is_complete() -> bool:
            self.client.disconnect()
            try:
                return len(self.client.json(path)) == count
            except RuntimeError:  # An agent that is still loading fails the request.
                return False
        await_true(f'{count} entries in {path} of {self.ip}', is_complete, interval=1, seconds=START_SECONDS)

    def run_command(self, paceline: str, consul: str) -> None:
        command = [LAUNCHER, *paceline.split(), f'--http-addr={self.ip}:8500'] if self.is_paceline else [CONSUL, *consul.split(), f'-http-addr={self.ip}:8500']
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        output(*command)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        self._commands_seconds += after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime

    def start_application(self) -> None:
        """Starts Spring Boot with the product's starter. Paceline's makes it a member, which owns `size` instances too."""
        if self.is_paceline:
            libraries = (APPLICATIONS / 'cp.txt').read_text()
            settings = [f'--paceline.bind={self._subnet}.2', f'--paceline.join={self.ip}', f'--own-instances={self.size}']
        else:
            libraries = (ALTERNATIVES / 'spring-consul.txt').read_text()
            settings = [f'--spring.cloud.consul.host={self.ip}', '--spring.cloud.consul.discovery.query-passing=true',
                        '--spring.cloud.consul.discovery.catalog-services-watch.enabled=false',
                        '--spring.cloud.service-registry.auto-registration.enabled=false']
        command = ['java', '-XX:+UseSerialGC', '-Xmx1g', '-cp', f'{APPLICATIONS}/classes:{libraries.strip()}',
                   'io.paceline.benchmarks.calls.apps.RepeatedOperations', '--spring.main.web-application-type=none',
                   '--spring.application.name=growth', *settings]
        self._application = self._trial.start(f'{self.ip}-application', command, self._on_line)
        self._processes.append(self._application)
        self._await_reply()

    def _on_line(self, line: str) -> None:
        if line.startswith('done '):
            self._replies.put(line.removeprefix('done '))

    def call(self, operation: str) -> int:
        """Has the application repeat an operation on the agent's own service for a moment, and returns how often it did."""
        print(operation, OWN_SERVICE, file=self._application.stdin)
        return self._await_reply()

    def _await_reply(self) -> int:
        while self._application.poll() is None:
            with suppress(queue.Empty):
                return int(self._replies.get(timeout=1))
        raise RuntimeError(f'the application has exited; see {self._application.log}')
