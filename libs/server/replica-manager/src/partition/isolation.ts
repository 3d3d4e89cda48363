/** What a reader wants: everything up to the high watermark, or only transactions that were committed. */
export type Isolation = 'uncommitted' | 'committed';
