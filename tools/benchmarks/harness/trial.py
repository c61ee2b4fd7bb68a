"""Runs the processes of one part in a private network namespace, and collects its samples."""
import ctypes
import os
import platform
import random
import re
import resource
import shutil
import signal
import subprocess
import tempfile
import threading
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from . import programs, results
from .programs import output

CLONE_NEWNET = 0x40000000


class Process(subprocess.Popen):
    """A child process whose output goes to a log file and, line by line, to a listener."""

    def __init__(self, command, log, on_line):
        super().__init__(list(map(str, command)), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                         errors='replace', bufsize=1, process_group=0)
        self.log = log
        self._compiler_seconds: dict[Path, float] = {}  # by thread, because a JVM ends its idle compiler threads
        self._reader = threading.Thread(target=self._read, args=(on_line,), daemon=True)
        self._reader.start()

    def _read(self, on_line):
        with self.stdout, self.log.open('a', buffering=1) as log:
            for line in self.stdout:
                on_line(line.strip())
                log.write(f'{time.monotonic():.3f} {line}')

    def stop(self):
        """Sends SIGKILL to the process and its children, and waits for it to exit."""
        if self.returncode is None:
            os.killpg(self.pid, signal.SIGKILL)
            self.wait()

    def await_success(self):
        if self.wait() != 0:
            raise RuntimeError(f'a process exited with status {self.returncode}; see {self.log}')
        self._reader.join()

    def cpu_seconds(self):
        # This is the clock of clock_getcpuclockid(3). It counts user and system time, including that of threads that have exited.
        return time.clock_gettime(~self.pid << 3 | 2)

    def compiler_seconds(self) -> float:
        """Returns the part of `cpu_seconds` that a JVM's JIT compilers have used. Their work ends once the code is warm."""
        for thread in Path(f'/proc/{self.pid}/task').iterdir():
            with suppress(FileNotFoundError, ProcessLookupError):  # The thread has ended.
                if (thread / 'comm').read_text().startswith(('C1 Compiler', 'C2 Compiler')):
                    self._compiler_seconds[thread] = int((thread / 'schedstat').read_text().split()[0]) / 1e9
        return sum(self._compiler_seconds.values())

    def mebibytes(self, field):
        return int(proc_field(f'{self.pid}/smaps_rollup', field).split()[0]) / 1024


class Trial(ExitStack):
    """One run of a part. Closing it kills its processes."""

    def __init__(self, part, systems, short, seed):
        super().__init__()
        self.systems, self.short, self.seed = systems, short, seed
        self.random = random.Random(seed)
        self.folder = programs.TARGET / 'runs' / part
        self.result_file = self.folder / 'short.jsonl' if short else results.published_file(part)
        self._samples = {}
        self._began = time.monotonic()
        self._conditions = describe_conditions() | {'seed': seed}
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir(parents=True)
        self.scratch = Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.callback(self._keep_incomplete_samples)
        resource.setrlimit(resource.RLIMIT_NOFILE, [resource.getrlimit(resource.RLIMIT_NOFILE)[1]] * 2)
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), 'could not create a network namespace')
        ip('link set lo up')

    def size(self, full, short):
        """Selects a count or a duration, depending on whether this is a smoke test."""
        return short if self.short else full

    def start(self, name, command, on_line=lambda line: None):
        process = Process(command, self.folder / f'{name}.log', on_line)
        self.callback(process.stop)
        return process

    def write(self, name, text):
        file = self.scratch / name
        file.write_text(text)
        return file

    def record(self, system, metric, value):
        self._samples.setdefault(system, {}).setdefault(metric, []).append(round(value, 3))

    def record_output(self, system, command):
        """Runs a program that prints lines of the form "sample METRIC VALUE"."""
        def on_line(line):
            if sample := re.fullmatch(r'sample (\S+) (\S+)', line):
                self.record(system, sample[1], float(sample[2]))
        self.start(results.variant(system), command, on_line).await_success()

    def save(self, file=None):
        """Saves the samples that were recorded since the last call."""
        ending = {'seconds': round(time.monotonic() - self._began), 'load_after': round(os.getloadavg()[0], 2)}
        results.save(file or self.result_file, self._samples, self._conditions | ending)
        self._samples = {}

    def _keep_incomplete_samples(self):
        if self._samples:
            self.save(self.folder / 'incomplete.jsonl')


def describe_conditions():
    return {
        'date': time.strftime('%Y-%m-%dT%H:%MZ', time.gmtime()),
        'commit': output('git', 'rev-parse', '--short', 'HEAD'),
        'uncommitted_changes': bool(output('git', 'status', '--porcelain', '--', ':!*.md', ':!docs', ':!tools/benchmarks/results')),
        'machine': {'cpu': proc_field('cpuinfo', 'model name'), 'cores': os.cpu_count(), 'memory': proc_field('meminfo', 'MemTotal'),
                    'kernel': platform.release()},
        'versions': programs.versions(),
        'load_before': round(os.getloadavg()[0], 2),
    }


def proc_field(file, name):
    field = re.search(rf'^{name}\s*:\s*(.*)', Path('/proc', file).read_text(), re.MULTILINE)
    return field and field[1]


def ip(*commands, prefix=()):
    output(*prefix, 'ip', '-batch', '-', stdin='\n'.join(commands) + '\n')


def await_true(what, condition, interval=0.1, seconds=180):
    """Polls until the condition holds. A network error counts as false, because the server may still be starting."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        with suppress(OSError):
            if condition():
                return
        time.sleep(interval)
    raise RuntimeError(f'timed out after {seconds} s waiting for {what}')
