// Renders the event history.

import { el } from './dom.js';
import { memberLink, serviceLink } from './links.js';
import { shape } from './status.js';
import { ago } from './words.js';

const WORDS = {
  'member-join': ['alive', 'joined'],
  'member-found': ['alive', 'was first seen by this agent'],
  'member-update': ['alive', 'changed its tags or address'],
  'member-suspect': ['suspect', 'became suspect'],
  'member-cleared': ['alive', 'refuted the suspicion'],
  'member-crashed': ['failed', 'crashed'],
  'member-failed': ['failed', 'failed'],
  'member-leave': ['left', 'left'],
  'member-reap': ['left', 'was removed from the member list'],
  'service-registered': ['event', 'was registered'], // it may be critical from the start
  'service-deregistered': ['left', 'was deregistered'],
  'service-passing': ['passing', 'became passing'],
  'service-warning': ['warning', 'changed to warning'],
  'service-critical': ['critical', 'became critical'],
  'service-maintenance': ['maintenance', 'entered maintenance'],
};

/** Whether a screen reader announces the event. */
export const isAlarm = ({ type }) => type === 'member-failed';

export const sentence = ({ type, name }) => `${name} ${WORDS[type]?.[1] ?? type}`;

export const timeline = (history) => el('ol', { class: 'timeline' }, history.map(line));

function line(one) {
  if (one.type === 'user-event') {
    const payload = one.detail && [': ', el('q', {}, one.detail)];
    return entry(one, 'event', ['event ', el('b', {}, one.name), payload]);
  }
  const [status, words] = WORDS[one.type] ?? ['left', one.type];
  if (one.node) {
    const id = one.detail !== one.name && ` (${one.detail})`;
    return entry(one, status, [serviceLink(one.name), id, ` ${words} on `, memberLink(one.node)]);
  }
  return entry(one, status, [memberLink(one.name), ` ${words}`]);
}

const entry = (one, status, words) =>
  el('li', { key: String(one.number) }, shape(status), el('span', {}, words), ago(one.at));
