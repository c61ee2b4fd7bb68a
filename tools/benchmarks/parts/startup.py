"""Startup time and memory of an agent, and how long a restart keeps its ports closed.

Serf has no services, so its first response is an accepted RPC connection. The Consul agent is a client of one server. Private memory is the
part of resident memory that can't be shared with other processes.

A restart is what systemd does: the agent gets a signal and exits without leaving its cluster, and only then does the new process start.
"""
import socket
import time

from harness import agents
from harness.programs import JAR, LAUNCHER, consul_agent, paceline_agent, serf_agent
from harness.results import Headline, Metric
from harness.trial import await_true

WITH_ARCHIVE = 'Paceline jar with class archive'

MINUTES = 4
SECTION = 'benchmarks.md#footprint'
SYSTEMS = dict.fromkeys(['Paceline packaged', 'Paceline plain jar', WITH_ARCHIVE, 'Consul', 'Serf'], ['launcher'])
METRICS = {
    'response': Metric('Time to the first response', 'ms'),
    'lookup': Metric('Time to the first successful lookup', 'ms', Headline(
        "Time from an agent's start to its first successful lookup", 'Consul', ('Paceline packaged', 'Paceline plain jar'))),
    'closed': Metric('Time with closed ports during a restart', 'ms'),
    'resident': Metric('Resident memory', 'MiB'),
    'private': Metric('Private memory', 'MiB'),
}
CHART = ['lookup', 'closed', 'resident']

GOSSIP_SEED, CONSUL_SERVER = '127.0.1.1', '127.0.1.2'
RPC_PORT, CLIENT_PORTS = 7373, (8500, 8600)


def accepts(ip, *ports):
    try:
        for port in ports:
            socket.create_connection((ip, port)).close()
    except ConnectionError:
        return False
    return True


def restartable_agent(trial, ip, program):
    """Returns the command of an agent that has the data directory and the restart behavior of the systemd unit."""
    return paceline_agent(ip, f'--join={GOSSIP_SEED}', '--skip-leave-on-interrupt=true', '--restart-grace=30s',
                          program=program, data_dir=trial.scratch / ip)


def jar_agent(trial, ip, *jvm_options):
    return restartable_agent(trial, ip, ('java', *jvm_options, '-jar', JAR))


def archive(trial):
    return trial.scratch / 'paceline.jsa'


def create_archive(trial, ip):
    process = trial.start('archive', jar_agent(trial, ip, f'-XX:ArchiveClassesAtExit={archive(trial)}'))
    await_true('the first lookup of the training run', lambda: agents.resolves(ip, 0))
    process.terminate()
    process.wait()
    # The JVM would silently start without a missing archive.
    if not archive(trial).exists():
        raise RuntimeError(f'the JVM wrote no class archive; see {process.log}')


def command(trial, system, ip):
    return {
        'Paceline packaged': restartable_agent(trial, ip, (LAUNCHER,)),
        'Paceline plain jar': jar_agent(trial, ip),
        WITH_ARCHIVE: jar_agent(trial, ip, f'-XX:SharedArchiveFile={archive(trial)}'),
        'Consul': consul_agent(ip, f'-retry-join={CONSUL_SERVER}', f'-data-dir={trial.scratch / ip}', '-hcl=leave_on_terminate=false'),
        'Serf': serf_agent(ip, GOSSIP_SEED),
    }[system]


def time_start(trial, system, ip):
    if system == 'Serf':
        milestones = {'response': lambda: accepts(ip, RPC_PORT)}
    else:
        milestones = {'response': lambda: agents.count_answers(ip, 'consul', agents.SOA), 'lookup': lambda: agents.resolves(ip, 0)}
    began = time.monotonic()
    process = trial.start(ip, command(trial, system, ip))
    for metric, is_reached in milestones.items():
        await_true(f'the first {metric} of {system}', is_reached, interval=0.002)
        trial.record(system, metric, (time.monotonic() - began) * 1000)
    return process


def time_restart(trial, system, ip, process):
    process.terminate()
    await_true(f'{system} to close a port', lambda: not accepts(ip, *CLIENT_PORTS), interval=0.002)
    closed = time.monotonic()
    process.wait()
    process = trial.start(ip, command(trial, system, ip))
    await_true(f'{system} to open its ports', lambda: accepts(ip, *CLIENT_PORTS), interval=0.002)
    trial.record(system, 'closed', (time.monotonic() - closed) * 1000)
    await_true(f'the first lookup of {system}', lambda: agents.resolves(ip, 0))
    return process


def measure(trial):
    agents.start_with_services(trial, 'paceline', GOSSIP_SEED)
    agents.start_with_services(trial, 'consul', CONSUL_SERVER)
    if WITH_ARCHIVE in trial.systems:
        create_archive(trial, '127.0.1.3')
    addresses = {system: f'127.0.2.{number}' for number, system in enumerate(trial.systems, 1)}
    running = {}
    for _ in range(trial.size(10, 2)):
        for system, ip in addresses.items():
            time.sleep(1)  # the previous agent would compete for CPU time
            if system in running:
                running[system].stop()
            running[system] = time_start(trial, system, ip)
        time.sleep(trial.size(5, 0))
        for system, process in running.items():
            trial.record(system, 'resident', process.mebibytes('Rss'))
            trial.record(system, 'private', process.mebibytes('Anonymous'))
        for system, ip in addresses.items():
            if system != 'Serf':
                time.sleep(1)
                running[system] = time_restart(trial, system, ip, running[system])
