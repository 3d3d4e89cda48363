// The files of a log directory and of the metadata log, and the entries of RocksDB.
import { offset } from '@milena/model';
import { noMeter, silentLogger } from '@milena/platform';
import { createMemoryStateStores, createSeededRandom, createVirtualTime } from '@milena/platform/testing';
import {
  CLEAN_SHUTDOWN_FILE,
  writeCleanShutdown,
} from '../../../libs/engine/log-store/src/checkpoints/clean-shutdown-file.ts';
import { DirectoryCheckpoints } from '../../../libs/engine/log-store/src/checkpoints/directory-checkpoints.ts';
import { EpochMarker } from '../../../libs/engine/log-store/src/checkpoints/epoch-marker.ts';
import { markFailedSync } from '../../../libs/engine/log-store/src/checkpoints/failed-sync.ts';
import { formatLeaderEpochCheckpoint } from '../../../libs/engine/log-store/src/checkpoints/leader-epoch-checkpoint.ts';
import { MissingRecords } from '../../../libs/engine/log-store/src/checkpoints/missing-records.ts';
import { NumberMarker } from '../../../libs/engine/log-store/src/checkpoints/number-marker.ts';
import { OffsetMarker } from '../../../libs/engine/log-store/src/checkpoints/offset-marker.ts';
import { PartitionMetadata } from '../../../libs/engine/log-store/src/checkpoints/partition-metadata.ts';
import { encodeProducerSnapshot } from '../../../libs/engine/log-store/src/checkpoints/producer-snapshot.ts';
import { SegmentGaps } from '../../../libs/engine/log-store/src/segments/segment-gaps.ts';
import { markSegment } from '../../../libs/engine/log-store/src/checkpoints/segment-markers.ts';
import { StaleStateMarker } from '../../../libs/engine/log-store/src/checkpoints/stale-state-marker.ts';
import { UnsyncedMarker } from '../../../libs/engine/log-store/src/checkpoints/unsynced-marker.ts';
import { OffsetIndex } from '../../../libs/engine/log-store/src/segments/offset-index.ts';
import { createPlaceholder } from '../../../libs/engine/log-store/src/segments/placeholder.ts';
import { TimeIndex } from '../../../libs/engine/log-store/src/segments/time-index.ts';
import { TransactionIndex } from '../../../libs/engine/log-store/src/segments/transaction-index.ts';
import { encodeControlBatch } from '../../../libs/format/record-batch/src/control-records/control-record.ts';
import { encodeTransactionMarker } from '../../../libs/format/record-batch/src/control-records/transaction-marker.ts';
import { encodeBatch } from '../../../libs/format/record-batch/src/encode-batch.ts';
import { CoordinatorStore } from '../../../libs/server/coordinator-runtime/src/coordinator-store.ts';
import { emptyManifest, manifestAfter } from '../../../libs/server/coordinator-runtime/src/store-manifest.ts';
import { encodePage } from '../../../libs/server/coordinator-runtime/src/store-page.ts';
import { writeScanCheckpoint } from '../../../libs/server/log-scrubber/src/scan-checkpoint.ts';
import { CommittedMark } from '../../../libs/server/raft-driver/src/log/committed-mark.ts';
import { writeLogId } from '../../../libs/server/raft-driver/src/log/log-id.ts';
import { beginPendingRepair } from '../../../libs/server/raft-driver/src/log/pending-repair.ts';
import { writeBootstrapCheckpoint } from '../../../libs/server/raft-driver/src/storage/bootstrap-checkpoint.ts';
import { encodeMetaProperties } from '../../../libs/server/raft-driver/src/storage/meta-properties.ts';
import { writeQuorumState } from '../../../libs/server/raft-driver/src/storage/quorum-state-file.ts';
import { LeaderEpochCache } from '@milena/replication';
import { ABORTED, filesOf, ID, OTHER_ID, PRODUCER, TIME, type Samples } from './sample.ts';

const BASE = offset(10);
const BATCH = { baseOffset: BASE, partitionLeaderEpoch: 3, timestamp: TIME };
const EPOCHS = [{ epoch: 3, startOffset: BASE }];
const ENDPOINT = { name: 'CONTROLLER', host: 'c1', port: 9093 };
const VOTERS = [{ voterId: 1, directoryId: ID, endpoints: [ENDPOINT], kraftVersionMin: 0, kraftVersionMax: 1 }];
const KEY = Buffer.from('key');
const VALUE = Buffer.from('value');

function taskPlatform() {
  const { clock, timers } = createVirtualTime();
  return { clock, timers, random: createSeededRandom(1), meter: noMeter, logger: silentLogger };
}

/** The text of a marker is for the operator, so only its name is a format. */
const namesIn = (files: string): string => files.replaceAll(/=\w*/g, '');

function batchSamples(): Samples {
  const records = [{ key: KEY, value: VALUE, headers: [{ key: 'h', value: VALUE }] }, { value: null }];
  return {
    'batch of records': encodeBatch({ ...BATCH, ...PRODUCER, baseSequence: 4, isTransactional: true, records }),
    'batch with a transaction marker': (['commit', 'abort'] as const).map((outcome) =>
      encodeTransactionMarker({ ...PRODUCER, outcome, coordinatorEpoch: 5, timestamp: TIME }),
    ),
    'batch of the quorum': encodeControlBatch({
      ...BATCH,
      records: [
        { type: 'leader-change', leaderId: 1, voterIds: [1, 2, 3], grantingVoterIds: [1, 3] },
        { type: 'snapshot-header', lastContainedLogTimestamp: TIME },
        { type: 'kraft-version', kraftVersion: 1 },
        { type: 'voters', voters: VOTERS },
        { type: 'quorum-recovery', epoch: 9, sourceEnd: { offset: BASE, epoch: 3 } },
        { type: 'snapshot-footer' },
      ],
    }),
  };
}

async function partitionSamples(): Promise<Samples> {
  const batches = [12, 14].map((last) => ({
    lastSequence: last - 9,
    lastOffset: offset(last),
    offsetDelta: 1,
    timestamp: TIME,
  }));
  const producer = { producerId: PRODUCER.producerId, epoch: 2, lastTimestamp: TIME, coordinatorEpoch: 5 };
  return {
    'file .snapshot': encodeProducerSnapshot([{ ...producer, batches, currentTxnFirstOffset: offset(11) }]),
    'file leader-epoch-checkpoint': formatLeaderEpochCheckpoint(EPOCHS),
    'file partition.metadata': await filesOf(({ disk, dir }) => PartitionMetadata.read(disk, dir, true).assign(ID)),
    'file stale-producer-state': await filesOf(({ disk, dir }) => new StaleStateMarker(disk, dir).lowerTo(BASE)),
    'files of a lost segment': await filesOf((place) => createPlaceholder(place, BASE, TIME)),
    'files of indexes': await filesOf(({ disk, dir }) => {
      const offsets = new OffsetIndex(disk, `${dir}/index`, BASE);
      const times = new TimeIndex(disk, `${dir}/timeindex`, BASE);
      const transactions = new TransactionIndex(disk, (kind) => `${dir}/${kind}`, BASE);
      offsets.append(offset(14), 4096);
      times.append({ timestamp: TIME, offset: offset(14) });
      transactions.append(ABORTED);
      transactions.seal();
      for (const { file } of [offsets, times, transactions]) file.close();
    }),
    'files that mark a partition': await filesOf(async (place) => {
      const checkpointed = { ...place, isCheckpointed: true };
      for (const kind of ['tiered', 'mirrored'] as const) new NumberMarker(place, kind, []).set(BASE);
      for (const kind of ['purged', 'gaps'] as const) new OffsetMarker(place, kind, []).raiseTo(BASE);
      new EpochMarker(place, []).update(new LeaderEpochCache(EPOCHS));
      new SegmentGaps(place, []).add({ from: BASE, to: offset(20) });
      new UnsyncedMarker(checkpointed, []).lowerTo(BASE);
      markSegment(checkpointed, BASE);
      markFailedSync(place.disk, place.dir);
      await new MissingRecords(place.disk, place.dir).markMissing();
      await beginPendingRepair(place.disk, place.dir);
    }).then(namesIn),
  };
}

async function directorySamples(): Promise<Samples> {
  const vote = { leaderId: 1, leaderEpoch: 3, votedId: 2, votedDirectoryId: ID };
  const entries = [{ topicPartition: { topic: 'orders', partition: 1 }, offset: BASE }];
  return {
    'file meta.properties': encodeMetaProperties({ clusterId: OTHER_ID, nodeId: 1, directoryId: ID }),
    'file of a clean shutdown': await filesOf(({ disk, dir }) =>
      writeCleanShutdown(disk, `${dir}/${CLEAN_SHUTDOWN_FILE}`, 6),
    ),
    'files of offset checkpoints': await filesOf(async ({ disk, dir }) => {
      for (const kind of ['recovery-point', 'log-start', 'replication', 'cleaner'] as const)
        await new DirectoryCheckpoints(disk, dir, silentLogger).write(kind, () => entries);
    }),
    'file of the scrubber': await filesOf(({ disk, dir }) =>
      writeScanCheckpoint(
        { disk, logger: silentLogger, path: dir },
        { beganMs: TIME, last: { partition: 'orders-1', baseOffset: BASE } },
      ),
    ),
    'file of a static quorum': await filesOf(({ disk, dir }) =>
      writeQuorumState(disk, dir, vote, { dataVersion: 0, voterIds: [1, 2] }),
    ),
    'file of a dynamic quorum': await filesOf(({ disk, dir }) => writeQuorumState(disk, dir, vote, { dataVersion: 1 })),
    'file of the bootstrap checkpoint': await filesOf(({ disk, dir }) =>
      writeBootstrapCheckpoint(disk, dir, { kraftVersion: 1, voters: VOTERS, records: [VALUE] }, TIME),
    ),
    'file log-id': await filesOf(({ disk, dir }) => writeLogId(disk, dir, TIME)),
    'file committed-mark': await filesOf(async (place) => {
      const mark = await CommittedMark.open({ ...place, ...taskPlatform(), syncLog: undefined, onFatal() {} });
      mark.note(BASE);
      await mark.close();
    }).then((files) => files.replaceAll(/(?:00){16,}/g, (zeros) => `(${zeros.length / 2} zeros)`)),
  };
}

async function stateStoreSamples(): Promise<Samples> {
  const options = { ...taskPlatform(), stateStores: createMemoryStateStores(), dir: '/state' };
  const store = new CoordinatorStore(options);
  const change = {
    removed: [],
    added: [
      encodePage(4, [
        { key: KEY, value: VALUE },
        { key: KEY, value: null },
      ]),
    ],
  };
  const position = { nextOffset: BASE, epoch: 3, firstDirtyPage: 2, cleanWeight: 6 };
  await store.write(1, change, { ...manifestAfter(emptyManifest(ID), change), ...position, weight: 8 });
  await store.close();
  const entries = await (await options.stateStores.open(options.dir)).range({ gte: Buffer.of(0), lt: Buffer.of(0xff) });
  return { 'RocksDB entries of a coordinator': entries.flatMap(({ key, value }) => [key, value]) };
}

export async function fileSamples(): Promise<Samples> {
  return {
    ...batchSamples(),
    ...(await partitionSamples()),
    ...(await directorySamples()),
    ...(await stateStoreSamples()),
  };
}
