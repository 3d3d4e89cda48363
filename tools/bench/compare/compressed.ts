// The broker's CPU time per record and its memory, with compressed traffic.
import { Kafka, logLevel } from 'kafkajs';
import { produceLoad, withTopic } from './loads.ts';
import { settings, withPeers, type Peer } from './peers.ts';
import { runRounds } from './rounds.ts';
import type { Context } from './workloads.ts';

const count = 1_000_000;
/** The client is several times slower with gzip, small batches and many partitions. */
const fewer = 400_000;
const wide = { topic: 'many-partitions', numPartitions: 1000 };
const common = ['json=1', 'acks=all', 'enable.idempotence=true', 'linger.ms=5'];

export const title = 'Compressed traffic';

export const description = `One librdkafka producer sends keyed JSON records of about 200 bytes to one broker as fast as it can, with
\`enable.idempotence=true\` and \`linger.ms=5\`. Topics have six partitions unless the row says otherwise. Both brokers
decompress every batch to validate its records, and store it as it was sent. The client sets the rate, so the rows give
the CPU time of the whole broker process per record. Each row is ${count.toLocaleString('en')} records, or
${fewer.toLocaleString('en')} with gzip, 16 KiB batches and 1,000 partitions. Memory is measured at the end of each round; Kafka has the 1 GiB heap of its
start script.`;

async function microsPerRecord(peer: Peer, topic: string, records: number, set: string[]) {
  const { cpu } = await produceLoad(peer, topic, { count: records, set: [...common, ...set] });
  return (cpu * 1e6) / records;
}

async function load(peer: Peer) {
  const row = (records: number, ...set: string[]) =>
    withTopic(peer, {}, (topic) => microsPerRecord(peer, topic, records, set));
  const zstd = 'compression.type=zstd';
  return {
    'uncompressed, CPU µs per record': await row(count),
    'zstd, CPU µs per record': await row(count, zstd),
    'gzip, CPU µs per record': await row(fewer, 'compression.type=gzip'),
    'lz4, CPU µs per record': await row(count, 'compression.type=lz4'),
    'snappy, CPU µs per record': await row(count, 'compression.type=snappy'),
    'zstd, 16 KiB batches, CPU µs per record': await row(fewer, zstd, 'batch.size=16384'),
    'zstd, 1,000 partitions, CPU µs per record': await microsPerRecord(peer, wide.topic, fewer, [zstd]),
    'memory after compressed traffic, MiB': peer.memoryMib,
  };
}

/** The topic stays for all rounds: creating and deleting its logs would cost CPU time during the other rows. */
async function createWideTopic(peer: Peer) {
  const admin = new Kafka({ brokers: peer.bootstrap.split(','), logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  try {
    await admin.createTopics({ topics: [wide], waitForLeaders: false, timeout: 30_000 });
  } finally {
    await admin.disconnect();
  }
  await produceLoad(peer, wide.topic, { count: 20 * wide.numPartitions, set: ['json=1'] });
}

export const measure = ({ starts, rounds, warmUp, figures }: Context) =>
  withPeers(starts, 1, settings(1), async (peers) => {
    for (const peer of peers) await createWideTopic(peer);
    await warmUp(peers, load);
    await runRounds(peers, load, rounds, figures);
  });
