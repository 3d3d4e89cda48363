import { isUtf8 } from 'node:buffer';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { SharedLimit } from '@milena/platform';
import { REST_CONTENT_TYPE, type RestHandler, type RestResponse } from '@milena/schema-registry-server';
import { isCrossOrigin, type HttpHandler, type IdentifyCaller } from '@milena/service-process';

/** Bodies up to this size are always admitted, so that large ones cannot keep serializers out. */
const SMALL_BODY_BYTES = 16 * 1024;
/** How long a client may take to read a large response. */
const FLUSH_TIMEOUT_MS = 30_000;

const error = (errorCode: number, message: string): RestResponse => ({
  status: Number(String(errorCode).slice(0, 3)),
  body: JSON.stringify({ error_code: errorCode, message }),
});
const CROSS_ORIGIN = error(403, 'Cross-origin requests are not allowed.');
const NOT_UTF8 = error(400, 'The request body is not valid UTF-8.');
const BUSY = error(42901, 'Too many large requests and responses are in flight; retry later.');

export interface RestListenerOptions {
  readonly handle: RestHandler;
  readonly identify: IdentifyCaller;
  /** `schema.registry.request.max.bytes`. */
  readonly requestBytesMax: number;
  /** Total size of the large request and response bodies in memory, of which one principal gets half. A single body may exceed it. */
  readonly bufferedBytesMax: number;
}

/** The bytes of one body that count against `bufferedBytesMax`. */
interface HeldBytes {
  readonly principal: string;
  bytes: number;
}

/** Connects the REST API to Node's HTTP server: authenticates each caller, and bounds the bodies in memory. */
export class RestListener {
  readonly #buffered: SharedLimit;

  constructor(private readonly options: RestListenerOptions) {
    this.#buffered = new SharedLimit(options.bufferedBytesMax);
  }

  readonly handle: HttpHandler = async (request, response, caller, onAuthenticated) => {
    const { method = '', url = '', headers } = request;
    if (isCrossOrigin(headers)) return reject(response, CROSS_ORIGIN);
    // The body of an unauthenticated client is never read.
    const principal = await this.options.identify(caller);
    if (!principal.ok) {
      const { code, message } = principal.error;
      return reject(response, error(code === 'SASL_AUTHENTICATION_FAILED' ? 401 : 50301, message));
    }
    onAuthenticated();
    if (request.socket.destroyed) return;
    const held = { principal: principal.value, bytes: 0 };
    const hasBody = headers['content-length'] !== undefined || headers['transfer-encoding'] !== undefined;
    const body = hasBody ? await this.#readBody(request, held) : '';
    const from = { principal: principal.value, remoteAddress: caller.peer };
    const result = typeof body === 'string' ? await this.options.handle({ method, url, headers, body }, from) : body;
    this.#release(held);
    if (result === undefined || request.socket.destroyed) return;
    if (typeof body !== 'string') reject(response, result);
    else if (result.body.length <= SMALL_BODY_BYTES) send(response, result);
    else this.#sendLarge(request, response, result, held);
  };

  /** Resolves to the body, to the error for the client, or to undefined if the client has disconnected. */
  #readBody(request: IncomingMessage, held: HeldBytes): Promise<string | RestResponse | undefined> {
    const { requestBytesMax } = this.options;
    const tooLarge = () => error(413, `The request exceeds schema.registry.request.max.bytes (${requestBytesMax}).`);
    if (Number(request.headers['content-length']) > requestBytesMax) return Promise.resolve(tooLarge());
    return new Promise((resolve) => {
      const chunks: Buffer[] = [];
      let size = 0;
      const abandon = (outcome: RestResponse | undefined): void => {
        request.off('data', onData).pause();
        resolve(outcome);
      };
      const onData = (chunk: Buffer): void => {
        size += chunk.length;
        if (size > requestBytesMax) return abandon(tooLarge());
        // Only received bytes count, so that a client cannot reserve memory with a Content-Length alone.
        if (size > SMALL_BODY_BYTES && !this.#tryHold(held, size)) return abandon(BUSY);
        chunks.push(chunk);
      };
      request.on('data', onData).once('close', () => abandon(undefined));
      request.once('end', () => {
        const bytes = Buffer.concat(chunks.splice(0));
        resolve(isUtf8(bytes) ? bytes.toString() : NOT_UTF8);
      });
    });
  }

  #sendLarge({ socket }: IncomingMessage, response: ServerResponse, result: RestResponse, held: HeldBytes): void {
    if (!this.#tryHold(held, result.body.length)) return send(response, BUSY);
    const release = (): void => {
      clearTimeout(timer);
      socket.off('close', release);
      this.#release(held);
    };
    const timer = setTimeout(() => socket.destroy(), FLUSH_TIMEOUT_MS).unref();
    // A pipelined response that is still queued gets no event when its connection closes.
    socket.setMaxListeners(0).once('close', release);
    send(response.once('finish', release), result);
  }

  /** Sets the bytes that one body holds to `bytes`. If that exceeds the limit, it holds none. */
  #tryHold(held: HeldBytes, bytes: number): boolean {
    this.#release(held);
    if (!this.#buffered.admits(held.principal, bytes)) return false;
    this.#buffered.add(held.principal, bytes);
    held.bytes = bytes;
    return true;
  }

  #release(held: HeldBytes): void {
    this.#buffered.add(held.principal, -held.bytes);
    held.bytes = 0;
  }
}

function send(response: ServerResponse, { status, body }: RestResponse): void {
  const headers = { 'content-type': REST_CONTENT_TYPE, 'content-length': Buffer.byteLength(body) };
  response.writeHead(status, headers).end(body);
}

/** Sends an error and closes the connection, without reading the rest of the request. */
function reject(response: ServerResponse, result: RestResponse): void {
  send(response.setHeader('connection', 'close'), result);
}
