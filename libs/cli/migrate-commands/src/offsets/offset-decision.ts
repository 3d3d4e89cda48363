/** The offset of one partition in `/consumers/<group>/offsets/<topic>/<partition>`. */
export interface StoredOffset {
  readonly topic: string;
  /** Name of the znode, which may not be a number. */
  readonly partition: string;
  /** Data of the znode: the next offset to consume, in decimal. */
  readonly text: string;
}

/** What the cluster has for a partition. The log's offsets are undefined if it is unknown or has no leader. */
export interface PartitionOffsets {
  readonly committed: number | undefined;
  readonly logStart: number | undefined;
  readonly logEnd: number | undefined;
}

/** Whether to commit a stored offset, keep the committed one, or skip the partition because of a problem. */
export type OffsetDecision =
  | { readonly action: 'commit' | 'keep'; readonly offset: number }
  | { readonly action: 'skip'; readonly problem: string };

/** Chooses the larger of the stored and the committed offset, as Kafka's `dual.commit.enabled` did. */
export function decideOffset(
  { partition, text }: StoredOffset,
  { committed, logStart, logEnd }: PartitionOffsets,
): OffsetDecision {
  const skip = (problem: string) => ({ action: 'skip', problem }) as const;
  if (!/^(0|[1-9]\d{0,9})$/.test(partition)) return skip('the name of the znode is not a partition number');
  if (!/^\d{1,19}$/.test(text.trim())) return skip(`${JSON.stringify(text.slice(0, 40))} is not an offset`);
  const offset = Number(text);
  if (committed !== undefined && committed >= offset) return { action: 'keep', offset: committed };
  if (logStart === undefined || logEnd === undefined) return skip('the partition does not exist or has no leader');
  if (offset < logStart || offset > logEnd)
    return skip(`offset ${text.trim()} is out of range: the log is from ${logStart} to ${logEnd}`);
  return { action: 'commit', offset };
}
