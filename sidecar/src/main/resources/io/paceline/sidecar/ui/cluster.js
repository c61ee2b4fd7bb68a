// The cluster as the agent sees it, built from its stream of changes. No page, no network.

const HISTORY_MAX = 500;

/** Worst first. Each has a shape of its own, see status.js. */
export const ORDER = ['down', 'critical', 'failed', 'suspect', 'warning', 'leaving', 'draining', 'passing', 'alive', 'left'];

const CALM = ['passing', 'draining', 'alive', 'leaving', 'left'];
export const isTrouble = ({ status }) => !CALM.includes(status);

const SERF_STATUS = { 1: 'alive', 2: 'leaving', 3: 'left', 4: 'failed' };

const byName = new Intl.Collator('en', { numeric: true }).compare;
export const worstFirst = (a, b) => ORDER.indexOf(a.status) - ORDER.indexOf(b.status) || byName(a.name, b.name);
const newestFirst = (a, b) => b.at - a.at || b.number - a.number;

export class Cluster {
  members = new Map();
  services = new Map(); // name → its instances by node and id
  history = []; // newest first
  doubt = ''; // why the services may be incomplete or out of date
  version = 0; // grows with each change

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
        this.doubt = data.State === 'current' ? '' : `Catalog ${data.State}: ${data.Reason}`;
        break;
      case 'happened':
        this.history.unshift(happened(data));
        this.history.sort(newestFirst); // member events and user events arrive as separate lists
        this.history.length = Math.min(this.history.length, HISTORY_MAX);
        break;
      default: // 'datacenters', which only outdates responses, or an event of a newer agent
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
   * @param down the agent's list of services without an instance, which may lag behind the stream
   */
  serviceList(down = []) {
    return [
      ...[...this.services].map(([name, instances]) => service(name, [...instances.values()])),
      ...down.filter(({ Service }) => !this.services.has(Service)).map(downService),
    ].sort(worstFirst);
  }

  instancesOn(node) {
    return this.serviceList().flatMap((one) => one.instances.filter((instance) => instance.node === node));
  }
}

const id = (data) => JSON.stringify([data.Node, data.ID]);

function member(data) {
  const status = data.Suspect ? 'suspect' : (SERF_STATUS[data.Status] ?? 'failed');
  return { name: data.Name, status, address: address(data.Addr, data.Port), tags: data.Tags };
}

export function instance(data) {
  return {
    name: data.ID,
    service: data.Service,
    node: data.Node,
    address: address(data.Address, data.Port),
    transport: data.Transport,
    tags: data.Tags,
    status: data.Status === 'passing' ? restraint(data) : data.Status,
  };
}

/** Why clients may avoid an instance although its checks pass. */
const restraint = (data) => (data.Suspect ? 'suspect' : data.DrainingUntil ? 'draining' : 'passing');

const address = (host, port) => (host.includes(':') ? `[${host}]` : host) + (port ? `:${port}` : '');

/** Critical if all instances are, warning if some are. */
function service(name, instances) {
  instances.sort(worstFirst);
  const others = instances.filter(({ status }) => status !== 'draining');
  const staying = others.length > 0 ? others : instances; // if all instances drain, clients keep using them
  const serving = staying.filter(({ status }) => status !== 'critical').length;
  const worst = staying[0]?.status ?? 'critical';
  const status = serving === 0 ? 'critical' : worst === 'critical' ? 'warning' : worst;
  return { name, instances, serving, status, tags: [...new Set(instances.flatMap(({ tags }) => tags))].sort(byName) };
}

const downService = ({ Service, Node: lastNode, Since }) => ({
  ...service(Service, []),
  status: 'down',
  lastNode,
  since: new Date(Since),
});

function happened({ Time, What, Name, Detail, Number: number }) {
  return { number, at: new Date(Time), what: What, name: Name, detail: What === 'user-event' ? text(Detail) : '' };
}

const text = (base64) => new TextDecoder().decode(Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0)));
