import { callController } from '@milena/broker-lifecycle';
import { assignDirectoriesRpc } from '@milena/cluster-protocol';
import type { AssignDirectoriesRequest } from '@milena/controller';
import { exponentialBackoffMs } from '@milena/model';
import type { Logger, Timer, Timers } from '@milena/platform';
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
  readonly #waiting = new Set<Partition>();
  #isUnderWay = false;
  #isClosed = false;
  #failures = 0;
  #pause: Timer | undefined;

  constructor(private readonly options: PlaceSenderOptions) {}

  /** Tells soon where the replica is then. */
  tell(partition: Partition): void {
    this.#waiting.add(partition);
    // Not at once: one batch of metadata may bring many.
    if (!this.#isUnderWay && this.#pause === undefined) this.#sendAfter(0);
  }

  close(): void {
    this.#isClosed = true;
    this.#pause?.cancel();
    this.#waiting.clear();
  }

  #sendAfter(delayMs: number): void {
    if (this.#isClosed) return;
    this.#pause = this.options.timers.after(delayMs, () => {
      this.#pause = undefined;
      void this.#send();
    });
  }

  async #send(): Promise<void> {
    const told = [...this.#waiting].slice(0, ASSIGNMENTS_MAX);
    for (const partition of told) this.#waiting.delete(partition);
    this.#isUnderWay = true;
    const { controllerChannel, logger } = this.options;
    const answer = await callController(controllerChannel, assignDirectoriesRpc, this.#request(told), CALL_TIMEOUT_MS);
    this.#isUnderWay = false;
    if (this.#isClosed) return;
    if (answer.ok) this.#failures = 0;
    else {
      const { code, message } = answer.error;
      if (this.#failures === 0) logger.warn('places of replicas not noted yet', { error: code, message });
      for (const partition of told) this.#waiting.add(partition);
      this.#failures += 1;
    }
    if (this.#waiting.size > 0) this.#sendAfter(this.#backoffMs());
  }

  #backoffMs(): number {
    return this.#failures === 0 ? 0 : exponentialBackoffMs(BACKOFF, this.#failures - 1);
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
