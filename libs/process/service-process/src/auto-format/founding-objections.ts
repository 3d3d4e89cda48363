export interface FoundingObjectionsOptions {
  /** `controller.quorum.auto.bootstrap.brokers`; undefined if it is not set, and any one broker must confirm. */
  readonly brokerIds: readonly number[] | undefined;
  /** How long the controller listens for the nodes of an existing cluster before it agrees, in milliseconds. */
  readonly listenMs: number;
}

/**
 * Decides whether an empty controller agrees to the founding of a cluster (decision 72). Empty controllers alone cannot
 * tell a first installation from the loss of all their disks, but the other nodes can.
 */
export class FoundingObjections {
  readonly #unconfirmed: Set<number>;
  #needsAnyBroker: boolean;
  #existingCluster: string | undefined;

  constructor(private readonly options: FoundingObjectionsOptions) {
    this.#unconfirmed = new Set(options.brokerIds);
    this.#needsAnyBroker = options.brokerIds === undefined;
  }

  /**
   * Records a Fetch request, which only a formatted node sends. The objection outlasts that node, because the operator
   * stops the brokers in order to recover the quorum from them.
   */
  fetchReceived(nodeId: number, clusterId: string): void {
    this.#existingCluster ??=
      `node ${nodeId} has the metadata of cluster ${clusterId}, so no new cluster is founded; ` +
      "restore the controllers' disks or use `milena quorum recover`";
  }

  brokerIsUnformatted(brokerId: number): void {
    this.#unconfirmed.delete(brokerId);
    this.#needsAnyBroker = false;
  }

  /** Why no cluster may be founded, `listenedMs` after the listener opened; undefined if the controller agrees. */
  objection(listenedMs: number): string | undefined {
    if (this.#existingCluster !== undefined) return this.#existingCluster;
    if (this.#needsAnyBroker || this.#unconfirmed.size > 0) {
      const brokers = this.#needsAnyBroker ? 'any broker' : `brokers ${[...this.#unconfirmed].join(', ')}`;
      return `no confirmation of being unformatted from ${brokers} (controller.quorum.auto.bootstrap.brokers)`;
    }
    return listenedMs < this.options.listenMs ? 'listening for the nodes of an existing cluster' : undefined;
  }
}
