// Planted bugs in the broker: replication, coordinators and share partitions. README.md describes the format.
import type { PatchedBug } from '../apply-patches.ts';

export const BROKER_BUGS: PatchedBug[] = [
  {
    bug: 'a broker is fenced early without its consent',
    profile: 'fencing',
    patches: [{ file: 'fast-fencing.ts', find: '!this.hasConsented(broker)', replace: 'false' }],
  },
  {
    bug: 'a consenting broker acknowledges acks=1 before replication',
    profile: 'fencing',
    patches: [{ file: 'partition-leader.ts', find: 'replica.options.allowsFastFencing()', replace: 'false' }],
  },
  {
    bug: 'fast fencing ignores the min.insync.replicas of brokers',
    profile: 'fencing',
    patches: [{ file: 'fast-fencing.ts', find: 'Math.max(ofBrokers, history.minInsyncReplicas)', replace: '1' }],
  },
  {
    bug: 'a broker gets no metadata while the disk of its controller is stalled',
    profile: 'combined',
    writes: 'queued',
    patches: [{ file: 'broker-server.ts', after: 'readsAhead:', find: 'true', replace: 'false' }],
  },
  {
    bug: 'a former leader fails the records that its successor commits',
    profile: 'combined',
    writes: 'queued',
    patches: [{ file: 'handed-over-acks.ts', find: 'this.#task.isClosed', replace: 'true' }],
  },
  {
    bug: 'the scrubber ignores the leader epoch of a batch',
    profile: 'bit-rot',
    patches: [{ file: 'segment-reader.ts', find: '!hasExpectedEpoch(this.log, header)', replace: 'false' }],
  },
  {
    bug: 'a fetch from disk reads beyond the high watermark',
    profile: 'cluster',
    patches: [{ file: 'reads/read-batches.ts', find: 'nextOffset > upTo', replace: 'false' }],
  },
  {
    bug: 'a fetch from disk omits the aborted transactions',
    profile: 'cluster',
    patches: [{ file: 'reads/read-batches.ts', find: 'yield* abortedIn(log, read.from, found.value)', replace: '[]' }],
  },
  {
    bug: 'tombstones and markers are removed behind an absent replica',
    profile: 'cluster',
    patches: [
      { file: 'batch-filter.ts', find: 'at < this.options.minCleanOffset', replace: 'true' },
      { file: 'partition-follower.ts', find: 'this.#mustCopyAgain(leader)', replace: 'false' },
    ],
  },
  {
    bug: 'compaction ignores open transactions',
    profile: 'cluster',
    patches: [
      {
        file: 'choose-log.ts',
        after: 'firstUnstable:',
        find: 'firstUncleanableOffset',
        replace: 'partition.highWatermark',
      },
      { file: 'aborted-records.ts', find: 'producers.transactions.firstUndecided ?? upTo', replace: 'upTo' },
    ],
  },
  {
    bug: '5 follower acknowledges before its sync',
    profile: 'cluster',
    patches: [{ file: 'partition-follower.ts', find: 'this.replica.acknowledged.settled()', replace: 'undefined' }],
  },
  {
    bug: '6 a replica being added to the ISR is not waited for',
    profile: 'cluster',
    patches: [
      {
        file: 'leader-state.ts',
        find: 'if (this.maximalIsr.includes(follower.replicaId))',
        insert: 'return this.isr.includes(follower.replicaId);',
      },
    ],
  },
  {
    bug: '7 acknowledged before the high watermark passes',
    profile: 'cluster',
    spec: 'replication.spec.ts',
    patches: [
      { file: 'append-to-partitions.ts', after: 'RequiredAcks) { if (', find: 'acks === -1', replace: 'false' },
    ],
  },
  {
    bug: '7 commit acknowledged before the high watermark passes',
    profile: 'cluster',
    patches: [
      {
        file: 'active-coordinator.ts',
        after: 'void',
        find: 'written',
        replace: 'Promise.resolve({ ok: true, value: undefined } as const)',
      },
    ],
  },
  {
    bug: 'the high watermark is a record ahead of a follower',
    profile: 'cluster',
    patches: [
      {
        file: 'leader-state.ts',
        find: 'if (candidate <= this.#highWatermark)',
        insert: 'if (candidate < this.#localEndOffset) candidate = (candidate + 1) as Offset;',
      },
    ],
  },
  {
    bug: '8 leader epoch of a fetch unchecked',
    profile: 'cluster',
    patches: [{ file: 'partition.ts', find: 'currentLeaderEpoch !== NO_EPOCH', replace: 'false' }],
  },
  {
    bug: '9 log cut to the high watermark',
    profile: 'cluster',
    patches: [
      {
        file: 'replica-role.ts',
        after: 'isNewEpoch ?',
        find: 'follow',
        replace: `(deposed: ReplicaState) =>
          stepDown(deposed, (follower) => onDisk(follower, { kind: 'truncate', offset: facts.highWatermark }, follow))`,
      },
    ],
  },
  {
    bug: '10 a new leader takes its log for committed',
    profile: 'cluster',
    patches: [
      { file: 'leader-state.ts', after: 'this.#highWatermark =', find: 'highWatermark', replace: 'epochStartOffset' },
    ],
  },
  {
    bug: '11 a follower joins that lacks what is committed',
    profile: 'cluster',
    patches: [
      { file: 'leader-state.ts', find: 'logEndOffset < this.#highWatermark', replace: 'false' },
      { file: 'leader-state.ts', find: 'logEndOffset < this.epochStartOffset', replace: 'false' },
    ],
  },
  {
    bug: 'a follower joins before the start of the epoch',
    profile: 'cluster',
    patches: [{ file: 'leader-state.ts', find: 'logEndOffset < this.epochStartOffset', replace: 'false' }],
  },
  {
    bug: 'members that fell behind are not waited for',
    profile: 'cluster',
    patches: [{ file: 'leader-state.ts', find: 'this.maximalIsr.includes(follower.replicaId)', replace: 'false' }],
  },
  {
    bug: '15 min.insync.replicas ignored',
    profile: 'cluster',
    patches: [{ file: 'leader-state.ts', after: 'Math.min(', find: 'this.#minInsyncReplicas', replace: '1' }],
  },
  {
    bug: '19 transaction decided before the high watermark passes',
    profile: 'cluster',
    patches: [
      {
        file: 'replicated-coordinator.ts',
        after: 'takeCommitted(',
        find: 'this.partition.highWatermark',
        replace: `this.partition.topicPartition.topic === '__transaction_state'
          ? this.partition.log.logEndOffset
          : this.partition.highWatermark`,
      },
    ],
  },
  {
    bug: 'share group: no redelivery at the record lock limit',
    profile: 'cluster',
    patches: [{ file: 'share-partition.ts', find: 'this.nextOffset < this.#runs.endOffset', replace: 'false' }],
  },
  {
    // A poison record is redelivered together with its neighbours until all of them are archived.
    bug: 'share group: redelivery is not throttled',
    profile: 'cluster',
    patches: [{ file: 'led-share-partition.ts', find: 'const acquired =', insert: 'limits.deliveriesMax = Infinity;' }],
  },
  {
    bug: 'share group: record locks expire early',
    profile: 'cluster',
    patches: [
      { file: 'led-share-partition.ts', after: 'untilMs = this.#nowMs() +', find: 'lockMs', replace: 'lockMs / 10' },
    ],
  },
  {
    // A new coordinator uses its standby image without loading the rest of the log.
    bug: 'a new coordinator lacks the end of the log',
    profile: 'cluster',
    patches: [{ file: 'coordinator-partition.ts', after: 'readUpTo(', find: 'loading.upTo', replace: '0 as Offset' }],
  },
  {
    bug: '21 open transactions read as if committed',
    profile: 'cluster',
    patches: [
      {
        file: 'broker-replicas.ts',
        find: '{ ...request, maxBytes }',
        replace: "{ ...request, maxBytes, isolation: 'uncommitted' }",
      },
    ],
  },
  {
    // Every replica reports the same log end, so unclean recovery elects the first one.
    bug: 'the first replica leads after an outage, not the longest log',
    profile: 'cluster',
    patches: [
      {
        file: 'replica-manager/src/replica-logs.ts',
        find: 'logOf(lookup.partition)',
        replace: '{ ...logOf(lookup.partition), lastEpoch: 0, logEndOffset: offset(1) } satisfies Plain<ReplicaLog>',
      },
    ],
  },
];
