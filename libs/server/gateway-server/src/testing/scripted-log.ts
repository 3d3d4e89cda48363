import { readIndexRpc } from '@milena/cluster-protocol';
import type { LeaderInfo } from '@milena/controller-client';
import { encodeMetadataRecord, type MetadataRecord } from '@milena/metadata';
import { failure, NO_NODE, offset, success, timestampMs, type Offset, type Result } from '@milena/model';
import type { MetadataLogListener } from '@milena/raft-driver';
import type { GatewayServerOptions } from '../gateway-server';

/** A metadata log whose committed records, leader and quorum health a spec controls. */
export class ScriptedLog implements Pick<GatewayServerOptions, 'metadataLog'> {
  isLive = true;
  leaderInfo: LeaderInfo = { leaderId: 101, epoch: 3, endpoint: { host: 'controller', port: 9093 } };
  readonly #listeners: MetadataLogListener[] = [];
  #end = 0;

  readonly metadataLog: GatewayServerOptions['metadataLog'] = {
    subscribe: (listener) => void this.#listeners.push(listener),
    createSnapshot: () => Promise.resolve(failure('OPERATION_NOT_ATTEMPTED', 'the script keeps no snapshots')),
    leader: () => this.leaderInfo,
    health: () => this.isLive,
    isAheadOfRecovery: () => false,
    leaderHighWatermark: () => (this.isLive ? offset(this.#end) : undefined),
  };

  /** The leader's ReadIndex handler. Returns the log end offset, or an error while the quorum is down. */
  readonly readIndex = {
    method: readIndexRpc.method,
    response: (): Result<Uint8Array> => {
      const { leaderId = NO_NODE, epoch } = this.leaderInfo;
      const facts = { type: 'readIndex', epoch, leaderId } as const;
      const isLeading = this.isLive && leaderId !== NO_NODE;
      return success(
        readIndexRpc.encodeResponse(
          isLeading ? { ...facts, error: 'NONE', readIndex: this.end } : { ...facts, error: 'NOT_LEADER_OR_FOLLOWER' },
        ),
      );
    },
  };

  get end(): Offset {
    return offset(this.#end);
  }

  /**
   * Commits one batch and returns the offset of its last record. With `sendsAssignment` false, listeners are notified only by
   * `catchUp`.
   */
  commit(records: readonly MetadataRecord[], { timeMs = 1_700_000_000_123, sendsAssignment = true } = {}): Offset {
    const baseOffset = offset(this.#end);
    this.#end += records.length;
    const lastOffset = offset(this.#end - 1);
    const batch = { baseOffset, lastOffset, epoch: 3, timestamp: timestampMs(timeMs) };
    const report = (): void => {
      for (const listener of this.#listeners)
        Array.from(listener.onCommitted({ ...batch, records: records.map(encodeMetadataRecord) }) ?? []);
    };
    if (sendsAssignment) report();
    else this.#late.push(report);
    return lastOffset;
  }

  /** Commits the control record with which a leader begins its epoch. */
  beginEpoch(leaderId: number, epoch: number): void {
    const change = { leaderId, epoch, offset: offset(this.#end), timestamp: timestampMs(1_700_000_000_123) };
    this.#end += 1;
    for (const listener of this.#listeners) listener.onCommittedLeaderChange(change);
  }

  /** Notifies the listeners of the batches that were held back. */
  catchUp(): void {
    for (const report of this.#late.splice(0)) report();
  }

  readonly #late: (() => void)[] = [];
}
