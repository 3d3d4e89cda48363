export {
  createActiveControllerChannel,
  type ActiveControllerChannel,
  type CallSeries,
  type ControllerCalls,
} from './active-controller-channel';
export { callController } from './call-controller';
export { callFailure, decodePeerResponse } from './call-failure';
export { createChannelCache, type ChannelCache } from './channel-cache';
export { observeQuorum } from './observe-quorum';
export { CONTROLLER_START_MS, unknownController } from './next-voter-step';
export { promoteController } from './promote-controller';
export { createQuorumAdmin, type QuorumAdmin, type QuorumState, type ReplicaState } from './quorum-admin';
export { createQuorumLeaderChannel, type QuorumLeaderChannel } from './quorum-leader-channel';
export type { LeaderInfo, QuorumLink, QuorumView } from './quorum-view';
export { sendVoterChange } from './send-voter-change';
export { runRestartCheck } from './run-restart-check';
export { RemoteLogClient } from './remote-log-client';
export { partitionSizes, type PartitionSizes } from './partition-sizes';
