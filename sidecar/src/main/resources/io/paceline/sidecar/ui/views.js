// The page's views. Each is a function of the cluster state and the agent's responses.

import { isTrouble, withServiceEvents } from './cluster.js';
import { dnsNames } from './dns.js';
import { el, section } from './dom.js';
import { timeline } from './history.js';
import { memberLink, serviceLink } from './links.js';
import { distance, roundTripMap } from './map.js';
import { badge, shape } from './status.js';
import { instanceTable, lastSeen, memberTable, memberTags, servedTable, serverTable, serviceTable } from './tables.js';
import { ago, count, milliseconds } from './words.js';

const MAX_TROUBLES = 12;
const MAX_SERVICES = 36;
const MAX_LATEST_EVENTS = 8;
const MAX_RESULTS = 100;
const REFRESH = 15_000;
const MAINTENANCE_CHECK = /^_(node|service)_maintenance/;

/** Returns a cache key that changes every 15 s, for responses that can change without an event. */
const period = () => Math.floor(Date.now() / REFRESH);

/**
 * The inputs of a view.
 * @param read returns the response to a GET, or undefined until it arrives; see Answers
 */
export class Seen {
  constructor(cluster, read) {
    this.cluster = cluster;
    this.read = read;
    this.overview = this.#readFresh('/v1/paceline/overview');
    this.services = cluster.serviceList(this.overview);
    this.members = cluster.memberList().map((one) => ({ ...one, instances: [] }));
    const byName = new Map(this.members.map((one) => [one.name, one]));
    for (const one of this.services.flatMap(({ instances }) => instances)) {
      byName.get(one.node)?.instances.push(one);
    }
    this.history = withServiceEvents(cluster.history, this.overview?.Events);
    this.self = read('/v1/agent/self', 0)?.Config ?? {};
  }

  #readFresh(path) {
    return this.read(path, `${this.cluster.version} ${period()}`);
  }

  /** A list response that is fetched again when the cluster changes. */
  readNow(path) {
    const answer = this.#readFresh(path);
    return Array.isArray(answer) ? answer : [];
  }

  coordinates() {
    const all = this.read('/v1/paceline/coordinates', period());
    return new Map(Array.isArray(all) ? all.map(({ Node: name, Coord }) => [name, Coord]) : []);
  }

  /** The round trip between the agent and a member, in seconds. */
  distances() {
    const all = this.coordinates();
    const own = all.get(this.self.NodeName);
    return (name) => (own && all.has(name) && name !== this.self.NodeName ? distance(own, all.get(name)) : undefined);
  }

  /** Returns why a member failed, if the agent reported a cause. */
  cause(member) {
    return this.overview.Failed?.find(({ Node: name }) => name === member)?.Cause;
  }

  troubles() {
    return {
      agent: [
        ...(this.overview.Problems ?? []),
        this.overview.failure && `the list of problems could not be read (${this.overview.failure})`,
        this.cluster.staleReason,
      ].filter(Boolean),
      members: this.members.filter(isTrouble),
      services: this.services.filter(isTrouble),
    };
  }
}

export function overview(seen) {
  return [
    verdict(seen),
    el(
      'div',
      { class: 'columns' },
      el('div', {}, section('Services', serviceGrid(seen.services)), section('Recent events', latest(seen))),
      section('Round trips', roundTripMap(seen.members, seen.coordinates(), seen.self.NodeName)),
    ),
  ];
}

/**
 * Renders the overall health and the list of problems. Services that went down with a member are
 * listed under that member.
 */
function verdict(seen) {
  const { agent, members, services } = seen.troubles();
  const failed = members.filter(({ status }) => status === 'failed').length;
  const dead = services.filter(({ serving }) => serving === 0).length;
  const troubled = new Set(members.map(({ name }) => name));
  const hasOwnCause = ({ instances }) =>
    instances.length === 0 || instances.some((one) => isTrouble(one) && !(one.status === 'lost' && troubled.has(one.node)));
  const others = services.filter(hasOwnCause);
  const troubles = [
    // The agent's own problems come first, because they may be the cause of the others.
    ...agent.map((text) => el('li', { key: text }, shape('warning'), `${seen.self.NodeName ?? 'This agent'}: ${text}`)),
    ...members.map((member) => memberTrouble(member, seen)),
    ...others.filter(({ serving }) => serving === 0).map(serviceTrouble),
    ...others.filter(({ serving }) => serving > 0).map(serviceTrouble),
  ];
  const worst = failed + dead > 0 ? 'critical' : troubles.length > 0 ? 'warning' : 'passing';
  const alive = seen.members.filter(({ status }) => status === 'alive' || status === 'suspect').length;
  const instances = seen.services.flatMap((one) => one.instances).filter(({ status }) => status !== 'lost').length;
  return el(
    'section',
    { class: `verdict ${worst}` },
    el('h1', {}, shape(worst), troubles.length === 0 ? 'No problems' : count(troubles.length, 'problem')),
    el(
      'p',
      { class: 'sums' },
      `${count(alive, 'member')} alive · ${count(seen.services.length, 'service')} · ${count(instances, 'instance')}`,
    ),
    troubles.length > 0 && el('ul', { class: 'troubles' }, troubles.slice(0, MAX_TROUBLES)),
    troubles.length > MAX_TROUBLES &&
      el(
        'p',
        { class: 'more' },
        `and ${troubles.length - MAX_TROUBLES} more, at the top of `,
        el('a', { href: '#/members' }, 'members'),
        ' and ',
        el('a', { href: '#/services' }, 'services'),
      ),
    // Any host can cause a warning, so it does not count as a problem.
    ...(seen.overview.Warnings ?? []).map((text) => el('p', { class: 'more' }, `Warning: ${text}.`)),
  );
}

function serviceTrouble(service) {
  const { name, status } = service;
  const words = status === 'down' ? [' is down: ', lastSeen(service)] : unhealthy(service);
  return el('li', { key: `service ${name}` }, shape(status), serviceLink(name), words);
}

function unhealthy({ serving, instances }) {
  const weak = instances.filter(isTrouble);
  const words =
    serving === 0
      ? 'has no healthy instance'
      : `has ${count(weak.length, `${weak[0].status} instance`)} out of ${instances.length}`;
  const where = weak.slice(0, 3).flatMap(({ node }, i) => [i > 0 && ', ', memberLink(node)]);
  return [` ${words} (`, where, weak.length > 3 && ', …', ')'];
}

function memberTrouble({ name, status, instances }, seen) {
  const since = seen.history.find((one) => one.name === name && one.type === `member-${status}`);
  const lost = new Set(instances.filter((one) => one.status === 'lost').map((one) => one.service));
  const down = seen.services.filter((one) => lost.has(one.name) && one.serving === 0);
  const weakened = lost.size - down.length;
  return el(
    'li',
    { key: `member ${name}` },
    shape(status),
    memberLink(name),
    status === 'failed' ? ' failed' : ' is suspected to have failed',
    down.length > 0 && [
      `; ${count(down.length, 'service is', 'services are')} down as a result (`,
      down.slice(0, 3).flatMap((one, i) => [i > 0 && ', ', serviceLink(one.name)]),
      down.length > 3 && ', …',
      ')',
    ],
    weakened > 0 && `; ${count(weakened, 'service has', 'services have')} lost an instance`,
    since && [' · ', ago(since.at)],
  );
}

/** Renders a summary of all services with their instance counts. */
function serviceGrid(services) {
  if (services.length === 0) {
    return el(
      'p',
      { class: 'quiet' },
      'Nothing is registered yet. Try ',
      el('code', {}, 'paceline register --name web --port 8080'),
    );
  }
  return [
    el(
      'ul',
      { class: 'grid' },
      services
        .slice(0, MAX_SERVICES)
        .map(({ name, status, serving, instances }) =>
          el(
            'li',
            { key: name },
            shape(status),
            serviceLink(name),
            el(
              'span',
              { class: 'number', title: `${serving} of ${instances.length} available` },
              status === 'down' || status === 'maintenance' ? status : serving === instances.length ? serving : `${serving}/${instances.length}`,
            ),
          ),
        ),
    ),
    services.length > MAX_SERVICES &&
      el('p', { class: 'more' }, el('a', { href: '#/services' }, `All ${count(services.length, 'service')}`)),
  ];
}

const latest = ({ history: all }) =>
  all.length === 0
    ? el('p', { class: 'quiet' }, 'Nothing has happened since this agent started.')
    : [
        timeline(all.slice(0, MAX_LATEST_EVENTS)),
        el('p', { class: 'more' }, el('a', { href: '#/history' }, 'Full history')),
      ];

export const members = (seen, { options }) => [
  el('h1', {}, count(seen.members.length, 'member')),
  memberTable(seen.members, seen.distances(), !options.has('all') && '#/members?all'),
];

export const services = (seen, { options }) => [
  el('h1', {}, count(seen.services.length, 'service')),
  serviceTable(seen.services, !options.has('all') && '#/services?all'),
];

export const history = (seen) => [
  el('h1', {}, 'History'),
  el('p', { class: 'sums' }, 'Member, service and user events since this agent started, newest first.'),
  timeline(seen.history),
];

const gone = (what, name) => [el('h1', {}, name), el('p', { class: 'quiet' }, `There is currently no ${what} with this name.`)];

export function service(seen, { name }) {
  const found = seen.services.find((one) => one.name === name);
  if (!found) {
    return gone('service', name);
  }
  const title = el('h1', {}, name, badge(found.status));
  const domain = seen.overview.DNSDomain;
  const shown = found.instances.filter(({ status }) => status !== 'lost');
  const names = domain && section('DNS names', dnsNames({ ...found, instances: shown }, domain));
  if (found.status === 'down') {
    return [title, el('p', { class: 'sums' }, 'No instances left: ', lastSeen(found)), names];
  }
  const health = seen.readNow(`/v1/paceline/health/${encodeURIComponent(name)}`);
  const entry = ({ node, name: id }) => health.find(({ Node: { Node: at }, Service: { ID } }) => at === node && ID === id);
  const weights = (one) => {
    const { Passing = 1, Warning = 1 } = entry(one)?.Service.Weights ?? {};
    return Passing === 1 && Warning === 1 ? [] : [`weight ${Passing} (${Warning} when warning)`];
  };
  const ownChecks = (one) =>
    (entry(one)?.Checks ?? [])
      .filter(({ CheckID }) => CheckID !== 'serfHealth')
      .map(({ CheckID, Name, Status, Output }) =>
        el('div', {}, badge(MAINTENANCE_CHECK.test(CheckID) ? 'maintenance' : Status, Name || CheckID), Output && el('small', {}, Output)),
      );
  const checks = (one) => (one.status === 'lost' ? ['Lost with its member ', ago(one.since)] : ownChecks(one));
  const past = seen.history.filter((one) => one.node && one.name === name);
  return [
    title,
    el('p', { class: 'sums' }, `${found.serving} of ${count(found.instances.length, 'instance')} available`),
    names,
    section('Instances', serverTable(found.instances, checks, weights)),
    past.length > 0 && section('History', timeline(past.slice(0, MAX_RESULTS))),
  ];
}

export function member(seen, { name }) {
  const found = seen.members.find((one) => one.name === name);
  const said = seen.readNow(`/v1/paceline/why/${encodeURIComponent(name)}`);
  const past = seen.history.filter((one) => (one.node ?? one.name) === name && one.type !== 'user-event');
  if (!found && past.length === 0) {
    return gone('member', name);
  }
  const instances = seen.services.flatMap((one) => one.instances).filter(({ node }) => node === name);
  const cause = seen.cause(name);
  return [
    el('h1', {}, name, found && badge(found.status)),
    cause && el('p', { class: 'sums' }, `${name} failed: ${cause}.`),
    found && facts(found, seen.distances()(name)),
    instances.length > 0 && section('Instances', servedTable(instances)),
    said.length > 0 && section('Suspicions', evidence(said)),
    past.length > 0 && section('History', timeline(past)),
  ];
}

const facts = (member, seconds) =>
  el(
    'dl',
    { class: 'facts' },
    [
      ['Address', el('code', {}, member.address)],
      member.version && ['Version', member.version],
      seconds !== undefined && ['Round trip', milliseconds(seconds)],
      ['Tags', memberTags(member).map((tag) => el('span', { class: 'tag' }, tag))],
    ]
      .filter(Boolean)
      .map(([term, value]) => el('div', {}, el('dt', {}, term), el('dd', {}, value))),
  );

const evidence = (said) =>
  el(
    'ol',
    { class: 'timeline' },
    said
      .toReversed()
      .map(({ Time, Type, By, Detail }) =>
        el(
          'li',
          {},
          shape('event'),
          el('span', {}, Type.replaceAll('_', ' '), By && [' by ', memberLink(By)], Detail && `: ${Detail}`),
          ago(new Date(Time)),
        ),
      ),
  );

/** The search results that contain all words, regardless of the current view. */
export function found(seen, query) {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  const matches = (...texts) => {
    const all = texts.flat().join('\n').toLowerCase();
    return words.every((word) => all.includes(word));
  };
  const instances = seen.services
    .flatMap((one) => one.instances)
    .filter((one) => matches(one.service, one.name, one.node, one.address, one.status, one.tags));
  const down = seen.services.filter((one) => one.status === 'down' && matches(one.name, one.lastNode, one.status));
  const members = seen.members.filter((one) => matches(one.name, one.address, one.status, memberTags(one)));
  const past = seen.history.filter((one) => matches(one.name, one.type, one.detail));
  return [
    el('h1', {}, count(down.length + instances.length + members.length, 'match', 'matches')),
    down.length > 0 && section('Services', serviceTable(down.slice(0, MAX_RESULTS))),
    instances.length > 0 && section('Instances', instanceTable(instances.slice(0, MAX_RESULTS))),
    members.length > 0 && section('Members', memberTable(members.slice(0, MAX_RESULTS), seen.distances())),
    past.length > 0 && section('History', timeline(past.slice(0, MAX_RESULTS))),
  ];
}
