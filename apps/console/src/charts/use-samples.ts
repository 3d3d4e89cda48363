import { useState } from 'react';
import { appendSample, type Sample, type Samples } from './samples';

/**
 * Collects the responses of a polled query for a `TimeChart`, for as long as the component is mounted. `timeMs` is the
 * query's `dataUpdatedAt`: each later time adds one sample.
 */
export function useSamples(timeMs: number, sample: Sample | undefined): Samples {
  const [samples, setSamples] = useState<Samples>({ timesMs: [], series: {} });
  if (sample !== undefined && timeMs > (samples.timesMs.at(-1) ?? 0)) setSamples(appendSample(samples, timeMs, sample));
  return samples;
}
