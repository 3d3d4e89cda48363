import { setTimeout as delay } from 'node:timers/promises';
import { failure } from '@milena/model';
import { KeyedMutex, SerialQueue } from '@milena/platform';
import { STEP_LOADING, type WorkerRequest } from '../worker/worker-protocol';
import type { SchemaLimits } from './schema-limits';
import { SchemaThread, type Outcome } from './schema-thread';

/**
 * Runs requests on one thread, which it starts on demand, replaces when it ends and stops when it is idle. Principals take
 * turns, and the requests of each run in order.
 */
export class RequestQueue {
  #thread: SchemaThread | undefined;
  readonly #principals = new KeyedMutex<string>();
  /** Has at most one request of each principal. */
  readonly #turns = new SerialQueue();
  #turnCount = 0;
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly workerFile: string,
    private readonly limits: SchemaLimits,
  ) {}

  /** Never rejects. The caller bounds the number of requests that wait. */
  run(principal: string, request: WorkerRequest): Promise<Outcome> {
    return this.#principals.run(principal, async () => {
      this.#turnCount += 1;
      const outcome = await this.#turns.run(() => this.#send(request));
      this.#turnCount -= 1;
      // A registration is many requests in a row, and each would wait for a slow one. So a principal that has made others
      // wait leaves the thread to them for as long as it has used it.
      if (this.#turnCount > 0) await delay(outcome.kind === 'responded' ? outcome.cpuMs : this.limits.cpuMsMax);
      return outcome;
    });
  }

  async #send(request: WorkerRequest): Promise<Outcome> {
    clearTimeout(this.#idleTimer);
    try {
      if (this.#thread?.isStopped !== false) this.#thread = new SchemaThread(this.workerFile, this.limits);
      return await this.#thread.send(request);
    } catch (cause) {
      const { error } = failure('UNKNOWN_SERVER_ERROR', `The schema worker failed to start: ${String(cause)}`);
      return { kind: 'stopped', error, step: STEP_LOADING };
    } finally {
      this.#idleTimer = setTimeout(() => this.#thread?.stop(), this.limits.idleMs).unref();
    }
  }
}
