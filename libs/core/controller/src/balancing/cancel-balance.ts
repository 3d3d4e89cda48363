import { isBalanceActive, type Balance, type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { failure, success } from '@milena/model';
import type { Decision } from '../decision';
import { balancingDecision } from './balancing-decision';
import { unsupportedError } from './balancing-request-errors';
import type { BalancingResponse, CancelBalanceRequest } from './balancing-requests';

/**
 * Handles CancelBalance: no further move starts, and the executor reverts those in flight. The balance of a
 * decommission cannot be cancelled, because the controller would plan it again at once.
 */
export function cancelBalance(image: MetadataImage, request: CancelBalanceRequest): Decision<BalancingResponse> {
  const { balance } = image;
  const outcome = !isBalanceActive(balance)
    ? failure('NO_REASSIGNMENT_IN_PROGRESS', 'no balance is in progress')
    : balance.reason === 'DECOMMISSION'
      ? failure('INVALID_REQUEST', 'the balance in progress belongs to a decommission; undo the decommission instead')
      : success(cancellation(balance, `cancelled by ${request.principal}`));
  return balancingDecision(request, unsupportedError(image) ?? outcome);
}

/** The record that begins to cancel a balance; none if the balance has ended or is being cancelled. */
export function cancellation(balance: Balance | undefined, detail: string): readonly MetadataRecord[] {
  if (!isBalanceActive(balance) || balance.state === 'CANCELLING') return [];
  return [{ type: 'BalanceRecord', ...balance, state: 'CANCELLING', detail }];
}
