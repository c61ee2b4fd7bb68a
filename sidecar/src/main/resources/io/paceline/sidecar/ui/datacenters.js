// The linked datacenters (docs/reference/datacenters.md), and the failover of a service to one of them.

import { instance, worstFirst } from './cluster.js';
import { el, section } from './dom.js';
import { serviceLink } from './links.js';
import { badge, shape } from './status.js';
import { remoteTable, table } from './tables.js';
import { count } from './words.js';

const time = (millis) => (millis === undefined ? '–' : millis < 2000 ? `${millis} ms` : `${Math.round(millis / 1000)} s`);
const number = (title, cell) => ({ title, cell, class: 'number' });
const ROUND_TRIP = number('Round trip', ({ RoundTripMillis }) => time(RoundTripMillis));

const DATACENTERS = [
  { title: 'Datacenter', cell: ({ Name }) => Name },
  {
    title: 'Status',
    cell: ({ Status, Via = [] }) =>
      Status === 'stale' ? badge('warning', Status) : badge('passing', [Status, ...Via].join(' via ')),
  },
  number('Members', ({ Members }) => Members),
  { title: 'Gateways', cell: ({ Gateways }) => Gateways.join(', ') },
  ROUND_TRIP,
  number('Lag', ({ LagMillis }) => time(LagMillis)),
  { title: 'Imported', cell: ({ Imported = [] }) => Imported.map((name, i) => [i > 0 && ', ', serviceLink(name)]) },
];

const LINKS = [
  { title: 'Gateway', cell: ({ Peer }) => Peer },
  { title: 'Datacenter', cell: ({ Datacenter }) => Datacenter },
  ROUND_TRIP,
  number('Sent', ({ BytesSent }) => count(BytesSent, 'byte')),
  number('Received', ({ BytesReceived }) => count(BytesReceived, 'byte')),
];

const keyed = (rows) => rows.map((row, i) => ({ ...row, name: i }));

export const isLinked = ({ Datacenters }) => Datacenters.length > 1;

export const wanTroubles = ({ Datacenters, Problems }) =>
  [
    ...Datacenters.filter(({ Status }) => Status === 'stale').map(({ Name }) => `${Name} is stale`),
    ...Problems,
  ].map((text) => ({ status: 'warning', text }));

export const wanTrouble = ({ status, text }) => el('li', {}, shape(status), el('a', { href: '#/datacenters' }, text));

export const datacenters = ({ wan }) => [
  el('h1', {}, count(wan.Datacenters.length, 'datacenter')),
  el('p', { class: 'sums' }, 'In failover order. A service is imported the first time it is queried.'),
  table('Datacenters', DATACENTERS, keyed(wan.Datacenters)),
  wan.Links.length > 0 && section('Links of this agent', table('Links', LINKS, keyed(wan.Links))),
  wan.Problems.length > 0 && section('Problems', wan.Problems.map((text) => el('p', {}, text))),
];

/** Renders the instances that clients get when the agent fails over to another datacenter. */
export function failover(seen, name) {
  const chosen = isLinked(seen.wan) ? seen.readNow(`/v1/paceline/choose/${encodeURIComponent(name)}`) : [];
  const { Datacenter, Stale } = chosen[0] ?? {};
  return (
    Datacenter &&
    section(`Served by ${Datacenter}${Stale ? ' (stale)' : ''}`, remoteTable(chosen.map(instance).sort(worstFirst)))
  );
}
