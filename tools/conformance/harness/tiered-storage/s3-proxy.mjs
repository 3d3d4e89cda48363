// An HTTP proxy in front of an S3 service, which counts the requests and injects latency and faults.
import { once } from 'node:events';
import { Agent, createServer, request } from 'node:http';
import { pipeline } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { reservePort } from '../properties.mjs';

/**
 * @typedef {'throttled' | 'denied' | 'hang' | 'reset' | 'lost-response'} S3Fault
 *   `throttled` and `denied` are S3's 503 and 403. With `lost-response` the request takes effect; with the others it does not.
 * @typedef {'put' | 'get' | 'list' | 'delete' | 'copy'} S3Operation
 */

const ERRORS = {
  throttled: { status: 503, code: 'SlowDown', message: 'Please reduce your request rate.' },
  denied: { status: 403, code: 'InvalidAccessKeyId', message: 'The access key does not exist.' },
};

/** @returns {S3Operation} */
function operationOf({ method, url, headers }) {
  if (method === 'PUT') return 'x-amz-copy-source' in headers ? 'copy' : 'put';
  if (method === 'POST' || method === 'DELETE') return 'delete';
  return url.includes('list-type=') ? 'list' : 'get';
}

class S3Proxy {
  /** Delays every request, as the distance to a real store does. */
  latencyMs = 0;
  /**
   * The fault of every request, or a function that chooses the fault of each.
   * @type {S3Fault | undefined | ((request: { operation: S3Operation, path: string }) => S3Fault | undefined)}
   */
  fault;
  /** The requests so far, including those that failed. */
  requests = { put: 0, get: 0, list: 0, delete: 0, copy: 0 };
  /** @type {import('node:http').ServerResponse[]} */
  #hung = [];
  #agent = new Agent({ keepAlive: true });
  #server = createServer({ noDelay: true, requestTimeout: 0, keepAliveTimeout: 20_000 }, (incoming, response) => {
    void this.#serve(incoming, response);
  });

  /** @param {{ target: string, host: string, port: number }} options */
  constructor({ target, host, port }) {
    this.target = target;
    this.endpoint = `http://${host}:${port}`;
    this.listening = once(this.#server.listen(port, host), 'listening');
  }

  async #serve(incoming, response) {
    const { method, url: path, headers } = incoming;
    const operation = operationOf(incoming);
    this.requests[operation] += 1;
    const fault = typeof this.fault === 'function' ? this.fault({ operation, path }) : this.fault;
    if (this.latencyMs > 0) await delay(this.latencyMs);
    if (response.destroyed) return;
    if (fault === 'hang') return void this.#hung.push(response);
    if (fault === 'reset') return void response.destroy();
    if (fault === 'throttled' || fault === 'denied') {
      const { status, code, message } = ERRORS[fault];
      const body = `<Error><Code>${code}</Code><Message>${message}</Message></Error>`;
      incoming.resume().on('end', () => response.writeHead(status, { 'content-type': 'application/xml' }).end(body));
      return;
    }
    // The Host header stays that of the proxy, because the signature covers it.
    const upstream = request(this.target, { method, path, headers, agent: this.#agent }, (result) => {
      if (fault === 'lost-response') return void result.resume().on('close', () => response.destroy());
      pipeline(result, response.writeHead(result.statusCode ?? 502, result.headers), () => {});
    });
    upstream.on('error', () => response.destroy());
    response.on('close', () => response.writableFinished || upstream.destroy());
    incoming.pipe(upstream);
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

/** Starts a proxy on `host` to the S3 endpoint `target`. While the target is down, the proxy resets each connection. */
export async function startS3Proxy(target, host) {
  const proxy = new S3Proxy({ target, host, port: await reservePort() });
  await proxy.listening;
  return proxy;
}
