// The DNS names of a service (docs/guide/dns.md), each with a button that copies it.

import { el } from './dom.js';
import { badge } from './status.js';
import { count } from './words.js';

/** @param names as the agent's diagnosis lists them */
export const dnsNames = (names) =>
  names.length === 0
    ? el('p', { class: 'quiet' }, 'None: this name is too long for DNS, or reserved there.')
    : el('ul', { class: 'names' }, names.map(row));

const row = ({ Name: name, Purpose, Instances }) =>
  el(
    'li',
    { key: name },
    el('code', {}, name),
    el('span', { class: 'quiet' }, Purpose),
    Instances === 0 ? badge('critical', 'no answer') : el('span', { class: 'number' }, count(Instances, 'instance')),
    el('button', { class: 'copy', 'aria-label': `Copy ${name}` }, 'Copy'),
  );

/** Copies a name by selecting it, because navigator.clipboard does not exist on plain HTTP beyond localhost. */
export function copyName(button) {
  getSelection().selectAllChildren(button.parentElement.querySelector('code'));
  if (document.execCommand('copy')) {
    button.textContent = 'Copied'; // until the next redraw
  }
}
