// The search results. The agent searches the instances, because the page holds only the services.

import { el, section } from './dom.js';
import { timeline } from './history.js';
import { instanceTable, memberTable, memberTags, serviceTable } from './tables.js';
import { count, cut, note } from './words.js';

const MAX_RESULTS = 100;
const MAX_WORDS = 16; // the agent's limit

/** Matches a DNS name such as `v2.web.service.dc1.consul.`, and captures the labels before its kind. */
const DNS_NAME = /^(.+)\.(service|node)\./;

/** Splits a query into lowercase words. A DNS name stands for its node, or its service and tags. */
function wordsOf(query, domain) {
  return query
    .toLowerCase()
    .split(/\s+/)
    .filter(Boolean)
    .flatMap((word) => {
      const isOurs = word.replace(/\.$/, '').endsWith(`.${domain}`);
      const [, labels, kind] = (isOurs && DNS_NAME.exec(word)) || [];
      if (kind !== 'service') {
        return labels ?? word;
      }
      return labels
        .split('.')
        .filter((label) => label !== '_tcp' && label !== '_udp')
        .map((label) => label.replace(/^_/, ''));
    });
}

export function results(seen, query) {
  const words = wordsOf(query, seen.overview.DNSDomain.toLowerCase());
  if (words.length > MAX_WORDS) {
    return [el('h1', {}, 'Too many words'), el('p', { class: 'sums' }, `Search for at most ${MAX_WORDS} words.`)];
  }
  const isWholeQuery = ({ name }) => name.toLowerCase() === words.join(' ');
  const isNamed = (one) => isWholeQuery(one) || words.includes(one.name.toLowerCase());
  const matching = (all, texts) =>
    all
      .filter((one) => {
        const text = texts(one).flat().join('\n').toLowerCase();
        return words.every((word) => text.includes(word));
      })
      .sort((a, b) => isWholeQuery(b) - isWholeQuery(a) || isNamed(b) - isNamed(a));
  const services = matching(seen.services, (one) => [one.name, one.status, one.tags]);
  const members = matching(seen.hosts(), (one) => [one.name, one.address, one.status, memberTags(one)]);
  const past = seen.history.filter((one) =>
    words.every((word) => `${one.name}\n${one.type}\n${one.detail}`.toLowerCase().includes(word)),
  );
  const found = seen.instances({ search: words.join(' '), max: MAX_RESULTS });
  const instances = found.answer?.Instances ?? [];
  const total = found.answer?.Total ?? 0;

  const part = (title, all, render, size = all.length) =>
    size > 0 && section(title, cut(Math.min(size, MAX_RESULTS), size), render(all.slice(0, MAX_RESULTS)));
  const named = [part('Services', services, serviceTable), part('Members', members, (rows) => memberTable(rows, seen.distances()))];
  const isSearching = !found.answer && !found.failure && seen.isLive;
  return [
    el('h1', {}, isSearching ? 'Searching…' : count(services.length + members.length + total, 'match', 'matches')),
    !isSearching && note(found, 'instances'),
    members.some(isNamed) && !services.some(isNamed) ? named.reverse() : named,
    part('Instances', instances, instanceTable, total),
    part('History', past, timeline),
  ];
}
