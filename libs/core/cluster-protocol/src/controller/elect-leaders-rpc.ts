import type { ElectionType, ElectLeadersRequest } from '@milena/controller';
import { MalformedInput } from '@milena/bytes';
import { ControllerService } from '@milena/proto/controller/controller';
import { defineRpc } from '../rpc';
import { naturalFromWire } from '../wire-values';
import { partitionOutcomesFromWire, partitionOutcomesToWire } from './partition-outcomes';

/** Triggers preferred or unclean leader elections (KIP-460). */
export const electLeadersRpc = defineRpc(
  ControllerService.method.electLeaders,
  {
    toWire: ({ topics, ...request }: ElectLeadersRequest) => ({
      principal: request.principal,
      electionType: ELECTION_TYPES.indexOf(request.electionType),
      ...(topics && {
        partitions: {
          topics: topics.map(({ name, partitions }) => ({ name, partitionIndexes: [...partitions] })),
        },
      }),
      validateOnly: request.validateOnly,
      timeoutMs: request.timeoutMs,
    }),
    fromWire: (message): ElectLeadersRequest => ({
      principal: message.principal,
      electionType: electionTypeFromWire(message.electionType),
      topics: message.partitions?.topics.map(({ name, partitionIndexes }) => ({ name, partitions: partitionIndexes })),
      validateOnly: message.validateOnly,
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
    }),
  },
  { toWire: partitionOutcomesToWire, fromWire: partitionOutcomesFromWire },
);

/** The election types, indexed by Kafka's ids. */
const ELECTION_TYPES: readonly ElectionType[] = ['PREFERRED', 'UNCLEAN'];

function electionTypeFromWire(number: number): ElectionType {
  const type = ELECTION_TYPES[number];
  if (type === undefined) throw new MalformedInput(`unknown election type ${number}`);
  return type;
}
