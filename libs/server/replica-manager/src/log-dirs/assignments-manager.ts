import { callController } from '@milena/broker-lifecycle';
import { assignDirectoriesRpc } from '@milena/cluster-protocol';
import type { AssignDirectoriesRequest } from '@milena/controller';
import type { Result } from '@milena/model';
import { BatchingSender, type Logger, type Timers } from '@milena/platform';
import type { ActiveControllerChannel } from '@milena/raft-driver';
import type { Partition } from '../partition/partition';

const CALL_TIMEOUT_MS = 5_000;
const BACKOFF = { initialMs: 100, maxMs: 5_000 };
/** Maximum number of assignments per request: as many as fit in one metadata batch. */
const ASSIGNMENTS_MAX = 2_000;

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

  constructor(private readonly options: AssignmentsManagerOptions) {
    const { controllerChannel, timers, logger } = options;
    this.#sender = new BatchingSender({
      timers,
      backoff: BACKOFF,
      batchEntriesMax: ASSIGNMENTS_MAX,
      send: (batch): Promise<Result<unknown>> =>
        callController(controllerChannel, assignDirectoriesRpc, this.#request([...batch.keys()]), CALL_TIMEOUT_MS),
      onResponse: (batch, response, backoffs) => {
        if (response.ok) return 'continue';
        const { code, message } = response.error;
        if (backoffs === 0)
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
