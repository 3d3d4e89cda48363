import { ByteReader, ByteWriter, MalformedInput } from '@milena/bytes';
import type { GroupsImage } from '@milena/group-metadata';
import type { MetadataImage } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import { readText, writeText } from '@milena/remote-log';

/** With the longest metadata strings, an entry is then committed in a batch below the default size limit. */
const PARTITIONS_PER_ENTRY = 100;

/** Committed offsets of one group in one topic. */
export interface OffsetEntry {
  readonly groupId: string;
  /** Empty in the only entry of a share group, whose offsets are not backed up. */
  readonly topicId: Uuid;
  readonly partitions: readonly { readonly index: number; readonly offset: number; readonly metadata: string }[];
}

/** Encodes the committed offsets of one partition of `__consumer_offsets`. Topics are named by id, so unknown ones are skipped. */
export function* offsetEntries(groups: GroupsImage, image: MetadataImage, onSkipped: () => void): Iterable<Uint8Array> {
  for (const [groupId, group] of groups.entries()) {
    if (group.share !== undefined) yield encodeEntry({ groupId, topicId: '', partitions: [] });
    for (const [topic, offsets] of group.offsets) {
      const topicId = image.topicByName(topic)?.id;
      if (topicId === undefined) {
        onSkipped();
        continue;
      }
      const partitions: OffsetEntry['partitions'][number][] = [];
      for (const [index, { offset, metadata }] of offsets) {
        if (offset < 0) continue;
        // A client may commit up to 2^63 - 1. The restore clamps it to the end of the log anyway.
        partitions.push({ index, offset: Math.min(Number(offset), 2 ** 51), metadata });
        if (partitions.length === PARTITIONS_PER_ENTRY)
          yield encodeEntry({ groupId, topicId, partitions: partitions.splice(0) });
      }
      if (partitions.length > 0) yield encodeEntry({ groupId, topicId, partitions });
    }
  }
}

function encodeEntry({ groupId, topicId, partitions }: OffsetEntry): Uint8Array {
  const writer = new ByteWriter();
  writeText(writer, groupId);
  writeText(writer, topicId);
  for (const { index, offset, metadata } of partitions) {
    writer.unsignedVarint(index);
    writer.varlong(offset);
    writeText(writer, metadata);
  }
  return writer.finish();
}

/** Decodes an entry of `offsetEntries`. Throws MalformedInput. */
export function decodeOffsetEntry(entry: Buffer): OffsetEntry {
  const reader = new ByteReader(entry);
  const groupId = readText(reader);
  const topicId = readText(reader);
  const partitions: OffsetEntry['partitions'][number][] = [];
  while (reader.remaining > 0) {
    if (partitions.length === PARTITIONS_PER_ENTRY) throw new MalformedInput('an entry has too many offsets');
    partitions.push({ index: reader.unsignedVarint(), offset: reader.varlong(), metadata: readText(reader) });
  }
  return { groupId, topicId, partitions };
}
