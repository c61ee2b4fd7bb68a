"""Delays IP packets, including TCP handshakes. It replaces netem, which many kernels lack.

A packet from 10.77.0.1 to 10.77.D.N returns after D * 5 ms, with its addresses swapped. So a local server appears to be on
the host 10.77.D.N, with a round trip of D * 10 ms. The swap keeps all checksums valid. Packets to 10.77.255.N are dropped.
"""
import asyncio
import fcntl
import os
import struct

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000


def reflect():
    packet = os.read(device, 65535)
    version, distance = packet[0] >> 4, packet[18]
    if version == 4 and distance != 255:
        loop.call_later(distance * 0.005, os.write, device, packet[:12] + packet[16:20] + packet[12:16] + packet[20:])


device = os.open('/dev/net/tun', os.O_RDWR)
fcntl.ioctl(device, TUNSETIFF, struct.pack('16sH22x', b'mirror', IFF_TUN | IFF_NO_PI))
print('ready', flush=True)
loop = asyncio.new_event_loop()
loop.add_reader(device, reflect)
loop.run_forever()
