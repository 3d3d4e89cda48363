import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** A process is busy if its event loop utilization is above this value. */
const BUSY_UTILIZATION = 0.25;
/** Size of both semi-spaces of the young generation at start-up and after an idle period. */
const NARROW_BYTES = 2 * 1024 * 1024;
const GROWTH_FACTOR = 4;
/** Arrays of 32 KiB that are kept alive to make V8 grow the young generation. About thirty are enough. */
const BALLAST = { count: 256, length: 4096 };

/**
 * Grows the young generation of a busy process from 2 x 1 MiB to 2 x 4 MiB. At the smaller size, many objects of
 * in-flight requests are copied and then promoted (decision 52). V8 shrinks it again when the process is idle.
 */
export function widenYoungGenerationWhenBusy(utilization: number): void {
  if (utilization > BUSY_UTILIZATION && isNarrow()) widen();
}

function isNarrow(): boolean {
  return getHeapSpaceStatistics().some((each) => each.space_name === 'new_space' && each.space_size <= NARROW_BYTES);
}

/**
 * Grows the young generation by one step. A running V8 accepts no new size, only a growth factor, which it applies when
 * many objects survive.
 */
function widen(): void {
  setFlagsFromString(`--semi-space-growth-factor=${GROWTH_FACTOR}`);
  const ballast: unknown[] = [];
  while (ballast.length < BALLAST.count && isNarrow()) ballast.push(new Array(BALLAST.length).fill(0));
  setFlagsFromString('--semi-space-growth-factor=1');
}
