import { ZERO_OFFSET, type Offset, offset } from '@milena/model';
import { VoterSet } from '../voters/voter-set';
import type { TestNode } from './test-node';
import type { TextBatch } from './transcripts/text-batches';

/** A voter set and its position in a log. */
export interface VotersInLog {
  /** Offset of the voters record; -1 for the set that applied before the log start offset. */
  readonly offset: number;
  readonly voters: VoterSet;
}

const cache = new WeakMap<readonly TextBatch[], readonly VotersInLog[]>();

/** Reads the voter sets from a node's log, oldest first, as a reference for the state machine's own history. */
export function votersInLog(node: TestNode): readonly [VotersInLog, ...VotersInLog[]] {
  return [{ offset: -1, voters: votersBeforeLog(node) }, ...writtenVoters(node.log.contents)];
}

/** Returns the latest voter set in a node's log, committed or not. */
export function effectiveVoters(node: TestNode): VoterSet {
  return writtenVoters(node.log.contents).at(-1)?.voters ?? votersBeforeLog(node);
}

function votersBeforeLog({ log, bootstrapVoters }: TestNode): VoterSet {
  const start: Offset = log.startOffset();
  const snapshot = start > ZERO_OFFSET ? log.oldestSnapshot() : undefined;
  const written = snapshot === undefined ? undefined : log.snapshotVoters(snapshot);
  return written ?? bootstrapVoters;
}

function writtenVoters(batches: readonly TextBatch[]): readonly VotersInLog[] {
  let found = cache.get(batches);
  if (found === undefined) {
    found = batches.flatMap(({ baseOffset, control = [] }) =>
      control.flatMap((record, index) =>
        record.type === 'voters' ? [{ offset: offset(baseOffset + index), voters: VoterSet.of(record.voters) }] : [],
      ),
    );
    cache.set(batches, found);
  }
  return found;
}
