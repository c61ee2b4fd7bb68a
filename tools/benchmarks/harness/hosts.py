"""Gives each member a host of its own, so that a benchmark can interfere with its packets."""
import os

from .trial import await_true, ip


class Host:
    """A network namespace for one member. The namespace of the benchmark routes between the hosts."""

    def __init__(self, trial, subnet):
        self.address = f'{subnet}.2'
        self.member = f'{self.address}:7946'
        self.interface = f'v{subnet}'
        holder = trial.start('hosts', ['unshare', '--net', 'cat'])
        namespace = f'/proc/{holder.pid}/ns/net'
        await_true('a new namespace', lambda: os.readlink(namespace) != os.readlink('/proc/self/ns/net'))
        self.enter = 'nsenter', f'--net={namespace}'
        ip(f'link add {self.interface} up type veth peer name eth0 netns {holder.pid}', f'address add {subnet}.1/24 dev {self.interface}')
        ip('link set lo up', 'link set eth0 up', f'address add {self.address}/24 dev eth0', f'route add default via {subnet}.1', prefix=self.enter)

    def drop_packets(self, enabled):
        """Controls whether the router drops the packets of this host, which it does without an ICMP error."""
        ip(*(f'rule {"add" if enabled else "del"} {direction} {self.address} blackhole' for direction in ('from', 'to')))
