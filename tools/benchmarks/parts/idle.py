"""CPU time of an idle agent in a cluster of Serf agents."""
import statistics
import time

from harness.programs import SERF, output, paceline_agent, serf_agent
from harness.results import Metric
from harness.trial import await_true

MINUTES = 9
SECTION = 'benchmarks.md#idle-cpu'
SYSTEMS = {'Paceline': ['launcher'], 'Serf': ['launcher']}
METRICS = {
    'cold': Metric('CPU time in the first five minutes', 'ms/s'),
    'warm': Metric('CPU time after five minutes', 'ms/s', 'CPU time of an idle agent'),
}
CHART = list(METRICS)

SEED = '127.0.1.1'


def measure(trial):
    serfs = [trial.start(f'serf-{n}', serf_agent(f'127.0.1.{n + 1}', SEED)) for n in range(trial.size(40, 3))]
    processes = {'Serf': serfs, 'Paceline': [trial.start('paceline', paceline_agent('127.0.2.1', f'--join={SEED}'))]}

    def are_all_alive():
        return len(output(SERF, 'members', '-status=alive', f'-rpc-addr={SEED}:7373').splitlines()) == len(serfs) + 1

    await_true('the seed', lambda: 'Serf agent running' in serfs[0].log.read_text())
    await_true('all members to join', are_all_alive)
    seconds = trial.size(30, 1)
    for metric in ['cold'] * trial.size(10, 1) + ['warm'] * trial.size(8, 1):
        before = {process: process.cpu_seconds() for system in trial.systems for process in processes[system]}
        time.sleep(seconds)
        for system in trial.systems:
            trial.record(system, metric, statistics.median(each.cpu_seconds() - before[each] for each in processes[system]) * 1000 / seconds)
        if not are_all_alive():
            raise RuntimeError('a member failed during the measurement')
