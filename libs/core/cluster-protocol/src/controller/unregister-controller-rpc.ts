import type { UnregisterControllerRequest, UnregisterControllerResponse } from '@milena/controller';
import type { Offset } from '@milena/model';
import { ControllerService } from '@milena/proto/controller/controller';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetOrNoneFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

/** Unregisters a controller that has been removed permanently. */
export const unregisterControllerRpc = defineRpc(
  ControllerService.method.unregisterController,
  {
    toWire: ({ principal, controllerId, timeoutMs }: UnregisterControllerRequest) => ({
      principal,
      controllerId,
      timeoutMs,
    }),
    fromWire: (message): UnregisterControllerRequest => ({
      principal: message.principal,
      controllerId: message.controllerId,
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
    }),
  },
  {
    toWire: ({ result, metadataOffset }: UnregisterControllerResponse) => ({
      ...outcomeToWire(result),
      metadataOffset: BigInt(metadataOffset),
    }),
    fromWire: (message): UnregisterControllerResponse => ({
      result: outcomeFromWire(message, () => null),
      metadataOffset: offsetOrNoneFromWire(message.metadataOffset) as Offset,
    }),
  },
);
