import type { PauseGrace } from '@milena/platform';

/**
 * Turns of the event loop that a call needs once it has begun: the first writes the request, and the second
 * or the third reads the response, depending on how soon the peer sends it.
 */
const TURNS_PER_CALL = 3;

/**
 * Calls `onTimeout` when `timeoutMs` has passed and the event loop has then had a few more turns. Returns the function
 * that cancels the timeout.
 *
 * Those turns are short unless the process is paused or starved of CPU. Then a plain timer would fire before the
 * response is read from the socket. The caller would replace a working connection, which takes even more turns, and a
 * slow broker would lose its session. Kafka sends heartbeats from a dedicated thread. With `pause.grace.ms=0` there are
 * no extra turns.
 */
export function startResponseTimeout(timeoutMs: number, grace: PauseGrace, onTimeout: () => void): () => void {
  let nextTurn: NodeJS.Immediate | undefined;
  function afterTurns(count: number): void {
    nextTurn = count === 0 ? undefined : setImmediate(afterTurns, count - 1);
    if (count === 0) onTimeout();
  }
  const timer = setTimeout(afterTurns, timeoutMs, grace.durationMs > 0 ? TURNS_PER_CALL : 0);
  return () => {
    clearTimeout(timer);
    if (nextTurn === undefined) return;
    clearImmediate(nextTurn);
    nextTurn = undefined;
    grace.lateRpcs.add(1);
  };
}
