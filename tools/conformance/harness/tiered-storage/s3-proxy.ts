// An HTTP proxy in front of an S3 service, which counts the requests and injects latency and faults.
import { once } from 'node:events';
import {
  Agent,
  createServer,
  request,
  type IncomingHttpHeaders,
  type ServerResponse,
  type IncomingMessage,
} from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { pipeline, type Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { reservePort } from '../properties.ts';

/**
 * The first three are S3's 503, 403 and 501. `reset-in-body` resets the connection after half of the request's
 * body, or of the response's if the request has none. With `lost-response` the request takes effect, and so does
 * one without a body with `reset-in-body`; with the others it does not.
 */
export type S3Fault = 'throttled' | 'denied' | 'not-implemented' | 'hang' | 'reset' | 'reset-in-body' | 'lost-response';
export interface S3Request {
  operation: S3Operation;
  method: string;
  path: string;
  headers: IncomingHttpHeaders;
}
export interface TlsIdentity {
  key: string;
  cert: string;
}
export type S3Operation = 'put' | 'get' | 'list' | 'delete' | 'copy';

const ERRORS: Partial<Record<S3Fault, { status: number; code: string; message: string }>> = {
  throttled: { status: 503, code: 'SlowDown', message: 'Please reduce your request rate.' },
  denied: { status: 403, code: 'InvalidAccessKeyId', message: 'The access key does not exist.' },
  'not-implemented': { status: 501, code: 'NotImplemented', message: 'The store lacks this functionality.' },
};

function operationOf({ method, url, headers }: IncomingMessage): S3Operation {
  if (method === 'PUT') return 'x-amz-copy-source' in headers ? 'copy' : 'put';
  if (method === 'POST' || method === 'DELETE') return 'delete';
  return url!.includes('list-type=') ? 'list' : 'get';
}

const bodyBytesOf = ({ headers }: IncomingMessage) => Number(headers['content-length'] ?? 0);

/** Forwards the first half of the body of `message` to `target`, and then resets the client's connection. */
function forwardHalf(message: IncomingMessage, target: Writable, response: ServerResponse) {
  let restBytes = Math.floor(bodyBytesOf(message) / 2);
  message.on('data', (piece: Buffer) => {
    if (restBytes < 0) return;
    if (piece.length > restBytes) target.write(piece.subarray(0, restBytes), () => response.destroy());
    else if (!target.write(piece)) {
      message.pause();
      target.once('drain', () => message.resume());
    }
    restBytes -= piece.length;
  });
  message.on('end', () => restBytes < 0 || response.destroy());
}

export class S3Proxy {
  readonly target: string;
  readonly endpoint: string;
  readonly listening: Promise<unknown>;
  /** Delays every request, as the distance to a real store does. */
  latencyMs = 0;
  /** The fault of every request, or a function that chooses the fault of each. */
  fault: S3Fault | undefined | ((request: S3Request) => S3Fault | undefined);
  /** The requests so far, including those that failed. */
  requests = { put: 0, get: 0, list: 0, delete: 0, copy: 0 };
  /** The bytes of request bodies that have arrived so far, including those of requests that failed. */
  receivedBytes = 0;
  #hung: ServerResponse[] = [];
  #agent = new Agent({ keepAlive: true });
  #server;

  constructor({
    target,
    host,
    port,
    tls,
  }: {
    target: string;
    host: string;
    port: number;
    tls?: TlsIdentity | undefined;
  }) {
    const options = { noDelay: true, requestTimeout: 0, keepAliveTimeout: 20_000 };
    const serve = (incoming: IncomingMessage, response: ServerResponse) => void this.#serve(incoming, response);
    this.#server = tls === undefined ? createServer(options, serve) : createTlsServer({ ...options, ...tls }, serve);
    this.target = target;
    this.endpoint = `${tls === undefined ? 'http' : 'https'}://${host}:${port}`;
    this.listening = once(this.#server.listen(port, host), 'listening');
  }

  async #serve(incoming: IncomingMessage, response: ServerResponse) {
    const { method, url: path, headers } = incoming;
    const operation = operationOf(incoming);
    this.requests[operation] += 1;
    const fault =
      typeof this.fault === 'function' ? this.fault({ operation, method: method!, path: path!, headers }) : this.fault;
    if (this.latencyMs > 0) await delay(this.latencyMs);
    if (response.destroyed) return;
    if (fault === 'hang') return void this.#hung.push(response);
    if (fault === 'reset') return void response.destroy();
    incoming.on('data', (piece: Buffer) => (this.receivedBytes += piece.length));
    if (fault !== undefined && fault in ERRORS) {
      const { status, code, message } = ERRORS[fault]!;
      const body = `<Error><Code>${code}</Code><Message>${message}</Message></Error>`;
      incoming.resume().on('end', () => response.writeHead(status, { 'content-type': 'application/xml' }).end(body));
      return;
    }
    // The Host header stays that of the proxy, because the signature covers it.
    const upstream = request(this.target, { method, path, headers, agent: this.#agent }, (result) => {
      if (fault === 'lost-response') return void result.resume().on('close', () => response.destroy());
      response.writeHead(result.statusCode ?? 502, result.headers);
      if (fault === 'reset-in-body') forwardHalf(result, response, response);
      else pipeline(result, response, () => {});
    });
    upstream.on('error', () => response.destroy());
    response.on('close', () => response.writableFinished || upstream.destroy());
    if (fault === 'reset-in-body' && bodyBytesOf(incoming) > 0) forwardHalf(incoming, upstream, response);
    else incoming.pipe(upstream);
  }

  /** Ends the latency and the fault, and resets the requests that still hang. */
  heal() {
    this.latencyMs = 0;
    this.fault = undefined;
    for (const response of this.#hung.splice(0)) response.destroy();
  }

  stop() {
    this.#server.close().closeAllConnections();
    this.#agent.destroy();
  }
}

/**
 * Starts a proxy on `host` to the S3 endpoint `target`. While the target is down, the proxy resets each connection.
 * @param options With `tls`, the proxy serves HTTPS.
 */
export async function startS3Proxy(target: string, { host, tls }: { host: string; tls?: TlsIdentity | undefined }) {
  const proxy = new S3Proxy({ target, host, tls, port: await reservePort() });
  await proxy.listening;
  return proxy;
}
