import type { MetadataImage } from '@milena/metadata';
import type { Offset } from '@milena/model';

/** The gateway's copy of the cluster metadata, from which reads are served. */
export interface AppliedMetadata {
  readonly clusterId: string;
  readonly image: MetadataImage;
  /** The image reflects all metadata records below this offset. */
  readonly end: Offset;
  /** When the active controller wrote the last record of the image; undefined if there is none yet. */
  readonly timeMs: number | undefined;
}
