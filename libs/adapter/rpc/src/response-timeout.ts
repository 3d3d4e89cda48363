/**
 * Turns of the event loop that a call needs once it has begun: one writes the request, one reads the response, and one
 * is to spare, for a peer that was not quick enough for the second.
 */
const TURNS_PER_CALL = 3;

/**
 * Calls `onTimeout` when `timeoutMs` has passed and the event loop has then had a few more turns. Returns the function
 * that cancels the timeout.
 *
 * Those turns take no time unless the process is paused or starved of CPU. Then a plain timer would fire before the
 * response is read from the socket. The caller would replace a working connection, which takes even more turns, and a
 * slow broker would lose its session. Kafka sends heartbeats from a thread of their own.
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
