// The map of round trips from one member. The distance from the center is the round-trip time. The
// direction comes from the coordinates, so nearby members appear together. These are Serf's Vivaldi
// coordinates: a point in eight dimensions, and a height for the access link.

import { isTrouble } from './cluster.js';
import { el, svg } from './dom.js';
import { memberAddress } from './links.js';
import { mark } from './status.js';
import { milliseconds } from './words.js';

const RADIUS = 90;
const HALF_WIDTH = 145;
const HALF_HEIGHT = 112;
const LABEL_HEIGHT = 12;
const MAX_LABEL_LENGTH = 24;
const LETTER_WIDTH = 6;
const LARGE = 0.75;
const SMALL = 0.45;
const CROWD = 100; // from this many members, dots are drawn small

/** Estimated round trip in seconds, by Serf's formula. */
export function distance(a, b) {
  const straight = Math.hypot(...a.Vec.map((part, i) => part - b.Vec[i])) + a.Height + b.Height;
  const adjusted = straight + a.Adjustment + b.Adjustment;
  return adjusted > 0 ? adjusted : straight;
}

/** @param coordinates by name; @param center the member in the middle */
export function roundTripMap(members, coordinates, center) {
  const middle = coordinates.get(center);
  const others = members.filter(({ name }) => name !== center && coordinates.has(name));
  if (!middle || others.length === 0) {
    return el('p', { class: 'quiet' }, 'There is nothing to draw until two members have pinged each other.');
  }
  const points = others.map((member) => ({ ...member, ...polar(middle, coordinates.get(member.name)) }));
  const flat = plane(points.map(({ way }) => way));
  const reach = Math.max(...points.map(({ seconds }) => seconds));
  const scale = (seconds) => RADIUS * Math.sqrt(seconds / reach); // near members need more room than far ones
  for (const point of points) {
    const angle = Math.atan2(product(point.way, flat[1]), product(point.way, flat[0]));
    point.x = Math.cos(angle) * scale(point.seconds);
    point.y = Math.sin(angle) * scale(point.seconds);
  }
  const size = points.length < CROWD ? LARGE : SMALL;
  const self = members.find(({ name }) => name === center);
  return el(
    'figure',
    { class: 'map' },
    svg(
      'svg',
      {
        viewBox: `${-HALF_WIDTH} ${-HALF_HEIGHT} ${2 * HALF_WIDTH} ${2 * HALF_HEIGHT}`,
        role: 'img',
        'aria-label': described(points, center),
      },
      rings(reach, scale),
      points.toReversed().map((point) => spot(point, isTrouble(point) ? LARGE : size)), // the least healthy are drawn on top
      spot({ ...self, x: 0, y: 0, seconds: 0 }, LARGE),
      labels([{ ...self, x: 0, y: 0 }, ...points]),
    ),
    el('figcaption', {}, `Estimated by ${center}`),
  );
}

const polar = (from, to) => ({ seconds: distance(from, to), way: to.Vec.map((part, i) => part - from.Vec[i]) });

function described(points, center) {
  const far = points.reduce((a, b) => (a.seconds > b.seconds ? a : b));
  return `${points.length} members around ${center}; the farthest is ${far.name}, ${milliseconds(far.seconds)}`;
}

const product = (a, b) => a.reduce((sum, part, i) => sum + part * b[i], 0);

/** The two directions in which the points differ most: the first principal components, by power iteration. */
function plane(ways) {
  const found = [];
  while (found.length < 2) {
    let axis = ways[0].map((_, i) => 1 + i / 7); // any start vector that is not an axis
    for (let round = 0; round < 30; round++) {
      axis = unit(
        without(
          found,
          ways.reduce(
            (sum, way) => add(sum, way, product(way, axis)),
            axis.map(() => 0),
          ),
        ),
      );
    }
    found.push(axis);
  }
  return found;
}

const add = (sum, way, times) => sum.map((part, i) => part + way[i] * times);

const without = (found, axis) => found.reduce((rest, known) => add(rest, known, -product(rest, known)), axis);

function unit(axis) {
  const length = Math.hypot(...axis);
  return length > 0 ? axis.map((part) => part / length) : axis;
}

/** Returns two rings at round distances between the center and the farthest member. */
function rings(reach, scale) {
  const steps = [];
  for (let power = 10 ** Math.floor(Math.log10(reach)); steps.length < 3; power /= 10) {
    steps.push(...[5, 2, 1].map((digit) => digit * power).filter((step) => step <= reach));
  }
  return steps
    .filter((_, i) => i === 0 || i === 2)
    .map((step) =>
      svg(
        'g',
        { class: 'ring' },
        svg('circle', { r: scale(step).toFixed(1) }),
        svg('text', { y: (-scale(step) - 3).toFixed(1) }, ringText(step)),
      ),
    );
}

const ringText = (seconds) => `${Number((seconds * 1000).toPrecision(1))} ms`;

/** A mouse-only link. For other users the map is one image, and the member list has the links. */
const spot = ({ name, status, x, y, seconds }, size) =>
  svg(
    'g',
    { key: name, 'data-to': memberAddress(name), class: `dot ${status}` },
    svg('title', {}, `${name}, ${status}, ${milliseconds(seconds)}`),
    svg(
      'g',
      { transform: `translate(${(x - 8 * size).toFixed(1)} ${(y - 8 * size).toFixed(1)}) scale(${size})` },
      mark(status),
    ),
  );

/** Puts each label in the first free place around its dot. An unhealthy member's label may cover other dots. */
function labels(points) {
  const dots = points.map(({ x, y }) => ({ start: x - 4, end: x + 4, y }));
  const shown = [];
  for (const point of points) {
    const text = shortened(point.name);
    const free = places(point, text.length * LETTER_WIDTH).filter((box) => !overlaps(box, shown));
    const place = free.find((box) => !overlaps(box, dots)) ?? (isTrouble(point) && free[0]);
    if (place) {
      shown.push({ ...place, text });
    }
  }
  return shown.map(({ text, start, end, y }) =>
    svg('text', { class: 'name', x: ((start + end) / 2).toFixed(1), y: (y + 3.5).toFixed(1) }, text),
  );
}

/** The boxes to the right, to the left, below and above a dot, moved sideways to stay inside the map. */
const places = ({ x, y }, width) =>
  [
    [x + 7, y],
    [x - 7 - width, y],
    ...[1, -1, 2, -2].map((line) => [x - width / 2, y + line * (LABEL_HEIGHT + 1)]),
  ].map(([wanted, middle]) => {
    const start = Math.max(-HALF_WIDTH, Math.min(wanted, HALF_WIDTH - width));
    return { start, end: start + width, y: middle };
  });

const overlaps = (box, others) =>
  others.some(({ start, end, y }) => Math.abs(box.y - y) < LABEL_HEIGHT && start < box.end && end > box.start);

/** Shortens a name but keeps both ends, because generated names differ in their suffix. */
const shortened = (name) =>
  name.length <= MAX_LABEL_LENGTH ? name : `${name.slice(0, MAX_LABEL_LENGTH - 9)}…${name.slice(-8)}`;
