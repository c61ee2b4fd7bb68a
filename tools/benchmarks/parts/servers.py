"""Load that clients put on the Consul servers, and the time until a write reaches a watcher.

Each kind of client has its own datacenter. The datacenters run at once, so that they are measured under the same conditions.
"""
import re
import time
from statistics import mean

from harness import agents
from harness.cluster import JAVA
from harness.programs import CLASS_PATH, consul_agent, output
from harness.report import BASELINE
from harness.results import Metric
from harness.trial import Trial, await_true

GOSSIPING, LONE, PROXIED, AGENTS = 'Paceline', 'Paceline without gossip', 'Paceline behind HAProxy', 'Consul agents'

MINUTES = 6
SECTION = 'benchmarks.md#load-on-the-consul-servers'
SYSTEMS = {GOSSIPING: [], LONE: [], PROXIED: [], AGENTS: [], BASELINE: []}
HOSTS = 30
# The agents' load cannot be told from zero, so a ratio would divide by noise.
RATIOS = False
METRICS = {
    'idle': Metric('Added server CPU time per host while idle', 'ms/s', average=mean, divisor=HOSTS),
    'changing': Metric('Added server CPU time per host with a change every 3 s', 'ms/s', average=mean, divisor=HOSTS),
    'leader': Metric('Time until a watcher at the leader sees a write', 'ms'),
    'follower': Metric('Time until a watcher at a follower sees a write', 'ms'),
}
CHART = list(METRICS)

WATCHES_PER_HOST = 10
SERVICES_PER_NODE = 10
CHANGES_PER_SAMPLE = 3
CHANGE_INTERVAL = 3


def set_service(number, port):
    service = {'ID': f'svc-{number}', 'Service': f'svc-{number}', 'Port': port, 'Tags': ['prod'], 'Meta': {'version': f'1.{number}'}}
    return {'Service': {'Verb': 'set', 'Node': f'host-{number // SERVICES_PER_NODE}', 'Service': service}}


def millis_since_receiving(socket: str) -> int:
    field = re.search(r'lastrcv:(\d+)', socket)  # ss leaves out a zero
    return int(field[1]) if field else 0


class Datacenter:
    def __init__(self, trial, system, network):
        self.trial, self.system, self.network = trial, system, network
        self.ips = [f'{network}.0.{n + 1}' for n in range(trial.size(3, 1))]
        self.client_output = {}  # when each line was last printed
        # Real hosts would connect directly from different addresses, but these share one. Behind HAProxy, Consul's default limit applies.
        limit = f'-hcl=limits{{http_max_conns_per_client={4000 if system in (GOSSIPING, LONE) else 200}}}'
        self.servers = [self._start_consul(ip, '-server', f'-bootstrap-expect={len(self.ips)}', limit) for ip in self.ips]

    def _start_consul(self, ip, *options):
        return self.trial.start(ip, consul_agent(ip, f'-data-dir={self.trial.scratch / ip}', f'-retry-join={self.ips[0]}', *options))

    def write(self, *operations):
        agents.request(self.ips[0], '/v1/txn', operations)

    def fill(self, services):
        agents.await_catalog(self.ips[0])
        for node in range(services // SERVICES_PER_NODE):
            operations = [{'Node': {'Verb': 'set', 'Node': {'Node': f'host-{node}', 'Address': f'10.1.0.{node + 1}'}}}]
            for number in range(node * SERVICES_PER_NODE, (node + 1) * SERVICES_PER_NODE):
                check = {'Node': f'host-{node}', 'CheckID': f'svc-{number}', 'Name': 'health', 'ServiceID': f'svc-{number}', 'Status': 'passing'}
                operations += [set_service(number, 8080), {'Check': {'Verb': 'set', 'Check': check}}]
            self.write(*operations)

    def _host_ip(self, host: int) -> str:
        return f'{self.network}.1.{host + 1}'

    def _start_agents(self, hosts):
        ips = [self._host_ip(n) for n in range(hosts)]
        for ip in ips:
            self._start_consul(ip)
            agents.await_catalog(ip)
        return [f'{ip}:8500' for ip in ips]

    def _start_proxy(self):
        ip = f'{self.network}.2.1'
        config = ['global', 'maxconn 2000', 'listen consul', 'mode http', 'timeout connect 5s', 'timeout client 11m', 'timeout server 11m',
                  f'bind {ip}:8500', *(f'server {server} {server}:8500' for server in self.ips), '']
        self.trial.start(ip, ['haproxy', '-db', '-f', self.trial.write(f'{ip}.cfg', '\n'.join(config))])
        agents.await_catalog(ip)
        return f'{ip}:8500'

    def start_clients(self, hosts):
        if self.system == AGENTS:
            kind, endpoints = 'consul', self._start_agents(hosts)
        elif self.system == PROXIED:
            kind, endpoints = 'paceline', [self._start_proxy()] * hosts
        else:
            kind, endpoints = 'paceline', [f'{self.ips[host % len(self.ips)]}:8500' for host in range(hosts)]
        options = [] if self.system == LONE else [f'-Dgossip={self.network}.3.1']
        command = [*JAVA, *options, '-cp', CLASS_PATH, 'io.paceline.benchmarks.consul.CatalogReaders', kind, WATCHES_PER_HOST, *endpoints]
        self.trial.start(f'clients-{self.network}', command, lambda line: self.client_output.update({line: time.monotonic()}))
        await_true(f'the watches of {self.system}', lambda: 'ready' in self.client_output)

    def cpu_seconds(self):
        return sum(server.cpu_seconds() for server in self.servers)

    def raft_index(self) -> int:
        return int(agents.read(self.ips[0], '/v1/agent/self')['Stats']['raft']['last_log_index'])

    def role_of_server(self, host: int) -> str:
        """Returns whether the leader or a follower has just told a host of a change."""
        server = self.ips[host % len(self.ips)]
        if self.system == AGENTS:
            # An agent picks its server itself, so look for the connection that received last.
            sockets = output('ss', '-tinHO', f'src {self._host_ip(host)} and dport 8300').splitlines()
            server = min(sockets, key=millis_since_receiving).split()[4].partition(':')[0]
        return 'leader' if agents.read(self.ips[0], '/v1/status/leader') == f'{server}:8300' else 'follower'

    def await_change(self, number: int) -> float:
        """Returns the time at which the watcher of a service saw its change, and forgets that change."""
        line = f'change svc-{number}'
        await_true(f'{self.system} to see the {line}', lambda: line in self.client_output)
        return self.client_output.pop(line)


def take_sample(trial, datacenters, metric, step):
    began, before = time.monotonic(), [each.cpu_seconds() for each in datacenters]
    for _ in range(CHANGES_PER_SAMPLE):
        step()
        time.sleep(CHANGE_INTERVAL)
    for each, cpu in zip(datacenters, before):
        trial.record(each.system, metric, (each.cpu_seconds() - cpu) * 1000 / (time.monotonic() - began))


def measure_idle(trial: Trial, datacenters: list[Datacenter], samples: int) -> None:
    # The servers write a few entries a minute by themselves, so one sample of the Raft log spans the whole phase. It is not published.
    began, before = time.monotonic(), [each.raft_index() for each in datacenters]
    for _ in range(samples):
        take_sample(trial, datacenters, 'idle', lambda: None)
    for each, index in zip(datacenters, before):
        trial.record(each.system, 'raft', (each.raft_index() - index) * 60 / (time.monotonic() - began))


def measure_delivery(trial: Trial, datacenters: list[Datacenter], numbers: list[int]) -> None:
    """Changes each of the watched services once. Only one write is under way at a time."""
    for number in numbers:
        for each in datacenters:
            sent = time.monotonic()
            each.write(set_service(number, 81))
            millis = (each.await_change(number) - sent) * 1000
            trial.record(each.system, each.role_of_server(number // WATCHES_PER_HOST), millis)


def measure(trial):
    services, hosts, samples, deliveries = trial.size((1000, HOSTS, 10, 60), (30, 2, 1, 3))
    datacenters = [Datacenter(trial, system, f'127.{number}') for number, system in enumerate(trial.systems, 1)]
    with_clients = [each for each in datacenters if each.system != BASELINE]
    for each in datacenters:
        each.fill(services)
    for each in with_clients:
        each.start_clients(hosts)
    time.sleep(trial.size(45, 1))  # Paceline's blocking queries are short for the first 40 s
    changes = trial.random.sample(range(services), samples * CHANGES_PER_SAMPLE)
    watched = [number for number in changes if number < hosts * WATCHES_PER_HOST]

    def change():
        operation = set_service(changes.pop(), 80)
        for datacenter in datacenters:
            datacenter.write(operation)

    measure_idle(trial, datacenters, samples)
    for _ in range(samples):
        take_sample(trial, datacenters, 'changing', change)
    for each in with_clients:
        for number in watched:
            each.await_change(number)
    # HAProxy hides which server a watcher uses.
    direct = [each for each in with_clients if each.system != PROXIED]
    measure_delivery(trial, direct, trial.random.sample(range(hosts * WATCHES_PER_HOST), deliveries))
