import type { BrokerPeers } from '@milena/broker-lifecycle';
import {
  deleteShareStateRpc,
  initializeShareStateRpc,
  readShareStateRpc,
  writeShareStateRpc,
  type Rpc,
  type SharePartitionId,
  type PersistedShareState,
} from '@milena/cluster-protocol';
import type { CoordinatorLocation } from '@milena/coordinator-runtime';
import type { ErrorName, Result } from '@milena/model';
import { sleep, type Clock, type Timers } from '@milena/platform';
import { shareKey } from '@milena/share-partitions';
import type { Persister } from './persister';

/** Backoff between attempts to reach a share coordinator. */
const RETRY_MS = 100;

export interface RoutingPersisterOptions {
  readonly nodeId: number;
  readonly locate: (key: string) => Promise<Result<CoordinatorLocation>>;
  readonly here: Persister;
  readonly peers: Pick<BrokerPeers, 'call'>;
  /** How long to keep retrying. */
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly timers: Timers;
}

/**
 * Routes share state requests to the share coordinator of their key, local or remote, with retries. All requests are
 * idempotent.
 */
export class RoutingPersister implements Persister {
  constructor(private readonly options: RoutingPersisterOptions) {}

  initialize(request: Parameters<Persister['initialize']>[0]): Promise<ErrorName> {
    return this.#change(request.key, initializeShareStateRpc, request, (here) => here.initialize(request));
  }

  async read(request: Parameters<Persister['read']>[0]): Promise<Result<PersistedShareState>> {
    const read = await this.#send(request.key, readShareStateRpc, request, {
      here: (here) => here.read(request),
      errorOf: (response) => (response.ok ? 'NONE' : response.error.code),
    });
    return read.ok ? read.value : read;
  }

  write(request: Parameters<Persister['write']>[0]): Promise<ErrorName> {
    return this.#change(request.key, writeShareStateRpc, request, (here) => here.write(request));
  }

  delete(key: SharePartitionId): Promise<ErrorName> {
    return this.#change(key, deleteShareStateRpc, key, (here) => here.delete(key));
  }

  async #change<Request>(
    key: SharePartitionId,
    rpc: Rpc<Request, ErrorName>,
    request: Request,
    here: (keeper: Persister) => Promise<ErrorName>,
  ): Promise<ErrorName> {
    const changed = await this.#send(key, rpc, request, { here, errorOf: (error) => error });
    return changed.ok ? changed.value : changed.error.code;
  }

  async #send<Request, Response>(
    key: SharePartitionId,
    rpc: Rpc<Request, Response>,
    request: Request,
    how: {
      readonly here: (keeper: Persister) => Promise<Response>;
      readonly errorOf: (response: Response) => ErrorName;
    },
  ): Promise<Result<Response>> {
    const { clock, timers, timeoutMs } = this.options;
    const untilMs = clock.monotonicMs() + timeoutMs;
    for (;;) {
      const leftMs = untilMs - clock.monotonicMs();
      const responded = await this.#sendOnce(key, rpc, request, { here: how.here, timeoutMs: Math.max(1, leftMs) });
      const error = responded.ok ? how.errorOf(responded.value) : responded.error.code;
      if (!isRetriable(error) || clock.monotonicMs() + RETRY_MS > untilMs) return responded;
      await sleep(timers, RETRY_MS);
    }
  }

  async #sendOnce<Request, Response>(
    key: SharePartitionId,
    rpc: Rpc<Request, Response>,
    request: Request,
    { here, timeoutMs }: { here: (keeper: Persister) => Promise<Response>; timeoutMs: number },
  ): Promise<Result<Response>> {
    const located = await this.options.locate(shareKey(key));
    if (!located.ok) return located;
    const { nodeId } = located.value;
    if (nodeId === this.options.nodeId) return { ok: true, value: await here(this.options.here) };
    return this.options.peers.call(nodeId, rpc, request, { timeoutMs });
  }
}

/** Whether an error means that the share coordinator is temporarily unavailable. */
function isRetriable(error: ErrorName): boolean {
  return (
    error === 'NOT_COORDINATOR' ||
    error === 'COORDINATOR_NOT_AVAILABLE' ||
    error === 'COORDINATOR_LOAD_IN_PROGRESS' ||
    error === 'NETWORK_EXCEPTION'
  );
}
