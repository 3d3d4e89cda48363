// Transactional producers fill a tiered topic while its brokers and the object store are killed. Then the consumers of
// librdkafka and Java must each read every committed record once, nearly all of them from the store.
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../case-context.ts';
import { startLineProducer } from '../clients/line-producer.ts';
import type { Cluster } from '../cluster.ts';
import { python } from '../prerequisites.ts';
import { expect, run, until } from '../process.ts';
import { CONSUMER_NAMES, readCommitted } from './read-committed.ts';
import type { S3Store } from './test-store.ts';
import { createTieredTopic, localBytes, remoteBytes, untilTiered } from './tiered-topic.ts';

interface Transaction {
  records: number;
  outcome: string;
}

const TOPIC = 'ledger';
const PARTITIONS = 4;
const RECORD_BYTES = 1_000;
const WRITERS = ['first', 'second', 'third'];
/** The records of a transaction, in turn. The largest gives each partition more than a segment of the small case. */
const TRANSACTION_SIZES = [3, 400, 1_500, 40, 800, 200, 4_500];
const ABORTED_EVERY = 5;
const BACK_WITHIN_MS = 90_000;
const megabytesOf = (bytes: number) => Math.round(bytes / 1e6);

/** Writes transactions until they hold `bytes`, spread over at least `seconds`. Returns them by their number. */
async function writeTransactions(bootstrap: string, { bytes, seconds }: { bytes: number; seconds: number }) {
  const transactions: Transaction[] = [];
  const startMs = performance.now();
  let sentBytes = 0;
  const write = async (id: string) => {
    const args = [bootstrap, TOPIC, id, `${PARTITIONS}`, `${RECORD_BYTES}`];
    const writer = startLineProducer(id, python(), [join(import.meta.dirname, 'transaction_writer.py'), ...args]);
    try {
      while (sentBytes < bytes) {
        const number = transactions.length;
        const transaction = { records: TRANSACTION_SIZES[number % TRANSACTION_SIZES.length]!, outcome: 'unknown' };
        const dueMs = startMs + (sentBytes / bytes) * seconds * 1_000;
        transactions.push(transaction);
        sentBytes += transaction.records * RECORD_BYTES;
        await delay(Math.max(0, dueMs - performance.now()));
        const ending = number % ABORTED_EVERY === 1 ? 'abort' : 'commit';
        transaction.outcome = await writer.send(number, transaction.records, ending);
        expect(/^(committed|aborted|unknown)$/.test(transaction.outcome), `writer ${id}: ${transaction.outcome}`);
      }
    } finally {
      writer.stop();
    }
  };
  await Promise.all(WRITERS.map(write));
  return transactions;
}

async function killBrokers(cluster: Cluster, isOver: () => boolean) {
  const ids = cluster.ids('broker');
  let kills = 0;
  for (await delay(3_000); !isOver(); await delay(2_000)) {
    const id = ids[kills++ % ids.length]!;
    await cluster.killAndRestart('broker', id);
    await cluster.inEveryIsr(TOPIC, id, BACK_WITHIN_MS);
  }
  return kills;
}

/** Kills the store each time it has grown by `stepBytes`, so that uploads are in flight and also get time to finish. */
async function killStore(
  store: S3Store,
  { stepBytes, killsMax }: { stepBytes: number; killsMax: number },
  isOver: () => boolean,
) {
  let kills = 0;
  for (; kills < killsMax; kills += 1) {
    while (!isOver() && (await remoteBytes(store)) < (kills + 1) * stepBytes) await delay(500);
    if (isOver()) break;
    await store.server.kill9();
    await store.server.start();
  }
  return kills;
}

/**
 * Reads the topic with one consumer, and checks that the records of each transaction come once, in order, and only if it
 * may have committed. Returns the number of records of each transaction, and the offsets of each partition.
 */
async function readLedger(name: string, bootstrap: string, transactions: readonly Transaction[]) {
  const counts = transactions.map(() => Array.from({ length: PARTITIONS }, () => 0));
  const offsets = Array.from({ length: PARTITIONS }, (): number[] => []);
  await readCommitted(name, { bootstrap, topic: TOPIC }, ({ partition, offset, key, valueBytes }) => {
    const [number, index] = key.split(':').map(Number);
    const problem = (text: string) =>
      new Error(`${name} read ${key} at offset ${offset} of partition ${partition}, ${text}`);
    if (transactions[number!]!.outcome === 'aborted') throw problem('which was aborted');
    if (index !== partition + PARTITIONS * counts[number!]![partition]!++)
      throw problem('which is not the next record');
    if (valueBytes !== RECORD_BYTES) throw problem(`with ${valueBytes} bytes`);
    offsets[partition]!.push(offset);
  });
  return { counts: counts.map((each) => each.reduce((sum, count) => sum + count)), offsets };
}

/** Checks with both consumers that the topic has every committed record once. Returns the offsets of each partition. */
async function verifyComplete(bootstrap: string, transactions: readonly Transaction[]) {
  const reads = await Promise.all(CONSUMER_NAMES.map((name) => readLedger(name, bootstrap, transactions)));
  for (const [at, { counts }] of reads.entries()) {
    for (const [number, { records, outcome }] of transactions.entries()) {
      const isRight = counts[number] === records || (counts[number] === 0 && outcome !== 'committed');
      expect(isRight, `${CONSUMER_NAMES[at]} read ${counts[number]} of ${records} records of transaction ${number}`);
    }
  }
  expect(`${reads[0]!.counts}` === `${reads[1]!.counts}`, 'the consumers disagree on the outcome of a transaction');
  return reads[0]!.offsets;
}

/** Checks with both consumers that each partition has exactly the `expected` offsets. */
async function verifyOffsets(bootstrap: string, transactions: readonly Transaction[], expected: readonly number[][]) {
  const verifyWith = async (name: string) => {
    const { offsets } = await readLedger(name, bootstrap, transactions);
    for (const [partition, read] of offsets.entries()) {
      const wanted = expected[partition]!;
      const isEqual = read.length === wanted.length && read.every((offset, at) => offset === wanted[at]);
      expect(
        isEqual,
        `${name} read ${read.length} records of partition ${partition}, not the ${wanted.length} expected`,
      );
    }
  };
  await Promise.all(CONSUMER_NAMES.map(verifyWith));
}

/** Waits until the markers of the last transactions are written, which happens after EndTxn has returned. */
function untilStable(bootstrap: string) {
  const endsAt = async (isolation: string) => {
    const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ['-t', `${TOPIC}:${partition}:-1`]).flat();
    const { stdout } = await run('kcat', ['-Q', '-b', bootstrap, '-X', `isolation.level=${isolation}`, ...partitions]);
    return `${stdout.split('\n').sort()}`;
  };
  const isStable = async () => (await endsAt('read_committed')) === (await endsAt('read_uncommitted'));
  return until('the last transactions to end', BACK_WITHIN_MS, isStable);
}

/**
 * Runs the scenario on a cluster of three brokers that uses `store`, an S3 store. `localMegabytes` is the local retention
 * of all partitions together. Returns `verify(bootstrap, endOffsets)`, which checks that a cluster has exactly the
 * committed records below the end offset of each partition.
 */
export async function transactionsUnderKills(
  note: Note,
  {
    cluster,
    store,
    megabytes,
    localMegabytes,
    seconds,
    storeKills,
  }: {
    cluster: Cluster;
    store: S3Store;
    megabytes: number;
    localMegabytes: number;
    seconds: number;
    storeKills: number;
  },
) {
  const { bootstrap } = cluster;
  const bytes = megabytes * 1e6;
  const retentionBytes = (localMegabytes * 1e6) / PARTITIONS;
  const segmentBytes = Math.max(2 ** 20, Math.round(retentionBytes / 2));
  const configs = { 'local.retention.bytes': retentionBytes, 'segment.bytes': segmentBytes, 'min.insync.replicas': 2 };
  await createTieredTopic(cluster, TOPIC, { partitions: PARTITIONS, configs });
  let isOver = false;
  const [transactions, brokerKills, killsOfStore] = await Promise.all([
    writeTransactions(bootstrap, { bytes, seconds }).finally(() => (isOver = true)),
    killBrokers(cluster, () => isOver),
    killStore(store, { stepBytes: bytes / (storeKills + 1) / 4, killsMax: storeKills }, () => isOver),
  ]).finally(() => (isOver = true));
  expect(brokerKills > 0 && killsOfStore > 0, `${brokerKills} kills of brokers and ${killsOfStore} of the store`);
  const count = (wanted: string) => transactions.filter(({ outcome }) => outcome === wanted).length;
  expect(count('committed') > transactions.length / 2, `only ${count('committed')} transactions were committed`);
  note(`${count('committed')} transactions committed, ${count('aborted')} aborted, ${count('unknown')} unknown`);
  note(`${brokerKills} kills of brokers, ${killsOfStore} of the store`);

  await untilStable(bootstrap);
  // Retention deletes a segment only if the rest still has the retained size.
  await untilTiered(cluster, TOPIC, { bytesMax: PARTITIONS * (retentionBytes + segmentBytes), timeoutMs: 300_000 });
  const local = localBytes(cluster, TOPIC);
  const remote = await remoteBytes(store);
  note(`${megabytesOf(local)} MB on the fullest broker, ${megabytesOf(remote)} MB in the store`);
  const readStartMs = performance.now();
  const offsets = await verifyComplete(bootstrap, transactions);
  const records = offsets.reduce((sum, { length }) => sum + length, 0);
  note(`librdkafka and Java each read ${records} records in ${Math.round((performance.now() - readStartMs) / 1000)} s`);

  const below = (endOffsets: readonly number[]) =>
    offsets.map((all, partition) => all.filter((offset) => offset < endOffsets[partition]!));
  return {
    topic: TOPIC,
    verify: (otherBootstrap: string, endOffsets: readonly number[]) =>
      verifyOffsets(otherBootstrap, transactions, below(endOffsets)),
  };
}
