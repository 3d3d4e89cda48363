import type { ChildProcess } from 'node:child_process';

/** The IPC message by which a child reports that its shutdown makes progress. */
export const SHUTDOWN_PROGRESS = { type: 'stopping' } as const;

export interface StopChildOptions {
  /** The child is killed after this time without a report of progress. */
  readonly stallTimeoutMs: number;
  readonly onProgress: () => void;
}

/**
 * Sends SIGTERM to a child process that calls `runService`, and resolves when it has exited. The child ends a stuck
 * shutdown itself, so SIGKILL is needed only if its event loop is blocked.
 */
export async function stopChild(child: ChildProcess, { stallTimeoutMs, onProgress }: StopChildOptions): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null || child.pid === undefined) return;
  const exited = new Promise((resolve) => child.once('exit', resolve));
  const deadline = setTimeout(() => child.kill('SIGKILL'), stallTimeoutMs);
  const onMessage = (message: { readonly type: string }): void => {
    if (message.type !== SHUTDOWN_PROGRESS.type) return;
    deadline.refresh();
    onProgress();
  };
  child.on('message', onMessage);
  child.kill('SIGTERM');
  // A stopped process handles SIGTERM only once it continues.
  child.kill('SIGCONT');
  await exited;
  child.off('message', onMessage);
  clearTimeout(deadline);
}
