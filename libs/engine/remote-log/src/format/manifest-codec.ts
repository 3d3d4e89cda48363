import type { ByteReader, ByteWriter } from '@milena/bytes';
import type { RemoteResult } from '../remote-result';
import {
  check,
  decodeObject,
  encodeObject,
  readAtLeast,
  readList,
  readOffset,
  readText,
  writeList,
  writeText,
} from './envelope';
import type { Manifest, ManifestPage, RemoteRange, RemoteSegment } from './manifest';
import { objectKey, parseObjectName, type RemotePartition } from './object-keys';

/** Encodes the object `NAME.manifest`. */
export function encodeManifest(manifest: Manifest): Buffer {
  return encodeObject(objectKey(manifest, manifest.name, 'manifest'), (writer) => {
    writeText(writer, manifest.topicName);
    writer.varlong(manifest.startOffset);
    writeList(writer, manifest.pages, (page) => {
      writeRange(writer, page);
      writer.varlong(page.segmentCount);
    });
    writeSegments(writer, manifest.segments);
  });
}

/** Decodes and validates the untrusted bytes of the manifest `name`. */
export function decodeManifest(
  { topicId, partition }: RemotePartition,
  name: string,
  bytes: Buffer,
): RemoteResult<Manifest> {
  return decodeObject(objectKey({ topicId, partition }, name, 'manifest'), bytes, (reader) => {
    const topicName = readText(reader);
    const startOffset = readOffset(reader);
    const pages = readList(reader, () => ({ ...readRange(reader), segmentCount: readAtLeast(reader, 1) }));
    const segments = readSegments(reader);
    const first = pages[0] ?? segments[0];
    check(parseObjectName(name) !== undefined, 'its name is not valid');
    check(first !== undefined && segments.length > 0, 'it lists no segment');
    check(first.baseOffset <= startOffset && startOffset < first.endOffset, 'its start is not in its first segment');
    checkAdjacent([...pages, ...segments]);
    return { topicId, partition, name, topicName, startOffset, pages, segments };
  });
}

/** Encodes the object `NAME.page`. */
export function encodePage(partition: RemotePartition, name: string, segments: readonly RemoteSegment[]): Buffer {
  return encodeObject(objectKey(partition, name, 'page'), (writer) => writeSegments(writer, segments));
}

/** Decodes and validates the untrusted bytes of a page. Returns only the segments that `page` covers. */
export function decodePage(
  partition: RemotePartition,
  page: ManifestPage,
  bytes: Buffer,
): RemoteResult<readonly RemoteSegment[]> {
  return decodeObject(objectKey(partition, page.name, 'page'), bytes, (reader) => {
    const segments = readSegments(reader).slice(-page.segmentCount);
    checkAdjacent(segments);
    const hasRange = segments[0]?.baseOffset === page.baseOffset && segments.at(-1)?.endOffset === page.endOffset;
    check(hasRange && segments.length === page.segmentCount, 'it has other segments than its manifest states');
    return segments;
  });
}

function checkAdjacent(ranges: readonly RemoteRange[]): void {
  const isAdjacent = ranges.every((range, index) => index === 0 || ranges[index - 1]?.endOffset === range.baseOffset);
  check(isAdjacent, 'its segments overlap or have a gap');
}

function writeSegments(writer: ByteWriter, segments: readonly RemoteSegment[]): void {
  writeList(writer, segments, (segment) => {
    writeRange(writer, segment);
    writer.varlong(segment.lastEpoch);
    writer.varlong(segment.indexBytes);
    writer.uint32(segment.indexCrc);
  });
}

function readSegments(reader: ByteReader): RemoteSegment[] {
  return readList(reader, () => ({
    ...readRange(reader),
    lastEpoch: readAtLeast(reader, -1),
    indexBytes: readAtLeast(reader, 1),
    indexCrc: reader.uint32(),
  }));
}

function writeRange(writer: ByteWriter, range: RemoteRange): void {
  writeText(writer, range.name);
  writer.varlong(range.baseOffset);
  writer.varlong(range.endOffset);
  writer.varlong(range.sizeBytes);
  writer.varlong(range.minTimestamp);
  writer.varlong(range.maxTimestamp);
  writer.varlong(range.retentionTimestamp);
}

function readRange(reader: ByteReader): RemoteRange {
  const range = {
    name: readText(reader),
    baseOffset: readOffset(reader),
    endOffset: readOffset(reader),
    sizeBytes: readAtLeast(reader, 1),
    minTimestamp: readAtLeast(reader, -1),
    maxTimestamp: readAtLeast(reader, -1),
    retentionTimestamp: readAtLeast(reader, -1),
  };
  // A name becomes part of a key, so it must not be able to leave the partition's prefix.
  check(parseObjectName(range.name) !== undefined, 'it refers to an object whose name is not valid');
  check(range.baseOffset < range.endOffset, 'it lists a segment without offsets');
  return range;
}
