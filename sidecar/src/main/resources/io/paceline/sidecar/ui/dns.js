// The DNS names of a service (docs/reference/dns.md), each with a button that copies it.

import { el } from './dom.js';

const LABEL = /^[\w-]{1,63}$/;
const MAX_TAGS = 8;

export function dnsNames({ name, tags, instances }, domain) {
  if (!LABEL.test(name)) {
    return el('p', { class: 'quiet' }, 'None: a DNS label has at most 63 letters, digits and hyphens.');
  }
  const transports = [...new Set(instances.map(({ transport }) => transport))].sort();
  const names = [
    [name, 'A, AAAA, SRV, TXT'],
    ...transports.map((transport) => [`_${name}._${transport}`, 'SRV, TXT, PTR']),
    ...tags
      .filter((tag) => tag.split('.').every((label) => LABEL.test(label)))
      .slice(0, MAX_TAGS)
      .map((tag) => [`${tag}.${name}`, `instances tagged ${tag}`]),
  ];
  return el(
    'ul',
    { class: 'names' },
    names.map(([prefix, purpose]) => row(`${prefix}.service.${domain}`, purpose)),
  );
}

const row = (name, purpose) =>
  el(
    'li',
    { key: name },
    el('code', {}, name),
    el('span', { class: 'quiet' }, purpose),
    el('button', { class: 'copy', 'aria-label': `Copy ${name}` }, 'Copy'),
  );

/** Copies a name by selecting it, because navigator.clipboard does not exist on plain HTTP beyond localhost. */
export function copyName(button) {
  getSelection().selectAllChildren(button.parentElement.querySelector('code'));
  if (document.execCommand('copy')) {
    button.textContent = 'Copied'; // until the next redraw
  }
}
