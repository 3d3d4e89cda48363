import { OFFSETS_TOPIC, remoteStorageBroker, type MetadataImage } from '@milena/metadata';
import { failure, NO_NODE, success, type Result } from '@milena/model';
import type { BackupContext } from '../backup-context';
import type { BackupPart } from '../format/backup-keys';
import { metadataEntries } from '../format/metadata-entries';
import { offsetEntries } from '../format/offset-entries';
import { SchemasPartition } from '../schemas-partition';

/** The broker that uploads a part of the backup. */
export interface PartWriter {
  readonly part: BackupPart;
  /** NO_NODE if the part's partition is offline. */
  readonly brokerId: number;
  /** The leader epoch of the part's partition; 0 for the metadata. */
  readonly leaderEpoch: number;
}

/** Returns the parts of a cluster's backup, with their writers. */
export function partWriters(image: MetadataImage, schemasTopic: string): readonly PartWriter[] {
  const writers: PartWriter[] = [{ part: 'metadata', brokerId: remoteStorageBroker(image) ?? NO_NODE, leaderEpoch: 0 }];
  const schemas = image.topicByName(schemasTopic)?.partition(0);
  if (schemas !== undefined)
    writers.push({ part: 'schemas', brokerId: schemas.leader, leaderEpoch: schemas.leaderEpoch });
  let index = 0;
  for (const { leader, leaderEpoch } of image.topicByName(OFFSETS_TOPIC)?.partitions() ?? [])
    writers.push({ part: `offsets/${index++}`, brokerId: leader, leaderEpoch });
  return writers;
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
  const index = Number(part.slice('offsets/'.length));
  const committed = context.groups.committedGroups(index);
  if (committed === undefined)
    return failure('COORDINATOR_LOAD_IN_PROGRESS', `The groups of ${OFFSETS_TOPIC}-${index} are not loaded yet.`);
  // The newest image, because a group may have committed offsets for a topic that `image` does not have yet.
  const entries = offsetEntries(committed.groups, context.image());
  return success({ position: committed.position, entries: () => Promise.resolve(success(entries)) });
}
