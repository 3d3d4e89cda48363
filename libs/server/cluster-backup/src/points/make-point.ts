import { storeGeneration, type MetadataImage } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import { hasDeletedRecords, pointName, type PartitionBackup } from '@milena/recovery-points';
import { effectiveConfig, type BackupContext } from '../backup-context';
import type { BackupMetrics } from '../backup/backup-metrics';
import { writeBackupObject } from '../format/backup-object';
import { metadataEntries } from '../format/metadata-entries';
import { POINTS_PREFIX } from '../format/point-keys';
import { pointEntries } from '../format/recovery-point';
import { collectRecords, protectedTopics } from './collect-records';
import type { PointCatalog } from './point-catalog';
import { COORDINATOR_MOVED, haveSameCoordinators, takeOffsets } from './take-offsets';

/** What a point needs of its coordinator. */
export interface PointOwner {
  readonly catalog: PointCatalog;
  readonly metrics: BackupMetrics;
  /** The number of attempts that have failed since the last point. */
  readonly failures: number;
  /** Whether this broker still coordinates the recovery points. */
  isCoordinator(): boolean;
  /** Resolves to this broker's image once it meets a condition; undefined after a timeout. */
  imageWith(isReached: (image: MetadataImage) => boolean): Promise<MetadataImage | undefined>;
  onWaiting(message: string): void;
}

const SUPERSEDED = failure('NOT_COORDINATOR', 'Another recovery point has begun.');

type Backups = ReadonlyMap<string, PartitionBackup>;

/** A round of uploads whose beginning is committed. */
interface BegunRound {
  readonly sequence: number;
  readonly round: number;
  /** It has every partition that existed before the round. */
  readonly image: MetadataImage;
}

/** The outcome of a round. */
interface Uploaded extends BegunRound {
  readonly partitions: Backups;
  readonly unprotectedCount: number;
}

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
  const uploaded = await uploadRecords(context, owner, before);
  if (!uploaded.ok) return uploaded;
  const { sequence, image, partitions, unprotectedCount } = uploaded.value;
  if (!(await ownership.checkAfterWait()) || !isCurrent(context, owner, uploaded.value))
    return failure('KAFKA_STORAGE_ERROR', ownership.lastError?.message ?? SUPERSEDED.error.message);
  const entries = pointEntries({
    metadataOffset: image.provenance.offset,
    schemasKey: offsets.value.schemasKey,
    metadata: metadataEntries(image, effectiveConfig(context, image), cipher !== undefined),
    offsets: [...offsets.value.byTopic.values()].flat(),
    partitions: partitions.values(),
  });
  const name = pointName({ generation: storeGeneration(before), sequence, timeMs });
  const written = await writeBackupObject(context, POINTS_PREFIX + name, entries);
  if (!written.ok) return written;
  owner.metrics.uploaded('point', written.value);
  const completed = await remoteLogs.updateStorage({ completedPoint: sequence, pointTimeMs: timeMs });
  if (!completed.ok) return completed;
  if (completed.value.recoveryPoints?.complete !== sequence) return SUPERSEDED;
  const applied = await owner.imageWith((each) => pointsOf(each).complete >= sequence);
  return applied === undefined ? SUPERSEDED : success(unprotectedCount);
}

/**
 * Records that are deleted during a round have been processed, perhaps after the round has passed the partitions with the
 * results, or into a new partition. A second round has those. A partition that loses further records in it stays as the
 * first round found it.
 */
async function uploadRecords(
  context: BackupContext,
  owner: PointOwner,
  before: MetadataImage,
): Promise<Result<Uploaded>> {
  const begun = await beginRound(context, owner, { beginsPoint: true });
  if (!begun.ok) return begun;
  const { sequence, image } = begun.value;
  if (storeGeneration(image) !== storeGeneration(before)) return SUPERSEDED;
  // A former coordinator responds with the offsets that it had.
  if (!haveSameCoordinators(before, image)) return COORDINATOR_MOVED;
  const previous = await owner.catalog.continuableBackups(image);
  if (!previous.ok) return previous;
  const first = await runRound(context, owner, begun.value, previous.value);
  if (!first.ok || !hasDeletedRecords(first.value.partitions.values(), before)) return first;
  const repeated = await beginRound(context, owner, { repeatedPoint: sequence });
  if (!repeated.ok) return repeated;
  if (repeated.value.sequence !== sequence) return SUPERSEDED;
  const second = await runRound(context, owner, repeated.value, first.value.partitions);
  if (!second.ok) return second;
  const partitions = new Map(second.value.partitions);
  for (const [key, later] of partitions) {
    const earlier = first.value.partitions.get(key);
    if (later.kind === 'tiered' && earlier?.kind === 'tiered' && later.state.startOffset > earlier.state.startOffset)
      partitions.set(key, earlier);
  }
  return success({ ...second.value, partitions });
}

async function beginRound(
  context: BackupContext,
  owner: PointOwner,
  change: { readonly beginsPoint: true } | { readonly repeatedPoint: number },
): Promise<Result<BegunRound>> {
  const committed = await context.remoteLogs.updateStorage(change);
  if (!committed.ok) return committed;
  const { begun: sequence = 0, round = 0 } = committed.value.recoveryPoints ?? {};
  const order = (image: MetadataImage): number => pointsOf(image).begun - sequence || pointsOf(image).round - round;
  const image = await owner.imageWith((each) => order(each) >= 0);
  return image !== undefined && order(image) === 0 ? success({ sequence, round, image }) : SUPERSEDED;
}

async function runRound(
  context: BackupContext,
  owner: PointOwner,
  begun: BegunRound,
  previous: Backups,
): Promise<Result<Uploaded>> {
  const { topics, unprotectedCount } = await protectedTopics(context, begun.image);
  const partitions = await collectRecords(context, {
    ...begun,
    topics,
    previous,
    isCurrent: () => isCurrent(context, owner, begun),
    onWaiting: (message) => owner.onWaiting(message),
  });
  return partitions.ok ? success({ ...begun, partitions: partitions.value, unprotectedCount }) : partitions;
}

function isCurrent(context: BackupContext, owner: PointOwner, { sequence, round }: BegunRound): boolean {
  const points = pointsOf(context.image());
  return owner.isCoordinator() && points.begun === sequence && points.round === round;
}

function pointsOf({ remoteStorage }: MetadataImage) {
  return remoteStorage?.recoveryPoints ?? { begun: 0, round: 0, complete: 0 };
}
