import { callController } from '@milena/broker-lifecycle';
import { assignDirectoriesRpc } from '@milena/cluster-protocol';
import type { AssignDirectoriesRequest } from '@milena/controller';
import type { Result } from '@milena/model';
import { BatchingSender, type Logger, type Timers } from '@milena/platform';
import type { ActiveControllerChannel } from '@milena/raft-driver';
import type { Partition } from '../partition/partition';

const CALL_TIMEOUT_MS = 5_000;
const BACKOFF = { initialMs: 100, maxMs: 5_000 };
/** What one batch of metadata has room for. */
const ASSIGNMENTS_MAX = 2_000;

/** What the sender is made from. */
export interface PlaceSenderOptions {
  readonly nodeId: number;
  readonly principal: string;
  readonly brokerEpoch: () => number;
  readonly controllerChannel: ActiveControllerChannel;
  readonly timers: Timers;
  readonly logger: Logger;
}

/**
 * Tells the active controller in which log directories replicas are (KIP-858), one request at a time, until it has heard:
 * when a directory fails, it must know whom to elect others for.
 */
export class PlaceSender {
  readonly #sender: BatchingSender<Partition, undefined, Result<unknown>>;

  constructor(private readonly options: PlaceSenderOptions) {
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
        if (backoffs === 0) logger.warn('places of replicas not noted yet', { error: code, message });
        for (const partition of batch.keys()) this.#sender.requeue(partition, undefined);
        return 'back off';
      },
    });
  }

  /** Tells soon where the replica is then. */
  tell(partition: Partition): void {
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
