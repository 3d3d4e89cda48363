import type { StoreRequest } from '@milena/platform/testing';
import { parseMarkerKey } from '@milena/remote-log';
import type { OperatedCluster } from '../../nodes/operated-cluster';
import { STORE_URL } from './stored-objects';

/** The invariant that `StoreWriters` checks. */
export const ONE_WRITER = 'TO2 only the owner changes the store';

/** A copy of the owner that has not taken the store over. */
interface Copy {
  readonly cluster: OperatedCluster;
  /** The newest heartbeat that the original had committed when the copy was taken. */
  readonly heartbeat: string;
  /** Whether the original has written a later heartbeat, before the copy wrote any. */
  isBehind: boolean;
  hasWrittenHeartbeat: boolean;
  /** The original's `stops` when the copy started; undefined unless the original was using the store then. */
  originalStops: number | undefined;
}

/**
 * Checks TO2 on every request to the store. The owner changes by an operator's command, or in the case that decision 91
 * names: a copy writes first, while its original is stopped and has written no heartbeat since the copy was taken.
 */
export class StoreWriters {
  owner: OperatedCluster | undefined;
  #copy: Copy | undefined;

  /** Whether the copy has written a heartbeat at a time when it looked like a restart of its original. */
  get hasCopyClaimed(): boolean {
    return this.#copy?.hasWrittenHeartbeat === true && this.#wasOriginalStopped;
  }

  /** Whether the original has written a heartbeat that the copy lacks. */
  get isCopyBehind(): boolean {
    return this.#copy?.isBehind === true;
  }

  /** Records that `cluster` has been copied from the owner at this moment. */
  copied(cluster: OperatedCluster): void {
    const heartbeat = this.owner?.image.remoteStorage?.heartbeat ?? '';
    this.#copy = { cluster, heartbeat, isBehind: false, hasWrittenHeartbeat: false, originalStops: undefined };
  }

  /** Records that the copy starts. */
  copyStarts(): void {
    if (this.#copy && this.owner?.storeStates.includes('available')) this.#copy.originalStops = this.owner.stops;
  }

  /** Records that `cluster` is the only one left, and owns the store by itself or by the operator's command. */
  handOver(cluster: OperatedCluster): void {
    this.owner = cluster;
    this.#copy = undefined;
  }

  requested(cluster: OperatedCluster, { operation, url, keys }: StoreRequest): void {
    if (operation === 'get' || operation === 'list' || url !== STORE_URL) return;
    const request = `${operation} ${keys.join(' ')}`;
    if (cluster.isReadOnly) return cluster.report(ONE_WRITER, `is read-only, but sent ${request}`);
    const [key = ''] = keys;
    if (key.startsWith('clusters/')) {
      const heartbeat = /\/heartbeats\/(.*)/.exec(key)?.[1];
      return operation === 'put' && heartbeat !== undefined ? this.#heartbeatWritten(cluster, heartbeat) : undefined;
    }
    if (cluster === this.owner) return;
    // A marker only prevents a deletion, and a cluster that finds itself alone writes it before its first heartbeat.
    if (operation === 'put' && parseMarkerKey(key) !== undefined && this.#wasOriginalStopped) return;
    if (cluster !== this.#copy?.cluster || !this.hasCopyClaimed || this.isCopyBehind)
      return cluster.report(ONE_WRITER, `sent ${request}, but the store belongs to ${this.owner?.name}`);
    cluster.world.mark('a copy became the owner of the store');
    this.owner = cluster;
  }

  get #wasOriginalStopped(): boolean {
    return this.owner === this.#copy?.cluster || this.#copy?.originalStops !== this.owner?.stops;
  }

  #heartbeatWritten(cluster: OperatedCluster, heartbeat: string): void {
    const copy = this.#copy;
    if (copy === undefined || heartbeat <= copy.heartbeat) return;
    if (cluster === copy.cluster) copy.hasWrittenHeartbeat = true;
    else if (!copy.hasWrittenHeartbeat) copy.isBehind = true;
  }
}
