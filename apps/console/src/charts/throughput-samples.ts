import { durationMs } from '@bufbuild/protobuf/wkt';
import type { GetThroughputResponse } from '@milena/proto/admin/throughput';
import { appendSample, type Samples } from './samples';

/**
 * Appends the samples of a response, received at `nowMs`, that are newer than those of `previous`. Older samples are
 * not replaced, because the history of a response lacks the brokers that have stopped or restarted since.
 */
export function appendThroughput(
  previous: Samples | undefined,
  { history, sampleInterval }: Pick<GetThroughputResponse, 'history' | 'sampleInterval'>,
  nowMs: number,
): Samples {
  const sampleMs = sampleInterval === undefined ? 0 : durationMs(sampleInterval);
  const lastMs = previous?.timesMs.at(-1) ?? -Infinity;
  return history.reduce<Samples>(
    (samples, { bytesInPerSecond, bytesOutPerSecond, recordsInPerSecond }, index) => {
      const timeMs = nowMs - (history.length - 1 - index) * sampleMs;
      if (timeMs < lastMs + sampleMs / 2) return samples;
      return appendSample(samples, timeMs, { bytesInPerSecond, bytesOutPerSecond, recordsInPerSecond });
    },
    previous ?? { timesMs: [], series: {} },
  );
}
