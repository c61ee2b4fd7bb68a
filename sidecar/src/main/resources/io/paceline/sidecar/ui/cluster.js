// The cluster as the agent describes it. This module uses neither the DOM nor the network, and
// derives no status of a service: that is the agent's diagnosis.

const MAX_HISTORY_ENTRIES = 500;

/** The statuses, worst first. Each has its own shape; see status.js. */
export const ORDER = ['down', 'critical', 'failed', 'unknown', 'suspect', 'warning', 'leaving', 'maintenance', 'passing', 'alive', 'left', 'no member'];

const CALM = ['passing', 'maintenance', 'alive', 'leaving', 'left', 'no member'];
export const isTrouble = ({ status }) => !CALM.includes(status);

const SERF_STATUS = { 1: 'alive', 2: 'leaving', 3: 'left', 4: 'failed' };

const byName = new Intl.Collator('en', { numeric: true }).compare;
export const worstFirst = (a, b) => ORDER.indexOf(a.status) - ORDER.indexOf(b.status) || byName(a.name, b.name);
const newestFirst = (a, b) => b.at - a.at || b.number - a.number;

/** Service names ignore ASCII case, as in DNS. */
export const serviceKey = (name) => name.replace(/[A-Z]/g, (letter) => letter.toLowerCase());

export class Cluster {
  node = ''; // the agent's name
  datacenter = '';
  members = [];
  memberVersion = '';
  memberReads = 0;
  services = new Map(); // by serviceKey
  staleReason = ''; // why the services may be incomplete or out of date
  isLoaded = false; // whether the agent has the list of services, current or not
  version = 0; // incremented on each change
  #memberEvents = [];
  #serviceEvents = [];
  #serviceEventCount = 0;

  /** Applies a response of /v1/paceline/diagnosis. */
  update({ Node: node, Datacenter, Catalog, Complete, Services, Events }) {
    const staleReason = Catalog.State === 'current' ? '' : `Catalog ${Catalog.State}: ${Catalog.Reason}`;
    if (Complete || Services.length + Events.length > 0 || staleReason !== this.staleReason) {
      this.version++;
    }
    Object.assign(this, { node, datacenter: Datacenter, staleReason, isLoaded: Catalog.State !== 'unknown' });
    if (Complete) {
      this.services.clear();
      this.#serviceEvents = [];
    }
    for (const summary of Services) {
      if (summary.Status === 'absent') {
        this.services.delete(serviceKey(summary.Service));
      } else {
        this.services.set(serviceKey(summary.Service), { ...service(summary), version: this.version });
      }
    }
    this.#serviceEvents.push(...Events.map((data) => serviceEvent(data, ++this.#serviceEventCount)));
    this.#serviceEvents = this.#serviceEvents.slice(-MAX_HISTORY_ENTRIES);
  }

  /** Applies the events with which the change stream begins. */
  replaceMembers(events, version) {
    const named = (wanted) => events.filter(({ name }) => name === wanted).map(({ data }) => data);
    this.members = named('member').map(member).sort(worstFirst);
    this.#memberEvents = named('history').map(historyEntry);
    this.memberVersion = version;
    this.memberReads++;
  }

  serviceList() {
    return [...this.services.values()].sort(worstFirst);
  }

  /** The member, user and service events, newest first. */
  history() {
    return [...this.#memberEvents, ...this.#serviceEvents].sort(newestFirst).slice(0, MAX_HISTORY_ENTRIES);
  }
}

function member(data) {
  const status = data.Suspect ? 'suspect' : (SERF_STATUS[data.Status] ?? 'failed');
  return { name: data.Name, status, address: address(data.Addr, data.Port), tags: data.Tags, version: data.Tags.pl_v };
}

export const address = (host, port) => (host.includes(':') ? `[${host}]` : host) + (port ? `:${port}` : '');

export const service = (summary) => ({
  name: summary.Service,
  status: summary.Status,
  verdict: summary.Verdict,
  available: summary.Available,
  total: summary.Total,
  lost: summary.States.lost ?? 0,
  tags: summary.Tags,
  failedMembers: summary.FailedMembers,
  troubledMembers: summary.TroubledMembers,
  since: summary.Since && new Date(summary.Since),
});

const serviceEvent = ({ Time, Type, Service, ID, Node: node }, count) => ({
  number: count - Number.MAX_SAFE_INTEGER, // lower than the stream's sequence numbers
  at: new Date(Time),
  type: `service-${Type}`,
  name: Service,
  detail: ID,
  node,
});

function historyEntry({ Time, Type, Name, Detail, Number: number }) {
  return { number, at: new Date(Time), type: Type, name: Name, detail: Type === 'user-event' ? text(Detail) : '' };
}

const text = (base64) => new TextDecoder().decode(Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0)));
