"""CPU time of an HTTP read, and the cost of blocking queries."""
import os
import re
import selectors
import socket
import time
from contextlib import ExitStack

from harness import agents
from harness.programs import output
from harness.results import Metric, product

MINUTES = 3
SECTION = 'benchmarks.md#http-api'
SYSTEMS = {'Paceline': ['launcher'], 'Consul': []}
METRICS = {
    'read': Metric('CPU time per read', 'µs'),
    'blocked-memory': Metric('Resident memory with 5,000 blocking queries', 'MiB'),
    'wakeup': Metric('Time to answer 5,000 blocking queries', 'ms'),
}
CHART = ['read', 'wakeup']

PATH = '/v1/health/service/svc0?passing'
READS = {'read': PATH, 'cached-read': PATH + '&cached'}


def count_reads(ip, path, seconds):
    report = output('wrk', '-t1', '-c16', f'-d{seconds}s', f'http://{ip}:8500{path}')
    if 'Non-2xx' in report:
        raise RuntimeError(f'{ip} returned errors:\n{report}')
    return int(re.search(r'(\d+) requests in', report)[1])


def micros_per_read(ip, server, path, seconds):
    before = server.cpu_seconds()
    reads = count_reads(ip, path, seconds)
    return (server.cpu_seconds() - before) * 1e6 / reads


def block_and_change(ip, server, count, new_port):
    """Returns the server's resident MiB while the queries block, and the milliseconds from a change to the last response."""
    index = agents.request(ip, PATH)['X-Consul-Index']
    with ExitStack() as cleanup, selectors.DefaultSelector() as selector:
        clients = [cleanup.enter_context(socket.create_connection((ip, 8500), timeout=60)) for _ in range(count)]
        for client in clients:
            client.sendall(f'GET {PATH}&wait=10m&index={index} HTTP/1.1\r\nHost: {ip}:8500\r\n\r\n'.encode())
            selector.register(client, selectors.EVENT_READ)
        if selector.select(3):
            raise RuntimeError(f'{ip} answered a blocking query before the change')
        resident = server.mebibytes('Rss')
        began = time.monotonic()
        agents.register(ip, 0, agents.addresses(0)[0], new_port)
        for client in clients:
            if not (response := client.recv(65536)).startswith(b'HTTP/1.1 200'):
                raise RuntimeError(f'unexpected response from {ip}: {response}')
        return resident, (time.monotonic() - began) * 1000


def measure(trial):
    # This process is one of the clients, so it moves to their core.
    trial.callback(os.sched_setaffinity, 0, os.sched_getaffinity(0))
    os.sched_setaffinity(0, {int(agents.CLIENT_CORE[-1])})
    servers = {}
    for number, system in enumerate(trial.systems, 1):
        ip = f'127.0.0.{number}'
        servers[system] = ip, agents.start_with_services(trial, product(system), ip)
        for path in READS.values():
            micros_per_read(*servers[system], path, trial.size(15, 2))
    for _ in range(trial.size(20, 1)):
        for metric, path in READS.items():
            for system, server in servers.items():
                trial.record(system, metric, micros_per_read(*server, path, 1))
    for number in range(trial.size(5, 2)):
        for system, server in servers.items():
            resident, millis = block_and_change(*server, trial.size(5000, 100), 9000 + number)
            trial.record(system, 'wakeup', millis)
            trial.record(system, 'blocked-memory', resident)
