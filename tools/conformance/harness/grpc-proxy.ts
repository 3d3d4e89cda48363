// A terminating reverse proxy that supports only gRPC over HTTP/2, like Envoy or nginx with `grpc_pass`.
import { once } from 'node:events';
import {
  connect as connectHttp2,
  constants,
  createServer as createHttp2Server,
  type ClientHttp2Session,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import { connect, createServer, type Socket } from 'node:net';
import { reservePort } from './properties.ts';

/** The source address of the proxies' upstream connections, which distinguishes them from direct connections. */
export const PROXY_SOURCE = '127.0.0.2';
const HTTP2_PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const ignore = () => {};

/** What a set of proxies has seen: forwarded calls by method path, and everything that was not gRPC. */
export const newTraffic = () => ({
  calls: new Map<string, number>(),
  nonHttp2Connections: 0,
  nonGrpcRequests: 0,
});

export type Traffic = ReturnType<typeof newTraffic>;

/** Forwards one call in both directions, with its trailers. If either side breaks, the other side's call fails. */
function forward(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, upstream: ClientHttp2Session) {
  const request = upstream.request(headers);
  let trailers: IncomingHttpHeaders | undefined;
  let cause = 'the upstream stream was reset';
  request.on('error', (error: Error) => (cause = error.message));
  request.on('trailers', (received) => (trailers = received));
  request.on('response', (response, flags) => {
    if (stream.destroyed || stream.closed) return;
    if ((flags & constants.NGHTTP2_FLAG_END_STREAM) !== 0) stream.respond(response, { endStream: true });
    else stream.respond(response, { waitForTrailers: true });
    request.pipe(stream, { end: false });
  });
  // UNAVAILABLE with the cause as its message, as Envoy reports a dead upstream server.
  const unavailable = () => ({ 'grpc-status': 14, 'grpc-message': encodeURIComponent(cause) });
  stream.on('wantTrailers', () => stream.sendTrailers(trailers ?? unavailable()));
  const finish = () => {
    if (stream.destroyed || stream.closed) return;
    if (stream.headersSent) stream.end();
    else stream.respond({ ':status': 200, 'content-type': 'application/grpc', ...unavailable() }, { endStream: true });
  };
  request.on('end', finish).on('close', finish);
  stream.on('close', () => request.close(constants.NGHTTP2_CANCEL));
  stream.pipe(request);
}

/** Serves the calls of one client connection over one upstream connection, which is re-created when it has closed. */
function serveSession(session: ServerHttp2Session, target: string, traffic: Traffic) {
  const { hostname: host, port } = new URL(`http://${target}`);
  const createConnection = () => connect({ host, port: Number(port), localAddress: PROXY_SOURCE, noDelay: true });
  let upstream: ClientHttp2Session | undefined;
  session.on('error', ignore).on('close', () => upstream?.destroy());
  session.on('stream', (stream, headers) => {
    stream.on('error', ignore);
    if (!headers['content-type']?.startsWith('application/grpc')) {
      traffic.nonGrpcRequests += 1;
      return stream.respond({ ':status': 415 }, { endStream: true });
    }
    traffic.calls.set(headers[':path']!, (traffic.calls.get(headers[':path']!) ?? 0) + 1);
    if (upstream === undefined || upstream.closed || upstream.destroyed)
      upstream = connectHttp2(`http://${target}`, { createConnection }).on('error', ignore);
    forward(stream, headers, upstream);
  });
}

/** Starts a proxy to `target` (`host:port`) that counts into `traffic`. It accepts connections while `target` is down. */
export async function startGrpcProxy(target: string, traffic: Traffic) {
  const http2 = createHttp2Server().on('session', (session) => serveSession(session, target, traffic));
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket);
    socket.on('error', ignore).on('close', () => sockets.delete(socket));
    // A probe of the port sends no bytes, so it is not counted.
    socket.once('data', (first) => {
      if (!HTTP2_PREFACE.startsWith(first.toString('latin1', 0, HTTP2_PREFACE.length)))
        traffic.nonHttp2Connections += 1;
      socket.pause().unshift(first);
      http2.emit('connection', socket);
    });
  });
  const port = await reservePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return {
    address: `127.0.0.1:${port}`,
    target,
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
