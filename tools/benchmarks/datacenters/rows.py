"""The measurements. Each row prints its lines of the table when it ends."""
import asyncio
import contextlib
import math
import os
from time import monotonic

from agent import WAIT_SECONDS_MAX, until

CANDIDATES = 3
CHANGE_PERIOD = 0.3
PAUSE_SECONDS = 1.5  # all agents share the processors, so a trial must not compete with its own preparation


def report(what, measured, target, met):
    print(f'| {what} | {measured} | {target} | {"met" if met else "MISSED"} | {os.getloadavg()[0]:.1f} |', flush=True)


def report_times(what, seconds, limit_millis, quantile=0.5):
    millis = sorted(round(1000 * each) for each in seconds)
    value = millis[math.ceil(quantile * len(millis)) - 1]
    measured = f'p{100 * quantile:.0f} {value} ms, max {millis[-1]} ms, n = {len(millis)}'
    if quantile != 0.5:
        measured += f', p50 {millis[(len(millis) - 1) // 2]} ms'
    report(what, measured, f'≤ {limit_millis} ms', value <= limit_millis)


def report_failures(what, results):
    """Each result is true, false, or None for a query without a response."""
    unanswered = f' and {results.count(None)} unanswered' if None in results else ''
    report(what, f'{results.count(False)}{unanswered} of {len(results)}', 0, all(results))


@contextlib.asynccontextmanager
async def background(*coroutines):
    """Runs endless coroutines beside a block. If one fails, so does the block."""
    async with asyncio.TaskGroup() as group:
        tasks = [group.create_task(each) for each in coroutines]
        yield
        for task in tasks:
            task.cancel()


async def query_load(agent, service, datacenter, rate, results):
    """Sends queries on schedule, however slow the responses are."""
    async def query():
        named = await agent.resolve(service)
        results.append(None if named is None else named == {datacenter})

    due, pending = monotonic(), set()
    try:
        while True:
            task = asyncio.create_task(query())
            pending.add(task)
            task.add_done_callback(pending.discard)
            due += 1 / rate
            await asyncio.sleep(due - monotonic())
    finally:
        await asyncio.gather(*pending)


class Arrivals:
    """When each instance of a remote service became known at a member."""

    def __init__(self, agent, service, datacenter):
        self.changes = agent.follow(service, datacenter)
        self.times, self.current, self.lost = {}, None, set()

    async def record(self):
        async for instances in self.changes:
            self.lost |= self.times.keys() - instances
            self.times |= {instance: monotonic() for instance in instances - self.times.keys()}
            self.current = instances

    async def reach(self, instances):
        async def equal():
            return self.current == set(instances)

        await until(f'the instances {list(instances)}', equal, 0.02)


class Datacenter:
    """The roles of the agents of one pool. Only the candidates have a certificate."""

    def __init__(self, number, agents):
        self.number, self.agents = number, agents
        self.candidates = {agent.name: agent for agent in agents[:CANDIDATES]}
        self.client, self.owner, self.mortal = agents[CANDIDATES:CANDIDATES + 3]

    async def nearest(self):
        return int((await self.client.status())['Datacenters'][1]['Name'].removeprefix('dc'))

    async def settle(self):
        """Waits until two gateways have their four remote links each, and the client uses one."""
        async def settled():
            status = await self.client.status()
            local, *remotes = status['Datacenters']
            gateways = [await self.candidates[name].status() for name in local['Gateways']]
            return ([remote['Status'] for remote in remotes] == ['linked'] * 2
                    and [sum(link['Datacenter'] != local['Name'] for link in each['Links']) for each in gateways] == [4, 4]
                    and [link['Peer'] in local['Gateways'] for link in status['Links']] == [True])

        await until(f'the links of dc{self.number}', settled)


class Rows:
    def __init__(self, options, network, datacenters):
        self.options, self.network, self.datacenters = options, network, datacenters
        self.rounds = range(math.ceil(options.trials / len(datacenters)))

    async def everywhere(self, trial):
        return await asyncio.gather(*map(trial, self.datacenters))

    def others(self, home):
        return self.datacenters[home.number:] + self.datacenters[:home.number - 1]

    async def register_elsewhere(self, home, service):
        for other in self.others(home):
            await other.owner.register(service, service)

    async def idle(self):
        before = {link: count.value for link, count in self.network.bytes.items()}
        await asyncio.sleep(self.options.idle_seconds)
        rate = max(count.value - before[link] for link, count in self.network.bytes.items()) / self.options.idle_seconds
        report('idle link', f'{rate:.0f} B/s', '≤ 1000 B/s', rate <= 1000)

    async def deregister(self):
        home, away, back = self.datacenters[0], [], []
        await self.register_elsewhere(home, 'web')
        await home.owner.register('web', 'web')
        await home.client.resolves('web', {home.number})
        for _ in range(self.options.trials):
            await asyncio.sleep(0.25)
            nearest = await home.nearest()
            start = monotonic()
            await home.owner.deregister('web')
            away.append(await home.client.resolves('web', {nearest}, 0.002) - start)
            await asyncio.sleep(0.25)
            start = monotonic()
            await home.owner.register('web', 'web')
            back.append(await home.client.resolves('web', {home.number}, 0.002) - start)
        report_times('last local instance deregistered → DNS names the nearest datacenter', away, 100)
        report_times('back → preferred again', back, 1000)

    async def spread(self):
        home = self.datacenters[-1]
        members = [agent.follow('spread', home.number) for other in self.others(home) for agent in other.agents]

        async def arrival(member, instance):
            while instance not in await anext(member):
                pass
            return monotonic()

        async def changes(name, count, pause):
            delays = []
            for instance in (f'{name}-{number}' for number in range(count)):
                arrivals = asyncio.gather(*(arrival(member, instance) for member in members))
                await asyncio.sleep(pause)
                start = monotonic()
                await home.owner.register('spread', instance)
                delays.append(max(await asyncio.wait_for(arrivals, WAIT_SECONDS_MAX)) - start)
                await home.owner.deregister(instance)
            return delays

        what, limit = f'change → known at all {len(members)} remote members', self.options.round_trip // 2 + 500
        await changes('first', 1, PAUSE_SECONDS)
        report_times(f'{what}, cold JVMs', await changes('cold', self.options.trials, PAUSE_SECONDS), limit, 0.99)
        await changes('warm-up', self.options.warm_up, 0)
        delays = await changes('warm', 5 * self.options.trials, PAUSE_SECONDS)
        report_times(f'{what}, after the warm-up', delays, limit, 0.99)

    async def host(self):
        delays = []

        async def trials(home):
            service = f'db-{home.number}'

            async def failed_over():
                return await home.client.resolve(service) in [{other.number} for other in self.others(home)]

            await self.register_elsewhere(home, service)
            for _ in self.rounds:
                await home.mortal.register(service, service)
                await home.client.resolves(service, {home.number}, 0.1)
                start = monotonic()
                home.mortal.host.unplug()
                await home.mortal.kill()
                named = await until(f'the failover of {service}', failed_over, 0.02)
                delays.append(named - await home.client.detection(home.mortal, start))
                home.mortal.host.plug()
                await home.mortal.start()

        await self.everywhere(trials)
        report_times("last local instance's host killed → failover, after the detection", delays, 200)

    async def gateway_kill(self):
        rounds = [[self.datacenters[trial % len(self.datacenters)]] for trial in range(self.options.trials)]
        await self.gateways('gateway killed', 'longest delay of a change', rounds, vanish=False)

    async def gateway_vanish(self):
        rounds = [self.datacenters for _ in self.rounds]
        await self.gateways("gateway's host vanishes", 'longest delay of a change after the detection', rounds, vanish=True)

    async def gateways(self, fault, delay, rounds, vanish):
        """Each round lists the datacenters in which a gateway fails at the same time."""
        delays, queries, kept = [], [], []

        async def trial(home):
            source, service = self.others(home)[0], f'feed-{home.number}'
            arrivals = Arrivals(home.client, service, source.number)
            async with background(arrivals.record()):
                await source.owner.register(service, service)
                await arrivals.reach([service])
                await home.client.resolves(service, {source.number})
                victim = home.candidates[(await home.client.status())['Links'][0]['Peer']]
                await asyncio.sleep(PAUSE_SECONDS)
                await together.wait()
                async with background(query_load(home.client, service, source.number, 20, queries)):
                    sent, detected = await self.fail_gateway(home, victim, vanish, source, service)
                    await arrivals.reach([service, *sent])
            delays.append(max(arrivals.times[each] - max(at, detected) for each, at in sent.items()))
            kept.extend(each not in arrivals.lost for each in arrivals.times)
            await together.wait()
            for each in sent:
                await source.owner.deregister(each)
            if vanish:
                victim.host.plug()
            await victim.start()

        for homes in rounds:
            together = asyncio.Barrier(len(homes))
            await asyncio.gather(*map(trial, homes))
            await asyncio.sleep(2.5)  # a candidate serves from 2 s after its join
            await self.everywhere(Datacenter.settle)
        report_times(f'{fault}: {delay}', delays, 3000)
        report_failures(f'{fault}: failed queries for a remote service', queries)
        report_failures(f'{fault}: instances that were missing at any time', kept)

    @staticmethod
    async def fail_gateway(home, victim, vanish, source, service):
        """Returns when each change was made, and the time from which its delay counts."""
        sent = {}

        async def fail():
            start = monotonic()
            if vanish:
                victim.host.unplug()
            await victim.kill()
            detected = await home.client.detection(victim, start) if vanish else start
            await asyncio.sleep(1)
            return detected

        failing = asyncio.create_task(fail())
        while not failing.done():
            instance = f'{service}-{len(sent)}'
            sent[instance] = monotonic()
            await source.owner.register(service, instance)
            await asyncio.sleep(CHANGE_PERIOD)
        return sent, failing.result()

    async def cut(self):
        (home, far, _), local, remote = self.datacenters, [], []
        for owner, service in (home.owner, 'cart'), (far.owner, 'cart'), (far.owner, 'deleted'):
            await owner.register(service, service)
        await home.client.resolves('cart', {home.number})
        await home.client.resolves('deleted', {far.number})
        self.network.isolated.value = home.number
        await far.owner.deregister('deleted')
        await far.owner.register('added', 'added')
        async with background(query_load(home.client, 'cart', home.number, 200, local),
                              query_load(home.client, 'deleted', far.number, 5, remote)):
            await asyncio.sleep(self.options.cut_seconds)
        self.network.isolated.value, healed = 0, monotonic()
        report_failures(f'link cut for {self.options.cut_seconds} s: failed local queries', local)
        report_failures('the same: failed queries for a stale service', remote)
        await home.client.resolves('added', {far.number}, 0.05)
        equal = await home.client.resolves('deleted', set(), 0.05)
        print(f'| healed → equal again | {equal - healed:.1f} s | | | |')
