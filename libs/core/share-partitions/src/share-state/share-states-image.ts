import { Map } from 'immutable';
import { changedBatches, mergeBatches } from './merge-batches';
import type { ShareStateRecord, ShareUpdate } from './share-state-record';
import { shareKey, type SharePartitionKey, type ShareState } from './share-state';

/** A share partition's key and its persisted state. */
export interface ShareStateEntry {
  readonly key: SharePartitionKey;
  readonly state: ShareState;
}

/** The share states of one `__share_group_state` partition, built by replaying its records in order. Immutable. */
export class ShareStatesImage {
  static readonly empty = new ShareStatesImage(Map());

  private constructor(private readonly states: Map<string, ShareStateEntry>) {}

  get size(): number {
    return this.states.size;
  }

  find(key: SharePartitionKey): ShareState | undefined {
    return this.states.get(shareKey(key))?.state;
  }

  all(): Iterable<ShareStateEntry> {
    return this.states.values();
  }

  /** Returns the image with the records applied. */
  replay(records: Iterable<ShareStateRecord>): ShareStatesImage {
    const states = this.states.withMutations((changed) => {
      for (const record of records) replayRecord(changed, record);
    });
    return states === this.states ? this : new ShareStatesImage(states);
  }
}

function replayRecord(states: Map<string, ShareStateEntry>, record: ShareStateRecord): void {
  if (record.type === 'Unknown') return;
  const { key, value } = record;
  const name = shareKey(key);
  if (record.type === 'ShareSnapshot') {
    if (record.value === undefined) states.delete(name);
    else states.set(name, { key, state: { ...record.value, updates: 0 } });
    return;
  }
  const state = states.get(name)?.state;
  // A log whose start was deleted, or a store that is being compacted, can also yield updates of superseded snapshots.
  if (state === undefined || value?.snapshotEpoch !== state.snapshotEpoch) return;
  states.set(name, { key, state: updated(state, value) });
}

/** Merges an update into the state, as Kafka does. Kafka's updates have only the changes, and -1 for an unchanged field. */
function updated(state: ShareState, update: ShareUpdate): ShareState {
  const startOffset = update.startOffset < 0 ? state.startOffset : update.startOffset;
  const leaderEpoch = update.leaderEpoch < 0 ? state.leaderEpoch : update.leaderEpoch;
  const batches = mergeBatches(state.batches, changedBatches(state.batches, update.batches), startOffset);
  return { ...state, ...update, startOffset, leaderEpoch, batches, updates: state.updates + 1 };
}
