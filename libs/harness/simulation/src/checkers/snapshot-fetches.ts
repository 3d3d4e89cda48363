import { fetchSnapshotRpc } from '@milena/cluster-protocol';
import type { ServiceHost } from '@milena/platform';
import { watchUnary } from '../watch-unary';
import type { World } from '../world';

/** Tracks FetchSnapshot transfers, to mark rare states and to inject faults in the middle of a transfer. */
export class SnapshotFetches {
  /** By fetching replica: the node that served the last chunk of an unfinished snapshot transfer. */
  readonly #servedBy = new Map<number, number>();
  readonly #observers: ((replicaId: number) => void)[] = [];

  constructor(private readonly world: World) {}

  /** Registers an observer that is called with the id of the fetching replica for each chunk that is served. */
  onChunk(observer: (replicaId: number) => void): void {
    this.#observers.push(observer);
  }

  /** Wraps the service host of a node to record the snapshot chunks that it serves. */
  watch(nodeId: number, host: ServiceHost): ServiceHost {
    return watchUnary(host, fetchSnapshotRpc.method, {
      onResponse: (request, response) => this.#served(nodeId, request, response),
    });
  }

  #served(nodeId: number, request: Uint8Array, response: Uint8Array): void {
    const { replica } = fetchSnapshotRpc.decodeRequest(request);
    const { error, position, size, bytes } = fetchSnapshotRpc.decodeResponse(response);
    if (error !== 'NONE') return;
    const before = this.#servedBy.get(replica.id);
    if (before !== undefined && before !== nodeId) {
      this.world.mark('the leader changed while a snapshot was fetched');
    }
    if (position + bytes.length < size) this.#servedBy.set(replica.id, nodeId);
    else this.#servedBy.delete(replica.id);
    for (const observe of this.#observers) observe(replica.id);
  }
}
