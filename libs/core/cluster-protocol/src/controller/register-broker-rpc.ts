import type { RegisterBrokerRequest, RegisterBrokerResponse } from '@milena/controller';
import { listenerToWire, featureToWire, featureFromWire } from '@milena/metadata';
import { NO_OFFSET, type Result } from '@milena/model';
import { BrokerLifecycleService } from '@milena/proto/controller/broker_lifecycle';
import { logIdFromWire, naturalFromWire, offsetFromWire, offsetOrNoneFromWire, uuidFromWire } from '../wire-values';
import { defineRpc } from '../rpc';
import { listenerFromWire } from './node-on-wire';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

/** The response to a registration. A rejection has the epoch of the controller that decided it. */
export type RegistrationOutcome = Result<RegisterBrokerResponse> & { readonly controllerEpoch?: number };

/** Registration of a broker (KIP-631). */
export const registerBrokerRpc = defineRpc(
  BrokerLifecycleService.method.registerBroker,
  {
    toWire: (request: RegisterBrokerRequest) => ({
      principal: request.principal,
      clusterId: request.clusterId,
      brokerId: request.brokerId,
      incarnationId: request.incarnationId,
      listeners: request.listeners.map(listenerToWire),
      features: request.features.map(featureToWire),
      ...(request.rack === undefined ? {} : { rack: request.rack }),
      ...(request.machineId === undefined ? {} : { machineId: request.machineId }),
      hasRemoteStorage: request.hasRemoteStorage === true,
      logDirs: [...request.logDirectories],
      metadataLogId: BigInt(request.logId ?? 0),
      previousBrokerEpoch: BigInt(request.previousBrokerEpoch),
      ...(request.brokerEpoch === undefined ? {} : { brokerEpoch: BigInt(request.brokerEpoch) }),
    }),
    fromWire: (message): RegisterBrokerRequest => ({
      principal: message.principal,
      clusterId: message.clusterId,
      brokerId: naturalFromWire(message.brokerId, 'broker id'),
      incarnationId: uuidFromWire(message.incarnationId),
      listeners: message.listeners.map(listenerFromWire),
      features: message.features.map(featureFromWire),
      ...(message.rack === undefined ? {} : { rack: message.rack }),
      ...(message.machineId === undefined ? {} : { machineId: message.machineId }),
      ...(message.hasRemoteStorage && { hasRemoteStorage: true }),
      logDirectories: message.logDirs.map(uuidFromWire),
      ...logIdFromWire(message.metadataLogId),
      previousBrokerEpoch: offsetOrNoneFromWire(message.previousBrokerEpoch),
      ...(message.brokerEpoch === undefined ? {} : { brokerEpoch: offsetFromWire(message.brokerEpoch) }),
    }),
  },
  {
    toWire: (response: RegistrationOutcome) => ({
      ...outcomeToWire(response),
      brokerEpoch: BigInt(response.ok ? response.value.brokerEpoch : NO_OFFSET),
      ...(response.controllerEpoch === undefined ? {} : { controllerEpoch: response.controllerEpoch }),
    }),
    fromWire: (message): RegistrationOutcome => ({
      ...outcomeFromWire(message, () => ({ brokerEpoch: offsetFromWire(message.brokerEpoch) })),
      ...(message.controllerEpoch === undefined ? {} : { controllerEpoch: message.controllerEpoch }),
    }),
  },
);
