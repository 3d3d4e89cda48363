import type { MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import { isUuid } from '@milena/model';
import {
  BalanceMoveRecordSchema,
  BalanceRecordSchema,
  BrokerModeRecordSchema,
  type BalanceMoveSchema,
} from '@milena/proto';
import type { BalanceMove, BalanceMoveRecord, BalanceRecord } from '../balancing/balance';
import type { BrokerModeRecord } from '../balancing/broker-mode';
import { recordMessage, type RecordMessage } from './record-message';
import { longFromWire, wireNames } from './wire-values';

const modes = wireNames('broker mode', {
  NORMAL: 0,
  JOINING: 1,
  MAINTENANCE: 2,
  DECOMMISSIONING: 3,
  DECOMMISSIONED: 4,
});
const reasons = wireNames('balance reason', { REQUESTED: 0, DECOMMISSION: 1, BROKER_JOINED: 2 });
const states = wireNames('balance state', { PREPARING: 0, RUNNING: 1, CANCELLING: 2, COMPLETED: 3, CANCELLED: 4 });
const moveStates = wireNames('move state', { PENDING: 0, STARTED: 1, ENDED: 2 });

/** Protobuf codec of BrokerModeRecord. */
export const brokerModeMessage: RecordMessage<BrokerModeRecord> = recordMessage(
  BrokerModeRecordSchema,
  ({ type: _type, directoryIds, ...record }: BrokerModeRecord) => ({
    ...record,
    mode: modes.toWire(record.mode),
    throttleBytesPerSecond: BigInt(record.throttleBytesPerSecond),
    logDirs: [...directoryIds],
  }),
  (message) => ({
    type: 'BrokerModeRecord',
    brokerId: message.brokerId,
    mode: modes.fromWire(message.mode),
    initialReplicas: message.initialReplicas,
    concurrentMovesMax: message.concurrentMovesMax,
    throttleBytesPerSecond: longFromWire(message.throttleBytesPerSecond),
    stall: message.stall,
    directoryIds: message.logDirs,
  }),
);

/** Protobuf codec of BalanceRecord. */
export const balanceMessage: RecordMessage<BalanceRecord> = recordMessage(
  BalanceRecordSchema,
  ({ type: _type, ...record }: BalanceRecord) => ({
    ...record,
    reason: reasons.toWire(record.reason),
    state: states.toWire(record.state),
    throttleBytesPerSecond: BigInt(record.throttleBytesPerSecond),
    startedAtMs: BigInt(record.startedAtMs),
    totalBytes: BigInt(record.totalBytes),
    completedBytes: BigInt(record.completedBytes),
  }),
  (message) => ({
    type: 'BalanceRecord',
    id: message.id,
    reason: reasons.fromWire(message.reason),
    state: states.fromWire(message.state),
    concurrentMovesMax: message.concurrentMovesMax,
    throttleBytesPerSecond: longFromWire(message.throttleBytesPerSecond),
    startedAtMs: longFromWire(message.startedAtMs),
    totalMoves: message.totalMoves,
    completedMoves: message.completedMoves,
    skippedMoves: message.skippedMoves,
    totalBytes: longFromWire(message.totalBytes),
    completedBytes: longFromWire(message.completedBytes),
    detail: message.detail,
  }),
);

/** Converts a move to and from its protobuf message. `fromWire` throws MalformedInput for an invalid topic id or size. */
export const balanceMoveOnWire = {
  toWire: ({ topicId, partition, from, to, bytes }: BalanceMove): MessageInitShape<typeof BalanceMoveSchema> => ({
    topicId,
    partition,
    fromReplicas: [...from],
    toReplicas: [...to],
    bytes: BigInt(Math.round(bytes)),
  }),
  fromWire(message: MessageShape<typeof BalanceMoveSchema> | undefined): BalanceMove {
    if (message === undefined || !isUuid(message.topicId)) throw new MalformedInput('invalid topic id in a move');
    const { topicId, partition, fromReplicas: from, toReplicas: to } = message;
    return { topicId, partition, from, to, bytes: longFromWire(message.bytes) };
  },
};

/** Protobuf codec of BalanceMoveRecord. */
export const balanceMoveMessage: RecordMessage<BalanceMoveRecord> = recordMessage(
  BalanceMoveRecordSchema,
  ({ move, state }: BalanceMoveRecord) => ({ move: balanceMoveOnWire.toWire(move), state: moveStates.toWire(state) }),
  ({ move, state }) => ({
    type: 'BalanceMoveRecord',
    move: balanceMoveOnWire.fromWire(move),
    state: moveStates.fromWire(state),
  }),
);
