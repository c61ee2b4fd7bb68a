// The agent that this page came from: answers in JSON, and its stream of changes.

const TOKEN = 'paceline-token';
const SILENCE_MAX = 30_000; // it says something every 10 s

/** The agent wants a token, or another one. */
export class TokenWanted extends Error {}

export const hasToken = () => sessionStorage.getItem(TOKEN) !== null;

export const useToken = (token) => sessionStorage.setItem(TOKEN, token);

async function ask(path, signal) {
  const headers = hasToken() ? { 'X-Consul-Token': sessionStorage.getItem(TOKEN) } : {};
  const reply = await fetch(path, { headers, signal, cache: 'no-store' });
  if (reply.status === 403) {
    throw new TokenWanted();
  }
  if (!reply.ok) {
    throw new Error((await reply.text()).trim() || `the agent answered ${reply.status}`);
  }
  return reply;
}

export const get = async (path) => (await ask(path)).json();

/**
 * Server-sent events, in the lists in which they arrive. Not by EventSource: that could show a
 * token in the URL only, where logs keep it. Ends or fails with the connection.
 */
export async function* follow(path) {
  const silence = new AbortController();
  let timer = setTimeout(() => silence.abort(), SILENCE_MAX);
  try {
    const text = (await ask(path, silence.signal)).body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let part = await text.read(); !part.done; part = await text.read()) {
      clearTimeout(timer);
      timer = setTimeout(() => silence.abort(), SILENCE_MAX);
      const blocks = (rest + part.value).split('\n\n');
      rest = blocks.pop();
      yield blocks.flatMap(event);
    }
  } finally {
    clearTimeout(timer);
    silence.abort();
  }
}

/** Two lines, as the agent writes them; none for a comment. */
function event(block) {
  const [, name, data] = /^event: (.*)\ndata: (.*)$/.exec(block) ?? [];
  return name ? [{ name, data: JSON.parse(data) }] : [];
}

/**
 * What a view shows beside the stream. It gets the last answer at once, and is shown again when a
 * newer one has come.
 */
export class Answers {
  #known = new Map();
  #onChange;

  constructor(onChange) {
    this.#onChange = onChange;
  }

  /** The answer, undefined before the first one. It is asked for again when `age` is another. */
  read(path, age) {
    const known = this.#known.get(path) ?? {};
    if (!known.asking && known.age !== age) {
      this.#known.set(path, { ...known, asking: true });
      get(path)
        .catch((failure) => known.answer ?? { failure: failure.message })
        .then((answer) => {
          this.#known.set(path, { answer, age });
          this.#onChange();
        });
    }
    return known.answer;
  }

  clear() {
    this.#known.clear();
  }
}
