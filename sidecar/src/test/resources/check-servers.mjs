// The servers of CheckParityTest. Arguments: a certificate and its key. Prints the ports as JSON.
// Node.js serves them, because the JDK has no HTTP/2 server and rejects SNI with an underscore.

import { Buffer } from 'node:buffer';
import dgram from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import net from 'node:net';
import process from 'node:process';
import { text } from 'node:stream/consumers';
import { URL } from 'node:url';

const tls = { cert: readFileSync(process.argv[2]), key: readFileSync(process.argv[3]) };
const positions = new Map();
const finished = [];

// Each handler takes the arguments from the path, as in /status/404.
const handlers = {
  status: (request, response, [code]) => response.writeHead(Number(code)).end(),

  // Redirects to the rest of the query.
  redirect: (request, response, [code]) =>
    response.writeHead(Number(code), { Location: request.url.replace(/^[^?]*\?/, '') }).end(),

  chain: (request, response, [left]) =>
    response.writeHead(left > 0 ? 302 : 200, { Location: `/chain/${left - 1}` }).end(),

  // Passes only if the request has all that the query lists. An empty value stands for none.
  async need(request, response, _, query) {
    const { headers, method, socket } = request;
    const seen = { ...headers, method, body: await text(request), sni: socket.servername };
    const complete = [...query].every(([name, value]) => (seen[name] || '') === value);
    response.writeHead(complete ? 200 : 403).end();
  },

  // Responds with one status after the other. The next request hangs, which freezes the check.
  sequence(request, response, codes) {
    const position = positions.get(request.url) ?? 0;
    positions.set(request.url, position + 1);
    if (position < codes.length) {
      response.writeHead(Number(codes[position])).end();
    } else {
      finished.push(request.url);
    }
  },
  finished: (request, response) => response.end(finished.join('\n') + '\n'),

  // Sends the query's lines as they are, and closes the connection.
  raw: (request, response, _, query) => request.socket.end(query.getAll('line').join('\r\n') + '\r\n\r\n'),

  hints(request, response) {
    response.writeEarlyHints({ link: '</a>; rel=preload' });
    response.end();
  },
  'large-body': (request, response) => response.end('x'.repeat(1 << 20)),
  'large-header': (request, response) => response.writeHead(200, { Large: 'x'.repeat(100_000) }).end(),
  reset: (request) => request.socket.resetAndDestroy(),
  hang: () => {},
};

function serve(request, response) {
  const url = new URL(request.url, 'http://any');
  const [, name, ...words] = url.pathname.split('/');
  // URL removes dot segments, which a client must do itself.
  if (request.url.split('?')[0].includes('/..') || !handlers[name]) {
    response.writeHead(404).end();
  } else {
    handlers[name](request, response, words, url.searchParams);
  }
}

// The name of the service selects the response.
async function serveGrpc(stream) {
  stream.on('error', () => {});
  const service = (await text(stream)).slice(7);
  const headers = { ':status': 200, 'content-type': 'application/grpc' };
  if (service.startsWith('error-')) {
    stream.respond({ ...headers, 'grpc-status': service.slice(6) }, { endStream: true });
    return;
  }
  if (service === 'goaway') {
    stream.session.goaway(http2.constants.NGHTTP2_NO_ERROR, stream.id);
  }
  stream.respond(headers, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }));
  stream.end(Buffer.from([0, 0, 0, 0, 2, 8, service === 'not-serving' ? 2 : 1]));
}

function serveHttp2(stream, headers) {
  if (headers[':method'] === 'POST') {
    serveGrpc(stream).catch(() => {});
  } else {
    stream.respond({ ':status': 200 }, { endStream: true });
  }
}

const servers = {
  http: http.createServer(serve),
  http_b: http.createServer(serve),
  http_v6: http.createServer(serve),
  https: https.createServer(tls, serve),
  tls12: https.createServer({ ...tls, maxVersion: 'TLSv1.2' }, serve),
  h2c: http2.createServer().on('stream', serveHttp2),
  h2: http2.createSecureServer(tls).on('stream', serveHttp2),
  ssh: net.createServer((socket) => socket.on('error', () => {}).resume().end('SSH-2.0-OpenSSH_9.6\r\n')),
};
const ports = {};
for (const [name, server] of Object.entries(servers)) {
  await once(server.listen(0, name === 'http_v6' ? '::1' : '127.0.0.1'), 'listening');
  ports[name] = server.address().port;
}
const echo = dgram.createSocket('udp4', (_, from) => echo.send('up', from.port, from.address));
await once(echo.bind(0, '127.0.0.1'), 'listening');
ports.udp = echo.address().port;
process.stdout.write(`${JSON.stringify(ports)}\n`);
