import { Map } from 'immutable';
import type { ShareStateRecord } from './share-state-record';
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
  // A log whose start was deleted, or a store sorted by key, can also yield updates of superseded snapshots.
  if (state === undefined || value?.snapshotEpoch !== state.snapshotEpoch) return;
  states.set(name, { key, state: { ...state, ...value, updates: state.updates + 1 } });
}
