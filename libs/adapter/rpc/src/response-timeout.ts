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
 * slow broker would lose its session. Kafka sends heartbeats from a dedicated thread.
 */
export function startResponseTimeout(timeoutMs: number, onTimeout: () => void): () => void {
  let nextTurn: NodeJS.Immediate | undefined;
  function afterTurns(count: number): void {
    if (count === 0) onTimeout();
    else nextTurn = setImmediate(afterTurns, count - 1);
  }
  const timer = setTimeout(afterTurns, timeoutMs, TURNS_PER_CALL);
  return () => {
    clearTimeout(timer);
    clearImmediate(nextTurn);
  };
}
