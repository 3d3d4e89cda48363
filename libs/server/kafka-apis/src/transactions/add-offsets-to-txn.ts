import { addOffsetsToTxn } from '@milena/kafka-protocol';
import { OFFSETS_TOPIC } from '@milena/metadata';
import { errorCode, producerId } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { producerErrorCode } from './producer-errors';

const KNOWN_ERRORS = { fencedSince: 2, abortableSince: 4 };

/**
 * AddOffsetsToTxn: adds a group's `__consumer_offsets` partition to a transaction. Older clients send it before
 * TxnOffsetCommit.
 */
export const addOffsetsToTxnApi: ApiHandler<typeof addOffsetsToTxn> = {
  api: addOffsetsToTxn,
  async handle({ transactionalId, groupId, ...producer }, { broker, apiVersion }) {
    if (transactionalId === '' || producer.producerId < 0)
      return { throttleTimeMs: 0, errorCode: errorCode('INVALID_REQUEST') };
    // Clients send this before FindCoordinator for the group, and only a partition that exists can join a transaction. The lookup
    // creates `__consumer_offsets`. The partition needs no leader yet.
    const located = await broker.groups.locate(groupId);
    if (!located.ok && broker.image().topicByName(OFFSETS_TOPIC) === undefined)
      return { throttleTimeMs: 0, errorCode: errorCode(located.error.code) };
    const error = await broker.transactions.addPartitions({
      transactionalId,
      producerId: producerId(producer.producerId),
      producerEpoch: producer.producerEpoch,
      verifyOnly: false,
      partitions: [{ topic: OFFSETS_TOPIC, partitions: [broker.groups.partitionFor(groupId)] }],
    });
    return { throttleTimeMs: 0, errorCode: producerErrorCode(error, apiVersion, KNOWN_ERRORS) };
  },
};
