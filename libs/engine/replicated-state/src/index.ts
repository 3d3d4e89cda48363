export type {
  AppendedRange,
  CallMemory,
  CommittedValues,
  Decision,
  ReplayedBatch,
  ReplicatedLog,
  StateMachine,
} from './state-machine';
export { ReplicatedState } from './replicated-state';
