"""Network namespaces for datacenters, and the relay that delays the packets between them.

Each host has a namespace, and each datacenter a router whose default route is a TUN device of the relay.
Host H of datacenter D is 10.D.H.2. The namespaces have no names, so they end with this program.
"""
import collections
import contextlib
import ctypes
import fcntl
import multiprocessing
import os
import select
import signal
import socket
import struct
import subprocess
import time

CLONE_NEWNET = 0x40000000
PR_SET_PDEATHSIG = 1
TUNSETIFF = 0x400454CA
TUN_WITHOUT_HEADER = 0x1001
CURRENT = '/proc/thread-self/ns/net'
HOME = os.open(CURRENT, os.O_RDONLY)
LIBC = ctypes.CDLL(None, use_errno=True)


def checked(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def end_with_parent():
    checked(LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL))


class Namespace:
    def __init__(self):
        checked(LIBC.unshare(CLONE_NEWNET))
        self.file = os.open(CURRENT, os.O_RDONLY)
        checked(LIBC.setns(HOME, CLONE_NEWNET))
        self.ip('link set lo up')

    def enter(self):
        checked(LIBC.setns(self.file, CLONE_NEWNET))

    @contextlib.contextmanager
    def entered(self):
        self.enter()
        try:
            yield
        finally:
            checked(LIBC.setns(HOME, CLONE_NEWNET))

    def ip(self, *commands):
        with self.entered():
            subprocess.run(['ip', '-batch', '-'], input='\n'.join(commands) + '\n', text=True, check=True)

    def socket(self, kind):
        with self.entered():
            return socket.socket(type=kind | socket.SOCK_NONBLOCK)


class Host(Namespace):
    def __init__(self, router, datacenter, number):
        super().__init__()
        self.address = f'10.{datacenter}.{number}.2'
        self.router, self.port = router, f'h{number}'
        gateway = f'10.{datacenter}.{number}.1'
        router.ip(f'link add {self.port} type veth peer name eth0 netns /proc/{os.getpid()}/fd/{self.file}',
                  f'addr add {gateway}/24 dev {self.port}', f'link set {self.port} up')
        self.ip('link set eth0 up', f'addr add {self.address}/24 dev eth0', f'route add default via {gateway}')

    def unplug(self):
        """Drops all packets in both directions, without a reset or an ICMP error."""
        self.router.ip(f'route add blackhole {self.address}')

    def plug(self):
        self.router.ip(f'route del blackhole {self.address}')


class Network:
    def __init__(self, datacenters, round_trip_seconds):
        self.routers = {number: Namespace() for number in datacenters}
        self.tunnels = {number: self.tunnel(router) for number, router in self.routers.items()}
        processes = multiprocessing.get_context('fork')
        self.isolated = processes.RawValue('i', 0)  # the datacenter whose packets are dropped
        self.bytes = {(a, b): processes.RawValue('q', 0) for a in datacenters for b in datacenters if a < b}
        processes.Process(target=self.relay, args=[round_trip_seconds / 2], daemon=True).start()

    @staticmethod
    def tunnel(router):
        with router.entered():
            device = os.open('/dev/net/tun', os.O_RDWR)
            fcntl.ioctl(device, TUNSETIFF, struct.pack('16sH22x', b'wan', TUN_WITHOUT_HEADER))
            # The reverse path filter drops the packets of an unplugged host.
            subprocess.run(['sysctl', '-qw', 'net.ipv4.ip_forward=1', 'net.ipv4.conf.all.rp_filter=1'], check=True)
        router.ip('link set wan up', 'route add default dev wan')
        return device

    def relay(self, delay):
        end_with_parent()
        os.nice(-10)  # a real network does not wait for the agents' processors
        queue = collections.deque()
        while True:
            timeout = max(0, queue[0][0] - time.monotonic()) if queue else None
            for device in select.select(self.tunnels.values(), [], [], timeout)[0]:
                packet = os.read(device, 65535)
                source, target = packet[13], packet[17]  # the second byte of each IPv4 address
                link = min(source, target), max(source, target)
                if packet[0] >> 4 == 4 and link in self.bytes and self.isolated.value not in link:
                    self.bytes[link].value += len(packet)
                    queue.append((time.monotonic() + delay, target, packet))
            while queue and queue[0][0] <= time.monotonic():
                _, target, packet = queue.popleft()
                os.write(self.tunnels[target], packet)
