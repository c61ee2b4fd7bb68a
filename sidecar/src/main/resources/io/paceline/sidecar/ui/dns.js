// The DNS names of a service (docs/guide/dns.md), each with a button that copies it.

import { el } from './dom.js';
import { badge } from './status.js';
import { count } from './words.js';

/** Renders the names and the unusable tags that the agent's diagnosis lists. */
export const dnsNames = (names, tagProblems) => [
  el('ul', { class: 'names' }, names.map(row)),
  tagProblems.map((text) => el('p', { class: 'more' }, `Note: ${text}.`)),
];

const row = (one) =>
  el(
    'li',
    { key: one.Name },
    el('code', {}, one.Name),
    el('span', { class: 'quiet' }, one.Purpose),
    one.Error ? badge('critical', one.Error) : el('span', { class: 'number' }, answer(one)),
    el('button', { class: 'copy', 'aria-label': `Copy ${one.Name}` }, 'Copy'),
  );

const answer = ({ Instances, Returned }) =>
  Returned < Instances ? `at most ${Returned} of ${count(Instances, 'instance')} per answer` : count(Instances, 'instance');

/** Copies a name by selecting it, because navigator.clipboard does not exist on plain HTTP beyond localhost. */
export function copyName(button) {
  getSelection().selectAllChildren(button.parentElement.querySelector('code'));
  if (document.execCommand('copy')) {
    button.textContent = 'Copied'; // until the next redraw
  }
}
