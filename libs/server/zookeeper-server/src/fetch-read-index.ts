import { MalformedInput } from '@milena/bytes';
import { readIndexRpc } from '@milena/cluster-protocol';
import type { ControllerCalls } from '@milena/controller-client';
import type { Offset } from '@milena/model';
import { sleep, type Platform } from '@milena/platform';

/**
 * Fetches the committed offset from the active controller, which first confirms that it still leads (read index, Raft
 * dissertation 6.4): a deposed leader does not know its successor's commits. Resolves to undefined on timeout; never
 * rejects.
 */
export type FetchReadIndex = (timeoutMs: number) => Promise<Offset | undefined>;

/** Time allowed for one controller to confirm its leadership. The request is then retried, since another may lead. */
const LEADER_TIMEOUT_MS = 1_000;
/** Backoff before retrying while there is no leader or the contacted controller is not the leader. */
const RETRY_BACKOFF_MS = 50;

/** Creates an `FetchReadIndex` on a channel to the active controller. */
export function createFetchReadIndex(
  channel: ControllerCalls,
  { clock, timers }: Pick<Platform, 'clock' | 'timers'>,
): FetchReadIndex {
  return async (timeoutMs) => {
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    for (let leftMs = timeoutMs; leftMs > 0; leftMs = deadlineMs - clock.monotonicMs()) {
      const request = { type: 'readIndex', timeoutMs: Math.ceil(Math.min(leftMs, LEADER_TIMEOUT_MS)) } as const;
      const outcome = await channel.unary(readIndexRpc.method, readIndexRpc.encodeRequest(request), leftMs);
      const position = outcome.ok ? positionIn(outcome.value) : undefined;
      const isClosed = !outcome.ok && outcome.error.reason === 'cancelled';
      if (position !== undefined || isClosed) return position;
      await sleep(timers, RETRY_BACKOFF_MS);
    }
    return undefined;
  };
}

function positionIn(bytes: Uint8Array): Offset | undefined {
  try {
    const { error, readIndex } = readIndexRpc.decodeResponse(bytes);
    return error === 'NONE' ? readIndex : undefined;
  } catch (failed) {
    if (failed instanceof MalformedInput) return undefined;
    throw failed;
  }
}
