import type { OffsetAndEpoch } from '@milena/model';
import type { Voter } from '../../voters/voter-set';

/** A snapshot as lines of text: a header, one line per record, a footer. */
export interface TextSnapshot {
  readonly id: OffsetAndEpoch;
  /**
   * Id of the replica that created the snapshot. Every line starts with it, to expose a file mixed from two sources.
   */
  readonly maker: number;
  readonly voters: readonly Voter[] | undefined;
  /** `epoch:value` of every record before the end offset. */
  readonly records: readonly string[];
}

/** Encodes a test snapshot. */
export function encodeTextSnapshot({ id, maker, voters, records }: TextSnapshot): Buffer {
  const lines = [JSON.stringify({ id, voters }), ...records, 'end'];
  return Buffer.from(lines.map((line) => `${maker} ${line}\n`).join(''));
}

/** Decodes a test snapshot. `isIntact` is false if it is truncated or mixes lines from two replicas. */
export function decodeTextSnapshot(
  bytes: Buffer,
): Pick<TextSnapshot, 'records' | 'voters'> & { readonly isIntact: boolean } {
  const lines = bytes.toString().split('\n');
  const [maker = ''] = lines[0]?.split(' ', 1) ?? [];
  const values = lines.slice(0, -1).map((line) => line.slice(maker.length + 1));
  const isOfOne = lines.slice(0, -1).every((line) => line.startsWith(`${maker} `));
  const isIntact = isOfOne && lines.at(-1) === '' && values.at(-1) === 'end';
  if (!isIntact) return { records: [], voters: undefined, isIntact };
  const { voters } = JSON.parse(values[0] ?? '{}') as { readonly voters?: readonly Voter[] };
  return { records: values.slice(1, -1), voters, isIntact };
}
