// The verdict at the top of the overview: the problems, or that the page cannot know them.

import { isTrouble } from './cluster.js';
import { el } from './dom.js';
import { memberLink, serviceLink } from './links.js';
import { shape } from './status.js';
import { ago, clockTime, count } from './words.js';

const MAX_PROBLEMS = 12;
const MAX_NAMES = 3;

/**
 * Returns the problems, each with its `status` and its `words`. A service that suffers only from
 * failed members is part of their problem, unless it is critical: its other instances are then out of
 * service too. The agent's own come first, because they may cause the rest.
 */
export function problems(seen) {
  const { cluster } = seen;
  const members = seen.members.filter(isTrouble);
  const names = new Set(members.map(({ name }) => name));
  const isExplained = ({ status, troubledMembers, failedMembers }) =>
    (status === 'unknown' && cluster.staleReason) ||
    (status !== 'critical' &&
      troubledMembers.length === 0 &&
      failedMembers.length > 0 &&
      failedMembers.every((name) => names.has(name)));
  const own = [
    ...(seen.overview.answer?.Problems ?? []),
    seen.overview.failure && `the list of problems could not be read (${seen.overview.failure})`,
    cluster.staleReason,
  ];
  return [
    ...own.filter(Boolean).map((text) => ({ key: text, status: 'warning', words: `${cluster.node}: ${text}` })),
    ...members.map((member) => memberProblem(member, seen)),
    ...seen.services.filter((service) => isTrouble(service) && !isExplained(service)).map(serviceProblem),
  ];
}

const some = (names, link) => [
  names.slice(0, MAX_NAMES).map((name, i) => [i > 0 && ', ', link(name)]),
  names.length > MAX_NAMES && ', …',
];

function serviceProblem({ name, status, verdict: words, troubledMembers, failedMembers, since }) {
  const members = [...new Set([...troubledMembers, ...failedMembers])];
  const where = members.length > 0 && some(members, memberLink);
  return {
    key: `service ${name}`,
    status,
    words: [
      serviceLink(name),
      status === 'down' ? [' is down: last seen on ', where] : [` ${words}`, where && [' · ', where]],
      since && [' · ', ago(since)],
    ],
  };
}

function memberProblem({ name, status }, seen) {
  const since = seen.history.find((one) => one.name === name && one.type === `member-${status}`);
  const affected = seen.services.filter(({ failedMembers }) => failedMembers.includes(name));
  const down = affected.filter((service) => service.status === 'down').map((service) => service.name);
  const weakened = affected.filter((service) => service.status !== 'down').map((service) => service.name);
  return {
    key: `member ${name}`,
    status: down.length > 0 ? 'failed' : status,
    words: [
      memberLink(name),
      status === 'failed' ? ' failed' : ' is suspected to have failed',
      down.length > 0 && [
        `; ${count(down.length, 'service is', 'services are')} down as a result (`,
        some(down, serviceLink),
        ')',
      ],
      weakened.length > 0 && [
        `; ${count(weakened.length, 'service has', 'services have')} lost an instance (`,
        some(weakened, serviceLink),
        ')',
      ],
      since && [' · ', ago(since.at)],
    ],
  };
}

const headline = (all) => (all.length === 0 ? 'No problems' : count(all.length, 'problem'));

export function verdict(seen) {
  const all = seen.problems;
  const isCritical = all.some(({ status }) => ['failed', 'down', 'critical'].includes(status));
  const worst = isCritical ? 'critical' : all.length > 0 ? 'warning' : 'passing';
  const alive = seen.members.filter(({ status }) => status === 'alive' || status === 'suspect').length;
  const instances = seen.services.reduce((sum, { total, lost }) => sum + total - lost, 0);
  return el(
    'section',
    { class: `verdict ${worst}` },
    el('h1', {}, shape(worst), seen.isLive ? headline(all) : `At the last contact: ${headline(all).toLowerCase()}`),
    el(
      'p',
      { class: 'sums' },
      `${count(alive, 'member')} alive · ${count(seen.services.length, 'service')} · ${count(instances, 'instance')}`,
    ),
    all.length > 0 &&
      el(
        'ul',
        { class: 'troubles' },
        all.slice(0, MAX_PROBLEMS).map(({ key, status, words }) => el('li', { key }, shape(status), words)),
      ),
    all.length > MAX_PROBLEMS &&
      el(
        'p',
        { class: 'more' },
        `and ${all.length - MAX_PROBLEMS} more, at the top of `,
        el('a', { href: '#/members' }, 'members'),
        ' and ',
        el('a', { href: '#/services' }, 'services'),
      ),
    // Any host can cause a warning, so it does not count as a problem.
    (seen.overview.answer?.Warnings ?? []).map((text) => el('p', { class: 'more' }, `Warning: ${text}.`)),
  );
}

/** The verdict of every view while the page is not live. */
export const notLive = ({ problem, lastContact }) =>
  el(
    'section',
    { key: 'not live', class: 'verdict critical offline' },
    el('h1', {}, shape('critical'), problem),
    el(
      'p',
      { class: 'sums' },
      lastContact
        ? `This page is not live. It shows the last contact, at ${clockTime(lastContact)}.`
        : 'This page has had no contact yet.',
    ),
  );
