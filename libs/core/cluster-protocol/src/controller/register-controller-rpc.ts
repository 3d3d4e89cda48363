import type { RegisterControllerRequest } from '@milena/controller';
import { listenerToWire, featureToWire, featureFromWire } from '@milena/metadata';
import type { Result } from '@milena/model';
import { ControllerLifecycleService } from '@milena/proto/controller/controller_lifecycle';
import { defineRpc } from '../rpc';
import { naturalFromWire, uuidFromWire } from '../wire-values';
import { listenerFromWire } from './node-on-wire';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

/** Registration of a controller (KIP-919). */
export const registerControllerRpc = defineRpc(
  ControllerLifecycleService.method.registerController,
  {
    toWire: (request: RegisterControllerRequest) => ({
      clusterId: request.clusterId,
      controllerId: request.controllerId,
      incarnationId: request.incarnationId,
      listeners: request.listeners.map(listenerToWire),
      features: request.features.map(featureToWire),
      zkMigrationReady: request.zkMigrationReady === true,
    }),
    fromWire: (message): RegisterControllerRequest => ({
      clusterId: message.clusterId,
      controllerId: naturalFromWire(message.controllerId, 'controller id'),
      incarnationId: uuidFromWire(message.incarnationId),
      listeners: message.listeners.map(listenerFromWire),
      features: message.features.map(featureFromWire),
      ...(message.zkMigrationReady && { zkMigrationReady: true }),
    }),
  },
  {
    toWire: (response: Result<null>) => outcomeToWire(response),
    fromWire: (message): Result<null> => outcomeFromWire(message, () => null),
  },
);
