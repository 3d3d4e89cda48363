/** Errors of the storage libs, by name, because importing their classes would slow down the start of every command. */
const STORAGE_ERRORS = ['DiskError', 'UnusableLogDirectory'];

/**
 * Handles an error that no command has caught, including that of a stream. A failure of the file system or of another
 * system call gets one line. Anything else is a bug, and gets its stack trace.
 */
export function exitOnUncaughtError(error: unknown): void {
  // A running service has a listener of its own, which logs the error and exits.
  if (process.listenerCount('uncaughtException') > 1) return;
  if (error instanceof Error && isSystemError(error)) process.stderr.write(`milena: ${error.message}\n`);
  else console.error(error);
  process.exit(1);
}

function isSystemError({ name, syscall, code }: NodeJS.ErrnoException): boolean {
  return syscall !== undefined || String(code).startsWith('ERR_FS_') || STORAGE_ERRORS.includes(name);
}
