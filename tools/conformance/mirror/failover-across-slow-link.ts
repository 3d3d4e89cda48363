import { deepStrictEqual } from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../harness/case-context.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { startCluster, type Cluster } from '../harness/cluster.ts';
import { OperatedCluster, WITHIN_MS } from '../harness/health-findings/operated-cluster.ts';
import {
  connectProducer,
  DISTANT_PARTITIONS,
  DISTANT_TOPICS,
  startDistantCluster,
  startLoad,
  toAllPartitions,
  TRANSACTIONAL_ID,
  type DistantCluster,
  type DistantLoad,
} from '../harness/mirror/distant-cluster.ts';
import { failoverProblem } from '../harness/mirror/failed-over-replica.ts';
import { expect, until, withDetails } from '../harness/process.ts';

export const title =
  'after a source 100 ms away is destroyed, a failover leaves a prefix of every partition, and no transaction hangs';
export const needs = ['kcat'];
export const tier = 'affected';
export const timeoutMs = 420_000;
export const covers = ['tools/conformance/harness/mirror/'];

const LATENCY_MS = 100;
const [EVENTS, PAYMENTS] = DISTANT_TOPICS;
/** Every partition is mirrored this far before a leader is killed, and twice as far before the source is destroyed. */
const OFFSETS = 40;

/** Waits until each mirror partition has reached `endOf(topic, index)`, and returns their states by partition name. */
function untilMirrored(standby: OperatedCluster, endOf: (topic: string, index: number) => number) {
  return until('the mirror to advance', 2 * WITHIN_MS, async () => {
    await delay(250);
    const request = { parent: 'mirrorLinks/prod' };
    const { mirrorPartitions = [] } = await standby.call('MirrorService/ListMirrorPartitions', request);
    const all = mirrorPartitions.map((each) => ({ ...each, topic: each.topic!.replace('topics/', '') }));
    const reached = all.filter(
      ({ topic, partitionIndex, endOffset }) => Number(endOffset) >= endOf(topic, partitionIndex!),
    );
    if (reached.length < DISTANT_TOPICS.length * DISTANT_PARTITIONS.length) return undefined;
    return Object.fromEntries(all.map((each) => [`${each.topic}-${each.partitionIndex}`, each]));
  });
}

async function killAndRestart(standby: OperatedCluster, brokerId: number) {
  await standby.kill(brokerId);
  await standby.start(brokerId);
  await standby.cluster.inEveryIsr(PAYMENTS, brokerId, WITHIN_MS);
}

async function expectReadOnly({ bootstrap }: Cluster) {
  const producer = await connectProducer(bootstrap);
  const error: { type?: string; cause?: { type?: string } } = await producer
    .send(toAllPartitions(EVENTS, 'too-early'))
    .catch((thrown) => thrown);
  await producer.disconnect();
  expect((error.cause ?? error).type === 'POLICY_VIOLATION', `a write to the mirror ended with: ${error}`);
}

/** `mirrored` has the state of each partition before the source was destroyed. */
async function expectPrefixes(
  source: DistantCluster,
  { cluster }: OperatedCluster,
  mirrored: Awaited<ReturnType<typeof untilMirrored>>,
) {
  for (const [partition, { endOffset }] of Object.entries(mirrored)) {
    for (const id of cluster.ids('broker')) {
      const replica = join(cluster.data, `broker-${id}`, partition);
      const directories = { source: source.directoryOf(partition)!, replica, endOffsetMin: Number(endOffset) };
      await until('the followers', WITHIN_MS, () => failoverProblem(directories) === undefined).catch(
        (error: Error) => {
          throw withDetails(error, `${failoverProblem(directories)}`);
        },
      );
    }
  }
}

/** The source's transactional id starts again, and read_committed consumers get past every mirrored transaction. */
async function expectNoHangingTransaction(standby: OperatedCluster) {
  const { bootstrap } = standby.cluster;
  const found = await standby.call('TransactionService/FindHangingTransactions', { minIdleDuration: '0s' });
  deepStrictEqual(found.transactions ?? [], []);
  const producer = await connectProducer(bootstrap, TRANSACTIONAL_ID);
  const transaction = await producer.transaction();
  await transaction.send(toAllPartitions(PAYMENTS, 'local'));
  await transaction.commit();
  await producer.disconnect();
  const rows = await until('the local transaction to be readable', WITHIN_MS, async () => {
    const read = await readAll(bootstrap, PAYMENTS, { timeoutMs: WITHIN_MS });
    return read.filter(([, , value]) => value === 'local').length === DISTANT_PARTITIONS.length && read;
  });
  for (const index of DISTANT_PARTITIONS) {
    const values = rows.filter(([partition]) => partition === index).map(([, , value]) => value);
    // The source aborts every third transaction.
    const committed = values.slice(1).map((_, at) => `committed-${at + Math.floor(at / 2)}`);
    expect(committed.length >= OFFSETS / 2, `${PAYMENTS}-${index} has only ${committed.length} committed records`);
    deepStrictEqual(values, [...committed, 'local']);
  }
}

async function exercise(source: DistantCluster, standby: OperatedCluster, load: DistantLoad, note: Note) {
  const link = ['--source', source.slowBootstrap, '--topics', '.*', '--replication-factor', '3'];
  await standby.milena(['mirror', 'create', 'prod', ...link]);
  const early = await untilMirrored(standby, () => OFFSETS);
  await expectReadOnly(standby.cluster);
  await killAndRestart(standby, early[`${PAYMENTS}-0`]!.leaderId!);
  const ends = await load.leaveTransactionOpen();
  const endOf = (topic: string, index: number) => Math.max(2 * OFFSETS, topic === PAYMENTS ? ends[index]! : 0);
  const mirrored = await untilMirrored(standby, endOf);
  expect(load.failure === undefined, `the load has failed: ${load.failure}`);
  await source.destroy();
  const startMs = performance.now();
  const report = await standby.milena(['mirror', 'failover', 'prod']);
  note(`failover took ${Math.round(performance.now() - startMs)} ms: ${report.trim().replaceAll(/\s+/g, ' ')}`);
  // The next leader must abort the transactions again only if the markers are lost.
  await killAndRestart(standby, mirrored[`${PAYMENTS}-0`]!.leaderId!);
  await expectPrefixes(source, standby, mirrored);
  await expectNoHangingTransaction(standby);
}

export async function run(note: Note) {
  const source = await startDistantCluster({ latencyMs: LATENCY_MS });
  let cluster;
  let load;
  try {
    const set = ['min.insync.replicas=2'];
    cluster = await startCluster({ controllers: 1, brokers: 3, gateways: 1, set, readyWithinMs: 3 * WITHIN_MS });
    load = await startLoad(source.operated.cluster.bootstrap);
    await exercise(source, new OperatedCluster(cluster), load, note);
  } finally {
    await Promise.all([load?.stop(), cluster?.stop(), source.stop()]);
  }
}
