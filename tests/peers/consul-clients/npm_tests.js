// Tests of the agent at 127.0.0.1:8500 through npm's `consul`. See OwnSuite in ./run.
const { deepEqual, equal, ok, rejects } = require('node:assert/strict');
const { on, once } = require('node:events');
const { createServer } = require('node:http');
const { text } = require('node:stream/consumers');
const Consul = require('consul');

const consul = new Consul();
const { agent, catalog, event, health, kv, session } = consul;

/** The first result of a watch that meets the condition. The change is made after the watch's first result. */
async function watched(method, options, condition, change = () => {}) {
  const watch = consul.watch({ method, options });
  let changed;
  try {
    for await (const [result] of on(watch, 'change', { signal: AbortSignal.timeout(60_000) })) {
      await (changed ??= change());
      if (condition(result)) return result;
    }
  } finally {
    watch.end();
  }
}

const tests = {
  async npm_agent_is_a_member_and_a_node() {
    equal((await agent.self()).Config.NodeName, 'node1');
    deepEqual((await agent.members()).map((member) => [member.Name, member.Status]), [['node1', 1]]);
    deepEqual(await catalog.datacenters(), ['dc1']);
    deepEqual(await consul.status.peers(), [await consul.status.leader()]);
  },

  async npm_watch_follows_the_health_of_a_service() {
    const healthy = (count, change) => watched(health.service, { service: 'web', passing: true }, (all) => all.length === count, change);
    await agent.service.register({ name: 'web', port: 80, tags: ['v1'], meta: { rack: 'r1' }, check: { ttl: '1h' } });
    const [{ Service }] = await healthy(1, () => agent.check.pass('service:web'));
    deepEqual([Service.Port, Service.Tags, Service.Meta], [80, ['v1'], { rack: 'r1' }]);
    await healthy(0, () => agent.service.maintenance({ id: 'web', enable: true }));
    await healthy(1, () => agent.service.maintenance({ id: 'web', enable: false }));
    await healthy(0, () => agent.service.deregister('web'));
    await rejects(agent.check.pass('service:web'), { statusCode: 404 });
  },

  async npm_check_sends_its_body_again_to_another_host_after_a_307() {
    const server = createServer(async (request, response) => {
      const body = await text(request);
      if (request.url === '/moved') server.emit('moved', request.method, body);
      response.writeHead(request.url === '/moved' ? 200 : 307, { Location: 'http://127.0.0.2:8080/moved' }).end();
    }).listen(8080, '0.0.0.0');
    const moved = once(server, 'moved', { signal: AbortSignal.timeout(60_000) });
    // The client has no option for a check's body.
    const check = { HTTP: 'http://127.0.0.1:8080/', Method: 'POST', Body: 'ping', Interval: '1s' };
    await fetch('http://127.0.0.1:8500/v1/agent/service/register', { method: 'PUT', body: JSON.stringify({ Name: 'api', Check: check }) });
    deepEqual(await moved, ['POST', 'ping']);
    await watched(health.checks, { service: 'api' }, ([shown]) => shown?.Status === 'passing');
  },

  async npm_catalog_keeps_an_external_node() {
    const id = 'e0155642-135d-4739-9853-a1ee6c9f945b';
    const check = { name: 'ping', status: 'passing', definition: { tcp: '10.0.0.9:5432', intervalduration: '90s' } };
    await catalog.register({ id, node: 'old', address: '10.0.0.9', service: { service: 'db' } });
    await catalog.register({ id, node: 'rds', address: '10.0.0.9', service: { service: 'db', port: 5432 }, check });
    deepEqual((await catalog.service.nodes('db')).map((at) => [at.ID, at.Node, at.ServicePort]), [[id, 'rds', 5432]]);
    deepEqual((await health.node('rds')).map((shown) => shown.Definition), [{ TCP: '10.0.0.9:5432' }]);
    await catalog.deregister('rds');
    deepEqual(await catalog.service.nodes('db'), []);
  },

  async npm_watch_receives_an_event() {
    const [received] = await watched(event.list, { name: 'deploy' }, (all) => all.length, () => event.fire('deploy', 'v2'));
    equal(atob(received.Payload), 'v2'); // a watch does not decode it
  },

  async npm_kv_watch_follows_a_key() {
    const { ModifyIndex } = await watched(kv.get, { key: 'a b/c' }, (entry) => entry?.Value === '1', () => kv.set('a b/c', '1'));
    ok(await kv.set('a b/c', '2', { cas: ModifyIndex }));
    ok(!(await kv.set('a b/c', '3', { cas: ModifyIndex })));
    await watched(kv.get, { key: 'a b/c' }, (entry) => !entry, () => kv.del('a b/c'));
  },

  async npm_session_of_the_agents_node_holds_a_lock() {
    const [first, second] = [(await session.create({ lockdelay: '0s' })).ID, (await session.create()).ID];
    const node = (await agent.self()).Config.NodeName;
    deepEqual((await session.node(node)).filter(({ Name }) => !Name).map(({ ID }) => ID).sort(), [first, second].sort());
    ok(await kv.set('lock', '', { acquire: first }));
    ok(!(await kv.set('lock', '', { acquire: second })));
    await session.destroy(first);
    ok(await kv.set('lock', '', { acquire: second }));
  },
};

async function main(names) {
  if (!names.length) console.log(Object.keys(tests).join('\n'));
  for (const name of names) {
    await tests[name]().then(() => console.log('PASSED', name), (error) => console.log('FAILED', name, error));
  }
  process.exit();
}

main(process.argv.slice(2));
