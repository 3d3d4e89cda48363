import type { PartitionState } from '@milena/metadata';
import { integer, jsonBody, listOf, natural, optional, readJsonBody, required } from './json';

/** Leader and ISR of a partition, as stored in its state znode. The partition epoch is the znode's version. */
export type PartitionStateBody = Pick<PartitionState, 'leader' | 'leaderEpoch' | 'isr' | 'leaderRecoveryState'>;

/**
 * Encodes /brokers/topics/T/partitions/P/state. `controllerEpoch` is the epoch of the controller that set the state.
 */
export function partitionStateBody(state: PartitionStateBody, controllerEpoch: number): Buffer {
  return jsonBody({
    controller_epoch: controllerEpoch,
    leader: state.leader,
    version: 1,
    ...(state.leaderRecoveryState === 'RECOVERING' ? { leader_recovery_state: 1 } : {}),
    leader_epoch: state.leaderEpoch,
    isr: state.isr,
  });
}

/** Reads /brokers/topics/T/partitions/P/state. Throws MalformedInput. */
export function readPartitionStateBody(data: Buffer | undefined): PartitionStateBody {
  const fields = readJsonBody(data);
  return {
    leader: required(fields, 'leader', integer),
    leaderEpoch: required(fields, 'leader_epoch', natural),
    isr: required(fields, 'isr', listOf(natural)),
    leaderRecoveryState: optional(fields, 'leader_recovery_state', integer) === 1 ? 'RECOVERING' : 'RECOVERED',
  };
}
