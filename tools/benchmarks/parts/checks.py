"""CPU time of one run of a health check, on a host with 20 checks and on one with 1,000.

Every check runs each 10 s, against nginx or a grpc-go server. HTTPS verifies an RSA certificate from a private CA. The CPU time of an agent
without checks is subtracted. The agents with 20 checks run all the time. Those with 1,000 take turns by kind, both products at once,
because all of them together would saturate the machine.
"""
import socket
import time
from collections.abc import Iterable
from json import dumps

from harness import agents
from harness.programs import GRPC_HEALTH, NGINX, consul_agent, output, paceline_agent
from harness.results import Metric
from harness.trial import Trial, await_true

INTERVAL_SECONDS = 10
FEW, MANY = 20, 1000
TARGET = '127.0.0.1'
KINDS = {
    'TCP': {'TCP': f'{TARGET}:8080'},
    'HTTP': {'HTTP': f'http://{TARGET}:8080/health'},
    'HTTPS': {'HTTP': f'https://{TARGET}:8443/health'},
    'gRPC': {'GRPC': f'{TARGET}:9090'},
}

MINUTES = 13
SECTION = 'benchmarks.md#health-checks'
SYSTEMS = {'Paceline': ['launcher', 'grpc-health'], 'Consul agent': ['grpc-health']}
METRICS = {
    **{f'{kind}-many': Metric(f'{kind}, {MANY:,} checks', 'µs') for kind in KINDS},
    **{f'{kind}-many-without-jit': Metric(f'{kind}, {MANY:,} checks, without JIT compilation', 'µs') for kind in KINDS},
    **{f'{kind}-few': Metric(f'{kind}, {FEW} checks', 'µs') for kind in KINDS},
}
CHART: list[str] = []


class Agent:
    """An agent whose services each have one check of the same kind."""

    def __init__(self, trial: Trial, system: str, ip: str, check: dict[str, str], count: int) -> None:
        self.system, self._ip, self._count = system, ip, count
        files = trial.scratch / f'{ip}-services'
        files.mkdir()
        services = [{'Name': f'svc{number}', 'Port': 8080, 'Check': check | {'Interval': f'{INTERVAL_SECONDS}s'}} for number in range(count)]
        (files / 'services.json').write_text(dumps({'services': services}))
        data = trial.scratch / ip
        command = (paceline_agent(ip, f'--service-dir={files}', data_dir=data) if system == 'Paceline'
                   else consul_agent(ip, f'-config-dir={files}', f'-data-dir={data}', f'-retry-join={TARGET}'))
        self.process = trial.start(ip, ['env', f'SSL_CERT_FILE={trial.scratch}/ca.pem', *command])

    def is_passing(self) -> bool:
        return sum(check['Status'] == 'passing' for check in agents.read(self._ip, '/v1/agent/checks').values()) == self._count

    def micros_per_run(self, cores: float) -> float:
        return cores * INTERVAL_SECONDS / self._count * 1e6


def is_listening() -> bool:
    with socket.create_connection((TARGET, 8443)):
        return True


def start_targets(trial: Trial) -> None:
    folder = trial.scratch
    new_certificate = 'openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-noenc'
    output(*new_certificate, '-subj', '/CN=ca', '-keyout', folder / 'ca.key', '-out', folder / 'ca.pem')
    output(*new_certificate, '-subj', '/CN=target', '-keyout', folder / 'target.key', '-out', folder / 'target.pem',
           '-CA', folder / 'ca.pem', '-CAkey', folder / 'ca.key', '-addext', f'subjectAltName=IP:{TARGET}', '-addext', 'basicConstraints=CA:FALSE')
    (folder / 'var/tmp/nginx').mkdir(parents=True)
    config = trial.write('nginx.conf', f"""
        user root; daemon off; master_process off; pid nginx.pid; events {{ worker_connections 8192; }}
        http {{
          access_log off; ssl_certificate target.pem; ssl_certificate_key target.key;
          server {{ listen {TARGET}:8080; listen {TARGET}:8443 ssl; return 200 ok; }}
        }}""")
    trial.start('nginx', [NGINX, '-p', folder, '-e', 'stderr', '-c', config])
    trial.start('grpc', [GRPC_HEALTH, KINDS['gRPC']['GRPC']])
    trial.start('server', consul_agent(TARGET, '-dev'))
    await_true('nginx', is_listening, seconds=20)
    agents.await_catalog(TARGET)


def await_passing(hosts: Iterable[Agent]) -> None:
    for agent in hosts:
        await_true(f'the checks of {agent.system}', agent.is_passing, interval=2)


def take_sample(trial: Trial, measured: dict[Agent, str], idle: dict[str, Agent], seconds: int) -> None:
    before = {agent: agent.process.cpu_seconds() for agent in [*measured, *idle.values()]}
    compiled = {agent: agent.process.compiler_seconds() for agent in before}
    time.sleep(seconds)
    cores = {agent: (agent.process.cpu_seconds() - cpu) / seconds for agent, cpu in before.items()}
    without_jit = {agent: cores[agent] - (agent.process.compiler_seconds() - cpu) / seconds for agent, cpu in compiled.items()}
    for agent, metric in measured.items():
        for name, used in (metric, cores), (f'{metric}-without-jit', without_jit):
            trial.record(agent.system, name, agent.micros_per_run(used[agent] - used[idle[agent.system]]))


def measure(trial: Trial) -> None:
    start_targets(trial)
    ips = (f'127.0.1.{number}' for number in range(1, 255))
    idle = {system: Agent(trial, system, next(ips), {}, 0) for system in trial.systems}
    few = {Agent(trial, system, next(ips), check, FEW): f'{kind}-few' for kind, check in KINDS.items() for system in trial.systems}
    await_passing(few)
    for kind, check in KINDS.items():
        many = {Agent(trial, system, next(ips), check, trial.size(MANY, FEW)): f'{kind}-many' for system in trial.systems}
        await_passing(many)
        take_sample(trial, dict.fromkeys(many, f'{kind}-cold'), idle, trial.size(30, 1))
        time.sleep(trial.size(60, 0))
        for _ in range(trial.size(3, 1)):
            take_sample(trial, few | many, idle, trial.size(2 * INTERVAL_SECONDS, 1))
        if not all(agent.is_passing() for agent in few | many):
            raise RuntimeError('a check failed during the measurement')
        for agent in many:
            agent.process.stop()
