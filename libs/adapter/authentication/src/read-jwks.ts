import { readFile } from 'node:fs/promises';
import { get as getHttp, type IncomingMessage } from 'node:http';
import { get as getHttps, type RequestOptions } from 'node:https';
import { isLoopbackHost } from '@milena/model';
import { decodeText } from '@milena/model/text';

/** As Java's HttpURLConnection, with which Kafka fetches the keys. */
const REDIRECTS_MAX = 20;
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
const BODY_BYTES_MAX = 4 * 1024 * 1024;
/** Some web application firewalls reject a request without a User-Agent. */
const HEADERS = { accept: 'application/json, application/jwk-set+json', 'user-agent': 'milena' };
/** OpenSSL's codes for a certificate that no trusted CA has signed. */
const UNKNOWN_CA = /SELF_SIGNED_CERT|^UNABLE_TO_(VERIFY_LEAF_SIGNATURE|GET_ISSUER_CERT)/;

/** Returns the JWKS at a `file:`, `https:` or `http:` URL as text. Throws an error that states the cause. */
export async function readJwks(url: URL, options: RequestOptions): Promise<string> {
  const text = url.protocol === 'file:' ? decodeText(await readFile(url), url.pathname) : await download(url, options);
  if (!isJwks(text)) throw new Error('the document is not a JWKS, which is a JSON object with a "keys" array');
  return text;
}

/** The part of a URL that may be logged: a password or a query may be secret. */
export function loggedUrl({ protocol, host, pathname }: URL): string {
  return `${protocol}//${host}${pathname}`;
}

function isJwks(text: string): boolean {
  try {
    return Array.isArray((JSON.parse(text) as { readonly keys?: unknown }).keys);
  } catch {
    return false;
  }
}

async function download(first: URL, options: RequestOptions): Promise<string> {
  let url = first;
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects += 1) {
    const response = await get(url, options);
    const { statusCode = 0, headers } = response;
    if (statusCode === 200) return readBody(response);
    response.destroy();
    if (!REDIRECT_STATUSES.includes(statusCode) || headers.location === undefined)
      throw new Error(`${loggedUrl(url)} responded with HTTP status ${statusCode}`);
    const next = new URL(headers.location, url);
    // An attacker who changes the keys on their way can issue tokens.
    const isLocal = next.hostname === '[::1]' || isLoopbackHost(next.hostname);
    const staysLocal = url.protocol === 'http:' && next.protocol === 'http:' && isLocal;
    if (next.protocol !== 'https:' && !staysLocal)
      throw new Error(`${loggedUrl(url)} redirects to ${loggedUrl(next)}, which is not an https: URL`);
    url = next;
  }
  throw new Error(`more than ${REDIRECTS_MAX} redirects`);
}

function get(url: URL, options: RequestOptions): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const request = (url.protocol === 'https:' ? getHttps : getHttp)(url, { ...options, headers: HEADERS }, resolve);
    request.on('error', ({ message, code = '' }: NodeJS.ErrnoException) => {
      // If the host has several addresses, the error has a code but no message.
      const reason = options.signal?.aborted ? `${url.host} did not respond in time` : message || code;
      const hint = UNKNOWN_CA.test(code)
        ? '; set ssl.truststore.location in the options of listener.name.<listener>.oauthbearer.sasl.jaas.config'
        : '';
      reject(new Error(reason + hint));
    });
  });
}

async function readBody(response: AsyncIterable<Buffer>): Promise<string> {
  const pieces: Buffer[] = [];
  let sizeBytes = 0;
  for await (const piece of response) {
    sizeBytes += piece.length;
    if (sizeBytes > BODY_BYTES_MAX) throw new Error(`the response is larger than ${BODY_BYTES_MAX} bytes`);
    pieces.push(piece);
  }
  return new TextDecoder().decode(Buffer.concat(pieces));
}
