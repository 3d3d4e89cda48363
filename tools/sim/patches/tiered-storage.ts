// Planted bugs in tiered storage. README.md describes the format.
import type { PatchedBug } from '../apply-patches.ts';

const tiering: (bug: string, ...patches: PatchedBug['patches']) => PatchedBug = (bug, ...patches) => ({
  bug: `tiering: ${bug}`,
  profile: 'tiered-storage',
  patches,
});

const mistake: typeof tiering = (bug, ...patches) => ({
  bug: `tiering operator: ${bug}`,
  profile: 'tiering-operator',
  patches,
});

export const TIERED_STORAGE_BUGS: PatchedBug[] = [
  tiering('an uploaded segment is not read back', {
    file: 'write-segment.ts',
    find: 'verified < chunks.length',
    replace: 'false',
  }),
  tiering('the checksum of a download is ignored', {
    file: 'read-objects.ts',
    find: 'crc32c(bytes) !== crc',
    replace: 'false',
  }),
  tiering(
    'local retention does not wait for the upload',
    {
      file: 'delete-uploaded-segments.ts',
      after: 'const highWatermark =',
      find: 'uploadedEnd()',
      replace: 'logEndOffset',
    },
    {
      file: 'delete-uploaded-segments.ts',
      find: 'first.baseOffset <= uploadedEnd()',
      replace: 'true',
    },
  ),
  tiering(
    'segments are uploaded beyond the last stable offset',
    {
      file: 'replica-manager/src/tiering/partition-tiering.ts',
      find: "endOffset > this.replica.readableEnd('committed')",
      replace: 'false',
    },
    {
      file: 'replica-manager/src/tiering/partition-tiering.ts',
      after: 'uploadSource(this.uploadOffset,',
      find: "replica.readableEnd('committed')",
      replace: "replica.readableEnd('uncommitted')",
    },
  ),
  tiering('KAFKA-17801 an index lacks the aborts whose marker comes later', {
    file: 'upload-source.ts',
    find: 'await awaitSteps(readStable(log, () => findAborted(log, from, endOffset)))',
    replace:
      '(await awaitSteps(readStable(log, () => findAborted(log, from, endOffset)))).filter(({ lastOffset }) => lastOffset < endOffset)',
  }),
  tiering('KAFKA-20732 size retention counts uploaded local segments twice', {
    file: 'remote-log-leader.ts',
    after: 'localOnlyBytes:',
    find: 'tiering.backlog.bytes',
    replace: 'log.sizeInBytes',
  }),
  tiering('the objects of an upload in flight are garbage', {
    file: 'classify-object.ts',
    find: 'version > basis.version',
    replace: 'version > basis.version + 1',
  }),
  tiering('KAFKA-17428 the objects of failed uploads stay', {
    file: 'find-garbage.ts',
    find: "ofKind('abandoned')",
    replace: "ofKind('abandoned').slice(0, 0)",
  }),
  tiering('KAFKA-15130 the objects of a deleted topic stay', {
    file: 'garbage/deleted-topics.ts',
    find: 'await this.#deleteAll(topicId)',
    replace: '0',
  }),
  tiering('the controller accepts the commit of a deposed leader', {
    file: 'commit-remote-logs.ts',
    find: 'partition.leader !== brokerId || partition.leaderEpoch !== commit.leaderEpoch',
    replace: 'false',
  }),
  tiering('an empty leader ignores the remote log', {
    file: 'replica-role.ts',
    find: 'remoteLog.isContinued && !remoteLog.hasLostMarkers',
    replace: '!remoteLog.hasLostMarkers',
  }),
  tiering('KAFKA-15241 a log that reaches the remote end agrees with the remote log', {
    file: 'log-tiering.ts',
    find: 'epochs.epochAt(last) === lastEpoch',
    replace: 'true',
  }),
  tiering('a restarted log has no producer state', {
    file: 'restart-log.ts',
    after: 'log.producers.restore(',
    find: 'producers',
    replace: 'producers.filter(({ currentTxnFirstOffset }) => currentTxnFirstOffset >= 0)',
  }),
  tiering('a lost marker is always a commit', {
    file: 'lost-markers.ts',
    find: 'aborted.has(producerId)',
    replace: 'false',
  }),
  tiering('a restore takes the oldest manifest', {
    file: 'find-remote-log.ts',
    find: '[...listing.keys()].flatMap((key) => parseObjectKey(key) ?? [])',
    replace: '[...listing.keys()].reverse().flatMap((key) => parseObjectKey(key) ?? [])',
  }),
  mistake(
    'a copy of the cluster uses the store as its own',
    { file: 'compare-heartbeats.ts', find: 'stored.some(isRival)', replace: 'false' },
    { file: 'compare-heartbeats.ts', find: 'stored.includes(previousHeartbeat)', replace: 'true' },
    { file: 'store-history.ts', find: 'lists && this.#laterUpload === undefined', replace: 'false' },
  ),
  mistake('a copy does not wait for the next heartbeat of its original', {
    file: 'store-history.ts',
    after: "state.heartbeat === '' ||",
    find: 'watch.isSilent',
    replace: 'true',
  }),
  {
    // No profile: it needs a marked segment beside an unmarked one, and none of the first 999 seeds catches it.
    bug: 'tiering operator: a copy deletes the last upload of its original as a failed attempt',
    spec: 'store-history.spec.ts',
    patches: [
      {
        file: 'store-history.ts',
        find: 'marked.has(index.name)',
        replace: 'marked.size > 0',
      },
    ],
  },
  mistake('turning tiering off drops records that only some replicas have', {
    file: 'remote-log-leader.ts',
    find: 'highest <= start',
    replace: 'highest < Infinity',
  }),
  mistake('a replica move after tiering was turned off drops records', {
    file: 'local-starts.ts',
    find: '[earlier?.lowest, ...reports.values()]',
    replace: '[...reports.values()]',
  }),
  mistake('brokers do not prove that they see the same store', {
    file: 'store-history.ts',
    find: 'missing.length === 0',
    replace: 'true',
  }),
  mistake('a proof from before the start of a broker counts', {
    file: 'broker-proofs.ts',
    find: 'epoch >= epochMin',
    replace: 'epoch >= 0',
  }),
  mistake('a broker with another store writes once the others have stopped', {
    file: 'broker-proofs.ts',
    find: 'this.#awaited?.has(id) === true',
    replace: 'false',
  }),
  mistake("a restored topic gets the new cluster's default retention", {
    file: 'plan-topics.ts',
    find: 'own.get(key) !== text',
    replace: 'text.length < 0',
  }),
  mistake(
    'a take-over deletes the segments of a lost manifest',
    {
      file: 'find-remote-log.ts',
      find: "kind === 'index' && version > (chosen?.origin.version ?? 0)",
      replace: "kind === 'index' && version < 0",
    },
    {
      file: 'find-garbage.ts',
      find: "foreign.filter(({ kind }) => kind === 'log')",
      replace: 'foreign.slice(0, 0)',
    },
  ),
];
