"""Reads and writes raw results. A file has one line of JSON per system, with its samples and the conditions of its run."""
import json
import statistics
from dataclasses import dataclass
from typing import Callable

from .programs import HERE


@dataclass(frozen=True)
class Headline:
    """A row of the README's table, which compares the given variants of Paceline with one alternative.

    The row also names the fastest alternative, if that is another one.
    """
    label: str
    alternative: str
    variants: tuple[str, ...] = ('Paceline',)


@dataclass(frozen=True)
class Metric:
    """A published measurement, for which lower is better.

    The samples are stored as they were measured, and are published after division by the divisor.
    """
    title: str
    unit: str
    headline: Headline | None = None
    average: Callable = statistics.median
    divisor: int = 1


def product(system):
    """Returns the name that selects a system on the command line, such as "consul" for "Consul server"."""
    return system.split()[0].lower()


def variant(system):
    """Returns the name that selects only this system on the command line, such as "eureka-tuned" for "Eureka tuned"."""
    return system.lower().replace(' ', '-')


def published_file(part):
    return HERE / f'results/{part}.jsonl'


def load(file):
    """Returns the samples by system and metric, which are empty if the file does not exist."""
    return {system: run['samples'] for system, run in _read(file).items()}


def save(file, samples, conditions):
    """Replaces the runs of the systems that have new samples."""
    runs = _read(file) | {system: {'system': system, **conditions, 'samples': own} for system, own in samples.items()}
    file.parent.mkdir(exist_ok=True)
    file.write_text(''.join(json.dumps(run) + '\n' for run in runs.values()))


def _read(file):
    return {run['system']: run for run in map(json.loads, file.read_text().splitlines())} if file.exists() else {}
