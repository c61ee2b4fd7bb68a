"""Cost of an HTTP read through an agent, on its host and on the Consul server.

Both agents use the same server, and are measured alternately.
"""
import time

from harness import agents
from harness.programs import consul_agent, paceline_agent
from harness.results import Metric
from harness.trial import await_true

from .http import PATH, block_and_change, count_reads

MINUTES = 3
SECTION = 'benchmarks.md#http-api'
SYSTEMS = {'Paceline': ['launcher'], 'Consul agent': []}
METRICS = {
    'forwarded': Metric('Agent CPU time per read', 'µs'),
    'forwarded-server': Metric('Server CPU time per read', 'µs'),
    'cached': Metric('Agent CPU time per read with ?cached', 'µs'),
    'cached-server': Metric('Server CPU time per read with ?cached', 'µs'),
    'outage': Metric('Agent CPU time per read with ?cached while the server is down', 'µs'),
    'wakeup': Metric('Time to answer 5,000 blocking queries', 'ms'),
    'wakeup-server': Metric('Server CPU time for 5,000 blocking queries', 'ms'),
}
CHART = ['forwarded', 'forwarded-server', 'cached', 'cached-server']

SERVER = '127.0.0.1'
READS = {'forwarded': PATH + '&stale', 'cached': PATH + '&cached'}


def start_server(trial):
    server = trial.start(SERVER, consul_agent(SERVER, '-server', '-bootstrap', f'-data-dir={trial.scratch / SERVER}'))
    agents.await_catalog(SERVER)
    for service in range(agents.SERVICES):
        for address in agents.addresses(service):
            agents.register(SERVER, service, address)
    return server


def start_agent(trial, system, ip):
    consul = consul_agent(ip, f'-data-dir={trial.scratch / ip}', f'-retry-join={SERVER}', '-hcl=limits{http_max_conns_per_client=10000}')
    agent = trial.start(ip, paceline_agent(ip, f'--consul={SERVER}') if system == 'Paceline' else consul)
    await_true(f'the services at {ip}', lambda: agents.resolves(ip, 0))
    return agent


def micros_per_read(ip, path, *processes):
    before = [process.cpu_seconds() for process in processes]
    reads = count_reads(ip, path, 1)
    return [(process.cpu_seconds() - cpu) * 1e6 / reads for process, cpu in zip(processes, before)]


def measure(trial):
    server = start_server(trial)
    ips = {system: f'127.0.0.{number}' for number, system in enumerate(trial.systems, 2)}
    hosts = [(system, ip, start_agent(trial, system, ip)) for system, ip in ips.items()]
    samples = trial.size(10, 1)
    for ip in ips.values():
        for path in READS.values():
            count_reads(ip, path, trial.size(15, 2))
    for _ in range(samples):
        for metric, path in READS.items():
            for system, ip, agent in hosts:
                on_host, on_server = micros_per_read(ip, path, agent, server)
                trial.record(system, metric, on_host)
                trial.record(system, metric + '-server', on_server)
    for number in range(trial.size(5, 1)):
        for system, ip, agent in hosts:
            time.sleep(2)  # lets the previous change reach this agent
            before = server.cpu_seconds()
            _, millis = block_and_change(ip, agent, trial.size(5000, 100), 9000 + number)
            trial.record(system, 'wakeup', millis)
            trial.record(system, 'wakeup-server', (server.cpu_seconds() - before) * 1000)
    server.stop()
    for _ in range(samples):
        for system, ip, agent in hosts:
            trial.record(system, 'outage', *micros_per_read(ip, READS['cached'], agent))
