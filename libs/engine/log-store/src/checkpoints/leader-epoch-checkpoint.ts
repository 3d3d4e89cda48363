import { MalformedInput } from '@milena/bytes';
import { offset } from '@milena/model';
import type { EpochEntry } from '@milena/replication';
import { formatCheckpoint, parseCheckpoint, parseCheckpointNumber } from './checkpoint-text';

/** Formats a leader-epoch-checkpoint file: one `epoch startOffset` line per entry. */
export function formatLeaderEpochCheckpoint(entries: readonly EpochEntry[]): string {
  return formatCheckpoint(entries.map(({ epoch, startOffset }) => `${epoch} ${startOffset}`));
}

/** Parses a leader-epoch-checkpoint file. Throws MalformedInput if it is corrupt. */
export function parseLeaderEpochCheckpoint(text: string): readonly EpochEntry[] {
  return parseCheckpoint(text).map((line) => {
    const [epoch, startOffset, ...rest] = line.split(' ');
    if (rest.length > 0) throw new MalformedInput(`malformed checkpoint line: ${line}`);
    return { epoch: parseCheckpointNumber(epoch), startOffset: offset(parseCheckpointNumber(startOffset)) };
  });
}
