// Formats numbers, times and notes on incomplete data.

import { el } from './dom.js';

export const count = (number, one, many = `${one}s`) => `${number.toLocaleString('en')} ${number === 1 ? one : many}`;

const STEPS = [
  [60, 'second'],
  [60, 'minute'],
  [24, 'hour'],
  [Infinity, 'day'],
];
const RELATIVE = new Intl.RelativeTimeFormat('en', { numeric: 'auto' });
const EXACT = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });

function relative(date) {
  let past = Math.max(0, (Date.now() - date) / 1000);
  for (const [size, unit] of STEPS) {
    if (past < size) {
      return unit === 'second' ? 'just now' : RELATIVE.format(-Math.floor(past), unit);
    }
    past /= size;
  }
}

/** The exact time is in the text, because a tooltip needs a mouse. */
export const ago = (date) =>
  el('time', { datetime: date.toISOString() }, el('span', {}, clockTime(date)), ' ', el('span', {}, `(${relative(date)})`));

/** Says when a state began, or that the agent only knows when it first saw the state. */
export const since = ({ at, isFirstSight }) => el('span', { class: 'since' }, isFirstSight ? 'first seen at ' : 'since ', ago(at));

const TIME_IN_TEXT = /(?<= (?:since|at) )(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)/;

/** The agent writes times in UTC. This shows those in one of its sentences like all others on the page. */
export const withLocalTimes = (text) =>
  text.split(TIME_IN_TEXT).map((part, i) => (i % 2 === 1 && Date.parse(part) ? ago(new Date(part)) : part));

/** The time of day, with the date unless it is today. */
export const clockTime = (date) =>
  date.toDateString() === new Date().toDateString() ? date.toLocaleTimeString('en-GB') : EXACT.format(date);

/** Says that a list is cut, if it is. */
export const cut = (shown, total, more) =>
  shown < total && el('p', { class: 'sums' }, `Showing the first ${shown} of ${total.toLocaleString('en')}. `, more);

/** Says that a response is missing or old, if it is; see Answers. */
export function note({ answer, failure, asking }, what) {
  if (failure) {
    return el('p', { class: 'refused' }, `The ${what} could not be ${answer ? 'refreshed' : 'read'}: ${failure}`);
  }
  return !answer && el('p', { class: 'quiet' }, asking ? 'Loading…' : `The ${what} have not been loaded.`);
}

export function milliseconds(seconds) {
  const value = seconds * 1000;
  return `${value.toFixed(value < 10 ? 1 : 0)} ms`;
}
