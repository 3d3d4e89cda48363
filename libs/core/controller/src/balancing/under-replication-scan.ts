import type { MetadataImage, PartitionState } from '@milena/metadata';

/** Partitions examined per step: a few milliseconds of work. */
const PARTITIONS_PER_STEP = 10_000;

/**
 * Repeatedly scans all partitions, in steps, for replicas that are out of sync for a reason other than a reassignment
 * or a decommission. A balance pauses while there are any, so that recovery gets the bandwidth.
 */
export class UnderReplicationScan {
  #states: Iterator<PartitionState> | undefined;
  #lowest = Infinity;
  #result: { readonly laggingBroker: number | undefined } | undefined;

  /**
   * Examines the next partitions. Returns the lowest broker id with such a replica according to the last complete scan;
   * returns undefined before the first scan is complete.
   */
  step(image: MetadataImage): { readonly laggingBroker: number | undefined } | undefined {
    this.#states ??= allStates(image);
    for (let looked = 0; looked < PARTITIONS_PER_STEP; looked++) {
      const next = this.#states.next();
      if (next.done === true) {
        this.#result = { laggingBroker: this.#lowest === Infinity ? undefined : this.#lowest };
        this.#states = undefined;
        this.#lowest = Infinity;
        break;
      }
      const { replicas, isr, addingReplicas, removingReplicas } = next.value;
      for (const id of replicas) {
        if (isr.includes(id) || addingReplicas.includes(id) || removingReplicas.includes(id)) continue;
        if (image.brokerMode(id)?.mode !== 'DECOMMISSIONING') this.#lowest = Math.min(this.#lowest, id);
      }
    }
    return this.#result;
  }
}

function* allStates(image: MetadataImage): Iterator<PartitionState> {
  for (const topic of image.topics()) yield* topic.partitions();
}
