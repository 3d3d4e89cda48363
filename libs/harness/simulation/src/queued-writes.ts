import type { SeededRandom } from '@milena/platform/testing';
import type { Choices } from './choices/choices';
import { pickOne } from './faults/pick-one';

/** What executes the queued changes of a run's processes (decision 96): a writer thread, or at once their event loop. */
export type WriteMode = 'queued' | 'inline';

/** The settings of a run whose processes have writer threads. */
export interface QueuedWrites {
  /** `log.dir.write.buffer.bytes`. */
  readonly bufferBytes: number;
  /** `log.dir.stall.timeout.ms`. */
  readonly stallTimeoutMs: number;
  /** The longest time in milliseconds that a writer needs for a step of a batch, unless its disk stalls. */
  readonly latencyMsMax: number;
}

/** `milena-kafka` has no writer threads, so some runs must do without. */
const SHARE_QUEUED = 0.85;
const BUFFER_BYTES = 32 * 1024 * 1024;
const STALL_TIMEOUT_MS = 5_000;

/**
 * Chooses the write settings of a run; undefined for inline writes. `mode` overrides the seed's choice, and changes no other
 * random number. A small buffer wraps many times in a run, and fills up during a stall.
 */
export function drawQueuedWrites(random: SeededRandom, choices: Choices, mode?: WriteMode): QueuedWrites | undefined {
  const isDrawn = random.chance(SHARE_QUEUED);
  if (!choices.setting('queued writes', mode === undefined ? isDrawn : mode === 'queued', [false])) return undefined;
  const setting = (name: string, simplest: number, ...others: number[]): number =>
    choices.setting(name, pickOne(random, [simplest, ...others]), [simplest]);
  return {
    bufferBytes: setting('write buffer bytes', BUFFER_BYTES, 32 * 1024, 1024),
    stallTimeoutMs: setting('stall timeout ms', STALL_TIMEOUT_MS, 1_000, 300),
    latencyMsMax: setting('write latency ms', 0.1, 1, 5),
  };
}
