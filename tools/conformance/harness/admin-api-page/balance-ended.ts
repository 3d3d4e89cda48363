import { until } from '../process.ts';
import type { SectionContext } from './run-section.ts';

/** Waits until no balance is running, so that the next command of the page can start one. */
export function balanceEnded({ call }: Pick<SectionContext, 'call'>) {
  return until('the balance to end', 90_000, async () => {
    const { balance } = await call('BalanceService/GetBalance', {});
    return !balance || ['STATE_COMPLETED', 'STATE_CANCELLED'].includes(balance.state!);
  });
}
