"""Time until DNS skips a silent host, empty lookups after short disturbances, and the cost of faster probes.

Both clusters run at once, and are disturbed in turn.
"""
import fcntl
import os
import random
import signal
import socket
import statistics
import struct
import threading
import time
from collections import Counter
from pathlib import Path

from harness.agents import SRV, await_catalog, count_answers, request
from harness.cluster import JAVA, NO_DNS
from harness.hosts import Host
from harness.programs import JAR, paceline_agent
from harness.results import Metric
from harness.trial import await_true, ip

MINUTES = 9
SECTION = 'benchmarks.md#silent-hosts'
SYSTEMS = {'Paceline': [], 'Paceline tuned': []}
OPTIONS = {'Paceline': [], 'Paceline tuned': ['--probe-interval=250ms', '--suspicion-timeout=4s']}
RATIOS = False
METRICS = {
    'skipped': Metric('DNS skips a host that lost power', 's'),
    'interruption-empty': Metric('Empty lookups after a 2 s interruption', 'total', average=sum),
    'pause-empty': Metric('Empty lookups after a 3 s pause', 'total', average=sum),
    'loss-empty': Metric('Empty lookups with 10 % loss for 15 s', 'total', average=sum),
    'idle-cpu': Metric('CPU time of an idle agent', 'ms/s'),
    'idle-bytes': Metric('Traffic sent by an idle agent', 'bytes/s'),
}
CHART = ['skipped']

# Lookups continue for this long after a disturbance, which exceeds the suspicion timeout of a confirmed suspect.
AFTERMATH_SECONDS = 6
LOSS = 0.1
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000


class Router:
    """Forwards the packets between the hosts through a TUN device, because not every kernel has netem.

    The benchmark's own queries bypass the device, so it can also ask an agent that is cut off from its peers.
    It counts the IP packets and their bytes by sender.
    """

    def __init__(self, trial, hosts):
        self.lossy, self.cut_off = (), None
        self.packets, self.bytes = Counter(), Counter()
        self._random = random.Random(trial.seed)
        self._device = os.open('/dev/net/tun', os.O_RDWR)
        fcntl.ioctl(self._device, TUNSETIFF, struct.pack('16sH22x', b'router', IFF_TUN | IFF_NO_PI))
        Path('/proc/sys/net/ipv4/ip_forward').write_text('1')
        for setting in Path('/proc/sys/net/ipv4/conf').glob('*/rp_filter'):
            setting.write_text('0')
        ip('link set router up', 'route add default dev router table 1', *(f'rule add iif {host.interface} table 1' for host in hosts))
        threading.Thread(target=self._forward, daemon=True).start()

    def _forward(self):
        while True:
            packet = os.read(self._device, 65536)
            sender, receiver = socket.inet_ntoa(packet[12:16]), socket.inet_ntoa(packet[16:20])
            self.packets[sender] += 1
            self.bytes[sender] += len(packet)
            lost = sender in self.lossy and self._random.random() < LOSS
            if self.cut_off not in (sender, receiver) and not lost:
                os.write(self._device, packet)


class Agents:
    """Agent N has the only instance of the service soleN, and shares pairN with the next agent."""

    def __init__(self, trial, hosts, options):
        self.addresses = [host.address for host in hosts]
        self.processes = {}
        for host in hosts:
            command = paceline_agent(host.address, f'--join={hosts[0].address}', '--allow-unencrypted', '--http-anonymous=operate', *options,
                                     program=(*JAVA, NO_DNS, '-Xmx128m', '-jar', JAR))
            self.processes[host.address] = trial.start(host.address, [*host.enter, *command])
        self._sizes = {}
        for number, address in enumerate(self.addresses):
            await_catalog(address)
            self._sizes |= {f'sole{number}': 1, f'pair{number}': 2}
            for service in (f'sole{number}', f'pair{number}', f'pair{(number - 1) % len(hosts)}'):
                request(address, '/v1/agent/service/register', {'Name': service, 'Port': 80})

    def await_agreement(self):
        await_true('all agents to return all instances',
                   lambda: all(instances(address, service) == size for address in self.addresses for service, size in self._sizes.items()))

    def look_up(self, seconds, excluded=None):
        """Looks up every service on every agent repeatedly, and returns the number of instances in each response."""
        counts, end = [], time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0:
            time.sleep(min(0.1, left))
            counts += (instances(address, service) for address in self.addresses if address != excluded for service in self._sizes)
        return counts


def instances(address, service):
    """Returns the number of instances in an agent's DNS response. A response with an error has none."""
    return count_answers(address, f'{service}.service.consul', SRV)


def time_power_loss(agents, router, victim):
    """Returns the seconds until the last peer skips the host. To its peers, a host that is cut off looks like one without power."""
    service = f'pair{agents.addresses.index(victim)}'
    router.cut_off, began = victim, time.monotonic()
    await_true('the peers to skip the host', lambda: all(instances(peer, service) == 1 for peer in agents.addresses if peer != victim), interval=0.02)
    router.cut_off = None
    return time.monotonic() - began


def interrupt(agents, router, victim):
    router.cut_off = victim
    counts = agents.look_up(2)
    router.cut_off = None
    return counts


def pause(agents, router, victim):
    agents.processes[victim].send_signal(signal.SIGSTOP)
    counts = agents.look_up(3, excluded=victim)
    agents.processes[victim].send_signal(signal.SIGCONT)
    return counts


def lose_packets(agents, router, victim):
    router.lossy = agents.addresses
    counts = agents.look_up(15)
    router.lossy = ()
    return counts


def record_idle_cost(trial, clusters, router, seconds):
    def totals(agents):
        return {'idle-cpu': statistics.mean(process.cpu_seconds() for process in agents.processes.values()) * 1000,
                'idle-packets': statistics.mean(router.packets[address] for address in agents.addresses),
                'idle-bytes': statistics.mean(router.bytes[address] for address in agents.addresses)}
    before = {system: totals(agents) for system, agents in clusters.items()}
    time.sleep(seconds)
    for system, agents in clusters.items():
        for metric, total in totals(agents).items():
            trial.record(system, metric, (total - before[system][metric]) / seconds)


def measure(trial):
    hosts = {system: [Host(trial, f'10.{number}.{n}') for n in range(trial.size(6, 3))] for number, system in enumerate(trial.systems)}
    router = Router(trial, [host for own in hosts.values() for host in own])
    clusters = {system: Agents(trial, own, OPTIONS[system]) for system, own in hosts.items()}
    for _ in range(trial.size(11, 1)):
        for agents in clusters.values():
            agents.await_agreement()
        time.sleep(trial.random.uniform(4, 5))  # lets the last victims recover, and varies the phase of the timers
        for system, agents in clusters.items():
            trial.record(system, 'skipped', time_power_loss(agents, router, trial.random.choice(agents.addresses)))
    for name, disturb, rounds in (('interruption', interrupt, 6), ('pause', pause, 6), ('loss', lose_packets, 3)):
        for _ in range(trial.size(rounds, 1)):
            for system, agents in clusters.items():
                agents.await_agreement()
                counts = disturb(agents, router, trial.random.choice(agents.addresses)) + agents.look_up(AFTERMATH_SECONDS)
                trial.record(system, f'{name}-empty', counts.count(0))
                trial.record(system, f'{name}-lookups', len(counts))
    time.sleep(trial.size(15, 1))  # lets the gossip about the last disturbance end
    for _ in range(trial.size(5, 1)):
        record_idle_cost(trial, clusters, router, trial.size(15, 2))
