// Formats numbers and times.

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

export function milliseconds(seconds) {
  const value = seconds * 1000;
  return `${value.toFixed(value < 10 ? 1 : 0)} ms`;
}
