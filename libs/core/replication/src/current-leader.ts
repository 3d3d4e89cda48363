/** A partition's leader as known to this broker. Errors include it, to save clients a Metadata request (KIP-951). */
export interface CurrentLeader {
  /** Node id of the leader, or NO_NODE if there is none. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
}
