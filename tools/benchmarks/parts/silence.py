"""Time until DNS skips a silent host, and empty lookups after short disturbances."""
import fcntl
import os
import random
import signal
import socket
import struct
import threading
import time
from pathlib import Path

from harness.agents import SRV, await_catalog, count_answers, request
from harness.cluster import JAVA, NO_DNS
from harness.hosts import Host
from harness.programs import JAR, paceline_agent
from harness.results import Metric
from harness.trial import await_true, ip

MINUTES = 5
SECTION = 'benchmarks.md#silent-hosts'
SYSTEMS = {'Paceline': []}
METRICS = {
    'skipped': Metric('DNS skips a host that lost power', 's'),
    'interruption-empty': Metric('Empty lookups after a 2 s interruption', 'total', average=sum),
    'pause-empty': Metric('Empty lookups after a 3 s pause', 'total', average=sum),
    'loss-empty': Metric('Empty lookups with 10 % loss for 15 s', 'total', average=sum),
}
CHART = ['skipped']

# Lookups continue for this long after a disturbance, which exceeds the suspicion timeout of a confirmed suspect.
AFTERMATH_SECONDS = 6
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000


class Router:
    """Forwards the packets between the hosts through a TUN device, because not every kernel has netem.

    The benchmark's own queries bypass the device, so it can also ask an agent that is cut off from its peers.
    """

    def __init__(self, trial, hosts):
        self.loss, self.cut_off = 0, None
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
            addresses = socket.inet_ntoa(packet[12:16]), socket.inet_ntoa(packet[16:20])
            if self.cut_off not in addresses and self._random.random() >= self.loss:
                os.write(self._device, packet)


class Agents:
    """Agent N has the only instance of the service soleN, and shares pairN with the next agent."""

    def __init__(self, trial, hosts):
        self.addresses = [host.address for host in hosts]
        self.processes = {}
        for host in hosts:
            command = paceline_agent(host.address, f'--join={hosts[0].address}', '--allow-unencrypted', '--http-anonymous=operate',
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
    router.loss = 0.1
    counts = agents.look_up(15)
    router.loss = 0
    return counts


def measure(trial):
    hosts = [Host(trial, f'10.0.{n}') for n in range(trial.size(6, 3))]
    router = Router(trial, hosts)
    agents = Agents(trial, hosts)
    for _ in range(trial.size(11, 1)):
        agents.await_agreement()
        time.sleep(trial.random.uniform(4, 5))  # lets the last victim recover, and varies the phase of the timers
        trial.record('Paceline', 'skipped', time_power_loss(agents, router, trial.random.choice(agents.addresses)))
    for name, disturb, rounds in (('interruption', interrupt, 6), ('pause', pause, 6), ('loss', lose_packets, 3)):
        for _ in range(trial.size(rounds, 1)):
            agents.await_agreement()
            counts = disturb(agents, router, trial.random.choice(agents.addresses)) + agents.look_up(AFTERMATH_SECONDS)
            trial.record('Paceline', f'{name}-empty', counts.count(0))
            trial.record('Paceline', f'{name}-lookups', len(counts))
