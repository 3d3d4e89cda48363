/** The leader a broker knows for a partition, sent along with errors so that clients need not ask (KIP-951). */
export interface CurrentLeader {
  /** Node id, NO_NODE for none. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
}
