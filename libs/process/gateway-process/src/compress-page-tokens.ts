import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { GatewayServer } from '@milena/gateway-server';
import { success } from '@milena/model';

type Method = GatewayServer['methods'][number];

/** A longer token is compressed. */
const PLAIN_TOKEN_CHARACTERS_MAX = 4096;
/** Starts a compressed token. The character is not in the base64url alphabet. */
const COMPRESSED = '~';
/** Bounds the decompression of a forged token. */
const TOKEN_BYTES_MAX = 1024 * 1024;

/**
 * Wraps a method so that its callers see long page tokens in compressed form. Clients choose group and transactional
 * ids of up to 32,767 bytes, which a token may hold twice and with JSON escapes, and the token must still fit in an
 * admin request of 128 KiB. The method itself returns and receives plain base64url tokens.
 */
export function compressPageTokens(inner: Method): Method {
  if (inner.method.input.field['pageToken'] === undefined) return inner;
  return {
    method: inner.method,
    async handle(request, call) {
      const given = 'pageToken' in request ? String(request.pageToken) : '';
      const plain = { ...request, pageToken: decompress(given) };
      const outcome = await inner.handle(plain, call);
      if (!outcome.ok || !('nextPageToken' in outcome.value)) return outcome;
      const { nextPageToken } = outcome.value;
      return typeof nextPageToken === 'string'
        ? success({ ...outcome.value, nextPageToken: compress(nextPageToken) })
        : outcome;
    },
  };
}

function compress(token: string): string {
  if (token.length <= PLAIN_TOKEN_CHARACTERS_MAX) return token;
  // The default quality would hold the event loop for hundreds of milliseconds.
  const params = { [constants.BROTLI_PARAM_QUALITY]: 4 };
  return COMPRESSED + brotliCompressSync(Buffer.from(token, 'base64url'), { params }).toString('base64url');
}

/** Returns a token that cannot be decompressed unchanged, so that the method rejects it like any other bad token. */
function decompress(token: string): string {
  if (!token.startsWith(COMPRESSED)) return token;
  try {
    const bytes = Buffer.from(token.slice(COMPRESSED.length), 'base64url');
    return brotliDecompressSync(bytes, { maxOutputLength: TOKEN_BYTES_MAX }).toString('base64url');
  } catch {
    return token;
  }
}
