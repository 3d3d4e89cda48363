import { crc32c } from '@milena/bytes';
import { encodeMetadataRecord } from '../codec/metadata-record-codec';
import { imageRecords } from '../image-records';
import type { MetadataImage } from '../metadata-image';

/**
 * A short digest that is equal for equal images at the same offset, used to check that all nodes agree. It excludes an
 * open transaction, as nodes that only follow the log do. Encodes the entire image, so it is expensive.
 */
export function imageDigest({ settled: image }: MetadataImage): string {
  const encoded = [...imageRecords(image)].map(encodeMetadataRecord);
  const checksum = crc32c(Buffer.concat(encoded)).toString(16).padStart(8, '0');
  return `${image.provenance.offset}@${image.provenance.epoch}:${encoded.length}:${checksum}`;
}
