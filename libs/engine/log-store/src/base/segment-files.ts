import { offset, type Offset } from '@milena/model';

/** The extensions of the files in a partition directory that are named after an offset. */
export type SegmentFileKind = 'log' | 'index' | 'timeindex' | 'txnindex' | 'txncrc' | 'snapshot' | 'unsynced';

/** Returns the name of a segment, snapshot or marker file: the offset in 20 digits, then the extension. */
export function segmentFileName(at: Offset, kind: SegmentFileKind): string {
  return `${String(at).padStart(20, '0')}.${kind}`;
}

/** Parses a file name made by `segmentFileName`. Returns undefined for any other name. */
export function parseSegmentFileName(
  name: string,
): { readonly offset: Offset; readonly kind: SegmentFileKind } | undefined {
  const match = /^(\d{20})\.(log|index|timeindex|txnindex|txncrc|snapshot|unsynced)$/.exec(name);
  const value = Number(match?.[1]);
  if (match === null || !Number.isSafeInteger(value)) return undefined;
  return { offset: offset(value), kind: match[2] as SegmentFileKind };
}
