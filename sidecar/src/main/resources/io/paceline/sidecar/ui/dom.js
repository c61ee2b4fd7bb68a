// Elements are built from text, never from markup, so a peer cannot inject HTML.

const SVG = 'http://www.w3.org/2000/svg';

// The characters that io.paceline.common.internal.validation.DisplayText replaces, except for line breaks and tabs.
const UNSAFE = /(?![\t\n\r])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;

// A joiner between two letters or symbols beyond ASCII is spelling, as in Persian and in emoji.
const JOINER = /((?<=[\p{L}\p{M}\p{S}])(?<!\p{ASCII})[\u200c\u200d](?!\p{ASCII})(?=[\p{L}\p{M}\p{S}]))/u;

/**
 * Replaces control, format and bidirectional characters. Everything that `el` and `show` put on the
 * page passes through here.
 */
export const plain = (text) =>
  String(text)
    .split(JOINER)
    .map((part, i) => (i % 2 === 1 ? part : part.replace(UNSAFE, '?')))
    .join('');

/**
 * Creates an element. Children may be nested lists; null, undefined and false are skipped. The
 * attribute `key` identifies the element when siblings are reordered.
 */
export const el = (name, attributes, ...children) => fill(document.createElement(name), attributes, children);

export const svg = (name, attributes, ...children) => fill(document.createElementNS(SVG, name), attributes, children);

export const section = (title, ...content) => el('section', {}, el('h2', {}, title), content);

function fill(element, { key, ...attributes } = {}, children) {
  element.key = key;
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== undefined && value !== false) {
      element.setAttribute(name, value === true ? '' : plain(value));
    }
  }
  element.append(...present(children));
  return element;
}

const present = (children) =>
  children
    .flat(Infinity)
    .filter((child) => child !== null && child !== undefined && child !== false && child !== '')
    .map((child) => (child instanceof Node ? child : plain(child)));

/**
 * Patches an element's children to match these. Unchanged nodes stay, which preserves the user's
 * selection and focus.
 */
export function show(parent, ...children) {
  const focused = document.activeElement;
  patch(
    parent,
    present(children).map((child) => (child instanceof Node ? child : new Text(child))),
  );
  if (focused?.isConnected && focused !== document.activeElement) {
    focused.focus({ preventScroll: true }); // it was moved
  }
}

function patch(parent, wanted) {
  const keyed = new Map([...parent.childNodes].filter((child) => child.key).map((child) => [child.key, child]));
  let at = parent.firstChild;
  for (const next of wanted) {
    const old = next.key ? keyed.get(next.key) : at;
    if (!old || old.nodeName !== next.nodeName || old.key !== next.key) {
      parent.insertBefore(next, at);
      continue;
    }
    if (old === at) {
      at = at.nextSibling;
    } else {
      parent.insertBefore(old, at);
    }
    update(old, next);
  }
  while (at) {
    const after = at.nextSibling;
    at.remove();
    at = after;
  }
}

function update(old, next) {
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== next.data) {
      old.data = next.data;
    }
    return;
  }
  for (const { name } of [...old.attributes]) {
    if (!next.hasAttribute(name)) {
      old.removeAttribute(name);
    }
  }
  for (const { name, value } of next.attributes) {
    if (old.getAttribute(name) !== value) {
      old.setAttribute(name, value);
    }
  }
  patch(old, [...next.childNodes]);
}
