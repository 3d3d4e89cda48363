/**
 * Handles an error of stdout. EPIPE means that the reader has exited, as in `milena ... | head`. Exiting quietly also
 * ends commands that run indefinitely.
 */
export function exitOnClosedPipe(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EPIPE') throw error;
  process.exit();
}
