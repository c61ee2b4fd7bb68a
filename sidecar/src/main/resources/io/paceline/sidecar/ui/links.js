// The page's routes. The URL identifies the view, so that it can be shared.

import { el } from './dom.js';

const to = (view, name) => `#/${view}/${encodeURIComponent(name)}`;

export const memberLink = (name) => el('a', { href: to('members', name) }, name);

export const serviceLink = (name) => el('a', { href: to('services', name) }, name);

export const memberAddress = (name) => to('members', name);

export const searchAddress = (query) => `#/search?${new URLSearchParams({ q: query })}`;

/** Parses the URL; a malformed name matches nothing. */
export function place(hash) {
  const [path, options] = hash.replace(/^#\/?/, '').split(/\?(.*)/);
  const [view, name = ''] = path.split('/');
  return { view, name: decoded(name), options: new URLSearchParams(options) };
}

function decoded(name) {
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}
