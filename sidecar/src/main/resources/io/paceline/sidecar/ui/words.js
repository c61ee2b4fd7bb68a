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

export function ago(date) {
  let past = Math.max(0, (Date.now() - date) / 1000);
  const exact = { datetime: date.toISOString(), title: EXACT.format(date) };
  for (const [size, unit] of STEPS) {
    if (past < size) {
      const words = unit === 'second' ? 'just now' : RELATIVE.format(-Math.floor(past), unit);
      return el('time', exact, words);
    }
    past /= size;
  }
}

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
