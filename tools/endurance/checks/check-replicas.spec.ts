import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { COMPACTED_TOPIC, LARGE_TOPIC, ORDERS_TOPIC, TOPICS } from '../clients/workload.ts';
import { checkReplicas } from './check-replicas.ts';

/** An uncompressed batch of one record. Key and value have one character each; without a value it is a tombstone. */
function batch(offset: number, key: string, value: string | undefined) {
  const valueField = value === undefined ? [1] : [2, value.charCodeAt(0)];
  const body = [0, 0, 0, 2, key.charCodeAt(0), ...valueField, 0];
  const bytes = Buffer.concat([Buffer.alloc(61), Buffer.of(body.length * 2, ...body)]);
  bytes.writeBigInt64BE(BigInt(offset));
  bytes.writeInt32BE(bytes.length - 12, 8);
  return bytes;
}

/** Checks two brokers whose partition 0 of `topic` has the given batches. All other partitions are empty. */
function findings(topic: string, ...logs: Buffer[][]) {
  const directory = mkdtempSync(join(tmpdir(), 'milena-replicas-'));
  const names = Object.entries(TOPICS).flatMap(([name, { partitions }]) =>
    Array.from({ length: partitions }, (_, index) => `${name}-${index}`),
  );
  const brokers = logs.map((batches, id) => {
    const logDirectory = join(directory, `${id}`);
    for (const name of names) mkdirSync(join(logDirectory, name), { recursive: true });
    writeFileSync(join(logDirectory, `${topic}-0`, '0.log'), Buffer.concat(batches));
    return { logDirectoryOf: () => logDirectory };
  });
  const partitions = Object.fromEntries(names.map((name) => [name, { replicas: [0, 1] }]));
  try {
    const cluster = { partitions, withId: (id: number) => brokers[id]! };
    return checkReplicas(cluster, TOPICS).map(({ message }) => message);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const first = batch(0, 'a', 'x');
const second = batch(1, 'b', 'y');

it('passes identical replicas', () => expect(findings(ORDERS_TOPIC, [first, second], [first, second])).toEqual([]));

it.each([
  ['another value', [first, batch(1, 'b', 'z')]],
  ['a missing batch', [first]],
])('fails a replica with %s', (_, other) => {
  expect(findings(ORDERS_TOPIC, [first, second], other)).toEqual([expect.stringContaining('at offset 1')]);
  expect(findings(ORDERS_TOPIC, other, [first, second])).toEqual([expect.stringContaining('at offset 1')]);
});

it('fails a log that has lost its start without retention', () => {
  expect(findings(ORDERS_TOPIC, [second], [second])).toEqual([expect.stringContaining('starts at offset 1')]);
});

it.each([
  [22, []],
  [23, [expect.stringContaining('retention has left')]],
])('compares a log of %i MiB with its retention', (mebibytes, expected) => {
  const large = Buffer.alloc(mebibytes * 1024 * 1024);
  large.writeInt32BE(large.length - 12, 8);
  expect(findings(LARGE_TOPIC, [large], [large])).toEqual(expected);
});

it('compares compacted replicas by their live keys', () => {
  const complete = [first, second, batch(2, 'a', undefined)];
  expect(findings(COMPACTED_TOPIC, complete, [second])).toEqual([]);
  expect(findings(COMPACTED_TOPIC, complete, [first, second])).toEqual([expect.stringContaining('at offset 0')]);
});
