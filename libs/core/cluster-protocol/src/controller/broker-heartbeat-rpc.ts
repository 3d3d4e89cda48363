import type { BrokerHeartbeatRequest, BrokerHeartbeatResponse } from '@milena/controller';
import type { Result } from '@milena/model';
import { BrokerLifecycleService } from '@milena/proto/controller/broker_lifecycle';
import { naturalFromWire, offsetFromWire, offsetOrNoneFromWire, uuidFromWire } from '../wire-values';
import { defineRpc } from '../rpc';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

/** The periodic heartbeat of a registered broker (KIP-631). */
export const brokerHeartbeatRpc = defineRpc(
  BrokerLifecycleService.method.brokerHeartbeat,
  {
    toWire: ({ offlineLogDirectories, cordonedLogDirectories = [], ...request }: BrokerHeartbeatRequest) => ({
      ...request,
      brokerEpoch: BigInt(request.brokerEpoch),
      currentMetadataOffset: BigInt(request.currentMetadataOffset),
      sequence: BigInt(request.sequence ?? 0),
      offlineLogDirs: [...offlineLogDirectories],
      cordonedLogDirs: [...cordonedLogDirectories],
    }),
    fromWire: (message): BrokerHeartbeatRequest => ({
      principal: message.principal,
      brokerId: naturalFromWire(message.brokerId, 'broker id'),
      brokerEpoch: offsetFromWire(message.brokerEpoch),
      currentMetadataOffset: offsetOrNoneFromWire(message.currentMetadataOffset),
      wantFence: message.wantFence,
      wantShutDown: message.wantShutDown,
      offlineLogDirectories: message.offlineLogDirs.map(uuidFromWire),
      cordonedLogDirectories: message.cordonedLogDirs.map(uuidFromWire),
      ...(message.sequence > 0n && { sequence: Number(message.sequence) }),
      ...(message.minInsyncReplicas > 0 && { minInsyncReplicas: message.minInsyncReplicas }),
      ...(message.hasPausedMoves && { hasPausedMoves: true }),
      ...(message.fastFencingControllerEpoch !== undefined && {
        fastFencingControllerEpoch: naturalFromWire(message.fastFencingControllerEpoch, 'controller epoch'),
      }),
    }),
  },
  {
    toWire: (response: Result<BrokerHeartbeatResponse>) => ({
      ...outcomeToWire(response),
      ...(response.ok ? responseToWire(response.value) : {}),
    }),
    fromWire: (message): Result<BrokerHeartbeatResponse> =>
      outcomeFromWire(message, () => ({
        isCaughtUp: message.isCaughtUp,
        isFenced: message.isFenced,
        shouldShutDown: message.shouldShutDown,
        ...(message.tieredBrokersMetadataOffset !== undefined && {
          tieredBrokersMetadataOffset: offsetOrNoneFromWire(message.tieredBrokersMetadataOffset),
        }),
        ...(message.fastFencing !== undefined && {
          fastFencing: {
            controllerEpoch: naturalFromWire(message.fastFencing.controllerEpoch, 'controller epoch'),
            timeoutMs: naturalFromWire(message.fastFencing.timeoutMs, 'fast fencing timeout'),
            sessionTimeoutMs: naturalFromWire(message.fastFencing.sessionTimeoutMs, 'session timeout'),
            metadataOffset: offsetOrNoneFromWire(message.fastFencing.metadataOffset),
          },
        }),
      })),
  },
);

function responseToWire({ fastFencing, tieredBrokersMetadataOffset: tiered, ...response }: BrokerHeartbeatResponse) {
  return {
    ...response,
    ...(fastFencing !== undefined && {
      fastFencing: { ...fastFencing, metadataOffset: BigInt(fastFencing.metadataOffset) },
    }),
    ...(tiered !== undefined && { tieredBrokersMetadataOffset: BigInt(tiered) }),
  };
}
