import {
  emptyImage,
  isActiveBroker,
  moveKey,
  type MetadataImage,
  type MetadataRecord,
  type PartitionState,
} from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import type { World } from '../world';

/** The interval at which a broker reads its free space, and so the longest time until it notices more of it. */
const SPACE_CHECK_MS = 1_000;

/** Checks B1 to B6, the rules of balances, maintenance and decommissions, on each committed batch. */
export class BalancingRules {
  #before = emptyImage;
  /** Reassignments that a cancelled balance had to leave running. They do not count towards the next one's bound. */
  #leftovers: ReadonlySet<string> = new Set();

  /** The virtual time at which each move last started, by `moveKey`. */
  readonly #startedAtMs = new Map<string, number>();

  constructor(
    private readonly world: World,
    private readonly diskLastFullMs: (brokerId: number) => number,
  ) {}

  committed(records: readonly MetadataRecord[], after: MetadataImage): void {
    const before = this.#before;
    this.#before = after;
    if (after.balance?.id !== before.balance?.id) this.#leftovers = new Set(reassigning(before, () => true));
    const started = records.flatMap((record) =>
      record.type === 'BalanceMoveRecord' && record.state === 'STARTED' ? [moveKey(record.move)] : [],
    );
    for (const key of started) this.#startedAtMs.set(key, this.world.time.nowMs());
    if (started.length > 0) this.#checkBound(after);
    for (const record of records) this.#checkRecord(record, before, after);
  }

  /** Checks B7 once a balance has nothing left to do: replica counts within each rack, and racks per partition. */
  checkBalanced(image: MetadataImage): void {
    const racks = new Set(image.brokers().map(({ rack }) => rack));
    for (const rack of racks) {
      const brokers = image.brokers().filter((broker) => broker.rack === rack);
      const counts = brokers.map(({ id }) => image.hostedPartitionCount(id));
      if (Math.max(...counts) - Math.min(...counts) <= 1) continue;
      this.world.report('B7 balanced', `brokers ${brokers.map(({ id }) => id).join()} have ${counts.join()} replicas`);
    }
    for (const topic of image.topics()) {
      for (const { replicas } of topic.partitions()) {
        if (rackCount(image, replicas) === Math.min(racks.size, replicas.length)) continue;
        this.world.report('B7 balanced', `replicas ${replicas.join()} of ${topic.name} share a rack`);
      }
    }
  }

  /** Checks B1 when a move starts. Moves that wait for a broker or for its free space do not count. */
  #checkBound(image: MetadataImage): void {
    const hasHadSpace = (id: number, key: string) =>
      this.diskLastFullMs(id) + SPACE_CHECK_MS < (this.#startedAtMs.get(key) ?? Infinity);
    const canCopy = ({ leader, addingReplicas }: PartitionState, key: string): boolean =>
      leader !== NO_NODE && addingReplicas.every((id) => isActiveBroker(image.broker(id)) && hasHadSpace(id, key));
    const moving = reassigning(image, canCopy).filter((key) => !this.#leftovers.has(key)).length;
    const bound = image.balance?.concurrentMovesMax ?? 0;
    if (moving > bound) this.world.report('B1 bounded moves', `${moving} partitions move, but the bound is ${bound}`);
  }

  #checkRecord(record: MetadataRecord, before: MetadataImage, after: MetadataImage): void {
    const { world } = this;
    if (record.type === 'PartitionRecord' || record.type === 'PartitionChangeRecord') {
      this.#checkPartition(record, before, after);
    } else if (record.type === 'UnregisterBrokerRecord' && after.hostedPartitionCount(record.brokerId) > 0) {
      world.report('B3 unregistered only when empty', `broker ${record.brokerId} still has replicas`);
    } else if (
      record.type === 'RegisterBrokerRecord' &&
      before.brokerMode(record.brokerId)?.mode === 'DECOMMISSIONED'
    ) {
      // No simulated broker gets a new disk.
      world.report('B4 a decommissioned broker stays out', `broker ${record.brokerId} has registered again`);
    } else if (record.type === 'BalanceMoveRecord' && record.state === 'STARTED') {
      const { from, to } = record.move;
      if (rackCount(after, to) >= rackCount(after, from)) return;
      world.report('B6 no move loses a rack', `replicas ${from.join()} move to ${to.join()}`);
    }
  }

  #checkPartition(
    {
      topicId,
      partitionId,
      leader,
    }: Extract<MetadataRecord, { readonly type: 'PartitionRecord' | 'PartitionChangeRecord' }>,
    before: MetadataImage,
    after: MetadataImage,
  ): void {
    const state = after.partition(topicId, partitionId);
    if (state === undefined) return;
    const name = `${after.topicById(topicId)?.name}-${partitionId}`;
    const former = before.partition(topicId, partitionId)?.replicas ?? [];
    const modeOf = (id: number) => after.brokerMode(id)?.mode;
    const added = state.replicas.find((id) => !former.includes(id) && modeOf(id) === 'DECOMMISSIONING');
    if (added !== undefined) this.world.report('B2 nothing new on a cordoned broker', `broker ${added} got ${name}`);
    if (leader === undefined || modeOf(leader) !== 'MAINTENANCE') return;
    const other = state.isr.find((id) => modeOf(id) !== 'MAINTENANCE' && isActiveBroker(after.broker(id)));
    if (other === undefined) return this.world.mark('a broker in maintenance was the only possible leader');
    this.world.report('B5 no leader in maintenance', `broker ${leader} leads ${name}, although broker ${other} could`);
  }
}

function rackCount(image: MetadataImage, replicas: readonly number[]): number {
  return new Set(replicas.map((id) => image.broker(id)?.rack)).size;
}

function reassigning(
  image: MetadataImage,
  selects: (state: PartitionState, key: string) => boolean,
): readonly string[] {
  return [...image.topics()].flatMap((topic) =>
    [...topic.partitions()].flatMap((state, partition) => {
      const key = moveKey({ topicId: topic.id, partition });
      return state.addingReplicas.length > 0 && selects(state, key) ? [key] : [];
    }),
  );
}
