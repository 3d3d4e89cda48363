import type { AssignDirectoriesRequest } from '@milena/controller';
import type { Result } from '@milena/model';
import { ControllerService } from '@milena/proto/controller/controller';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetFromWire, uuidFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

/** Reports which log directories hold a broker's replicas (KIP-858). */
export const assignDirectoriesRpc = defineRpc(
  ControllerService.method.assignDirectories,
  {
    toWire: ({ principal, brokerId, brokerEpoch, assignments }: AssignDirectoriesRequest) => ({
      principal,
      brokerId,
      brokerEpoch: BigInt(brokerEpoch),
      assignments: assignments.map(({ topicId, partition, directoryId }) => ({
        topicId,
        partitionIndex: partition,
        directoryId,
      })),
    }),
    fromWire: (message): AssignDirectoriesRequest => ({
      principal: message.principal,
      brokerId: naturalFromWire(message.brokerId, 'broker id'),
      brokerEpoch: offsetFromWire(message.brokerEpoch),
      assignments: message.assignments.map(({ topicId, partitionIndex, directoryId }) => ({
        topicId: uuidFromWire(topicId),
        partition: naturalFromWire(partitionIndex, 'partition'),
        directoryId: uuidFromWire(directoryId),
      })),
    }),
  },
  {
    toWire: (response: Result<null>) => outcomeToWire(response),
    fromWire: (message): Result<null> => outcomeFromWire(message, () => null),
  },
);
