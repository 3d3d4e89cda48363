import { invariant } from '@milena/model';
import { encodeMetadataRecord } from './codec/metadata-record-codec';
import { IMAGE_PARTS, PART_NAMES, type ImageParts, type MetadataImage } from './metadata-image';
import type { MetadataRecord } from './metadata-record';

/** The snapshot records of one part of an image. */
export function partRecords<Name extends keyof ImageParts>(image: MetadataImage, name: Name): Iterable<MetadataRecord> {
  const parts: ImageParts = image.contents();
  return IMAGE_PARTS[name].snapshot(parts[name]);
}

/**
 * The snapshot records of an image: replaying them on the empty image re-creates it. The order depends only on the
 * content, so equal images give equal records. If a transaction is open, pass the `settled` image.
 */
export function* imageRecords(image: MetadataImage): Iterable<MetadataRecord> {
  invariant(image.openTransaction === undefined, 'a snapshot must not end inside a metadata transaction', {
    ...image.provenance,
  });
  for (const name of PART_NAMES) yield* partRecords(image, name);
}

/** The encoded records of `imageRecords`, as a snapshot contains them. */
export function* encodedRecords(image: MetadataImage): Generator<Uint8Array> {
  for (const record of imageRecords(image)) yield encodeMetadataRecord(record);
}
