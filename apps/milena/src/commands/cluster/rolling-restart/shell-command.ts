import { spawn } from 'node:child_process';

/** A restart command that has been started. */
export interface StartedCommand {
  /** Undefined if the shell could not be started. */
  readonly pid: number | undefined;
  /** Resolves to what went wrong, such as `exited with code 1`, or to undefined after exit code 0. */
  readonly problem: Promise<string | undefined>;
}

/**
 * Runs a command with `sh -c`, with its output on stderr. The command has a session of its own: Ctrl-C must not end it
 * between stopping and starting a node, and after `timeoutMs` all its processes get SIGTERM.
 */
export function startShellCommand(command: string, timeoutMs: number): StartedCommand {
  const child = spawn('sh', ['-c', command], { detached: true, stdio: ['ignore', 2, 2] });
  const { pid } = child;
  const problem = new Promise<string | undefined>((resolve) => {
    const timer = setTimeout(() => {
      if (pid !== undefined) sendSignal(-pid, 'SIGTERM');
      child.unref();
      resolve(`did not exit within ${timeoutMs / 1_000} s, and was sent SIGTERM`);
    }, timeoutMs);
    const end = (text: string | undefined): void => {
      clearTimeout(timer);
      resolve(text);
    };
    child.on('error', (error) => end(`failed to start: ${error.message}`));
    child.on('exit', (code, signal) => {
      if (code === null) end(`was killed by ${signal}`);
      else end(code === 0 ? undefined : `exited with code ${code}`);
    });
  });
  return { pid, problem };
}

/** Whether another process of this user has the id. */
export function isProcessRunning(pid: number): boolean {
  return pid !== process.pid && sendSignal(pid, 0);
}

function sendSignal(pid: number, signal: 'SIGTERM' | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}
