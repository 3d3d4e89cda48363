import { setTimeout as sleep } from 'node:timers/promises';
import { Code, ConnectError } from '@connectrpc/connect';
import { printable } from '@milena/model';
import { writeUnescaped } from '../../escape-output';

const POLL_INTERVAL_MS = 500;
/** How long the gateway or the quorum may be unavailable before the command gives up. A failover takes seconds. */
const OUTAGE_MS_MAX = 120_000;
/** Minimum time between two plain lines, so that a long balance does not flood a log. */
const LINE_INTERVAL_MS = 2_000;
const BAR_CHARACTERS = 20;

/** One observation of work that runs in the cluster. */
export interface Progress<Value> {
  readonly value: Value;
  readonly isOver: boolean;
  /** The completed share, from 0 to 1; undefined for work that has no measure, which is shown without a bar. */
  readonly share: number | undefined;
  readonly text: string;
}

/** The stream that shows the progress, and the passage of time. */
export interface ProgressEnvironment {
  readonly stream: { readonly isTTY?: boolean; readonly columns?: number; write(text: string): unknown };
  nowMs(): number;
  sleep(ms: number): Promise<void>;
}

const REAL: ProgressEnvironment = { stream: process.stderr, nowMs: () => performance.now(), sleep };

/**
 * Polls until the work is over, and returns the last value. Shows a progress bar if stderr is a terminal, and plain
 * lines otherwise. Keeps polling through a controller failover or a restart of the gateway.
 */
export async function followProgress<Value>(poll: () => Promise<Progress<Value>>, environment = REAL): Promise<Value> {
  const show = createDisplay(environment);
  let share: number | undefined = 0;
  let respondedMs = environment.nowMs();
  try {
    for (;;) {
      try {
        const progress = await poll();
        respondedMs = environment.nowMs();
        share = progress.share;
        show(progress);
        if (progress.isOver) return progress.value;
      } catch (error) {
        if (!isOutage(error) || environment.nowMs() - respondedMs > OUTAGE_MS_MAX) throw error;
        show({ share, isOver: false, text: `waiting for the cluster: ${error.rawMessage}` });
      }
      await environment.sleep(POLL_INTERVAL_MS);
    }
  } finally {
    if (environment.stream.isTTY === true) environment.stream.write('\n');
  }
}

/** A connection that breaks during a call is reported as Aborted, Canceled or Internal, depending on the moment. */
function isOutage(error: unknown): error is ConnectError {
  const codes = [Code.Unavailable, Code.DeadlineExceeded, Code.Aborted, Code.Canceled, Code.Internal];
  return error instanceof ConnectError && codes.includes(error.code);
}

function createDisplay(environment: ProgressEnvironment): (progress: Omit<Progress<unknown>, 'value'>) => void {
  const { stream } = environment;
  let last = { text: '', atMs: -Infinity };
  return ({ share, text, isOver }) => {
    const percent = share === undefined ? '' : `${Math.floor(share * 100)}% `.padStart(5);
    if (stream.isTTY === true) {
      const bar = '#'.repeat(Math.floor((share ?? 0) * BAR_CHARACTERS)).padEnd(BAR_CHARACTERS, '-');
      const line = printable(share === undefined ? text : `[${bar}] ${percent}${text}`);
      // A line that wraps cannot be overwritten. It may explain a stall, so it is printed once and in full.
      if (line.length < (stream.columns ?? Infinity)) writeUnescaped(stream, `\r\x1b[K${line}`);
      else if (text !== last.text) writeUnescaped(stream, `\r\x1b[K${line}\n`);
      last = { ...last, text };
    } else if (text !== last.text && (isOver || environment.nowMs() - last.atMs >= LINE_INTERVAL_MS)) {
      stream.write(`${percent}${text}\n`);
      last = { text, atMs: environment.nowMs() };
    }
  };
}
