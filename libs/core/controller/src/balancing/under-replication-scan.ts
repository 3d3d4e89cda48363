import { hasDirectory, isActiveBroker, type MetadataImage, type PartitionState } from '@milena/metadata';
import { NO_NODE, ZERO_UUID } from '@milena/model';

/** Partitions examined per step: a few milliseconds of work. */
const PARTITIONS_PER_STEP = 10_000;

/**
 * Repeatedly scans all partitions, in steps, for replicas that are catching up for a reason other than a reassignment
 * or a decommission. A balance pauses while there are any, so that recovery gets the bandwidth. A replica that cannot
 * fetch, because its broker, its log directory or its leader is down, needs no bandwidth and may never return.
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
      const { leader, replicas, directories, isr, addingReplicas, removingReplicas } = next.value;
      if (leader === NO_NODE) continue;
      for (const [index, id] of replicas.entries()) {
        if (isr.includes(id) || addingReplicas.includes(id) || removingReplicas.includes(id)) continue;
        const broker = image.broker(id);
        if (!isActiveBroker(broker) || !hasDirectory(broker, directories[index] ?? ZERO_UUID)) continue;
        if (image.brokerMode(id)?.mode !== 'DECOMMISSIONING') this.#lowest = Math.min(this.#lowest, id);
      }
    }
    return this.#result;
  }
}

function* allStates(image: MetadataImage): Iterator<PartitionState> {
  for (const topic of image.topics()) yield* topic.partitions();
}
