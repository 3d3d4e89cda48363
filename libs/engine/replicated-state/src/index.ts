export type {
  AppendedRange,
  CallMemory,
  CommittedValues,
  Decision,
  ReplayedBatch,
  ReplicatedLog,
  StateMachine,
} from './state-machine';
export { createReplicatedState, type ReplicatedState } from './replicated-state';
