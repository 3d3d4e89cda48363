import type { ObjectBody } from '@milena/platform';
import { StoreFailure, type ObjectContent, type StoreCall } from './store-backend';

/** A larger piece is split, so that a slow connection shows progress while it sends the piece. */
const PIECE_BYTES_MAX = 1024 * 1024;

async function* piecesOf(
  body: ObjectBody,
  content: { unreadBytes: number },
  call: StoreCall,
): AsyncGenerator<Uint8Array> {
  while (content.unreadBytes > 0) {
    const piece = await body.next().catch(() => undefined);
    if (piece === undefined) throw new StoreFailure('aborted', 'the body could not be completed');
    content.unreadBytes -= piece.length;
    if (content.unreadBytes < 0) throw new StoreFailure('aborted', `the body is longer than ${body.sizeBytes} bytes`);
    for (let at = 0; at < piece.length; at += PIECE_BYTES_MAX) {
      call.signal.throwIfAborted();
      call.reportProgress();
      yield piece.subarray(at, at + PIECE_BYTES_MAX);
    }
    call.signal.throwIfAborted();
  }
}

/** Returns the body of a `put` as pieces, which are read only when a backend needs them, and counts the unread bytes. */
export function objectContent(
  body: Uint8Array | ObjectBody,
  call: StoreCall,
): ObjectContent & { readonly unreadBytes: number } {
  const source = 'sizeBytes' in body ? body : { sizeBytes: body.length, next: () => Promise.resolve(body) };
  const content = { sizeBytes: source.sizeBytes, unreadBytes: source.sizeBytes };
  return Object.assign(content, { pieces: piecesOf(source, content, call) });
}
