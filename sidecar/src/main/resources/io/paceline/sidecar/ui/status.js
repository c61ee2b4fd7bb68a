// Shows a status as a shape, a word and a color, in that order of importance.

import { el, svg } from './dom.js';

const CIRCLE = 'M8 3a5 5 0 1 0 0 10A5 5 0 0 0 8 3z';
const TRIANGLE = 'M8 2.2 14.4 13.4H1.6z';
const CROSS = 'M3.2 5.3 5.3 3.2 8 5.9l2.7-2.7 2.1 2.1L10.1 8l2.7 2.7-2.1 2.1L8 10.1l-2.7 2.7-2.1-2.1L5.9 8z';
const HALF = 'M8 2.5a5.5 5.5 0 1 0 0 11 5.5 5.5 0 0 0 0-11zm0 1.8v7.4a3.7 3.7 0 0 1 0-7.4z';
const RING = 'M8 3a5 5 0 1 0 0 10A5 5 0 0 0 8 3zm0 1.6a3.4 3.4 0 1 1 0 6.8 3.4 3.4 0 0 1 0-6.8z';

const SHAPES = {
  passing: CIRCLE,
  alive: CIRCLE,
  warning: TRIANGLE,
  suspect: HALF,
  critical: CROSS,
  failed: CROSS,
  down: CROSS,
  lost: CROSS,
  unknown: HALF,
  stale: HALF,
  unpublished: TRIANGLE,
  leaving: RING,
  draining: RING,
  maintenance: RING,
  left: RING,
};

/** Returns just the shape, centered in a 16 by 16 square. */
export const mark = (status) => svg('path', { d: SHAPES[status] ?? RING, 'fill-rule': 'evenodd' });

export const shape = (status) =>
  svg('svg', { class: `shape ${status}`, viewBox: '0 0 16 16', 'aria-hidden': 'true' }, mark(status));

export const badge = (status, word = status) => el('span', { class: `status ${status}` }, shape(status), word);
