// Keeps the cluster up to date, and knows whether it is. The page polls, because a stream would hold
// one of the six connections that a browser allows all its tabs together.

import { follow, get, TokenWanted } from './agent.js';
import { Cluster } from './cluster.js';
import { askForToken } from './token.js';

const INTERVAL = 1_000;
const MAX_SILENCE = 4_000;

/** The agent counts a member event just before it records it, so one read can miss the event. */
const MEMBER_REFRESH = 15_000;

export class Connection {
  cluster; // undefined until the first contact
  lastContact; // when the last successful request began, so the data is at least that new
  #opened = new Date();
  #failure = '';
  #cursor = '';
  #membersRead = 0;

  /** Why the data may be out of date, or the empty string while the page is live or starting. */
  get problem() {
    const isSilent = Date.now() - (this.lastContact ?? this.#opened) > MAX_SILENCE;
    return this.#failure || (isSilent ? 'The agent does not respond' : '');
  }

  /** Polls until the tab is closed. */
  async run(onChange) {
    for (;;) {
      try {
        await this.#poll();
        this.#failure = '';
      } catch (failure) {
        this.#failure = describe(failure);
        if (failure instanceof TokenWanted) {
          onChange();
          await askForToken();
          continue;
        }
      }
      onChange();
      await new Promise((resolve) => setTimeout(resolve, INTERVAL));
    }
  }

  async #poll() {
    const begun = new Date();
    const update = await get(`/v1/paceline/diagnosis?after=${this.#cursor}`);
    const isDue = update.MemberVersion !== this.cluster?.memberVersion || begun - this.#membersRead > MEMBER_REFRESH;
    const members = isDue ? await readMembers() : undefined;
    // Nothing is applied before this point, because a partial state would look like an outage.
    this.cluster ??= new Cluster();
    this.cluster.update(update);
    if (members) {
      this.cluster.replaceMembers(members, update.MemberVersion);
      this.#membersRead = begun;
    }
    this.#cursor = update.Cursor;
    this.lastContact = begun;
  }
}

function describe(failure) {
  if (failure instanceof TokenWanted) {
    return 'The agent requires a token';
  }
  if (failure instanceof TypeError) {
    return 'The agent is unreachable';
  }
  return failure instanceof DOMException ? 'The agent does not respond' : `The agent failed: ${failure.message}`;
}

/** Reads the members and their history, with which the agent's change stream begins. */
async function readMembers() {
  const events = [];
  for await (const batch of follow('/v1/paceline/changes?topic=members&topic=history&topic=events')) {
    for (const event of batch) {
      if (event.name === 'ready') {
        return events;
      }
      events.push(event);
    }
  }
  throw new TypeError('the stream ended early');
}
