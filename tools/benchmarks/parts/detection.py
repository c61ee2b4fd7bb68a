"""Time until every survivor has noticed a crash or a power loss.

All clusters run at once, because they mostly wait for timers. No process starts while a detection is being timed.

An application that embeds a library is a member, and has been noticed once it is gone from every member list. An application beside a Paceline
agent has an HTTP check with an interval of 10 s, and has been noticed once it is gone from the answer of every agent. Serf has no such checks.

A crash is a SIGKILL. For a power loss, the member's packets are dropped first. Paceline and Serf use their default lan profile. The tuned
alternatives have shorter timeouts than their defaults, which causes more false positives; this benchmark does not count those.

- ScaleCube: a suspicion timeout of 3 s instead of 15 s.
- Hazelcast: a heartbeat every second, with a timeout of 5 s instead of 60 s.
- JGroups: tcp.xml with tcp_nodelay; a heartbeat every second, with a timeout of 5 s instead of 40 s; suspects are verified for 50 ms
  instead of 1.5 s.
"""
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import agents
from harness.cluster import JAVA, new_cluster
from harness.hosts import Host
from harness.programs import CLASS_PATH
from harness.results import Headline, Metric, product
from harness.trial import await_true

MINUTES = 9
SECTION = 'benchmarks.md#failure-detection'
SYSTEMS = {'Paceline embedded': [], 'Paceline agent': [], 'Serf': [], 'ScaleCube tuned': ['scalecube'], 'Hazelcast tuned': ['hazelcast'],
           'JGroups tuned': ['jgroups'], 'JGroups defaults': ['jgroups']}
METRICS = {
    'crash': Metric('An application crashes', 'ms', Headline(
        'Time until all other members have dropped a killed program that embeds the library (six members)', 'JGroups defaults', ('Paceline embedded',))),
    'agent-crash': Metric('An agent crashes', 'ms', Headline(
        'Time until all other members have dropped a killed agent (six members)', 'Serf', ('Paceline agent',))),
    'power-loss': Metric('Power loss', 's'),
}
CHART = list(METRICS)

JVM_OPTIONS = {'ScaleCube tuned': ['-Dscalecube.suspicionMult=1'], 'JGroups tuned': ['-Dtuned=true']}
# Its heartbeat timeout of 40 s would more than double the duration of every round.
CRASH_ONLY = 'JGroups defaults'
AGENTS = {'Paceline agent', 'Serf'}
PASSING_APPLICATIONS = '/v1/health/service/app?passing'


def start_missing_members(clusters, limit=None):
    for cluster, hosts in clusters.items():
        seeds = list(cluster.processes) or [hosts[0].member]
        if product(cluster.system) == 'jgroups':
            # TCPPING also uses this list to look up the addresses of members, so the list must be complete.
            seeds = [host.member for host in hosts]
        for host in hosts[:limit]:
            if host.member not in cluster.processes:
                cluster.start([host.member], host.address, seeds, host.enter, ['-Xmx128m', *JVM_OPTIONS.get(cluster.system, ())])
    for cluster in clusters:
        cluster.await_agreement()


def time_detection(trial, clusters, victim, loses_power):
    """Kills one member of each cluster, and returns the detection time of each system in seconds."""
    began = {}
    for cluster, hosts in reversed(clusters.items()):
        # The pause keeps one system's reaction from delaying that of the next, and varies the phase of the timers.
        time.sleep(trial.random.uniform(0.5, 1))
        cluster.await_agreement()
        if loses_power:
            hosts[victim].drop_packets(True)
        began[cluster] = time.monotonic()
        cluster.kill(hosts[victim].member)
    seconds = {cluster.system: cluster.await_agreement() - began[cluster] for cluster in clusters}
    if loses_power:
        for hosts in clusters.values():
            hosts[victim].drop_packets(False)
    return seconds


def start_application(trial, host):
    """Starts an application, and registers it with the agent on its host."""
    lines = []
    program = 'io.paceline.benchmarks.membership.CheckedApplication'
    process = trial.start('application', [*host.enter, *JAVA, '-Xmx128m', '-cp', CLASS_PATH, program, '8080'], lines.append)
    await_true('the application to start', lambda: 'listening' in lines)
    agents.request(host.address, '/v1/agent/service/register',
                   {'Name': 'app', 'Port': 8080, 'Check': {'HTTP': f'http://{host.address}:8080/', 'Interval': '10s'}})
    return process


def time_application_crash(application, hosts):
    """Kills the application, and returns the seconds until the last agent has answered a blocking query without it."""
    def await_removal(host):
        agents.await_result(host.address, PASSING_APPLICATIONS, lambda instances: not instances)
        return time.monotonic()

    for host in hosts:
        agents.await_result(host.address, PASSING_APPLICATIONS, bool)
    with ThreadPoolExecutor(len(hosts)) as pool:
        removals = [pool.submit(await_removal, host) for host in hosts]
        time.sleep(1)  # lets the queries block
        began = time.monotonic()
        application.stop()
        return max(removal.result() for removal in removals) - began


def measure(trial):
    members = trial.size(6, 5)
    Path('/proc/sys/net/ipv4/ip_forward').write_text('1')
    clusters = {new_cluster(trial, system): [Host(trial, f'10.{number}.{n}') for n in range(members)] for number, system in enumerate(trial.systems)}
    for cluster, hosts in clusters.items():
        # Members that start without a running seed would form separate clusters.
        start_missing_members({cluster: hosts}, limit=1)
        start_missing_members({cluster: hosts})
    losing_power = {cluster: hosts for cluster, hosts in clusters.items() if cluster.system != CRASH_ONLY}
    watching = next((hosts for cluster, hosts in clusters.items() if cluster.system == 'Paceline agent'), None)
    for number in range(trial.size(10, 2)):
        start_missing_members(clusters)
        first, second = trial.random.sample(range(members), 2)
        # Its agent is killed next, which removes the registration.
        application = watching and start_application(trial, watching[first])
        time.sleep(4)  # lets the new JVMs go idle, and the failure detectors connect
        if application:
            trial.record('Paceline agent', 'crash', time_application_crash(application, watching) * 1000)
        for system, seconds in time_detection(trial, clusters, first, loses_power=False).items():
            trial.record(system, 'agent-crash' if system in AGENTS else 'crash', seconds * 1000)
        for system, seconds in time_detection(trial, losing_power, second, loses_power=True).items():
            trial.record(system, 'power-loss', seconds)
        print(f'finished round {number + 1}', flush=True)
