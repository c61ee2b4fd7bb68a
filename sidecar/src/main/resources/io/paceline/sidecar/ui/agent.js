// The client of the agent that served this page: JSON responses and the change stream.

const TOKEN = 'paceline-token';
const READ_TIMEOUT = 30_000; // the agent sends a keep-alive every 10 s

/** The token is missing or was rejected. */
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
 * Yields server-sent events in batches as they arrive. EventSource is not used, because it could send
 * the token only in the URL, which gets logged. Ends or fails with the connection.
 */
export async function* follow(path) {
  const silence = new AbortController();
  let timer = setTimeout(() => silence.abort(), READ_TIMEOUT);
  // A page in the back/forward cache would keep one of the browser's six connections to the agent.
  addEventListener('pagehide', () => silence.abort(), { signal: silence.signal });
  try {
    const text = (await ask(path, silence.signal)).body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let part = await text.read(); !part.done; part = await text.read()) {
      clearTimeout(timer);
      timer = setTimeout(() => silence.abort(), READ_TIMEOUT);
      const blocks = (rest + part.value).split('\n\n');
      rest = blocks.pop();
      yield blocks.flatMap(event);
    }
  } finally {
    clearTimeout(timer);
    silence.abort();
  }
}

/** Parses the two lines of an event, and skips comments. */
function event(block) {
  const [, name, data] = /^event: (.*)\ndata: (.*)$/.exec(block) ?? [];
  return name ? [{ name, data: JSON.parse(data) }] : [];
}

/**
 * Caches the responses that views need besides the stream. A view gets the cached response
 * immediately, and is rendered again when a newer one arrives.
 */
export class Answers {
  #known = new Map();
  #onChange;

  constructor(onChange) {
    this.#onChange = onChange;
  }

  /** Returns the cached response, initially undefined. It is fetched again when `age` changes. */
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
