import { readAtStartup } from '@milena/log-store';
import {
  INITIAL_MIRROR_PARTITION,
  type MetadataRecord,
  type MirrorPartition,
  type MirrorTopic,
} from '@milena/metadata';
import { NO_TIMESTAMP, offset, producerId, timestampMs } from '@milena/model';
import { batchesOf, encodeBatch, encodeTransactionMarker, stampBatch } from '@milena/record-batch';
import type { MirrorLeader } from '../mirror/mirror-leader';
import { testUuid, TOPIC, type ClusterFixtureOptions } from './cluster-fixture';
import { TieredFixture } from './tiered-fixture';
import { replicaOn } from './transactional-writes';

/** The id of the source's producer in `sourceBatch` and `sourceMarker`. */
export const SOURCE_PRODUCER = 7;
/** The timestamp of the source's records: long before the virtual time of a fixture. */
const LONG_AGO = timestampMs(1_000);

const MIRROR: MirrorTopic = {
  topicId: TOPIC.id,
  linkId: testUuid(60),
  sourceTopicId: testUuid(61),
  version: 1,
  state: 'mirroring',
  createdAtMs: 0,
  changedAtMs: 0,
  failure: '',
  promotion: undefined,
  firstWritableEpoch: undefined,
};

interface SourceBatchOptions {
  readonly records?: number;
  /** The least size of a value. */
  readonly padding?: number;
  readonly producer?: 'idempotent' | 'transactional';
  readonly id?: number;
}

interface MirroredTopicOptions extends ClusterFixtureOptions {
  readonly topicConfig?: Record<string, string>;
  readonly leaderEpoch?: number;
}

/** Encodes a batch of the source. The value of each record is `<offset>@<epoch>`, and all have the same key. */
export function sourceBatch(
  at: number,
  epoch: number,
  { records = 1, padding = 0, producer, id = SOURCE_PRODUCER }: SourceBatchOptions = {},
): Buffer {
  return encodeBatch({
    baseOffset: offset(at),
    partitionLeaderEpoch: epoch,
    timestamp: LONG_AGO,
    records: Array.from({ length: records }, (_, delta) => ({
      key: Buffer.from('key'),
      value: Buffer.from(`${at + delta}@${epoch}`.padEnd(padding)),
    })),
    ...(producer && { producerId: producerId(id), producerEpoch: 3, baseSequence: 0 }),
    isTransactional: producer === 'transactional',
  });
}

/** Encodes the commit marker of the source's producer. */
export function sourceMarker(at: number, epoch: number): Buffer {
  const producer = { producerId: producerId(SOURCE_PRODUCER), producerEpoch: 3, coordinatorEpoch: 9 };
  const marker = encodeTransactionMarker({ ...producer, outcome: 'commit', timestamp: NO_TIMESTAMP });
  stampBatch(marker, { baseOffset: offset(at), partitionLeaderEpoch: epoch });
  return marker;
}

/** Returns the mirror state of the partition, in which nothing but `state` has happened. */
export function mirrorPartitionRecord(state: Partial<MirrorPartition>): MetadataRecord {
  return {
    type: 'MirrorPartitionRecord',
    topicId: TOPIC.id,
    partitionId: 0,
    ...INITIAL_MIRROR_PARTITION,
    ...state,
  };
}

/** Test fixture: `TOPIC` as a mirror on brokers that only replicate. A spec plays the fetcher and the controller. */
export class MirroredTopic extends TieredFixture {
  /** Starts the brokers, and creates the mirror with the first of them as leader. */
  static async on(
    brokers: readonly number[],
    { topicConfig = {}, leaderEpoch = 10, ...options }: MirroredTopicOptions = {},
  ): Promise<MirroredTopic> {
    const fixture = new MirroredTopic(options);
    await fixture.start(...brokers);
    const records = fixture.topicRecords(brokers, { leaderEpoch }, topicConfig);
    fixture.log.append([...records, { type: 'MirrorTopicRecord', ...MIRROR }]);
    await fixture.settle();
    return fixture;
  }

  /** The port of the current leader. */
  get mirror(): MirrorLeader {
    const leader = this.broker(this.partition.leader).server.replicas().mirrors.get(TOPIC.id, 0);
    if (leader === undefined) throw new Error('the leader does not report the mirror partition');
    return leader;
  }

  /** Lets the brokers apply the metadata and replicate. */
  settle(): Promise<void> {
    return this.time.advance(1_200);
  }

  /** Appends batches on the leader without letting them replicate. */
  append(...batches: readonly Buffer[]): void {
    const records = Buffer.concat(batches);
    const appended = this.mirror.append(records);
    if (!appended.ok || appended.value.bytes < records.length) throw new Error(JSON.stringify(appended));
  }

  /** Appends batches on the leader, and lets them replicate. */
  copy(...batches: readonly Buffer[]): Promise<void> {
    this.append(...batches);
    return this.settle();
  }

  /** Begins a leader epoch, and waits until its leader has applied it, but not until a follower has fetched in it. */
  async elect(leader: number, isr = this.partition.isr, records: readonly MetadataRecord[] = []): Promise<void> {
    this.log.append([...records, { type: 'PartitionChangeRecord', topicId: TOPIC.id, partitionId: 0, leader, isr }]);
    const { leaderEpoch } = this.partition;
    await this.time.runUntil(() => replicaOn(this, leader).leader.leaderEpoch === leaderEpoch, 1_000);
  }

  /** Makes the leader truncate its log, as `resume --truncate` does. */
  truncate(to: number): Promise<void> {
    const { leader, isr, leaderEpoch } = this.partition;
    const record = mirrorPartitionRecord({ truncation: { leaderEpoch: leaderEpoch + 1, offset: offset(to) } });
    return this.elect(leader, isr, [record]);
  }

  /** Makes the topic writable, as a failover does. */
  async makeWritable(): Promise<void> {
    const { leader, isr, leaderEpoch } = this.partition;
    const state = { ...MIRROR, version: 2, state: 'failed-over', firstWritableEpoch: leaderEpoch + 1 } as const;
    await this.elect(leader, isr, [{ type: 'MirrorTopicRecord', ...state }]);
    await this.settle();
  }

  /** Returns `<base offset>@<epoch>` of each batch of a replica, with `!` after a marker. */
  batchesOn(brokerId: number): readonly string[] {
    const { log } = replicaOn(this, brokerId);
    const found: string[] = [];
    for (let from = log.logStartOffset; from < log.logEndOffset;) {
      const read = readAtStartup(log.read({ from, upTo: log.logEndOffset, maxBytes: 1 << 20, minOneBatch: true }));
      if (!read.ok || read.value.records.length === 0) throw new Error(`no batch follows offset ${from}`);
      for (const { header } of batchesOf(read.value.records))
        found.push(`${header.baseOffset}@${header.partitionLeaderEpoch}${header.isControl ? '!' : ''}`);
      from = read.value.nextOffset;
    }
    return found;
  }
}
