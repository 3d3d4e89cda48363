import { failure } from '@milena/model';
import { SerialQueue } from '@milena/platform';
import { STEP_LOADING, type WorkerRequest } from '../worker/worker-protocol';
import type { SchemaLimits } from './schema-limits';
import { SchemaThread, type Outcome } from './schema-thread';

/** Runs requests in order on one thread, which it starts on demand, replaces when it ends and stops when it is idle. */
export class RequestQueue {
  #thread: SchemaThread | undefined;
  readonly #requests = new SerialQueue();
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly workerFile: string,
    private readonly limits: SchemaLimits,
  ) {}

  /** Never rejects. The caller bounds the number of requests that wait. */
  run(request: WorkerRequest): Promise<Outcome> {
    return this.#requests.run(() => this.#send(request));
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
