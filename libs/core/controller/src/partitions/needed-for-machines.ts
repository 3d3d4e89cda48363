import type { PartitionState } from '@milena/metadata';
import { meetsMinIsr } from '@milena/model';
import type { PartitionRules } from './partition-rules';
import { without } from './reassignment';

/**
 * The adding replicas among `dropped` that a partition must keep, because the remaining replicas with all committed records share
 * a machine and are on too few machines for min.insync.replicas (decision 82). Empty if no brokers share a machine.
 *
 * A replica outside the ISR and the ELR counts too: the ELR is empty while the ISR has enough brokers, so the metadata does not
 * show which replica on another machine was the last one in sync. A broker that was unregistered does not count.
 */
export function neededForMachines(
  state: PartitionState,
  dropped: readonly number[],
  rules: PartitionRules,
): readonly number[] {
  const { minInsyncReplicas, machineOf } = rules;
  const replicas = without(state.replicas, dropped);
  const complete = replicas.filter((id) => [state.isr, state.elr, state.lastKnownElr].some((ids) => ids.includes(id)));
  const remaining = { ...state, replicas, isr: complete };
  if (meetsMinIsr(remaining, Math.min(minInsyncReplicas, complete.length), machineOf)) return [];
  const machines = complete.map(machineOf);
  return dropped.filter((id) => rules.isRegistered(id) && !machines.includes(machineOf(id)));
}
