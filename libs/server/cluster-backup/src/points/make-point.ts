import { storeGeneration, type MetadataImage } from '@milena/metadata';
import { failure, groupBy, success, type Result, type Uuid } from '@milena/model';
import { overtakenPartitions, pointName, type PartitionBackup } from '@milena/recovery-points';
import { effectiveConfig, type BackupContext } from '../backup-context';
import type { BackupMetrics } from '../backup/backup-metrics';
import { writeBackupObject } from '../format/backup-object';
import { metadataEntries } from '../format/metadata-entries';
import { decodeOffsetEntry } from '../format/offset-entries';
import { POINTS_PREFIX } from '../format/point-keys';
import { pointEntries } from '../format/recovery-point';
import { collectRecords, protectedTopics } from './collect-records';
import type { PointCatalog } from './point-catalog';
import { takeOffsets, type TakenOffsets } from './take-offsets';

/** What a point needs of its coordinator. */
export interface PointOwner {
  readonly catalog: PointCatalog;
  readonly metrics: BackupMetrics;
  /** The number of attempts that have failed since the last point. */
  readonly failures: number;
  /** Whether this broker still coordinates the recovery points. */
  isCoordinator(): boolean;
  /** Resolves to an image in which `sequence` is the last point in this state; undefined after a timeout or a later one. */
  imageWith(state: 'begun' | 'complete', sequence: number): Promise<MetadataImage | undefined>;
  onWaiting(message: string): void;
}

const SUPERSEDED = failure('NOT_COORDINATOR', 'Another recovery point has begun.');

/**
 * Makes one recovery point, and returns the number of unprotected topics. The order is what makes it consistent: first
 * the offsets, then a commit that makes every participant's metadata newer than they are, and then the records.
 */
export async function makePoint(context: BackupContext, owner: PointOwner): Promise<Result<number>> {
  const { platform, remoteLogs, ownership, cipher } = context;
  const timeMs = Math.floor(platform.clock.wallMs());
  const before = context.image();
  const offsets = await takeOffsets(context, before, owner.failures);
  if (!offsets.ok) return offsets;
  const begun = await remoteLogs.updateStorage({ beginsPoint: true });
  if (!begun.ok) return begun;
  const sequence = begun.value.recoveryPoints?.begun ?? 0;
  const image = await owner.imageWith('begun', sequence);
  const generation = storeGeneration(before);
  if (image === undefined || storeGeneration(image) !== generation) return SUPERSEDED;
  const { topics, unprotectedCount } = await protectedTopics(context, image);
  const previous = await owner.catalog.continuableBackups(image);
  if (!previous.ok) return previous;
  const isCurrent = (): boolean =>
    owner.isCoordinator() && context.image().remoteStorage?.recoveryPoints?.begun === sequence;
  const round = { sequence, topics, isCurrent, onWaiting: (message: string) => owner.onWaiting(message) };
  const collect = (number: number, earlier: ReadonlyMap<string, PartitionBackup>) =>
    collectRecords(context, { ...round, round: number, previous: earlier });
  const partitions = await collectTwiceIfOvertaken(collect, {
    previous: previous.value,
    before,
    offsets: offsets.value,
  });
  if (!partitions.ok) return partitions;
  if (!(await ownership.checkAfterWait()) || !isCurrent())
    return failure('KAFKA_STORAGE_ERROR', ownership.lastError?.message ?? SUPERSEDED.error.message);
  const entries = pointEntries({
    metadataOffset: image.provenance.offset,
    schemasKey: offsets.value.schemasKey,
    metadata: metadataEntries(image, effectiveConfig(context, image), cipher !== undefined),
    offsets: [...offsets.value.byTopic.values()].flat(),
    partitions: partitions.value.values(),
  });
  const written = await writeBackupObject(
    context,
    POINTS_PREFIX + pointName({ generation, sequence, timeMs }),
    entries,
  );
  if (!written.ok) return written;
  owner.metrics.uploaded('point', written.value);
  const completed = await remoteLogs.updateStorage({ completedPoint: sequence, pointTimeMs: timeMs });
  if (!completed.ok) return completed;
  const isComplete = completed.value.recoveryPoints?.complete === sequence;
  return isComplete && (await owner.imageWith('complete', sequence)) !== undefined
    ? success(unprotectedCount)
    : SUPERSEDED;
}

type Backups = ReadonlyMap<string, PartitionBackup>;

/**
 * Records that are deleted during a round have been processed, perhaps after the round has passed the partitions with the
 * results. A second round has those. A partition that loses further records in it stays as the first round found it.
 */
async function collectTwiceIfOvertaken(
  collect: (round: number, previous: Backups) => Promise<Result<Map<string, PartitionBackup>>>,
  {
    previous,
    before,
    offsets,
  }: { readonly previous: Backups; readonly before: MetadataImage; readonly offsets: TakenOffsets },
): Promise<Result<Backups>> {
  const first = await collect(1, previous);
  if (!first.ok) return first;
  const decoded = new Map<Uuid, ReadonlyMap<number, readonly { readonly offset: number }[]>>();
  const offsetsOf = ({ topicId, partition }: PartitionBackup): readonly number[] => {
    const committed = () =>
      (offsets.byTopic.get(topicId) ?? []).flatMap((entry) => decodeOffsetEntry(entry).partitions);
    const ofTopic = decoded.get(topicId) ?? groupBy(committed(), ({ index }) => index);
    decoded.set(topicId, ofTopic);
    return ofTopic.get(partition)?.map(({ offset }) => offset) ?? [];
  };
  if (overtakenPartitions(first.value.values(), before, offsetsOf).size === 0) return first;
  const second = await collect(2, first.value);
  if (!second.ok) return second;
  for (const [key, later] of second.value) {
    const earlier = first.value.get(key);
    if (later.kind === 'tiered' && earlier?.kind === 'tiered' && later.state.startOffset > earlier.state.startOffset)
      second.value.set(key, earlier);
  }
  return second;
}
