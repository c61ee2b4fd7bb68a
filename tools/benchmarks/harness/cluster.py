"""Starts the members of any of the membership systems, and timestamps what they report.

A member is named after its advertised IP:PORT. The libraries' programs take the arguments BIND_IP SEED,SEED NAME..., and run one member
per name; memberlist's takes only one name. They print "view MEMBER NAME..." when a member list changes. Those that take part in the
propagation benchmark also read "MEMBER CHANGE" from standard input, and print "saw MEMBER CHANGE" when the change arrives. Those in the
overload benchmark print "lost MEMBER NAME" each time that a member removes another. Paceline's members each register one
instance, and print "instances MEMBER COUNT" when they list more or fewer of them. The agents' logs report member lists and changes.
"""
import re
import time
from collections import defaultdict

from .programs import CLASS_PATH, JAR, MEMBERLIST_MEMBER, SERF, alternative, output, paceline_agent
from .results import product, variant
from .trial import await_true

# The optimizing compiler is off, because its background work would delay the other members on the same cores.
JAVA = ('java', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1')
# The namespaces cannot reach a DNS server, so a library's reverse lookup would block for seconds.
NO_DNS = '-Djdk.net.hosts.file=/etc/hosts'


class Cluster:
    def __init__(self, trial, system):
        self.trial, self.system = trial, system
        self.processes = {}
        self.losses = []
        self._views = {}
        self._instances = {}
        self._arrivals = defaultdict(dict)

    def view(self, member):
        return self._views[member][0]

    def agrees(self):
        """Returns whether every member lists exactly the running members."""
        running = set(self.processes)
        return all(self.view(name) == running for name in running)

    def await_agreement(self):
        """Waits until the members agree, and returns when the last view changed."""
        await_true(f'the {self.system} members to agree', self.agrees)
        return max(self._views[name][1] for name in self.processes)

    def lists_all_instances(self):
        """Returns whether every catalog has an instance of every running member. That is trivially true of a system without services."""
        return all(count == len(self.processes) for count, _ in self._instances.values())

    def await_instances(self):
        """Waits until every catalog is complete, and returns when the last one changed, or None if the system has no services."""
        await_true(f'the {self.system} members to list all instances', self.lists_all_instances)
        return max((changed for _, changed in self._instances.values()), default=None)

    def kill(self, name):
        self.processes.pop(name).stop()
        self._instances.pop(name, None)

    def propagate(self, origin, change):
        """Makes a change, and returns the seconds that it took to reach each of the other members."""
        others, arrivals = set(self.processes) - {origin}, self._arrivals[change]
        began = self._publish(origin, change)
        await_true(f'{change} to reach all {self.system} members', lambda: all(name in arrivals for name in others))
        return [arrivals[name] - began for name in others]

    def _start_process(self, names, command, on_line):
        self._views.update(dict.fromkeys(names, (set(), 0)))
        self.processes.update(dict.fromkeys(names, self.trial.start(f'{variant(self.system)}-{names[0]}', command, on_line)))

    def _on_view(self, member, view):
        if view != self.view(member):
            self._views[member] = view, time.monotonic()

    def _on_member_event(self, member, subject, has_joined):
        view = self.view(member)
        self._on_view(member, view | {subject} if has_joined else view - {subject})

    def _on_change(self, member, change):
        self._arrivals[change].setdefault(member, time.monotonic())


class LibraryCluster(Cluster):
    def _on_line(self, line):
        match line.split():
            case ['view', member, *view]:
                self._on_view(member, set(view))
            case ['lost', _, subject]:
                self.losses.append(subject)
            case ['instances', member, count]:
                self._instances[member] = int(count), time.monotonic()
            case ['saw', member, change]:
                self._on_change(member, change)

    def _publish(self, origin, change):
        began = time.monotonic()
        self.processes[origin].stdin.write(f'{origin} {change}\n')
        return began


class JavaCluster(LibraryCluster):
    def start(self, names, bind, seeds, prefix=(), jvm_options=()):
        library = product(self.system)
        if library == 'paceline':
            program = CLASS_PATH, 'io.paceline.benchmarks.membership.PacelineMember'
        else:
            program = alternative(library)
        self._start_process(names, [*prefix, *JAVA, NO_DNS, *jvm_options, '-cp', *program, bind, ','.join(seeds), *names], self._on_line)


class MemberlistCluster(LibraryCluster):
    def start(self, names, bind, seeds, prefix=(), jvm_options=()):
        # With one processor, Go's scheduler spends no time on waking idle threads.
        command = [*prefix, 'env', 'GOMAXPROCS=1', MEMBERLIST_MEMBER, bind, ','.join(seeds)]
        for name in names:
            self._start_process([name], [*command, name], self._on_line)


class AgentCluster(Cluster):
    """Paceline agents, each on a host of its own."""

    def start(self, names, bind, seeds, prefix=(), jvm_options=()):
        [name] = names
        command = paceline_agent(bind, '--allow-unencrypted', '--http-anonymous=operate', *(f'--join={seed}' for seed in seeds),
                                 program=(*prefix, *JAVA, NO_DNS, *jvm_options, '-jar', JAR))
        self._start_process(names, command, lambda line: self._on_line(name, line))

    def _on_line(self, member, line):
        if event := re.search(r'member-(join|failed): \S+ (\S+)', line):
            self._on_member_event(member, event[2], event[1] == 'join')


class SerfCluster(Cluster):
    def start(self, names, bind, seeds, prefix=(), jvm_options=()):
        for name in names:
            command = [*prefix, SERF, 'agent', f'-node={name}', f'-advertise={name}', f'-bind={bind}:{name.split(":")[1]}',
                       self._rpc_option(name), '-retry-interval=1s', *(f'-retry-join={seed}' for seed in seeds)]
            self._start_process([name], command, lambda line, member=name: self._on_line(member, line))

    @staticmethod
    def _rpc_option(name):
        return f'-rpc-addr=127.0.0.2:{name.split(":")[1]}'

    def _on_line(self, member, line):
        if event := re.search(r'EventMember(Join|Failed): (\S+)', line):
            self._on_member_event(member, event[2], event[1] == 'Join')
        elif event := re.search(r'user-event: (\S+)$', line):
            self._on_change(member, event[1])

    def _publish(self, origin, change):
        # The clock starts at the origin's log entry, which excludes the startup of the command.
        output(SERF, 'event', '-coalesce=false', self._rpc_option(origin), change)
        await_true(f'{origin} to log {change}', lambda: origin in self._arrivals[change])
        return self._arrivals[change][origin]


def new_cluster(trial, system):
    if system == 'Paceline agent':
        return AgentCluster(trial, system)
    return {'serf': SerfCluster, 'memberlist': MemberlistCluster}.get(product(system), JavaCluster)(trial, system)
