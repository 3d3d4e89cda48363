import { OFFSETS_TOPIC, remoteStorageBroker, type MetadataImage } from '@milena/metadata';
import { failure, NO_EPOCH, NO_NODE, success, type Result } from '@milena/model';
import type { BackupContext } from '../backup-context';
import { findOffset } from '../find-offset';
import type { BackupPart } from '../format/backup-keys';
import { metadataEntries } from '../format/metadata-entries';
import { offsetEntries } from '../format/offset-entries';
import { SchemasPartition } from '../schemas-partition';

/** Returns the parts that a cluster's backup has. */
export function backupParts(image: MetadataImage, schemasTopic: string): readonly BackupPart[] {
  const length = image.topicByName(OFFSETS_TOPIC)?.partitionCount ?? 0;
  const offsets = Array.from({ length }, (_, index) => `offsets/${index}` as const);
  return image.topicByName(schemasTopic) === undefined ? ['metadata', ...offsets] : ['metadata', 'schemas', ...offsets];
}

/** Returns the broker that uploads a part, or NO_NODE, and the leader epoch of the part's partition. */
export function partWriter(
  image: MetadataImage,
  part: BackupPart,
  schemasTopic: string,
): { readonly brokerId: number; readonly leaderEpoch: number } {
  if (part === 'metadata') return { brokerId: remoteStorageBroker(image) ?? NO_NODE, leaderEpoch: NO_EPOCH };
  const partition =
    part === 'schemas'
      ? image.topicByName(schemasTopic)?.partition(0)
      : image.topicByName(OFFSETS_TOPIC)?.partition(offsetsPartitionOf(part));
  return { brokerId: partition?.leader ?? NO_NODE, leaderEpoch: partition?.leaderEpoch ?? NO_EPOCH };
}

function offsetsPartitionOf(part: `offsets/${number}`): number {
  return Number(part.slice('offsets/'.length));
}

/** The content of a part at one moment. */
export interface PartContent {
  /** The `BackupVersion.position`. Within a leader epoch, it changes when the content of a partition does. */
  readonly position: number;
  entries(): Promise<Result<Iterable<Uint8Array>>>;
}

/** Returns the current content of a part that this broker writes. Fails while its partition is loading. */
export async function partContent(
  context: BackupContext,
  image: MetadataImage,
  part: BackupPart,
): Promise<Result<PartContent>> {
  if (part === 'metadata') {
    const isEncrypted = context.cipher !== undefined;
    return success({ position: 0, entries: () => Promise.resolve(success(metadataEntries(image, isEncrypted))) });
  }
  if (part === 'schemas') {
    const partition = new SchemasPartition(context);
    const end = await partition.endOffset();
    return end.ok ? success({ position: end.value, entries: () => partition.read(end.value) }) : end;
  }
  const index = offsetsPartitionOf(part);
  const end = await findOffset(context, { topic: OFFSETS_TOPIC, partition: index }, 'latest');
  if (!end.ok) return end;
  const committed = context.groups.committedGroups(index);
  if (committed === undefined)
    return failure('COORDINATOR_LOAD_IN_PROGRESS', `The groups of ${OFFSETS_TOPIC}-${index} are not loaded yet.`);
  // The newest image, because a group may have committed offsets for a topic that `image` does not have yet.
  const entries = offsetEntries(committed.groups, context.image());
  return success({
    position: Math.max(end.value, committed.position),
    entries: () => Promise.resolve(success(entries)),
  });
}
