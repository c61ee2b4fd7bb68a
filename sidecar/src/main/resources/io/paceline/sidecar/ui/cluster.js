// The cluster as the agent sees it, built from its stream of changes. This module uses neither the
// DOM nor the network.

const MAX_HISTORY_ENTRIES = 500;

/** The statuses, worst first. Each has its own shape; see status.js. */
export const ORDER = ['down', 'critical', 'lost', 'failed', 'suspect', 'warning', 'leaving', 'maintenance', 'draining', 'passing', 'alive', 'left'];

const CALM = ['passing', 'maintenance', 'draining', 'alive', 'leaving', 'left'];
export const isTrouble = ({ status }) => !CALM.includes(status);

const SERF_STATUS = { 1: 'alive', 2: 'leaving', 3: 'left', 4: 'failed' };

const byName = new Intl.Collator('en', { numeric: true }).compare;
export const worstFirst = (a, b) => ORDER.indexOf(a.status) - ORDER.indexOf(b.status) || byName(a.name, b.name);
const newestFirst = (a, b) => b.at - a.at || b.number - a.number;

export class Cluster {
  members = new Map();
  services = new Map(); // name → its instances by node and id
  history = []; // newest first
  staleReason = ''; // why the services may be incomplete or out of date
  version = 0; // incremented on each change

  apply({ name, data }) {
    this.version++;
    switch (name) {
      case 'member':
        this.members.set(data.Name, member(data));
        break;
      case 'member-gone':
        this.members.delete(data.Name);
        break;
      case 'service':
        this.#instances(data.Service).set(id(data), instance(data));
        break;
      case 'service-gone':
        this.#gone(data);
        break;
      case 'freshness':
        this.staleReason = data.State === 'current' ? '' : `Catalog ${data.State}: ${data.Reason}`;
        break;
      case 'history':
        this.history.unshift(historyEntry(data));
        this.history.sort(newestFirst); // member events and user events arrive as separate lists
        this.history.length = Math.min(this.history.length, MAX_HISTORY_ENTRIES);
        break;
      default: // an unknown event
    }
  }

  #instances(service) {
    if (!this.services.has(service)) {
      this.services.set(service, new Map());
    }
    return this.services.get(service);
  }

  #gone(data) {
    const instances = this.#instances(data.Service);
    instances.delete(id(data));
    if (instances.size === 0) {
      this.services.delete(data.Service);
    }
  }

  memberList() {
    return [...this.members.values()].sort(worstFirst);
  }

  /**
   * Each service with its instances and their combined status.
   *
   * @param overview the agent's lists of lost instances and services, which may lag behind the stream
   */
  serviceList({ Down = [], Lost = [] } = {}) {
    const lost = new Map();
    for (const one of Lost.filter((data) => !this.services.get(data.Service)?.has(id(data)))) {
      lost.set(one.Service, [...(lost.get(one.Service) ?? []), lostInstance(one)]);
    }
    // Right after a member crashes, the agent does not yet report its services as down.
    const down = new Map([
      ...Lost.map(({ Service, Node, Time }) => [Service, { Service, Node, Since: Time }]),
      ...Down.map((one) => [one.Service, one]),
    ]);
    return [
      ...[...this.services].map(([name, shown]) => service(name, [...shown.values(), ...(lost.get(name) ?? [])])),
      ...[...down.values()]
        .filter(({ Service }) => !this.services.has(Service))
        .map((one) => downService(one, lost.get(one.Service) ?? [])),
    ].sort(worstFirst);
  }
}

const id = (data) => JSON.stringify([data.Node, data.ID]);

function member(data) {
  const status = data.Suspect ? 'suspect' : (SERF_STATUS[data.Status] ?? 'failed');
  return { name: data.Name, status, address: address(data.Addr, data.Port), tags: data.Tags, version: data.Tags.pl_v };
}

export function instance(data) {
  return {
    name: data.ID,
    service: data.Service,
    node: data.Node,
    address: address(data.Address, data.Port),
    transport: data.Transport,
    tags: data.Tags,
    meta: data.Meta ?? {},
    status: data.Maintenance ? 'maintenance' : data.Status === 'passing' ? restraint(data) : data.Status,
  };
}

/** An instance of a failed member. The catalog no longer has its details. */
const lostInstance = ({ Service, ID, Node: node, Time }) => ({
  name: ID,
  service: Service,
  node,
  address: '',
  tags: [],
  meta: {},
  status: 'lost',
  since: new Date(Time),
});

const isOut = ({ status }) => status === 'critical' || status === 'lost';

/** Why clients may avoid an instance although its checks pass. */
const restraint = (data) => (data.Suspect ? 'suspect' : data.DrainingUntil ? 'draining' : 'passing');

const address = (host, port) => (host.includes(':') ? `[${host}]` : host) + (port ? `:${port}` : '');

/** Summarizes a service: critical if all of its instances are, and warning if some are. Maintenance is intended, so it causes neither. */
function service(name, instances) {
  instances.sort(worstFirst);
  const active = instances.filter(({ status }) => status !== 'maintenance');
  const others = active.filter(({ status }) => status !== 'draining');
  const staying = others.some(({ status }) => status !== 'lost') ? others : active; // if all instances drain, clients keep using them
  const serving = staying.filter((one) => !isOut(one)).length;
  const worst = staying[0]?.status ?? 'critical';
  const status = active.length === 0 ? 'maintenance' : serving === 0 ? 'critical' : isOut({ status: worst }) ? 'warning' : worst;
  return { name, instances, serving, status, tags: [...new Set(instances.flatMap(({ tags }) => tags))].sort(byName) };
}

const downService = ({ Service, Node: lastNode, Since }, lost) => ({
  ...service(Service, lost),
  status: 'down',
  lastNode,
  since: new Date(Since),
});

/** The history of members and user events together with that of the services, newest first. */
export const withServiceEvents = (history, events = []) =>
  [
    ...history,
    ...events.map(({ Time, Type, Service, ID, Node: node }, i) => ({
      number: i - events.length, // lower than the stream's sequence numbers
      at: new Date(Time),
      type: `service-${Type}`,
      name: Service,
      detail: ID,
      node,
    })),
  ].sort(newestFirst);

function historyEntry({ Time, Type, Name, Detail, Number: number }) {
  return { number, at: new Date(Time), type: Type, name: Name, detail: Type === 'user-event' ? text(Detail) : '' };
}

const text = (base64) => new TextDecoder().decode(Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0)));
