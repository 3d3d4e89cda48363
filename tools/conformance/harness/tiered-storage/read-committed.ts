// Reads a large topic from offset 0 with `read_committed`, through librdkafka and Java, without retaining its values.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { kafkaClassPath } from '../prerequisites.ts';
import { expect } from '../process.ts';

interface ReadRecord {
  partition: number;
  offset: number;
  key: string;
  valueBytes: number;
}

const READ_WITHIN_MS = 600_000;

/** The command line of each consumer. Both check the batches' CRCs, and fail if offset 0 is out of range. */
const CONSUMERS: Record<string, (bootstrap: string, topic: string) => string[]> = {
  librdkafka: (bootstrap: string, topic: string) => [
    ...['kcat', '-C', '-b', bootstrap, '-t', topic, '-o', '0', '-e', '-q', '-f', '%p %o %S %k\n'],
    ...['isolation.level=read_committed', 'auto.offset.reset=error', 'check.crcs=true'].flatMap((each) => ['-X', each]),
  ],
  Java: (bootstrap: string, topic: string) => [
    ...['java', '-Xmx256m', '-XX:+UseSerialGC', '-cp', kafkaClassPath()],
    ...[join(import.meta.dirname, 'CommittedReader.java'), bootstrap, topic],
  ],
};

export const CONSUMER_NAMES = Object.keys(CONSUMERS);

/** Calls `onRecord` with the partition, offset, key and value size of each record that the consumer `name` receives. */
export async function readCommitted(
  name: string,
  { bootstrap, topic }: { bootstrap: string; topic: string },
  onRecord: (record: ReadRecord) => unknown,
) {
  const [command, ...args] = CONSUMERS[name]!(bootstrap, topic);
  const child = spawn(command!, args, { stdio: ['ignore', 'pipe', 'pipe'], timeout: READ_WITHIN_MS });
  const closed = once(child, 'close');
  let errors = '';
  child.stderr.on('data', (chunk: Buffer) => (errors = `${errors}${chunk}`.slice(-2_000)));
  try {
    for await (const line of createInterface({ input: child.stdout })) {
      const [partition, offset, valueBytes, key] = line.split(' ');
      onRecord({ partition: Number(partition), offset: Number(offset), valueBytes: Number(valueBytes), key: key! });
    }
    const [code, signal]: (number | string | null)[] = await closed;
    expect(code === 0, `the consumer of ${name} ended with ${code ?? signal}: ${errors}`);
  } finally {
    child.kill();
  }
}
