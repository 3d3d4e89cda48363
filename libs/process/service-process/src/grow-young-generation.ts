import { performance } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { invariant } from '@milena/model';
import type { Meter } from '@milena/platform';

const SAMPLE_INTERVAL_MS = 500;
/** A process is busy if its event loop utilization is at least this value. */
const BUSY_UTILIZATION = 0.25;
/** One piece of the ballast. V8 would allocate a much larger one outside of the semi-spaces. */
const BALLAST_ARRAY = { length: 4096, bytes: 32 * 1024 } as const;

/**
 * Grows V8's young generation, which `main.js` holds at 2 MiB, to at most `bytesMax` whenever the process is busy
 * (decision 52). V8 shrinks it again when the process allocates little, and so does `releaseIdleMemory`. The timer does
 * not keep the process alive.
 */
export function growYoungGenerationUnderLoad(
  { bytesMax, meter }: { readonly bytesMax: number; readonly meter: Meter },
  intervalMs = SAMPLE_INTERVAL_MS,
): void {
  meter.gauge('milena_young_generation_bytes', "Size of V8's young generation.", youngGenerationBytes);
  let before = performance.eventLoopUtilization();
  setInterval(() => {
    const now = performance.eventLoopUtilization();
    if (performance.eventLoopUtilization(now, before).utilization >= BUSY_UTILIZATION) growTo(bytesMax);
    before = now;
  }, intervalMs).unref();
}

/**
 * A running V8 accepts no size, only the factor by which it grows the young generation once enough objects have survived
 * in it. A factor that stayed in effect until the next sample would apply any number of times. This function therefore
 * causes exactly one step, by retaining a ballast for about 2 ms.
 */
function growTo(bytesMax: number): void {
  const bytes = youngGenerationBytes();
  const factor = Math.floor(bytesMax / bytes);
  if (factor < 2) return;
  setFlagsFromString(`--semi-space-growth-factor=${factor}`);
  const ballast: number[][] = [];
  // The step comes before the ballast has filled both semi-spaces. The limit is for a V8 that behaves differently.
  while (youngGenerationBytes() < 1.5 * bytes && ballast.length * BALLAST_ARRAY.bytes < 2 * bytes)
    ballast.push(new Array<number>(BALLAST_ARRAY.length).fill(0));
  setFlagsFromString('--semi-space-growth-factor=1');
}

/** The capacity of both semi-spaces. `space_size` would omit the second one while it is unmapped. */
function youngGenerationBytes(): number {
  const space = getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space');
  invariant(space !== undefined, 'V8 has a young generation');
  return 2 * (space.space_used_size + space.space_available_size);
}
