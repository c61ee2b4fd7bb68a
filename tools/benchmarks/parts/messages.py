"""Time until a burst of messages reaches one member, or a request is answered, on loopback and with network delay.

Each program takes the arguments BIND_IP ADVERTISED_IP PORT, and runs a recipient on that port and a sender on the next one. For the
line "send COUNT" on standard input, it sends that many messages of 32 bytes. For "request COUNT", the recipient replies to each message,
and the sender waits for that reply before it sends the next. The program prints "took NANOSECONDS" for the arrival of the last message.

"memberlist" calls SendReliable one message at a time. "memberlist unordered" makes 300 concurrent calls. ScaleCube uses its default codec.
"""
import queue
from pathlib import Path

from harness.cluster import NO_DNS
from harness.programs import CLASS_PATH, MEMBERLIST_BURST, alternative
from harness.results import Metric, variant

from .propagation import NETWORKS, start_mirror

MINUTES = 2
SECTION = 'benchmarks.md#messages'
SYSTEMS = {'Paceline': [], 'ScaleCube': ['scalecube-burst'], 'memberlist': ['memberlist'], 'memberlist unordered': ['memberlist']}
METRICS = {
    'loopback-1': Metric('One message, on loopback', 'ms'),
    'loopback-5000': Metric('5,000 messages, on loopback', 'ms'),
    'loopback-request': Metric('Request and reply, on loopback', 'ms'),
    'delay-1': Metric('One message, with a 20 ms round trip', 'ms'),
    'delay-300': Metric('300 messages, with a 20 ms round trip', 'ms'),
    'delay-request': Metric('Request and reply, with a 20 ms round trip', 'ms'),
}
CHART = ['loopback-5000', 'delay-300']
BURSTS = {'loopback': 5000, 'delay': 300}
WARM_UP_REQUESTS = {'loopback': 10000, 'delay': 100}
REQUESTS = 20


def command(system):
    java = ['java', '-XX:+UseSerialGC', NO_DNS, '-cp']
    if system == 'Paceline':
        return [*java, CLASS_PATH, 'io.paceline.benchmarks.membership.PacelineBurst']
    if system == 'ScaleCube':
        return [*java, *alternative('scalecube-burst')]
    return [MEMBERLIST_BURST, f'-senders={1 if system == "memberlist" else 300}']


class Pair:
    """A sender and a recipient. They share a process, and so a clock."""

    def __init__(self, trial, system, network, port):
        self._nanos = queue.SimpleQueue()
        self.process = trial.start(f'{variant(system)}-{network}', [*command(system), *NETWORKS[network], port], self._on_line)

    def _on_line(self, line):
        if line.startswith('took '):
            self._nanos.put(int(line.split()[1]))

    def millis(self, verb, count):
        self.process.stdin.write(f'{verb} {count}\n')
        return self._nanos.get(timeout=120) / 1e6


def measure(trial):
    start_mirror(trial)
    # Without this, memberlist's closed connections would use up the ports of the namespace.
    Path('/proc/sys/net/ipv4/tcp_max_tw_buckets').write_text('0')
    for index, (network, burst) in enumerate(BURSTS.items()):
        pairs = {system: Pair(trial, system, network, 8000 + 100 * index + 2 * n) for n, system in enumerate(trial.systems)}
        for system, pair in pairs.items():
            # Only the JVMs have code to warm up.
            for count in [1] if system.startswith('memberlist') else trial.size([5000] * 12 + [1] * 50, [1]):
                pair.millis('send', count)
            pair.millis('request', 1 if system.startswith('memberlist') else trial.size(WARM_UP_REQUESTS[network], 1))
        for _ in range(trial.size(7, 1)):
            for system, pair in pairs.items():
                for count in (1, burst):
                    trial.record(system, f'{network}-{count}', pair.millis('send', count))
                trial.record(system, f'{network}-request', pair.millis('request', REQUESTS) / REQUESTS)
        for pair in pairs.values():
            pair.process.stop()
