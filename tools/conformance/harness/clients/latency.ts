// Runs latency.py, which measures the acknowledgement latency of a producer with acks=all and linger.ms=0.
import { join } from 'node:path';
import { python } from '../prerequisites.ts';
import { run } from '../process.ts';

/** Sends `rate` records a second for `seconds`; counts of `sent` and `failed`, milliseconds as `p50`, `p99` and `max`. */
export async function measureLatency({
  bootstrap,
  topic,
  rate,
  seconds,
}: {
  bootstrap: string;
  topic: string;
  rate: number;
  seconds: number;
}): Promise<Record<'sent' | 'failed' | 'p50' | 'p99' | 'max', number> & { errors: string[] }> {
  const options = { bootstrap, topic, rate, seconds };
  const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, `${value}`]);
  const { stdout } = await run(python(), [join(import.meta.dirname, 'latency.py'), ...args], {
    timeoutMs: (seconds + 120) * 1000,
  });
  return JSON.parse(stdout);
}
