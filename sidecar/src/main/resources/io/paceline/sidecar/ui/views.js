// The page's views. Each is a function of the cluster state and the agent's responses.

import { service as serviceOf, serviceKey } from './cluster.js';
import { dnsNames } from './dns.js';
import { el, section } from './dom.js';
import { timeline } from './history.js';
import { memberLink, serviceLink } from './links.js';
import { roundTripMap } from './map.js';
import { badge, shape } from './status.js';
import { check, memberTable, memberTags, servedTable, serverTable, serviceTable } from './tables.js';
import { verdict } from './verdict.js';
import { ago, count, cut, milliseconds, note } from './words.js';

const MAX_SERVICES = 36;
const MAX_LATEST_EVENTS = 8;
const MAX_INSTANCES = 200;

export function overview(seen) {
  return [
    verdict(seen),
    el(
      'div',
      { class: 'columns' },
      el('div', {}, section('Services', serviceGrid(seen)), section('Recent events', latest(seen))),
      section('Round trips', roundTripMap(seen.members, seen.coordinates(), seen.cluster.node)),
    ),
  ];
}

/** Renders a summary of all services with their instance counts. */
function serviceGrid({ services, cluster }) {
  if (services.length === 0 && cluster.staleReason) {
    return el('p', { class: 'quiet' }, 'No service is known, but the catalog is not current.');
  }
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
        .map(({ name, status, available, total }) =>
          el(
            'li',
            { key: name },
            shape(status),
            serviceLink(name),
            el(
              'span',
              { class: 'number', title: `${available} of ${total} in DNS` },
              ['down', 'maintenance', 'unknown'].includes(status) ? status : available === total ? total : `${available}/${total}`,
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
  memberTable(seen.hosts().filter(({ status }) => status !== 'no member'), seen.distances(), !options.has('all') && '#/members?all'),
];

export const services = (seen, { options }) => [
  el('h1', {}, count(seen.services.length, 'service')),
  serviceTable(seen.services, !options.has('all') && '#/services?all'),
];

export const history = (seen) => [
  el('h1', {}, 'History'),
  el('p', { class: 'sums' }, 'The latest few hundred member, service and user events, newest first.'),
  timeline(seen.history),
];

const limit = (options) => (options.has('all') ? {} : { max: MAX_INSTANCES });

const showAll = () => el('a', { href: `${location.hash.split('?')[0]}?all` }, 'Show all');

export function service(seen, { name, options }) {
  const diagnosis = seen.diagnosis(name, limit(options));
  if (!diagnosis.answer) {
    return [el('h1', {}, name), note(diagnosis, 'instances')];
  }
  const { Summary, Catalog, DNSNames, Instances } = diagnosis.answer;
  const found = serviceOf(Summary);
  const past = seen.history.filter((one) => one.node && serviceKey(one.name) === serviceKey(name));
  return [
    el('h1', {}, found.name, found.status !== 'absent' && badge(found.status)),
    note(diagnosis, 'instances'),
    el('p', { class: 'sums' }, `${found.name} ${found.verdict}.`),
    found.total > 0 && [
      Catalog.State === 'stale' && el('p', { class: 'sums' }, `The list of instances may be out of date: ${Catalog.Reason}.`),
      section('DNS names', dnsNames(DNSNames)),
      section('Instances', cut(Instances.length, found.total, showAll()), serverTable(Instances)),
    ],
    past.length > 0 && section('History', timeline(past)),
  ];
}

export function member(seen, { name, options }) {
  const found = seen.hosts().find((one) => one.name === name);
  const past = seen.history.filter((one) => (one.node ?? one.name) === name && one.type !== 'user-event');
  const instances = seen.instances({ member: name, ...limit(options) });
  if (!found && past.length === 0 && instances.answer?.Total === 0) {
    const absence = seen.cluster.staleReason ? 'No member with this name is known.' : 'There is currently no member with this name.';
    return [el('h1', {}, name), el('p', { class: 'quiet' }, absence)];
  }
  const said = seen.suspicions(name);
  const cause = seen.cause(name);
  const { Instances = [], Total = 0 } = instances.answer ?? {};
  return [
    el('h1', {}, name, found && badge(found.status)),
    cause && el('p', { class: 'sums' }, `${name} failed: ${cause}.`),
    found && facts(found, seen.distances()(name)),
    found?.checks.length > 0 && section('Node checks', el('div', { class: 'checks' }, found.checks.map(check))),
    note(instances, 'instances'),
    Total > 0 && section('Instances', cut(Instances.length, Total, showAll()), servedTable(Instances)),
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
