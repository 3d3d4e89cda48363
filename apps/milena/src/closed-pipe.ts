/**
 * Handles an error of stdout. EPIPE means that the reader has exited, as in `milena ... | head`. A command with a defined
 * end still runs to it, because its exit code reports the outcome.
 */
export function ignoreClosedPipe(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EPIPE') throw error;
}

/** Ends a command that runs indefinitely when the reader of stdout has exited. */
export function exitOnClosedPipe(): void {
  process.stdout.on('error', () => process.exit());
}
