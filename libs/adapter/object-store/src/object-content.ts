import type { ObjectBody } from '@milena/platform';
import { StoreFailure, type ObjectContent, type StoreCall } from './store-backend';

/** A larger piece is split, so that a slow connection shows progress while it sends the piece. */
const PIECE_BYTES_MAX = 1024 * 1024;

async function* piecesOf(body: ObjectBody, call: StoreCall): AsyncGenerator<Uint8Array> {
  for (let leftBytes = body.sizeBytes; leftBytes > 0;) {
    const piece = await body.next().catch(() => undefined);
    if (piece === undefined) throw new StoreFailure('aborted', 'the body could not be completed');
    leftBytes -= piece.length;
    if (leftBytes < 0) throw new StoreFailure('aborted', `the body is longer than ${body.sizeBytes} bytes`);
    for (let at = 0; at < piece.length; at += PIECE_BYTES_MAX) {
      call.signal.throwIfAborted();
      call.reportProgress();
      yield piece.subarray(at, at + PIECE_BYTES_MAX);
    }
    call.signal.throwIfAborted();
  }
}

/** Returns the body of a `put` as pieces, which are read only when a backend needs them. */
export function objectContent(body: Uint8Array | ObjectBody, call: StoreCall): ObjectContent {
  const source = 'sizeBytes' in body ? body : { sizeBytes: body.length, next: () => Promise.resolve(body) };
  return { sizeBytes: source.sizeBytes, pieces: piecesOf(source, call) };
}
