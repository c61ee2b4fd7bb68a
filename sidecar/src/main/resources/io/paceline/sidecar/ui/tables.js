// Tables of members, services and instances. Problems come first.

import { el } from './dom.js';
import { memberLink, serviceLink } from './links.js';
import { badge } from './status.js';
import { ago, milliseconds } from './words.js';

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
    { key: JSON.stringify([row.node, row.service, row.name]) },
    columns.map((column, i) =>
      el(
        i === 0 ? 'th' : 'td',
        { scope: i === 0 && 'row', class: column.class, 'data-label': column.title },
        column.cell(row),
      ),
    ),
  );

const tags = (list) => list.map((tag) => el('span', { class: 'tag' }, tag));

const STATUS = { title: 'Status', cell: ({ status }) => badge(status) };
const ADDRESS = { title: 'Address', cell: ({ address }) => address, class: 'code' };

/** @param distance the round trip to a member in seconds, undefined where it is not known */
export const memberTable = (members, distance, all) =>
  table(
    'Members',
    [
      { title: 'Member', cell: ({ name }) => memberLink(name) },
      STATUS,
      ADDRESS,
      { title: 'Round trip', cell: ({ name }) => roundTrip(distance(name)), class: 'number' },
      { title: 'Version', cell: ({ version }) => version },
      { title: 'Instances', cell: ({ instances }) => instances.length, class: 'number' },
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

/** Where and when the last instance of a service that is down was seen. */
export const lastSeen = ({ lastNode, since }) => ['last seen on ', memberLink(lastNode), ' ', ago(since)];

const usable = (service) =>
  service.status === 'down' ? lastSeen(service) : `${service.serving} of ${service.instances.length}`;

export const serviceTable = (services, all) =>
  table(
    'Services',
    [
      { title: 'Service', cell: ({ name }) => serviceLink(name) },
      STATUS,
      { title: 'Instances', cell: usable },
      TAGS,
    ],
    services,
    all,
  );

const INSTANCE = { title: 'Instance', cell: ({ name }) => name };
const SERVICE = { title: 'Service', cell: ({ service }) => serviceLink(service) };
const MEMBER = { title: 'Member', cell: ({ node }) => memberLink(node) };
const TAGS = { title: 'Tags', cell: (instance) => tags(instance.tags) };

export const instanceTable = (instances) =>
  table('Instances', [INSTANCE, SERVICE, STATUS, MEMBER, ADDRESS, TAGS], instances);

/** Renders the instances on one member. */
export const servedTable = (instances) =>
  table('Instances on this member', [INSTANCE, SERVICE, STATUS, ADDRESS, TAGS], instances);

const pairs = (all) => Object.entries(all).map(([key, value]) => `${key}=${value}`);

/**
 * Renders the instances of one service.
 *
 * @param checks returns the checks to show for an instance
 * @param weights returns an instance's weights as labels
 */
export const serverTable = (instances, checks, weights) =>
  table(
    'Instances of this service',
    [
      INSTANCE,
      STATUS,
      MEMBER,
      ADDRESS,
      {
        title: 'Tags and meta',
        cell: (one) => tags([...one.tags, ...pairs(one.meta), ...weights(one)]),
      },
      { title: 'Checks', cell: checks, class: 'checks' },
    ],
    instances,
  );
