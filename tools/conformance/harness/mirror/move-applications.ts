// A live migration: Java applications run on Apache Kafka while it is mirrored, and continue on Milena after a promotion.
import { deepStrictEqual, match } from 'node:assert/strict';
import { join } from 'node:path';
import { batchesIn, type StoredBatch } from '../bit-rot/segment-bytes.ts';
import type { CliOutputs } from '../clients/cli-outputs.ts';
import { startLineProducer } from '../clients/line-producer.ts';
import type { Cluster } from '../cluster.ts';
import { streamsClassPath } from '../prerequisites.ts';
import { expect } from '../process.ts';
import { javaSecurityFile } from '../secured/client-security.ts';
import { sourceDirectory, untilIdentical } from './compare-replicas.ts';
import { untilStatus, type LinkedClusters } from './linked-clusters.ts';
import type { SourceKafka } from './source-kafka.ts';
import { Workload, WORKLOAD_TOPICS } from './workload.ts';

const CHANGELOG = 'ledger-totals-changelog';
const REPARTITION = 'ledger-totals-repartition';
const TOPICS = [...Object.keys(WORKLOAD_TOPICS), CHANGELOG, REPARTITION];
const COMPACTED = ['profiles', CHANGELOG];

/**
 * Runs the migration. `underLoad` runs while the applications use the source, `whilePromoting` after the promotion has begun.
 */
export async function moveApplications(
  clusters: LinkedClusters,
  note: (text: string) => void,
  {
    underLoad,
    whilePromoting,
  }: { underLoad?: (workload: Workload) => Promise<void>; whilePromoting?: () => Promise<unknown> } = {},
) {
  const { source, cluster } = clusters;
  const workload = new Workload();
  try {
    await clusters.createSourceTopics(WORKLOAD_TOPICS, { numPartitions: 3 });
    workload.start(source.bootstrap);
    await workload.advances('consumed');
    for (const topic of COMPACTED) await untilCleaned(source, topic);
    await clusters.createLink();
    for (const topic of TOPICS) await clusters.untilMirrored(topic);
    workload.readMirror(cluster.bootstrap, javaSecurityFile());
    await expectProducerRejected(cluster);
    await underLoad?.(workload);
    await clusters.mirror('verify --topic events --topic payments --topic profiles');

    // The consumers stop first, so that they have a backlog that only the right offsets let them read exactly once.
    await workload.stop('consumers');
    await workload.advances('acked');
    await workload.stop('producers');
    note(await compareWithSource(clusters));
    await clusters.mirror('promote --idle 2s --no-wait');
    await whilePromoting?.();
    await clusters.untilLink(({ state }) => state === 'STATE_PROMOTED');
    await source.stop();

    workload.loseOneStore();
    workload.start(cluster.bootstrap, javaSecurityFile());
    await workload.advances('acked', ['events', 'payments', 'profiles']);
    await workload.stop('producers');
    note(await workload.check(cluster.bootstrap));
  } finally {
    workload.kill();
  }
}

/** Waits for a gap in the offsets, so that the mirror also fetches batches that the log cleaner has rewritten. */
function untilCleaned(source: SourceKafka, topic: string) {
  const batches = async () => batchesIn(await sourceDirectory(source, topic, 0));
  const recordCount = (all: readonly StoredBatch[]) => all.reduce((sum, { bytes }) => sum + bytes.readInt32BE(57), 0);
  const gaps = () => batches().then((all) => (all.at(-1)?.nextOffset ?? 0) - recordCount(all));
  return untilStatus(`the gaps in ${topic}`, gaps, (count) => count > 0);
}

/** A retriable error would end as a TimeoutException. */
async function expectProducerRejected(cluster: Cluster) {
  const program = join(import.meta.dirname, '..', 'clients', 'LineProducer.java');
  const java = ['-Xmx128m', '-XX:TieredStopAtLevel=1', '-cp', streamsClassPath(), program, cluster.bootstrap];
  const producer = startLineProducer('Java', 'java', java);
  match(await producer.send('events', 10).finally(producer.stop), /PolicyViolationException: .*'events'.*promote/);
}

async function compareWithSource(clusters: LinkedClusters) {
  let identical = 0;
  for (const topic of TOPICS) {
    await clusters.untilMirrored(topic);
    identical += await untilIdentical(clusters, topic, { isCompacted: COMPACTED.includes(topic) });
  }
  const topics = await clusters.topics();
  deepStrictEqual(Object.keys(topics), TOPICS.toSorted());
  // Streams deletes the records of its repartition topic as soon as it has processed them.
  for (const [name, { missedOffsetCount, truncatedOffsetCount }] of Object.entries(topics)) {
    const lost = Number(truncatedOffsetCount ?? 0) + (name === REPARTITION ? 0 : Number(missedOffsetCount ?? 0));
    expect(lost === 0, `${name} reports a loss: ${JSON.stringify(topics[name])}`);
  }
  await clusters.untilSynced();
  const { partitions, groupOffsets }: CliOutputs['mirror verify'] = JSON.parse(
    (await clusters.mirror('verify -o json')).stdout,
  );
  const verified = partitions.reduce((sum, { equalBatchCount }) => sum + Number(equalBatchCount ?? 0), 0);
  expect(verified > 0 && groupOffsets!.groupCount === 2, `verify compared too little: ${JSON.stringify(groupOffsets)}`);
  return `${identical} identical batches in all replicas; verify: ${verified} batches, ${groupOffsets!.offsetCount} offsets`;
}
