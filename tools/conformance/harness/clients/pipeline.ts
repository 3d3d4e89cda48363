// Starts and stops pipeline.py: reads one topic and writes another in transactions.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { python } from '../prerequisites.ts';
import { expect, until } from '../process.ts';
import { librdkafkaSecurity } from '../secured/client-security.ts';

/**
 * Starts a pipeline with its own transactional ID. `records` is the maximum size of a transaction, and `set` adds
 * librdkafka settings. `stop()` ends it and returns its counters.
 */
export async function startPipeline({
  bootstrap,
  input,
  output,
  group,
  id,
  records = 100,
  set = {},
}: Record<'bootstrap' | 'input' | 'output' | 'group' | 'id', string> & {
  records?: number;
  set?: Record<string, string | number | boolean>;
}) {
  const options = Object.entries({
    bootstrap,
    input,
    output,
    group,
    id,
    records: `${records}`,
    set: JSON.stringify({ ...librdkafkaSecurity(), ...set }),
  });
  const args = [join(import.meta.dirname, 'pipeline.py'), ...options.flatMap(([name, value]) => [`--${name}`, value])];
  const child = spawn(python(), args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const printed = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) child[name].on('data', (chunk: Buffer) => (printed[name] += chunk));
  const describe = () => `${id} ${child.exitCode === null ? 'runs' : 'ended'}: ${printed.stderr.slice(-1500)}`;
  await until(`pipeline ${id} to start`, 60_000, () => {
    expect(child.exitCode === null, describe());
    return printed.stdout.includes('started');
  });
  return {
    describe,
    async stop(): Promise<Record<'committed' | 'aborted' | 'restarts', number>> {
      child.kill('SIGTERM');
      await until(`pipeline ${id} to end`, 90_000, () => child.exitCode !== null);
      expect(child.exitCode === 0, describe());
      return JSON.parse(printed.stdout.trim().split('\n').at(-1) ?? '');
    },
    kill: () => child.kill('SIGKILL'),
  };
}
