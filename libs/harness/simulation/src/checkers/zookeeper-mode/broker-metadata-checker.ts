import type { MetadataImage, PartitionState } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import type { World } from '../../world';
import type { WrittenPartitions } from './written-partitions';

/** The metadata last seen in a broker's current incarnation. */
interface SeenMetadata {
  /** Identifies the incarnation: changes with each start of the broker process. */
  readonly incarnation: unknown;
  readonly image: MetadataImage;
}

/**
 * Checks K3: a broker's partition state is one that was written to ZooKeeper, and it never goes back to an older
 * controller epoch, metadata offset or leader epoch.
 */
export class BrokerMetadataChecker {
  readonly #lastSeen = new Map<number, SeenMetadata>();

  constructor(
    private readonly world: World,
    private readonly written: WrittenPartitions,
  ) {}

  /** Checks a broker's current metadata image. */
  check(broker: number, incarnation: unknown, image: MetadataImage): void {
    const previous = this.#lastSeen.get(broker);
    if (previous?.image === image) return;
    this.#lastSeen.set(broker, { incarnation, image });
    const before = previous !== undefined && previous.incarnation === incarnation ? previous.image : undefined;
    const was = before?.provenance;
    const is = image.provenance;
    if (was !== undefined && (is.epoch < was.epoch || is.offset < was.offset)) {
      this.#report(
        broker,
        `went back from offset ${was.offset} (epoch ${was.epoch}) to ${is.offset} (epoch ${is.epoch})`,
      );
    }
    for (const { id, partitions: states } of topicsOf(image)) {
      for (const [partition, state] of states.entries()) {
        const known = before?.partition(id, partition);
        const name = `${id}-${partition}`;
        if (known !== undefined && known.leaderEpoch > state.leaderEpoch) {
          this.#report(broker, `went from leader epoch ${known.leaderEpoch} of ${name} to ${state.leaderEpoch}`);
        }
        this.#checkWritten(broker, name, state, this.written.state(id, partition, state.partitionEpoch));
      }
    }
  }

  /**
   * Checks that a partition state was written to ZooKeeper. The leader and ISR members may be missing: a controller
   * treats a restarted or unregistered broker as removed before it writes that.
   */
  #checkWritten(
    broker: number,
    name: string,
    { leader, leaderEpoch, isr, partitionEpoch }: PartitionState,
    written: ReturnType<WrittenPartitions['state']>,
  ): void {
    const isWritten =
      written !== undefined &&
      written.leaderEpoch === leaderEpoch &&
      (leader === written.leader || leader === NO_NODE) &&
      isr.every((id) => written.isr.includes(id));
    if (isWritten) return;
    const description = `leader ${leader}, leader epoch ${leaderEpoch}, ISR ${isr.join()}`;
    this.#report(
      broker,
      `has ${description} for ${name} at version ${partitionEpoch}, but ZooKeeper had ${JSON.stringify(written)}`,
    );
  }

  #report(broker: number, what: string): void {
    this.world.report('K3 brokers know what was written', `broker ${broker} ${what}`);
  }
}

function* topicsOf(image: MetadataImage) {
  for (const topic of image.topics()) yield { id: topic.id, partitions: [...topic.partitions()] };
}
