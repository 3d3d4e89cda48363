import { MalformedInput } from '@milena/bytes';
import { errorCode, errorName, isUuid, type ErrorName, type TopicPartition, type Uuid } from '@milena/model';
import { DeadLetterService } from '@milena/proto/share/dead_letters';
import { defineRpc } from '../rpc';
import { naturalFromWire } from '../wire-values';

/** Dead-letter records for one partition: one record batch, in the format of a Produce request. */
export interface DeadLetterBatch extends TopicPartition {
  readonly topicId: Uuid;
  readonly batch: Buffer;
}

/**
 * Appends dead-letter records on the partition leader. The response, a Kafka error name, is sent once they are
 * committed.
 */
export const writeLettersRpc = defineRpc(
  DeadLetterService.method.writeLetters,
  {
    toWire: (letters: DeadLetterBatch) => letters,
    fromWire: ({ topic, topicId, partition, batch }): DeadLetterBatch => {
      if (!isUuid(topicId)) throw new MalformedInput('the topic id is missing or invalid');
      return { topic, topicId, partition: naturalFromWire(partition, 'partition'), batch: Buffer.from(batch) };
    },
  },
  {
    toWire: (error: ErrorName) => ({ errorCode: errorCode(error) }),
    fromWire: (message): ErrorName => errorName(message.errorCode),
  },
);
