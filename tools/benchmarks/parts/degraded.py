"""Requests to an instance that is slow or rejects them, but passes its health checks."""
from harness.results import Metric

from . import requests

MINUTES = 6
SECTION = 'failed-calls.md#a-slow-or-rejecting-instance'
SYSTEMS = {'Paceline': [], 'Consul': ['spring-consul'], 'HAProxy': ['spring']}
METRICS = {
    'slow': Metric('Requests sent to the slow instance', '%'),
    'rejecting': Metric('Requests that fail at the rejecting instance', '%'),
}
CHART = list(METRICS)


def measure(trial):
    requests.run_calls_benchmark(trial, '--trial=degraded', f'--seconds={trial.size(30, 2)}',
                                 f'--instances={trial.size(4, 2)}', f'--rate={trial.size(200, 20)}')
