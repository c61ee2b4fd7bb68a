// Follows the agent's changes and renders the view that the URL names.

import { Answers, follow, hasToken, TokenWanted, useToken } from './agent.js';
import { Cluster } from './cluster.js';
import { copyName } from './dns.js';
import { el, plain, show } from './dom.js';
import { isAlarm, sentence } from './history.js';
import { place } from './links.js';
import * as views from './views.js';

const MAX_BACKOFF = 15_000;
const CLOCK = 15_000; // refreshes relative times such as "2 minutes ago"

const VIEWS = { '': 'Overview', services: 'Services', members: 'Members', history: 'History' };
const [nav, main, search, connection, announcements, dialog] = [
  'nav', 'main', 'search', 'connection', 'announcements', 'token',
].map(
  (id) => document.getElementById(id),
);

let cluster; // undefined until the initial state is complete
let lost = 'Connecting…';
let answering = ''; // the agent and its datacenter
let drawing = false;

const answers = new Answers(draw);

/** Schedules a render, coalescing all changes until it runs. */
function draw() {
  if (!drawing) {
    drawing = true;
    setTimeout(() => {
      drawing = false;
      drawNow();
    }, 50);
  }
}

function drawNow() {
  const at = place(location.hash);
  const problem = lost || cluster?.staleReason;
  show(connection, el('span', { class: problem ? 'lost' : 'live' }, problem || 'Live'), answering);
  if (!cluster) {
    return;
  }
  const seen = new views.Seen(cluster, (path, age) => answers.read(path, age));
  if (!seen.overview) {
    return; // without the services that are down, the page would say that everything is healthy
  }
  if (!answering && seen.self.NodeName) {
    answering = ` · ${seen.self.NodeName} in ${seen.self.Datacenter}`;
    draw();
  }
  const troubles = seen.troubles();
  show(
    nav,
    Object.entries(VIEWS).map(([view, title]) =>
      tab(view, title, at.view === view && !search.value, troubles[view] ?? []),
    ),
  );
  show(main, search.value.trim() ? views.found(seen, search.value) : view(seen, at));
  const all = Object.values(troubles).flat().length;
  const title = `${at.name || VIEWS[at.view] || 'Overview'} · ${seen.self.NodeName ?? ''} · Paceline`;
  document.title = plain(all > 0 ? `(${all}) ${title}` : title);
}

const tab = (view, title, current, troubles) =>
  el(
    'a',
    { key: title, href: `#/${view}`, 'aria-current': current && 'page' },
    title,
    troubles.length > 0 &&
      el(
        'span',
        { class: `troubled ${troubles[0].status}` },
        troubles.length,
        el('span', { class: 'unseen' }, ' with problems'),
      ),
  );

function view(seen, at) {
  if (at.name && at.view === 'members') {
    return views.member(seen, at);
  }
  if (at.name && at.view === 'services') {
    return views.service(seen, at);
  }
  return at.view && Object.hasOwn(VIEWS, at.view) ? views[at.view](seen, at) : views.overview(seen);
}

/** A partial state is not shown, because it would look like an outage. */
async function live() {
  const arriving = new Cluster();
  for await (const events of follow('/v1/paceline/changes')) {
    for (const event of events) {
      arriving.apply(event);
      if (event.name === 'ready') {
        cluster = arriving;
        lost = '';
        answers.clear();
      }
    }
    if (cluster === arriving) {
      announce(events);
      draw();
    }
  }
}

/** Announces alarms to screen readers. They stay until the next alarm. */
function announce(events) {
  const seen = new Set(events.filter(({ name }) => name === 'history').map(({ data }) => data.Number));
  const alarms = cluster.history.filter((one) => seen.has(one.number) && isAlarm(one));
  if (alarms.length > 0 && !events.some(({ name }) => name === 'ready')) {
    // New elements, so that an alarm is read out even if it repeats the last one.
    announcements.replaceChildren();
    show(announcements, alarms.map((one) => el('p', {}, sentence(one))));
  }
}

async function stayConnected() {
  for (let pause = 500; ; pause = Math.min(pause * 2, MAX_BACKOFF)) {
    const begun = Date.now();
    try {
      await live();
    } catch (failure) {
      if (failure instanceof TokenWanted) {
        await askForToken();
        continue;
      }
    }
    if (Date.now() - begun > MAX_BACKOFF) {
      pause = 500;
    }
    lost ||= `Not connected since ${new Date().toLocaleTimeString('en-GB')}`;
    draw();
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}

function askForToken() {
  document.getElementById('token-refused').hidden = !hasToken();
  dialog.showModal();
  return new Promise((resolve) => {
    dialog.addEventListener(
      'close',
      () => {
        const field = document.getElementById('token-text');
        useToken(field.value.trim());
        field.value = '';
        resolve();
      },
      { once: true },
    );
  });
}

document.querySelector('.skip').addEventListener('click', (event) => {
  event.preventDefault(); // the URL identifies the view
  main.focus();
});
dialog.addEventListener('cancel', (event) => event.preventDefault()); // there is nothing behind it
search.addEventListener('input', draw);
main.addEventListener('click', ({ target }) => {
  const on = target.closest('[data-to]');
  if (on) {
    location.hash = on.dataset.to;
  } else if (target.matches('.copy')) {
    copyName(target);
  }
});
window.addEventListener('hashchange', () => {
  search.value = '';
  drawNow();
  window.scrollTo(0, 0);
});
window.addEventListener('keydown', (event) => {
  if (event.key === '/' && document.activeElement !== search && !dialog.open) {
    event.preventDefault();
    search.focus();
  }
});
setInterval(draw, CLOCK);
draw();
stayConnected();
