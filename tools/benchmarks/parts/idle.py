"""CPU time of an idle agent in a cluster of its own kind.

Both clusters run at once, so that they are measured under the same conditions.
"""
import statistics
import time

from harness import agents
from harness.programs import SERF, output, paceline_agent, serf_agent
from harness.results import Metric
from harness.trial import await_true

MINUTES = 9
SECTION = 'benchmarks.md#footprint'
SYSTEMS = {'Paceline': ['launcher'], 'Serf': []}
METRICS = {
    'cold': Metric('CPU time in the first five minutes', 'ms/s'),
    'warm': Metric('CPU time after five minutes', 'ms/s'),
}
CHART = list(METRICS)


class PacelineAgents:
    """The instances of the sample services are spread evenly over the agents."""

    def __init__(self, trial, size):
        self.ips = [f'127.0.2.{n + 1}' for n in range(size)]
        self.processes = []
        for ip in self.ips:
            self.processes.append(trial.start(ip, paceline_agent(ip, f'--join={self.ips[0]}')))
            agents.await_catalog(ip)
        instances = [(service, address) for service in range(agents.SERVICES) for address in agents.addresses(service)]
        for number, instance in enumerate(instances):
            agents.register(self.ips[number % size], *instance)

    def are_all_alive(self):
        return all(agents.resolves(self.ips[0], service) for service in range(agents.SERVICES))


class SerfAgents:
    def __init__(self, trial, size):
        self.ips = [f'127.0.1.{n + 1}' for n in range(size)]
        self.processes = [trial.start(ip, serf_agent(ip, self.ips[0])) for ip in self.ips]
        await_true('the seed', lambda: self.processes[0].log.exists() and 'Serf agent running' in self.processes[0].log.read_text())

    def are_all_alive(self):
        return len(output(SERF, 'members', '-status=alive', f'-rpc-addr={self.ips[0]}:7373').splitlines()) == len(self.ips)


def measure(trial):
    clusters = {system: (SerfAgents if system == 'Serf' else PacelineAgents)(trial, trial.size(20, 3)) for system in trial.systems}
    for system, cluster in clusters.items():
        await_true(f'the {system} agents to join', cluster.are_all_alive)
    seconds = trial.size(30, 1)
    for metric in ['cold'] * trial.size(10, 1) + ['warm'] * trial.size(6, 1):
        before = {process: process.cpu_seconds() for cluster in clusters.values() for process in cluster.processes}
        time.sleep(seconds)
        for system, cluster in clusters.items():
            trial.record(system, metric, statistics.median(each.cpu_seconds() - before[each] for each in cluster.processes) * 1000 / seconds)
        if not all(cluster.are_all_alive() for cluster in clusters.values()):
            raise RuntimeError('a member failed during the measurement')
