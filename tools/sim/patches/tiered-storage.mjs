// Planted bugs in tiered storage. README.md describes the format.

/** @type {(bug: string, ...patches: import('../apply-patches.mjs').PatchedBug['patches']) => import('../apply-patches.mjs').PatchedBug} */
const tiering = (bug, ...patches) => ({ bug: `tiering: ${bug}`, profile: 'tiered-storage', patches });

export const TIERED_STORAGE_BUGS = [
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
      find: "this.replica.readableEnd('committed')",
      replace: "this.replica.readableEnd('uncommitted')",
    },
  ),
  tiering('KAFKA-17801 an index lacks the aborts whose marker comes later', {
    file: 'upload-source.ts',
    find: 'await findAborted(log, from, endOffset)',
    replace: '(await findAborted(log, from, endOffset)).filter(({ lastOffset }) => lastOffset < endOffset)',
  }),
  tiering('KAFKA-20732 size retention counts uploaded local segments twice', {
    file: 'remote-log-leader.ts',
    after: 'localOnlyBytes:',
    find: 'tiering.backlog.bytes',
    replace: 'log.sizeInBytes',
  }),
  tiering('the objects of an upload in flight are garbage', {
    file: 'classify-object.ts',
    find: 'version <= basis.version',
    replace: 'version <= basis.version + 1',
  }),
  tiering('KAFKA-17428 the objects of failed uploads stay', {
    file: 'find-garbage.ts',
    find: "kind === 'garbage'",
    replace: 'false',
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
    file: 'replica-manager/src/tiering/partition-tiering.ts',
    find: 'this.agreesWithRemoteLog && producersWithLostMarker(this.replica.log, remoteLog).length === 0',
    replace: 'producersWithLostMarker(this.replica.log, remoteLog).length === 0',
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
];
