import { materializeBytes } from '@milena/bytes';
import { offset, type Offset } from '@milena/model';
import { DiskError } from '@milena/platform';
import type { ReplicaFetchPartition } from '@milena/replication';
import type { Partition } from '../partition/partition';
import { MirroredTails } from '../replication/mirrored-tails';
import { TOPIC, valuesOf } from '../testing/cluster-fixture';
import { MirroredTopic, mirrorPartitionRecord, sourceBatch, sourceMarker } from '../testing/mirrored-topic';
import { replicaOn } from '../testing/transactional-writes';

const PARTITION = { topic: TOPIC.name, partition: 0 };

describe('the leader of a mirror partition', () => {
  it('replicates the offsets, gaps and epochs of the source', async () => {
    const topic = await MirroredTopic.on([1, 2]);
    await topic.copy(sourceBatch(5, 2, { records: 2 }), sourceBatch(9, 4), sourceBatch(2 ** 33, 4));
    expect(topic.batchesOn(2)).toEqual(['5@2', '9@4', `${2 ** 33}@4`]);
    expect(topic.mirror).toMatchObject({ lastEpoch: 4, logEndOffset: 2 ** 33 + 1, highWatermark: 2 ** 33 + 1 });
    expect(await topic.readable(1)).toEqual(['5@2', '6@2', '9@4', `${2 ** 33}@4`]);
  });

  it('reports each leader epoch to a listener, and rejects the writes of an earlier one', async () => {
    const topic = await MirroredTopic.on([1, 2]);
    const events: string[] = [];
    topic
      .broker(1)
      .server.replicas()
      .mirrors.watch({
        began: ({ leaderEpoch }) => events.push(`began ${leaderEpoch}`),
        ended: ({ leaderEpoch }) => events.push(`ended ${leaderEpoch}`),
      });
    const former = topic.mirror;
    const records = Buffer.concat([sourceBatch(0, 10), sourceBatch(1, 11)]);
    expect(former.append(records)).toMatchObject({ value: { obstacle: { kind: 'higher-epoch', leaderEpoch: 11 } } });
    await topic.settle();
    await topic.elect(1);
    const writes = [former.append(sourceBatch(1, 10)), former.restartAt(offset(5)), former.followLogStart(offset(1))];
    expect(writes).toMatchObject(Array(3).fill({ error: { code: 'NOT_LEADER_OR_FOLLOWER' } }));
    expect(former.blocker).toBe('not-leader');
    // A repeated notification of the same role must not begin the leadership again.
    topic.broker(1).server.replicas().mirrors.roleChanged(replicaOn(topic, 1));
    await topic.makeWritable();
    expect(events).toEqual(['began 10', 'ended 10', 'began 11', 'ended 11']);
  });

  it('writes what an election has changed on a full disk once there is free space', async () => {
    const topic = await MirroredTopic.on([1]);
    // The partition has no files before its first record.
    topic.disk(1).fail({ operation: 'open', code: 'ENOSPC', pathIncludes: TOPIC.name });
    await topic.elect(1, [1], [mirrorPartitionRecord({ missedEndOffset: offset(7) })]);
    await topic.time.advance(5_000);
    expect(topic.mirror).toMatchObject({ logEndOffset: 7, blocker: 'disk-full' });
    topic.disk(1).clearFaults();
    await topic.time.advance(5_000);
    expect(topic.mirror.blocker).toBeUndefined();
    expect(topic.disk(1).list(replicaOn(topic, 1).log.dir)).toContain('00000000000000000007.log');
  });

  it('moves with the leadership, and ends as soon as the topic is writable', async () => {
    const topic = await MirroredTopic.on([1, 2]);
    const events: string[] = [];
    for (const id of [2, 1]) {
      const listener = { began: () => events.push(`began on ${id}`), ended: () => events.push(`ended on ${id}`) };
      topic.broker(id).server.replicas().mirrors.watch(listener);
    }
    await topic.elect(2);
    await topic.settle();
    expect(events.sort()).toEqual(['began on 1', 'began on 2', 'ended on 1']);
    const { mirror } = topic;
    mirror.partition.reconfigure({ ...mirror.partition.settings, isReadOnlyMirror: false });
    expect(mirror.isCurrent).toBe(false);
  });

  it('appends nothing to a full disk, and goes offline after a write that fails', async () => {
    const topic = await MirroredTopic.on([1]);
    await topic.copy(sourceBatch(0, 0));
    const { mirror } = topic;
    mirror.partition.directory.diskSpace.markFull(new DiskError('ENOSPC', '/data', 'pwrite'));
    expect(mirror.blocker).toBe('disk-full');
    expect(mirror.append(Buffer.alloc(0))).toMatchObject({ value: { bytes: 0 } });
    expect(mirror.append(sourceBatch(1, 0))).toMatchObject({ error: { code: 'KAFKA_STORAGE_ERROR' } });
    mirror.partition.log.roll();
    topic.disk(1).fail({ operation: 'rename', code: 'EIO' });
    mirror.followLogStart(offset(1));
    await topic.time.advance(0);
    expect(mirror.partition.role).toBe('offline');
  });

  it('appends nothing of a response with a corrupt batch', async () => {
    const topic = await MirroredTopic.on([1]);
    const records = Buffer.concat([sourceBatch(0, 0), sourceBatch(1, 0)]);
    records.writeUInt8(0xff, records.length - 1);
    expect(topic.mirror.append(records)).toMatchObject({ error: { code: 'CORRUPT_MESSAGE' } });
    expect(topic.mirror.logEndOffset).toBe(0);
  });

  it('must not fetch far ahead of its followers, or below min.insync.replicas', async () => {
    const topic = await MirroredTopic.on([1, 2], { topicConfig: { 'min.insync.replicas': '2' } });
    const bytes = 1024 * 1024;
    for (let at = 0; at < 16; at += 1) {
      expect(topic.mirror.blocker).toBeUndefined();
      topic.append(sourceBatch(at, 0, { padding: bytes }));
    }
    expect(topic.mirror.blocker).toBe('replicating');
    await topic.settle();
    expect(topic.mirror.blocker).toBeUndefined();
    topic.kill(2);
    await topic.elect(1, [1]);
    expect(topic.mirror.blocker).toBe('under-min-isr');
  });

  it('follows the log start of the source up to the high watermark, and has no retention until it is writable', async () => {
    const topic = await MirroredTopic.on([1, 2], { topicConfig: { 'retention.bytes': '1' } });
    const starts = (): readonly number[] => {
      for (const id of [1, 2]) topic.broker(id).server.replicas().checkFreeSpace();
      return [1, 2].map((id) => replicaOn(topic, id).log.logStartOffset);
    };
    await topic.copy(sourceBatch(0, 0), sourceBatch(1, 0));
    expect(starts()).toEqual([0, 0]);
    expect(topic.mirror.followLogStart(offset(0)).ok).toBe(true);
    topic.append(sourceBatch(2, 0), sourceBatch(3, 0));
    expect(topic.mirror.followLogStart(offset(3)).ok).toBe(true);
    await topic.settle();
    expect(starts()).toEqual([2, 2]);
    await topic.makeWritable();
    expect(starts()).toEqual([4, 4]);
  });

  it('restarts with its followers at an offset inside the next batch', async () => {
    const topic = await MirroredTopic.on([1, 2], { syncLatencyMs: { min: 5, max: 5 } });
    await topic.copy(sourceBatch(0, 0, { producer: 'transactional' }));
    expect(topic.mirror.restartAt(offset(1))).toMatchObject({ error: { code: 'OFFSET_OUT_OF_RANGE' } });
    expect(topic.mirror.restartAt(offset(51)).ok).toBe(true);
    expect(topic.mirror).toMatchObject({ blocker: 'syncing', highWatermark: 51, lastStableOffset: 51, lastEpoch: -1 });
    expect(topic.mirror.append(sourceBatch(51, 3))).toMatchObject({ error: { code: 'KAFKA_STORAGE_ERROR' } });
    await topic.settle();
    await topic.copy(sourceBatch(50, 3, { records: 3 }));
    await topic.settle();
    expect(topic.mirror).toMatchObject({ logStartOffset: 51, lastStableOffset: 53 });
    expect(replicaOn(topic, 2).log).toMatchObject({ logStartOffset: 51, logEndOffset: 53 });
    expect((await topic.fetched(1, 50)).error).toBe('OFFSET_OUT_OF_RANGE');
  });

  it('rejects every other write', async () => {
    const topic = await MirroredTopic.on([1, 2]);
    const rejected = await topic.produced(1, ['a']);
    expect(rejected).toMatchObject({ error: 'POLICY_VIOLATION', message: expect.stringMatching(/'events'.*promote/) });
    expect((await topic.produced(2, ['a'])).error).toBe('NOT_LEADER_OR_FOLLOWER');
    const marker = replicaOn(topic, 1).asLeader.append(sourceMarker(0, 0));
    expect(marker).toMatchObject({ error: { code: 'POLICY_VIOLATION' } });
  });

  it('is compacted only once it is writable', async () => {
    const topicConfig = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' };
    const topic = await MirroredTopic.on([1], { topicConfig });
    await topic.copy(sourceBatch(0, 0), sourceBatch(1, 0));
    replicaOn(topic, 1).log.roll();
    const compacted = async (): Promise<readonly string[]> => {
      await topic.time.resolve(topic.broker(1).server.replicas().compactLogs());
      return topic.readable(1);
    };
    expect(await compacted()).toEqual(['0@0', '1@0']);
    await topic.makeWritable();
    expect(await compacted()).toEqual(['1@0']);
  });
});

describe('the leader epochs of a read-only mirror', () => {
  function divergenceAt(topic: MirroredTopic, brokerId: number, at: number, lastFetchedEpoch: number) {
    const entry = { topicPartition: PARTITION, fetchOffset: offset(at), currentLeaderEpoch: -1, maxBytes: 1000 };
    const request = { maxWaitMs: 0, minBytes: 0, maxBytes: 1000, isolation: 'uncommitted' } as const;
    const entries = [{ ...entry, lastFetchedEpoch }];
    let found: unknown;
    topic
      .broker(brokerId)
      .server.replicas()
      .fetch({ ...request, entries, onResumed: undefined }, ([outcome]) => {
        found = outcome?.divergingEpoch ?? outcome?.error;
      });
    return found;
  }

  it('end at the log end for a consumer with a later epoch, also in a log without any', async () => {
    const topic = await MirroredTopic.on([1]);
    expect(topic.epochEnd(1, 10)).toMatchObject({ leaderEpoch: 10, endOffset: 0 });
    expect(topic.epochEnd(1, -1)).toMatchObject({ leaderEpoch: -1, endOffset: -1 });
    await topic.copy(sourceBatch(0, 2), sourceBatch(1, 4));
    await topic.elect(1);
    expect([2, 3, 4, 11].map((epoch) => topic.epochEnd(1, epoch))).toMatchObject([
      { leaderEpoch: 2, endOffset: 1 },
      { leaderEpoch: 2, endOffset: 1 },
      { leaderEpoch: 4, endOffset: 2 },
      { leaderEpoch: 4, endOffset: 2 },
    ]);
    expect(topic.latest(1)).toMatchObject({ offset: 2, leaderEpoch: 4 });
  });

  it('show a truncation to a mirror of this mirror, and none after a mere leader change', async () => {
    const topic = await MirroredTopic.on([1, 2]);
    await topic.copy(sourceBatch(0, 2), sourceBatch(1, 4));
    await topic.elect(2);
    expect(divergenceAt(topic, 2, 2, 4)).toBe('NONE');
    await topic.truncate(1);
    expect(divergenceAt(topic, 2, 2, 4)).toEqual({ epoch: 2, endOffset: 1 });
  });
});

describe('the followers of a read-only mirror', () => {
  /** Broker 1 has `tail` beyond the batch at offset 0, and is down while broker 2 leads and appends `next`. */
  async function afterLeaderChange(
    tail: readonly Buffer[],
    next: readonly Buffer[],
    { first = [sourceBatch(0, 1)], meanwhile = async (_topic: MirroredTopic) => {} } = {},
  ) {
    const topic = await MirroredTopic.on([1, 2]);
    await topic.copy(...first);
    topic.kill(2);
    topic.append(...tail);
    topic.kill(1);
    await topic.start(2);
    await topic.elect(2, [2]);
    await topic.copy(...next);
    await meanwhile(topic);
    await topic.start(1);
    await topic.settle();
    expect(topic.partition.isr).toHaveLength(2);
    return topic;
  }

  it.each([
    ['in the same epoch', [sourceBatch(1, 1)], [], ['0@1']],
    ['in a later epoch', [sourceBatch(1, 3)], [], ['0@1']],
    [
      'that the source has truncated',
      [sourceBatch(1, 3)],
      [sourceBatch(1, 1), sourceBatch(2, 4)],
      ['0@1', '1@1', '2@4'],
    ],
    ['that the source has truncated, before a gap', [sourceBatch(1, 1)], [sourceBatch(8, 4)], ['0@1', '8@4']],
    ['after a gap', [sourceBatch(6, 3)], [sourceBatch(4, 1)], ['0@1', '4@1']],
  ])('discard records %s that the new leader lacks', async (_name, tail, next, expected) => {
    expect((await afterLeaderChange(tail, next)).batchesOn(1)).toEqual(expected);
  });

  describe.each([
    ['another leader epoch', (topic: MirroredTopic) => topic.elect(2)],
    ['the failover', (topic: MirroredTopic) => topic.makeWritable()],
  ])('that have also missed %s', (_what, meanwhile) => {
    it.each([
      ['inside a gap before the next epoch', [sourceBatch(1, 1)], [sourceBatch(8, 4)], ['0@1', '8@4']],
      ['that fill the gap', [sourceBatch(1, 1, { records: 7 })], [sourceBatch(8, 4)], ['0@1', '8@4']],
      ['inside a gap of their epoch', [sourceBatch(1, 1)], [sourceBatch(8, 1)], ['0@1', '8@1']],
      ['of two lost epochs', [sourceBatch(1, 1), sourceBatch(2, 3)], [sourceBatch(8, 4)], ['0@1', '8@4']],
      ['in the gap before a segment', [sourceBatch(1, 1)], [sourceBatch(2 ** 33, 4)], ['0@1', `${2 ** 33}@4`]],
    ])('discard records %s', async (_name, tail, next, expected) => {
      expect((await afterLeaderChange(tail, next, { meanwhile })).batchesOn(1)).toEqual(expected);
    });

    it('retain the records that the leader has', async () => {
      const tail = [sourceBatch(4, 1)];
      const topic = await afterLeaderChange(tail, [...tail, sourceBatch(8, 4)], { meanwhile });
      expect(topic.batchesOn(1)).toEqual(['0@1', '4@1', '8@4']);
      expect(replicaOn(topic, 1).log.truncations).toBe(0);
    });
  });

  it('discard the committed records of a truncation that they have missed', async () => {
    const topic = await MirroredTopic.on([1, 2]);
    await topic.copy(sourceBatch(0, 1), sourceBatch(1, 1, { producer: 'transactional' }));
    topic.kill(2);
    await topic.elect(1, [1]);
    await topic.truncate(1);
    await topic.copy(sourceBatch(8, 2));
    await topic.elect(1);
    await topic.start(2);
    await topic.settle();
    expect(topic.batchesOn(2)).toEqual(['0@1', '8@2']);
    expect(replicaOn(topic, 2).readableEnd('committed')).toBe(9);
  });

  it('retain the records below the high watermark, because a flipped bit in an offset can look like a gap', async () => {
    const topic = await MirroredTopic.on([1, 2]);
    await topic.copy(sourceBatch(0, 1), sourceBatch(1, 1));
    topic.kill(2);
    topic.append(sourceBatch(2, 1), sourceBatch(3, 1));
    await topic.elect(1);
    const { leaderState, settings, highWatermark, log } = replicaOn(topic, 1);
    const { firstLocalEpoch, logEndOffset } = log;
    const logWithGap = { firstLocalEpoch, logEndOffset, gapStartBefore: async (_: Offset) => offset(1) };
    const leader = { leaderState, settings, highWatermark, log: logWithGap } as Partition;
    const tails = new MirroredTails();
    const position = { fetchOffset: offset(3), lastFetchedEpoch: 1, currentLeaderEpoch: 11 } as ReplicaFetchPartition;
    expect(tails.divergence(leader, 2, position)).toBe('pending');
    await topic.time.advance(1);
    expect(tails.divergence(leader, 2, position)).toEqual({ epoch: 1, endOffset: 2 });
  });

  it('discard all records if the new leader has none', async () => {
    expect((await afterLeaderChange([sourceBatch(0, 3)], [], { first: [] })).batchesOn(1)).toEqual([]);
  });

  it('keep no transaction open whose marker the source has compacted away between two leaders', async () => {
    const topic = await afterLeaderChange([sourceBatch(1, 1, { producer: 'transactional' })], [sourceBatch(3, 1)]);
    expect(replicaOn(topic, 1).readableEnd('committed')).toBe(4);
  });

  it('follow a truncation into an offset gap, and reopen the transaction whose marker it removes', async () => {
    const topic = await MirroredTopic.on([1, 2]);
    await topic.copy(sourceBatch(0, 1, { producer: 'transactional' }), sourceMarker(5, 1));
    await topic.truncate(3);
    await topic.settle();
    expect(topic.mirror).toMatchObject({ logEndOffset: 1, highWatermark: 1, lastStableOffset: 0 });
    expect(topic.latest(1)).toMatchObject({ error: 'NONE', offset: 1 });
    await topic.copy(sourceBatch(3, 2));
    // Only the leader of the truncation's epoch truncates.
    await topic.elect(2);
    await topic.settle();
    expect([topic.batchesOn(1), topic.batchesOn(2)]).toEqual(Array(2).fill(['0@1', '3@2']));
    expect(valuesOf(materializeBytes((await topic.fetched(2, 0, { isCommitted: true })).records))).toEqual([]);
  });
});

describe('the move of a mirror replica to another log directory', () => {
  it.each([500, 1_500, 2_500, 3_500, 4_500])('discards a record that is truncated after %d ms', async (delayMs) => {
    const padding = 1_000;
    const config = { 'replica.alter.log.dirs.io.max.bytes.per.second': '500' };
    const topic = await MirroredTopic.on([1], { directories: ['/data', '/b'], config });
    await topic.copy(sourceBatch(0, 1, { padding }));
    expect(topic.broker(1).server.context.logDirectories.alterReplicaLogDir(PARTITION, '/b')).toBe('NONE');
    await topic.time.advance(100);
    topic.append(sourceBatch(1, 1, { padding }));
    await topic.time.advance(delayMs);
    await topic.truncate(1);
    topic.append(sourceBatch(8, 2));
    await topic.time.advance(20_000);
    expect([replicaOn(topic, 1).directory.path, topic.batchesOn(1)]).toEqual(['/b', ['0@1', '8@2']]);
  });
});
