import { allocateProducerIdsRpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import { MIRROR_PRODUCER_IDS_FROM } from '@milena/mirror';
import { failure, producerId, success, type ProducerId, type Result } from '@milena/model';
import { callController } from './call-controller';
import type { ProducerIds } from './producer-ids';

const CALL_TIMEOUT_MS = 5_000;

export interface ProducerIdManagerOptions {
  readonly nodeId: number;
  readonly principal: string;
  readonly brokerEpoch: () => number;
  readonly controllerChannel: ActiveControllerChannel;
  readonly image: () => Pick<MetadataImage, 'nextProducerId'>;
}

interface Block {
  next: number;
  readonly end: number;
}

/**
 * Generates producer ids from blocks allocated by the controller (KIP-730). When a block is exhausted, concurrent
 * callers share one request for the next block.
 */
export class ProducerIdManager implements ProducerIds {
  #block: Block = { next: 0, end: 0 };
  #allocation: Promise<Result<Block>> | undefined;

  constructor(private readonly options: ProducerIdManagerOptions) {}

  async next(): Promise<Result<ProducerId>> {
    // Since the first link, the low ids are left to producers that come from its source without a restart.
    const hasMoved = this.options.image().nextProducerId >= MIRROR_PRODUCER_IDS_FROM;
    if (hasMoved && this.#block.end < MIRROR_PRODUCER_IDS_FROM) this.#block.next = this.#block.end;
    while (this.#block.next === this.#block.end) {
      this.#allocation ??= this.#allocate();
      const allocated = await this.#allocation;
      if (!allocated.ok) return allocated;
    }
    return success(producerId(this.#block.next++));
  }

  async #allocate(): Promise<Result<Block>> {
    const { controllerChannel, principal, nodeId, brokerEpoch } = this.options;
    const request = { principal, brokerId: nodeId, brokerEpoch: brokerEpoch() };
    const allocated = await callController(controllerChannel, allocateProducerIdsRpc, request, CALL_TIMEOUT_MS);
    this.#allocation = undefined;
    // Every client retries on this error, and the failure is only temporary.
    if (!allocated.ok) return failure('COORDINATOR_LOAD_IN_PROGRESS', allocated.error.message);
    const { firstProducerId, count } = allocated.value;
    this.#block = { next: firstProducerId, end: firstProducerId + count };
    return success(this.#block);
  }
}
