import type { MessageInitShape } from '@bufbuild/protobuf';
import type { MetadataImage } from '@milena/metadata';
import {
  Balance_Reason as BalanceReason,
  Balance_State as BalanceState,
  type BalanceSchema,
} from '@milena/proto/admin/balance';
import { timestampMessage } from '../timestamp';

/** The `balance` field of a response. */
export interface BalanceField {
  readonly balance?: MessageInitShape<typeof BalanceSchema>;
}

/** The running or last balance of an image as the `balance` field of a response; unset if there has been none. */
export function balanceField({ balance, startedMoves }: MetadataImage): BalanceField {
  if (balance === undefined) return {};
  return {
    balance: {
      uid: balance.id,
      state: BalanceState[balance.state],
      reason: BalanceReason[balance.reason],
      startTime: timestampMessage(balance.startedAtMs),
      moveCount: balance.totalMoves,
      completedMoveCount: balance.completedMoves,
      skippedMoveCount: balance.skippedMoves,
      runningMoveCount: startedMoves.size,
      sizeBytes: BigInt(balance.totalBytes),
      completedSizeBytes: BigInt(balance.completedBytes),
      maxConcurrentMoves: balance.concurrentMovesMax,
      throttleBytesPerSecond: BigInt(balance.throttleBytesPerSecond),
      detail: balance.detail,
    },
  };
}
