import { partitionAfter, type PartitionChangeRecord, type PartitionState } from '@milena/metadata';
import { invariant, NO_NODE } from '@milena/model';
import type { ElectionKind } from './elect-leader';
import type { PartitionRules } from './partition-rules';

/** What a partition change was computed from. */
interface ChangeInput {
  readonly before: PartitionState;
  readonly target?: { readonly isr?: readonly number[] };
  readonly rules: Pick<PartitionRules, 'isActive' | 'uncleanAllowed'>;
  readonly election?: ElectionKind;
}

/**
 * Asserts the safety rules of a partition change before its record is written. They hold for any state before the change,
 * because adopted metadata may be inconsistent. The replay of the record asserts that the leader is in the ISR, and that the
 * ISR is among the replicas.
 */
export function assertPartitionChange(input: ChangeInput, record: PartitionChangeRecord): void {
  const { before, target, rules, election } = input;
  const { replicas, isr, elr, leader, leaderEpoch, leaderRecoveryState } = partitionAfter(before, record);
  const wasEligible = (id: number): boolean => before.isr.includes(id) || before.elr.includes(id);
  invariant(
    elr.every((id) => replicas.includes(id) && !isr.includes(id)),
    'the ELR must consist of replicas outside the ISR',
    record,
  );
  invariant(elr.every(wasEligible), 'only a member of the ISR may join the ELR', record);
  const keepsLeadership = leader === before.leader && before.replicas.every((id) => replicas.includes(id));
  invariant(
    keepsLeadership || leaderEpoch > before.leaderEpoch,
    'a new leader or a removed replica needs a new leader epoch',
    record,
  );
  if (leader === before.leader || leader === NO_NODE) return;
  invariant(rules.isActive(leader), 'a new leader must be an active broker', record);
  if (wasEligible(leader) || target?.isr?.includes(leader) === true) return;
  const isAllowed = election === 'UNCLEAN' || rules.uncleanAllowed || replicas.length === 1;
  invariant(isAllowed, 'an unclean election must be configured or requested', record);
  invariant(
    leaderRecoveryState === 'RECOVERING' && isr.length === 1,
    'an unclean leader must be RECOVERING and the only member of the ISR',
    record,
  );
}
