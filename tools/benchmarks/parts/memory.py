"""Memory for a catalog of up to 100,000 instances."""
from harness.programs import CLASS_PATH, CONSUL
from harness.results import Metric, product

MINUTES = 5
SECTION = 'benchmarks.md#the-heap-that-a-cluster-needs'
SYSTEMS = {'Paceline agent': [], 'Consul server': []}
SIZES = [10_000, 50_000, 100_000]
METRICS = {
    'peak-10000': Metric('Peak RSS with 10,000 instances', 'MiB'),
    'peak-100000': Metric('Peak RSS with 100,000 instances', 'MiB'),
    'utilization-100000': Metric('Catalog limit used by 100,000 instances', '%'),
    'ready-100000': Metric('Time until ready with 100,000 instances', 's'),
}
CHART = ['peak-10000', 'peak-100000']


def measure(trial):
    for system in trial.systems:
        # Loading the catalog into Consul takes minutes, so it runs only once.
        for _ in range(trial.size(3, 1) if product(system) == 'paceline' else 1):
            trial.record_output(system, ['java', '-XX:+UseSerialGC', '-cp', CLASS_PATH, f'-Dconsul={CONSUL}',
                                         'io.paceline.benchmarks.scale.MemoryBenchmark', product(system), *trial.size(SIZES, SIZES[:1])])
        trial.save()
