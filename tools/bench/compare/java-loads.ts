// The `single` workload, run with kafka-producer-perf-test and kafka-consumer-perf-test.
import { writeFileSync } from 'node:fs';
import { mainClasses } from '../../conformance/harness/clients/kafka-tools.ts';
import { kafkaClassPath } from '../../conformance/harness/prerequisites.ts';
import { expect, run } from '../../conformance/harness/process.ts';
import { withTopic } from './loads.ts';
import type { Peer } from './peers.ts';

/** Enough records to make JIT compilation time negligible. */
const count = 1_000_000;
const size = 1024;
/** Larger batches, as librdkafka has by default. With Java's 16 KiB, per-request overhead would dominate. */
const batching = ['acks=1', 'linger.ms=5', 'batch.size=262144'];

async function tool(name: keyof typeof mainClasses, { java }: Peer, keys: string[], words: string) {
  expect(java !== undefined, 'the peer has no settings for the Java client');
  writeFileSync(java.file, [...java.keys, ...keys].join('\n'));
  const properties = ['--command-config', java.file];
  const args = ['--bootstrap-server', java.address, '--num-records', `${count}`, ...words.split(' '), ...properties];
  const command = ['-Xmx512m', '-cp', kafkaClassPath(), mainClasses[name], ...args];
  return (await run('java', command, { timeoutMs: 60_000 })).stdout.trim().split('\n').at(-1)!;
}

/** Records of 1 KiB written and read again. `peer.java` has the `address` and the `keys` that a Java client needs, and a `file` for them. */
export const singleByJava = (peer: Peer) =>
  withTopic(peer, {}, async (topic) => {
    const words = `--topic ${topic} --record-size ${size} --throughput -1`;
    const sent = await tool('kafka-producer-perf-test', peer, batching, words);
    const [written, writtenPerSecond] = sent.split(', ').map(parseFloat);
    // The last column excludes the time that the consumer takes to join its group.
    const fetched = (await tool('kafka-consumer-perf-test', peer, [], `--topic ${topic}`)).split(', ').map(Number);
    expect(
      written === count && fetched[4]! >= count,
      `${peer.name}: not all records came through: ${sent}; ${fetched}`,
    );
    return {
      'Java: produce 1 KiB, MB/s': (writtenPerSecond! * size) / 1e6,
      'Java: consume from page cache, MB/s': (fetched.at(-1)! * size) / 1e6,
    };
  });
