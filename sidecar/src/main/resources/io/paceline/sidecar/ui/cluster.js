// The cluster as the agent describes it. This module uses neither the DOM nor the network, and
// derives no status of a service: that is the agent's diagnosis.

const MAX_SERVICE_EVENTS = 500;

/** How long the agent may take to find its cluster, as when a seed is slow to respond. */
const STARTUP = 30_000;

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
  staleSince; // undefined unless the catalog was current before
  overview; // the agent's own problems and those of the hosts
  overviewVersion = 0;
  isLoaded = false; // whether the agent has the list of services, current or not
  version = 0; // incremented on each change
  #memberEvents = [];
  #serviceEvents = [];
  #serviceEventCount = 0;

  /** Applies a response of /v1/paceline/diagnosis. */
  update({ Node: node, Datacenter, Catalog, Complete, Services, Events }) {
    const staleReason = Catalog.State === 'current' ? '' : `Catalog ${Catalog.State}: ${Catalog.Reason}`;
    const isSameReason = staleReason === this.staleReason;
    if (Complete || Services.length + Events.length > 0 || !isSameReason) {
      this.version++;
    }
    Object.assign(this, { node, datacenter: Datacenter, staleReason, isLoaded: Catalog.State !== 'unknown' });
    this.staleSince = Catalog.Since && (isSameReason && this.staleSince ? this.staleSince : new Date(Catalog.Since));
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
    this.#serviceEvents = this.#serviceEvents.slice(-MAX_SERVICE_EVENTS);
  }

  /** Applies a response of /v1/paceline/overview. */
  replaceOverview(overview) {
    if (JSON.stringify(overview) !== JSON.stringify(this.overview)) {
      this.overview = overview;
      this.overviewVersion++;
    }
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

  /** The member, user and service events, newest first. Each kind has its own limit. */
  history() {
    // The members that the agent finds at startup may have joined long before.
    const startupEnd = Date.parse(this.overview.WatchingSince) + STARTUP;
    const isFound = ({ type, name, at }) => type === 'member-join' && name !== this.node && at <= startupEnd;
    const ofMembers = this.#memberEvents.map((one) => (isFound(one) ? { ...one, type: 'member-found' } : one));
    return [...ofMembers, ...this.#serviceEvents].sort(newestFirst);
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
  isCausedByHosts: summary.CausedByHosts,
  // A list that may be out of date must not look green.
  look: summary.Stale && summary.Status === 'passing' ? 'stale' : summary.Status,
  onset: onset(summary),
});

/** When something that the agent describes began, or undefined if the agent does not know. */
export const onset = ({ Since, FirstSight }) => (Since ? { at: new Date(Since), isFirstSight: FirstSight } : undefined);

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
