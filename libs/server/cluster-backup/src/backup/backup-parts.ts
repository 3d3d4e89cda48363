import { OFFSETS_TOPIC, remoteStorageBroker, type MetadataImage } from '@milena/metadata';
import { failure, NO_NODE, success, type Result, type TopicPartition } from '@milena/model';
import { effectiveConfig, type BackupContext } from '../backup-context';
import { findOffset } from '../find-offset';
import type { BackupPart, BackupVersion } from '../format/backup-keys';
import { metadataEntries } from '../format/metadata-entries';
import { offsetEntries } from '../format/offset-entries';
import { SchemasPartition } from '../schemas-partition';

/** Returns the parts that a cluster's backup has. */
export function backupParts(image: MetadataImage, schemasTopic: string): readonly BackupPart[] {
  const length = image.topicByName(OFFSETS_TOPIC)?.partitionCount ?? 0;
  const offsets = Array.from({ length }, (_, index) => `offsets/${index}` as const);
  return image.topicByName(schemasTopic) === undefined ? ['metadata', ...offsets] : ['metadata', 'schemas', ...offsets];
}

/** Returns the broker that uploads a part, or NO_NODE, and the current origin of the part's partition. */
export function partWriter(
  image: MetadataImage,
  part: BackupPart,
  schemasTopic: string,
): { readonly brokerId: number; readonly origin: BackupVersion['origin'] } {
  if (part === 'metadata') return { brokerId: remoteStorageBroker(image) ?? NO_NODE, origin: undefined };
  const { topic: name, partition } = partitionOf(part, schemasTopic);
  const topic = image.topicByName(name);
  const state = topic?.partition(partition);
  return {
    brokerId: state?.leader ?? NO_NODE,
    origin: topic && state && { topicId: topic.id, leaderEpoch: state.leaderEpoch },
  };
}

/** Returns the partition whose records a part has. */
export function partitionOf(part: Exclude<BackupPart, 'metadata'>, schemasTopic: string): TopicPartition {
  return part === 'schemas'
    ? { topic: schemasTopic, partition: 0 }
    : { topic: OFFSETS_TOPIC, partition: offsetsPartitionOf(part) };
}

function offsetsPartitionOf(part: `offsets/${number}`): number {
  return Number(part.slice('offsets/'.length));
}

/** The content of a part at one moment. */
export interface PartContent {
  /** The `BackupVersion.position`. Within a leader epoch, it changes when the content of a partition does. */
  readonly position: number;
  entries(): Promise<Result<Iterable<Uint8Array>>>;
  /** Set when `entries` has skipped the offsets of an unknown topic. A restore commits offsets before it creates the topic. */
  isPartial?: boolean;
}

/** Returns the current content of a part that this broker writes. Fails while its partition is loading. */
export async function partContent(
  context: BackupContext,
  image: MetadataImage,
  part: BackupPart,
): Promise<Result<PartContent>> {
  if (part === 'metadata') {
    const isEncrypted = context.cipher !== undefined;
    const server = effectiveConfig(context, image);
    return success({
      position: 0,
      entries: () => Promise.resolve(success(metadataEntries(image, server, isEncrypted))),
    });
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
  const entries = offsetEntries(committed.groups, context.image(), () => (content.isPartial = true));
  const content: PartContent = {
    position: Math.max(end.value, committed.position),
    entries: () => Promise.resolve(success(entries)),
  };
  return success(content);
}
