import { Map } from 'immutable';
import { invariant } from '@milena/model';
import {
  isBalanceActive,
  moveKey,
  type Balance,
  type BalanceMove,
  type BalanceMoveRecord,
  type BalanceRecord,
} from './balance';
import type { BrokerModeRecord, BrokerModeState } from './broker-mode';

/** The broker modes and the balance of an image. Stays the same object until one of them changes. */
export interface BalancingImage {
  readonly modes: Map<number, BrokerModeState>;
  readonly balance: Balance | undefined;
  readonly pending: Map<string, BalanceMove>;
  readonly started: Map<string, BalanceMove>;
}

/** A record that changes a BalancingImage. */
export type BalancingRecord = BrokerModeRecord | BalanceRecord | BalanceMoveRecord;

/** The state before the first balancing record. */
export const noBalancing: BalancingImage = { modes: Map(), balance: undefined, pending: Map(), started: Map() };

/** Replays one record. */
export function balancingAfter(before: BalancingImage, record: BalancingRecord): BalancingImage {
  if (record.type === 'BrokerModeRecord') {
    const { type: _type, mode, ...state } = record;
    const { modes } = before;
    return {
      ...before,
      modes: mode === 'NORMAL' ? modes.delete(state.brokerId) : modes.set(state.brokerId, { ...state, mode }),
    };
  }
  if (record.type === 'BalanceRecord') {
    const { type: _type, ...balance } = record;
    return { ...(isBalanceActive(balance) ? before : noBalancing), modes: before.modes, balance };
  }
  const { move, state } = record;
  const key = moveKey(move);
  invariant(isBalanceActive(before.balance), 'a move must belong to an active balance', { key });
  return {
    ...before,
    pending: state === 'PENDING' ? before.pending.set(key, move) : before.pending.delete(key),
    started: state === 'STARTED' ? before.started.set(key, move) : before.started.delete(key),
  };
}

/** The snapshot records: broker modes by id, the balance, then its started and its pending moves by key. */
export function* balancingRecords({ modes, balance, pending, started }: BalancingImage): Iterable<BalancingRecord> {
  for (const mode of [...modes.values()].sort((left, right) => left.brokerId - right.brokerId)) {
    yield { type: 'BrokerModeRecord', ...mode };
  }
  if (balance !== undefined) yield { type: 'BalanceRecord', ...balance };
  for (const [state, moves] of [['STARTED', started] as const, ['PENDING', pending] as const]) {
    for (const [, move] of [...moves].sort(([left], [right]) => (left < right ? -1 : 1))) {
      yield { type: 'BalanceMoveRecord', move, state };
    }
  }
}
