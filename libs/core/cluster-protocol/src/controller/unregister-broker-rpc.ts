import type { UnregisterBrokerRequest, UnregisterBrokerResponse } from '@milena/controller';
import type { Offset } from '@milena/model';
import { ControllerService } from '@milena/proto/controller/controller';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetOrNoneFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

/** Unregisters a broker that has been removed permanently. */
export const unregisterBrokerRpc = defineRpc(
  ControllerService.method.unregisterBroker,
  {
    toWire: ({ principal, brokerId, timeoutMs }: UnregisterBrokerRequest) => ({ principal, brokerId, timeoutMs }),
    fromWire: (message): UnregisterBrokerRequest => ({
      principal: message.principal,
      brokerId: message.brokerId,
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
    }),
  },
  {
    toWire: ({ result, metadataOffset }: UnregisterBrokerResponse) => ({
      ...outcomeToWire(result),
      metadataOffset: BigInt(metadataOffset),
    }),
    fromWire: (message): UnregisterBrokerResponse => ({
      result: outcomeFromWire(message, () => null),
      metadataOffset: offsetOrNoneFromWire(message.metadataOffset) as Offset,
    }),
  },
);
