// Tables of members, services and instances. Problems come first.

import { address, onset } from './cluster.js';
import { el } from './dom.js';
import { memberLink, serviceLink } from './links.js';
import { badge } from './status.js';
import { milliseconds, since } from './words.js';

const MAX_ROWS = 200;

/**
 * Renders a table.
 *
 * @param columns each has a `title`, a `cell` function that takes a row, and an optional `class`
 * @param all the URL that shows all rows, for tables that may be truncated
 */
export function table(caption, columns, rows, all) {
  const shown = all ? rows.slice(0, MAX_ROWS) : rows;
  return [
    el(
      'div',
      { class: 'table' },
      el(
        'table',
        {},
        el('caption', { class: 'unseen' }, caption),
        el(
          'thead',
          {},
          el(
            'tr',
            {},
            columns.map((c) => el('th', { scope: 'col', class: c.class }, c.title)),
          ),
        ),
        el(
          'tbody',
          {},
          shown.map((row) => tableRow(columns, row)),
        ),
      ),
    ),
    shown.length < rows.length &&
      el('p', { class: 'more' }, el('a', { href: all }, `Show all ${rows.length.toLocaleString('en')}`)),
  ];
}

const tableRow = (columns, row) =>
  el(
    'tr',
    { key: row.name ?? JSON.stringify([row.Member, row.NodeAddress, row.Service, row.ID]) },
    columns.map((column, i) =>
      el(
        i === 0 ? 'th' : 'td',
        { scope: i === 0 && 'row', class: column.class, 'data-label': column.title },
        column.cell(row),
      ),
    ),
  );

const tags = (list) => list.map((tag) => el('span', { class: 'tag' }, tag));

const STATUS = { title: 'Status', cell: ({ look }) => badge(look) };
const ADDRESS = { title: 'Address', cell: (row) => row.address, class: 'code' };

/** @param distance the round trip to a member in seconds, undefined where it is not known */
export const memberTable = (members, distance, all) =>
  table(
    'Members',
    [
      { title: 'Member', cell: ({ name }) => memberLink(name) },
      { title: 'Status', cell: ({ status, checks }) => [badge(status), checks.map(checkBadge)] },
      ADDRESS,
      { title: 'Round trip', cell: ({ name }) => roundTrip(distance(name)), class: 'number' },
      { title: 'Version', cell: ({ version }) => version },
      { title: 'Instances', cell: ({ instances }) => instances ?? '–', class: 'number' },
      { title: 'Tags', cell: (member) => tags(memberTags(member)) },
    ],
    members,
    all,
  );

const roundTrip = (seconds) => (seconds === undefined ? '–' : milliseconds(seconds));

/** Returns a member's tags without Paceline's internal ones, `pl` and `pl_*`. */
export const memberTags = ({ tags: all }) =>
  Object.entries(all)
    .filter(([key]) => key !== 'pl' && !key.startsWith('pl_'))
    .map(([key, value]) => `${key}=${value}`);

const usable = ({ available, total }) => `${available} of ${total}`;

export const serviceTable = (services, all) =>
  table(
    'Services',
    [
      { title: 'Service', cell: ({ name }) => serviceLink(name) },
      STATUS,
      { title: 'In DNS', cell: usable },
      { title: 'Tags', cell: (service) => tags(service.tags) },
    ],
    services,
    all,
  );

const checkBadge = ({ Name, State, OfNode }) =>
  el('div', {}, badge(State, OfNode && State !== 'maintenance' ? `Node check: ${Name}` : Name));

/** Renders a check with its output, and with the time when it began to fail if that is given. */
export const check = (one, begin) =>
  el(
    'div',
    {},
    checkBadge(one),
    begin && el('p', { class: 'begin' }, since(begin)),
    one.Output && el('small', {}, one.Output),
    one.Delayed && el('p', { class: 'delayed' }, 'This output may be minutes old.'),
  );

// The rows below are instances as the agent's diagnosis describes them.

const INSTANCE = { title: 'Instance', cell: ({ ID }) => ID, class: 'id' };
const SERVICE = { title: 'Service', cell: ({ Service }) => serviceLink(Service) };
const STATE = { title: 'Status', cell: (row) => [badge(row.State), row.Since && el('div', {}, since(onset(row)))] };
const IN_DNS = { title: 'In DNS', cell: ({ Available }) => (Available ? 'yes' : el('b', {}, 'no')) };
const MEMBER = { title: 'Member', cell: ({ Member }) => memberLink(Member) };
const ENDPOINT = { title: 'Address', cell: ({ Address, Port }) => address(Address, Port), class: 'code' };
const LABELS = {
  title: 'Tags and meta',
  cell: ({ Tags, Meta, Zone, Weight }) =>
    tags([
      ...Tags,
      ...Object.entries(Meta).map(([key, value]) => `${key}=${value}`),
      ...(Zone ? [`zone ${Zone}`] : []),
      ...(Weight === 1 ? [] : [`weight ${Weight}`]),
    ]),
};
const DETAILS = {
  title: 'Checks and reasons',
  // Every node in Consul has a check that passes while it is alive.
  cell: ({ Remarks, Checks }) => [
    Remarks.length > 0 && el('p', {}, Remarks.join('; ')),
    Checks.filter(({ OfNode, State }) => !OfNode || State !== 'passing').map((one) => check(one)),
  ],
  class: 'checks',
};

export const instanceTable = (instances) =>
  table('Instances', [INSTANCE, SERVICE, STATE, IN_DNS, MEMBER, ENDPOINT, LABELS], instances);

/** Renders the instances on one member. */
export const servedTable = (instances) =>
  table('Instances on this member', [INSTANCE, SERVICE, STATE, IN_DNS, ENDPOINT, LABELS, DETAILS], instances);

/** Renders the instances of one service. */
export const serverTable = (instances) =>
  table('Instances of this service', [INSTANCE, STATE, IN_DNS, MEMBER, ENDPOINT, LABELS, DETAILS], instances);
