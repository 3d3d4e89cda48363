import { CommandFailure, type OutputFormat } from '@milena/cli-runtime';
import { printMessage, type GatewayClient } from '@milena/cli-runtime/gateway';
import { sizeText } from '@milena/model';
import {
  BalanceSchema,
  BalanceService,
  Balance_State as BalanceState,
  type Balance,
} from '@milena/proto/admin/balance';
import { followProgress } from './follow-progress';

/** Shows the progress of a balance until it has ended, and returns its last state. */
export function followBalance(gateway: GatewayClient, { uid }: Balance): Promise<Balance> {
  return followProgress(async () => {
    const { balance } = await gateway.client(BalanceService).getBalance({});
    if (balance?.uid !== uid) {
      throw new CommandFailure(
        1,
        `balance ${uid} has ended and another one has begun; see milena cluster balance --status`,
      );
    }
    const { state, moveCount, completedMoveCount, skippedMoveCount } = balance;
    return {
      value: balance,
      isOver: state === BalanceState.COMPLETED || state === BalanceState.CANCELLED,
      share: moveCount === 0 ? 1 : (completedMoveCount + skippedMoveCount) / moveCount,
      text: progressText(balance),
    };
  });
}

/** Follows a balance and prints its last state. Fails unless every move has completed. */
export async function awaitCompletion(gateway: GatewayClient, started: Balance, format: OutputFormat): Promise<void> {
  const balance = await followBalance(gateway, started);
  await printBalance(format, balance);
  if (balance.state === BalanceState.CANCELLED) throw new CommandFailure(1, 'the balance was cancelled');
  if (balance.skippedMoveCount > 0) {
    throw new CommandFailure(
      1,
      `${balance.skippedMoveCount} move(s) were skipped because the cluster changed; plan again`,
    );
  }
}

/** Prints a balance: as a table, one sentence. */
export async function printBalance(format: OutputFormat, balance: Balance): Promise<void> {
  if (format !== 'table') return await printMessage(format, BalanceSchema, balance);
  process.stdout.write(
    `Balance ${balance.uid} is ${BalanceState[balance.state].toLowerCase()}: ${progressText(balance)}\n`,
  );
}

function progressText(balance: Balance): string {
  const { completedMoveCount, moveCount, completedSizeBytes, sizeBytes, runningMoveCount, skippedMoveCount } = balance;
  return [
    `${completedMoveCount}/${moveCount} moves`,
    sizeBytes > 0n && `${sizeText(completedSizeBytes)}/${sizeText(sizeBytes)}`,
    runningMoveCount > 0 && `${runningMoveCount} running`,
    skippedMoveCount > 0 && `${skippedMoveCount} skipped`,
    balance.detail,
  ]
    .filter(Boolean)
    .join(', ');
}
