"""Startup time and memory of an agent."""
import socket
import time

from harness import agents
from harness.programs import JAR, consul_agent, paceline_agent, serf_agent
from harness.results import Metric
from harness.trial import await_true

MINUTES = 2
SECTION = 'benchmarks.md#footprint'
SYSTEMS = {'Paceline': ['launcher'], 'Paceline plain jar': ['launcher'], 'Consul': ['launcher'], 'Serf': ['launcher']}
METRICS = {
    'response': Metric('Time to the first response', 'ms', 'Agent startup'),
    'lookup': Metric('Time to the first successful lookup', 'ms'),
    'resident': Metric('Resident memory', 'MiB'),
    'private': Metric('Private memory', 'MiB'),
}
CHART = ['response', 'private']

GOSSIP_SEED, CONSUL_SERVER = '127.0.1.1', '127.0.1.2'


def accepts_rpc(ip):
    with socket.create_connection((ip, 7373)):
        return True


def time_start(trial, system, ip):
    command = {
        'Paceline': paceline_agent(ip, f'--join={GOSSIP_SEED}'),
        'Paceline plain jar': paceline_agent(ip, f'--join={GOSSIP_SEED}', program=('java', '-jar', JAR)),
        'Consul': consul_agent(ip, f'-retry-join={CONSUL_SERVER}', f'-data-dir={trial.scratch / ip}'),
        'Serf': serf_agent(ip, GOSSIP_SEED),
    }[system]
    if system == 'Serf':
        milestones = {'response': lambda: accepts_rpc(ip)}
    else:
        milestones = {'response': lambda: agents.count_answers(ip, 'consul', agents.SOA), 'lookup': lambda: agents.resolves(ip, 0)}
    began = time.monotonic()
    process = trial.start(ip, command)
    for metric, is_reached in milestones.items():
        await_true(f'the first {metric} of {system}', is_reached, interval=0.002)
        trial.record(system, metric, (time.monotonic() - began) * 1000)
    return process


def measure(trial):
    agents.start_with_services(trial, 'paceline', GOSSIP_SEED)
    agents.start_with_services(trial, 'consul', CONSUL_SERVER)
    running = {}
    for _ in range(trial.size(10, 2)):
        for number, system in enumerate(trial.systems, 1):
            time.sleep(1)  # the previous agent would compete for CPU time
            if system in running:
                running[system].stop()
            running[system] = time_start(trial, system, f'127.0.2.{number}')
        time.sleep(trial.size(5, 0))
        for system, process in running.items():
            trial.record(system, 'resident', process.mebibytes('Rss'))
            trial.record(system, 'private', process.mebibytes('Anonymous'))
