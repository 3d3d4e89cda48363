import type { ChannelFailureReason } from '@milena/platform';
import type { OutgoingRequest, RaftResponse } from '@milena/raft';

/** Callbacks of a RaftClient. Each request gets exactly one `onResponse` or `onFailure`. */
export interface RaftClientHandlers {
  onResponse(request: OutgoingRequest, response: RaftResponse): void;
  onFailure(request: OutgoingRequest, reason: ChannelFailureReason): void;
  /** Called when the Fetch stream to a peer broke while no request was in flight. */
  onPeerSuspected(nodeId: number): void;
}
