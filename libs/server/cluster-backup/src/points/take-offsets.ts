import { brokerBackupRpcs } from '@milena/cluster-protocol';
import { OFFSETS_TOPIC, storeGeneration, type MetadataImage } from '@milena/metadata';
import { exponentialBackoffMs, failure, groupBy, NO_NODE, success, type Result, type Uuid } from '@milena/model';
import { forEachConcurrently } from '@milena/platform';
import type { BackupContext } from '../backup-context';
import { backupParts, partWriter } from '../backup/backup-parts';
import { backupKey, listBackups } from '../format/backup-keys';
import { readBackupObject } from '../format/backup-object';
import { decodeOffsetEntry } from '../format/offset-entries';
import { storeFailure } from '../store-failure';

const BACK_UP_TIMEOUT_MS = { min: 5_000, max: 60_000 };
const CONCURRENT_READS = 8;

/** The failure of a point whose offsets may be older than it is. */
export const COORDINATOR_MOVED = failure('COORDINATOR_NOT_AVAILABLE', 'A group coordinator has moved.');

/** The group offsets of a recovery point. */
export interface TakenOffsets {
  /** Entries of `offsetEntries`, by topic id. */
  readonly byTopic: ReadonlyMap<Uuid, readonly Buffer[]>;
  /** The key of the newest upload of the schemas; empty if there is none. */
  readonly schemasKey: string;
}

/** Has the brokers upload the parts of `image` now, and downloads the group offsets, after `failures` failed points. */
export async function takeOffsets(
  context: BackupContext,
  image: MetadataImage,
  failures: number,
): Promise<Result<TakenOffsets>> {
  const { store, signal, config } = context;
  const parts = backupParts(image, config.server.string('schema.registry.topic'));
  const offsetsParts = parts.filter(isOffsetsPart);
  // A lost request must not cost many points, and a slow upload must succeed in the end.
  const initialMs = Math.max(BACK_UP_TIMEOUT_MS.min, config.server.number('remote.log.backup.interval.ms'));
  const timeoutMs = exponentialBackoffMs({ initialMs, maxMs: BACK_UP_TIMEOUT_MS.max }, failures);
  const uploaded = await backUpParts(context, image, timeoutMs);
  if (!uploaded.ok) return uploaded;
  const listing = await listBackups(store, signal);
  if (!listing.ok) return storeFailure(listing.error);
  const byTopic = new Map<Uuid, Buffer[]>();
  const add = (entry: Buffer): void => {
    const { topicId } = decodeOffsetEntry(entry);
    const ofTopic = byTopic.get(topicId) ?? [];
    ofTopic.push(entry);
    byTopic.set(topicId, ofTopic);
  };
  const read = await forEachConcurrently(offsetsParts, CONCURRENT_READS, async (part) => {
    const [newest] = listing.value.get(part) ?? [];
    if (newest?.generation !== storeGeneration(image))
      return failure('KAFKA_STORAGE_ERROR', `The part ${part} is not uploaded.`);
    const outcome = await readBackupObject(context, { store, key: backupKey(newest) }, add);
    return outcome.ok ? outcome : storeFailure(outcome.error);
  });
  const [schemas] = listing.value.get('schemas') ?? [];
  return read.ok ? success({ byTopic, schemasKey: schemas === undefined ? '' : backupKey(schemas) }) : read;
}

/** Whether each partition of `__consumer_offsets` has the same leader epoch in both images. */
export function haveSameCoordinators(before: MetadataImage, after: MetadataImage): boolean {
  const epochs = (image: MetadataImage): string => {
    const topic = image.topicByName(OFFSETS_TOPIC);
    return Array.from({ length: topic?.partitionCount ?? 0 }, (_, at) => topic?.partition(at)?.leaderEpoch).join();
  };
  return epochs(before) === epochs(after);
}

async function backUpParts(
  { config, peers }: BackupContext,
  image: MetadataImage,
  timeoutMs: number,
): Promise<Result<unknown>> {
  const schemasTopic = config.server.string('schema.registry.topic');
  const writers = groupBy(backupParts(image, schemasTopic), (part) => partWriter(image, part, schemasTopic).brokerId);
  const [offline] = writers.get(NO_NODE) ?? [];
  if (offline !== undefined)
    return failure('LEADER_NOT_AVAILABLE', `The partition of the part ${offline} has no leader.`);
  return forEachConcurrently([...writers], writers.size, async ([brokerId, parts]) => {
    const response = await peers.call(brokerId, brokerBackupRpcs.backUp, {}, { timeoutMs });
    if (!response.ok)
      return failure(response.error.code, `Failed to call broker ${brokerId}: ${response.error.message}`);
    const { status, retriable } = response.value;
    if (status.offsetsPartitionCount < parts.filter(isOffsetsPart).length) return COORDINATOR_MOVED;
    if (!retriable && status.suspendedReason === '') return response;
    return failure(
      'KAFKA_STORAGE_ERROR',
      `On broker ${brokerId}: ${status.suspendedReason || status.error || 'its partitions have changed.'}`,
    );
  });
}

function isOffsetsPart(part: string): boolean {
  return part.startsWith('offsets/');
}
