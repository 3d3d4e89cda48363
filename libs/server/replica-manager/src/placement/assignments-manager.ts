import { callController } from '@milena/broker-lifecycle';
import { assignDirectoriesRpc } from '@milena/cluster-protocol';
import type { AssignDirectoriesRequest } from '@milena/controller';
import type { ActiveControllerChannel } from '@milena/controller-client';
import { failure, type Result } from '@milena/model';
import { BatchingSender, type Logger, type Timers } from '@milena/platform';
import type { Partition } from '../partition/partition';

const CALL_TIMEOUT_MS = 5_000;
const BACKOFF = { initialMs: 100, maxMs: 5_000 };
/** Maximum number of assignments per request: as many as fit in one metadata batch. */
const ASSIGNMENTS_MAX = 2_000;
/** A starting broker opens its replicas before it has registered. It has no epoch for the request until then. */
const NOT_REGISTERED = failure('BROKER_ID_NOT_REGISTERED', 'the broker has not registered yet');

export interface AssignmentsManagerOptions {
  readonly nodeId: number;
  readonly principal: string;
  readonly brokerEpoch: () => number;
  readonly controllerChannel: ActiveControllerChannel;
  readonly timers: Timers;
  readonly logger: Logger;
}

/**
 * Reports the log directories of replicas to the active controller (KIP-858), one request at a time, retrying until it
 * succeeds. The controller needs them to elect new leaders when a directory fails.
 */
export class AssignmentsManager {
  readonly #sender: BatchingSender<Partition, undefined, Result<unknown>>;
  #isFailing = false;

  constructor(private readonly options: AssignmentsManagerOptions) {
    const { timers, logger } = options;
    this.#sender = new BatchingSender({
      timers,
      backoff: BACKOFF,
      batchEntriesMax: ASSIGNMENTS_MAX,
      send: (batch) => this.#send([...batch.keys()]),
      onResponse: (batch, response) => {
        const wasFailing = this.#isFailing;
        this.#isFailing = !response.ok && response !== NOT_REGISTERED;
        if (response.ok) return 'continue';
        const { code, message } = response.error;
        if (this.#isFailing && !wasFailing)
          logger.warn('failed to report replica directory assignments to the controller, retrying', {
            error: code,
            message,
          });
        for (const partition of batch.keys()) this.#sender.requeue(partition, undefined);
        return 'back off';
      },
    });
  }

  /** Queues a replica's directory assignment. The request reports the replica's log directory at the time of sending. */
  enqueue(partition: Partition): void {
    this.#sender.enqueue(partition, undefined);
  }

  close(): void {
    this.#sender.close();
  }

  #send(partitions: readonly Partition[]): Promise<Result<unknown>> {
    const { controllerChannel, brokerEpoch } = this.options;
    if (brokerEpoch() < 0) return Promise.resolve(NOT_REGISTERED);
    return callController(controllerChannel, assignDirectoriesRpc, this.#request(partitions), CALL_TIMEOUT_MS);
  }

  #request(partitions: readonly Partition[]): AssignDirectoriesRequest {
    const { principal, nodeId, brokerEpoch } = this.options;
    return {
      principal,
      brokerId: nodeId,
      brokerEpoch: brokerEpoch(),
      assignments: partitions.map(({ topicId, topicPartition: { partition }, directory }) => {
        return { topicId, partition, directoryId: directory.id };
      }),
    };
  }
}
