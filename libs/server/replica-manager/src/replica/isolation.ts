/**
 * A consumer's isolation level: `uncommitted` reads up to the high watermark, `committed` up to the last stable offset.
 */
export type Isolation = 'uncommitted' | 'committed';
