import type { BrokerPeers } from '@milena/broker-lifecycle';
import {
  deleteShareStateRpc,
  initializeShareStateRpc,
  readShareStateRpc,
  writeShareStateRpc,
  type Rpc,
  type SharedPartition,
  type SharedState,
} from '@milena/cluster-protocol';
import type { ErrorName, Result } from '@milena/model';
import type { Clock, Timers } from '@milena/platform';
import { shareKey } from '@milena/share-partitions';
import type { ShareStateKeeper, ShareStates } from './share-states';

/** Backoff between attempts to reach a share coordinator. */
const RETRY_MS = 100;

/** The dependencies of `KeptAnywhere`. */
export interface KeptAnywhereOptions {
  readonly nodeId: number;
  readonly locate: ShareStates['locate'];
  readonly here: ShareStateKeeper;
  readonly peers: Pick<BrokerPeers, 'ask'>;
  /** How long to keep retrying. */
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly timers: Timers;
}

/**
 * Routes share state requests to the share coordinator of their key, local or remote, with retries. All requests are
 * idempotent.
 */
export class KeptAnywhere implements ShareStateKeeper {
  constructor(private readonly options: KeptAnywhereOptions) {}

  initialize(request: Parameters<ShareStateKeeper['initialize']>[0]): Promise<ErrorName> {
    return this.#change(request.key, initializeShareStateRpc, request, (here) => here.initialize(request));
  }

  async read(request: Parameters<ShareStateKeeper['read']>[0]): Promise<Result<SharedState>> {
    const read = await this.#ask(request.key, readShareStateRpc, request, {
      here: (here) => here.read(request),
      errorOf: (answer) => (answer.ok ? 'NONE' : answer.error.code),
    });
    return read.ok ? read.value : read;
  }

  write(request: Parameters<ShareStateKeeper['write']>[0]): Promise<ErrorName> {
    return this.#change(request.key, writeShareStateRpc, request, (here) => here.write(request));
  }

  delete(key: SharedPartition): Promise<ErrorName> {
    return this.#change(key, deleteShareStateRpc, key, (here) => here.delete(key));
  }

  async #change<Request>(
    key: SharedPartition,
    rpc: Rpc<Request, ErrorName>,
    request: Request,
    here: (keeper: ShareStateKeeper) => Promise<ErrorName>,
  ): Promise<ErrorName> {
    const changed = await this.#ask(key, rpc, request, { here, errorOf: (error) => error });
    return changed.ok ? changed.value : changed.error.code;
  }

  async #ask<Request, Response>(
    key: SharedPartition,
    rpc: Rpc<Request, Response>,
    request: Request,
    how: {
      readonly here: (keeper: ShareStateKeeper) => Promise<Response>;
      readonly errorOf: (response: Response) => ErrorName;
    },
  ): Promise<Result<Response>> {
    const { clock, timers, timeoutMs } = this.options;
    const untilMs = clock.monotonicMs() + timeoutMs;
    for (;;) {
      const leftMs = untilMs - clock.monotonicMs();
      const answered = await this.#askOnce(key, rpc, request, { here: how.here, timeoutMs: Math.max(1, leftMs) });
      const error = answered.ok ? how.errorOf(answered.value) : answered.error.code;
      if (!isMoving(error) || clock.monotonicMs() + RETRY_MS > untilMs) return answered;
      await new Promise<void>((resolve) => timers.after(RETRY_MS, resolve));
    }
  }

  async #askOnce<Request, Response>(
    key: SharedPartition,
    rpc: Rpc<Request, Response>,
    request: Request,
    { here, timeoutMs }: { here: (keeper: ShareStateKeeper) => Promise<Response>; timeoutMs: number },
  ): Promise<Result<Response>> {
    const located = await this.options.locate(shareKey(key));
    if (!located.ok) return located;
    const { nodeId } = located.value;
    if (nodeId === this.options.nodeId) return { ok: true, value: await here(this.options.here) };
    return this.options.peers.ask(nodeId, rpc, request, timeoutMs);
  }
}

/** Whether an error means that the share coordinator is temporarily unavailable. */
function isMoving(error: ErrorName): boolean {
  return (
    error === 'NOT_COORDINATOR' ||
    error === 'COORDINATOR_NOT_AVAILABLE' ||
    error === 'COORDINATOR_LOAD_IN_PROGRESS' ||
    error === 'NETWORK_EXCEPTION'
  );
}
