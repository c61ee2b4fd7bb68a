"""Startup time and memory of an agent.

Serf has no services, so its first response is an accepted RPC connection. The Consul agent is a client of one server. Private memory is the
part of resident memory that can't be shared with other processes.
"""
import socket
import time

from harness import agents
from harness.programs import JAR, consul_agent, paceline_agent, serf_agent
from harness.results import Metric
from harness.trial import await_true

WITH_ARCHIVE = 'Paceline jar with class archive'

MINUTES = 3
SECTION = 'benchmarks.md#footprint'
SYSTEMS = dict.fromkeys(['Paceline packaged', 'Paceline plain jar', WITH_ARCHIVE, 'Consul', 'Serf'], ['launcher'])
METRICS = {
    'response': Metric('Time to the first response', 'ms'),
    'lookup': Metric('Time to the first successful lookup', 'ms', 'An agent starts and answers its first lookup'),
    'resident': Metric('Resident memory', 'MiB'),
    'private': Metric('Private memory', 'MiB'),
}
CHART = ['lookup', 'resident']

GOSSIP_SEED, CONSUL_SERVER = '127.0.1.1', '127.0.1.2'


def accepts_rpc(ip):
    with socket.create_connection((ip, 7373)):
        return True


def jar_agent(ip, *jvm_options):
    return paceline_agent(ip, f'--join={GOSSIP_SEED}', program=('java', *jvm_options, '-jar', JAR))


def archive(trial):
    return trial.scratch / 'paceline.jsa'


def create_archive(trial, ip):
    process = trial.start('archive', jar_agent(ip, f'-XX:ArchiveClassesAtExit={archive(trial)}'))
    await_true('the first lookup of the training run', lambda: agents.resolves(ip, 0))
    process.terminate()
    process.wait()
    # The JVM would silently start without a missing archive.
    if not archive(trial).exists():
        raise RuntimeError(f'the JVM wrote no class archive; see {process.log}')


def time_start(trial, system, ip):
    command = {
        'Paceline packaged': paceline_agent(ip, f'--join={GOSSIP_SEED}'),
        'Paceline plain jar': jar_agent(ip),
        WITH_ARCHIVE: jar_agent(ip, f'-XX:SharedArchiveFile={archive(trial)}'),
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
    if WITH_ARCHIVE in trial.systems:
        create_archive(trial, '127.0.1.3')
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
