"""False failures among 100 members that are starved of CPU or paused, and the time to recover.

Each member is a process, and the members of a cluster share a CPU quota. Both clusters run at once, and need about 9 GB of memory.

Each member reports a failure separately, so one wrong verdict can count 99 times. Both systems use their LAN defaults, without encryption.
memberlist's compression is off: with it, memberlist did not recover within three minutes at 600 ms/s.
"""
import signal
import time

from harness.cluster import new_cluster
from harness.quota import CpuQuota
from harness.results import Metric
from harness.trial import await_true

MINUTES = 20
SECTION = 'benchmarks.md#cpu-starvation'
SYSTEMS = {'Paceline': [], 'memberlist': ['memberlist']}
METRICS = {
    'idle': Metric('CPU time of the idle cluster', 'ms/s'),
    'false-failures': Metric('False failures', 'events'),
    'recovery': Metric('Time until all member lists are complete', 's', '100 member lists are complete after 30 s of CPU starvation (0 if no member was dropped)'),
    'services-recovery': Metric('Time until all catalogs are complete', 's'),
    'pause-false-failures': Metric('Ten members pause: false failures of the others', 'events'),
    'pause-recovery': Metric('Ten members pause: time until all member lists are complete', 's',
                             'Ten paused members are back in every member list, in the same cluster under a CPU quota'),
    'pause-services-recovery': Metric('Ten members pause: time until all catalogs are complete', 's'),
}
CHART = ['false-failures', 'recovery', 'services-recovery', 'pause-recovery', 'pause-services-recovery']

STARVED_CORES = 0.05
# This is enough for an idle cluster, so it shows whether the work of recovering keeps a cluster overloaded.
RECOVERY_CORES = 0.6
RECOVERY_SECONDS = 60
# The JVM's performance counters would wake every member twenty times a second.
JVM_OPTIONS = ['-Xmx64m', '-XX:-UsePerfData']


def form(trial, cluster, quota, address):
    names = [f'{address}:{8000 + n}' for n in range(trial.size(100, 5))]
    for name in names:
        cluster.start([name], address, names[:1], quota.enter, JVM_OPTIONS)
        await_true(f'{name} to start', lambda: cluster.view(name))


def set_quotas(clusters, cores):
    for quota in clusters.values():
        quota.limit(cores)


def record_cpu_time(trial, clusters, metric, seconds):
    def used(cluster):
        return sum(process.cpu_seconds() for process in cluster.processes.values())
    before = {cluster: used(cluster) for cluster in clusters}
    time.sleep(seconds)
    for cluster in clusters:
        trial.record(cluster.system, metric, (used(cluster) - before[cluster]) / seconds * 1000)


def is_calm(trial, clusters, since):
    """Returns whether all catalogs are complete, and all member lists have been for a while, because a suspicion can still end in a failure."""
    if not all(cluster.agrees() and cluster.lists_all_instances() for cluster in clusters):
        return False
    return time.monotonic() - max(since, *(cluster.await_agreement() for cluster in clusters)) > trial.size(20, 1)


def lift_quotas_and_await_calm(trial, clusters, since):
    for quota in clusters.values():
        quota.lift()
    await_true('the clusters to calm down', lambda: is_calm(trial, clusters, since), interval=1, seconds=600)


def record_recovery(trial, cluster, prefix, since):
    trial.record(cluster.system, f'{prefix}recovery', max(0, cluster.await_agreement() - since))
    if completed := cluster.await_instances():
        trial.record(cluster.system, f'{prefix}services-recovery', max(0, completed - since))


def starve_all(trial, clusters):
    for cluster in clusters:
        cluster.losses.clear()
    set_quotas(clusters, STARVED_CORES)
    record_cpu_time(trial, clusters, 'starved-ms-per-s', trial.size(30, 2))
    set_quotas(clusters, RECOVERY_CORES)
    restored = time.monotonic()
    record_cpu_time(trial, clusters, 'recovering-ms-per-s', trial.size(RECOVERY_SECONDS, 1))
    lift_quotas_and_await_calm(trial, clusters, restored)
    for cluster in clusters:
        trial.record(cluster.system, 'false-failures', len(cluster.losses))
        trial.record(cluster.system, 'accused', len(set(cluster.losses)))
        record_recovery(trial, cluster, '', restored)


def pause_some(trial, clusters):
    # The first member is the seed, through which memberlist's members rejoin.
    paused = {name: cluster.processes[name]
              for cluster in clusters for name in trial.random.sample(list(cluster.processes)[1:], trial.size(10, 1))}
    for cluster in clusters:
        cluster.losses.clear()
    set_quotas(clusters, RECOVERY_CORES)
    for process in paused.values():
        process.send_signal(signal.SIGSTOP)
    time.sleep(trial.size(20, 10))
    for cluster in clusters:
        trial.record(cluster.system, 'pause-detections', sum(name in paused for name in cluster.losses))
    for process in paused.values():
        process.send_signal(signal.SIGCONT)
    resumed = time.monotonic()
    await_true('the recovery or its time limit',
               lambda: is_calm(trial, clusters, resumed) or time.monotonic() - resumed > RECOVERY_SECONDS, interval=1)
    lift_quotas_and_await_calm(trial, clusters, resumed)
    for cluster in clusters:
        trial.record(cluster.system, 'pause-false-failures', sum(name not in paused for name in cluster.losses))
        record_recovery(trial, cluster, 'pause-', resumed)


def measure(trial):
    clusters = {new_cluster(trial, system): CpuQuota(trial) for system in trial.systems}
    # The JVMs start last, so that the other cluster settles in the meantime.
    for number, (cluster, quota) in enumerate(reversed(clusters.items()), 1):
        form(trial, cluster, quota, f'127.0.0.{number}')
    lift_quotas_and_await_calm(trial, clusters, time.monotonic())
    for number in range(trial.size(5, 1)):
        record_cpu_time(trial, clusters, 'idle', trial.size(5, 1))
        starve_all(trial, clusters)
        pause_some(trial, clusters)
        print(f'finished round {number + 1}', flush=True)
