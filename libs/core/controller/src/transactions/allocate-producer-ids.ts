import type { MetadataImage } from '@milena/metadata';
import { failure, producerId, success, type ProducerId, type Result } from '@milena/model';
import { checkBrokerEpoch } from '../cluster/check-broker-epoch';
import { decide, type Decision } from '../decision';

/** Producer ids in one block (Kafka's ProducerIdsBlock). */
const PRODUCER_ID_BLOCK_SIZE = 1000;

/** AllocateProducerIds (KIP-730). */
export interface AllocateProducerIdsRequest {
  readonly principal: string;
  readonly brokerId: number;
  readonly brokerEpoch: number;
}

/** A block of producer ids that is allocated exclusively to the requesting broker. */
export interface AllocateProducerIdsResponse {
  readonly firstProducerId: ProducerId;
  readonly count: number;
}

/** Allocates the next block of producer ids. A block is never reused, even if its broker dies. */
export function allocateProducerIds(
  image: MetadataImage,
  { brokerId, brokerEpoch }: AllocateProducerIdsRequest,
): Decision<Result<AllocateProducerIdsResponse>> {
  const checked = checkBrokerEpoch(image, { brokerId, brokerEpoch });
  if (!checked.ok) return decide([], checked);
  const firstProducerId = image.nextProducerId;
  const next = firstProducerId + PRODUCER_ID_BLOCK_SIZE;
  if (!Number.isSafeInteger(next)) return decide([], failure('UNKNOWN_SERVER_ERROR', 'producer ids are exhausted'));
  return decide(
    [{ type: 'ProducerIdsRecord', brokerId, brokerEpoch: checked.value.epoch, nextProducerId: producerId(next) }],
    success({ firstProducerId, count: PRODUCER_ID_BLOCK_SIZE }),
  );
}
