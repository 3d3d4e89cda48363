import type { Steps } from '@milena/model';
import {
  canMove,
  isChanged,
  keepsTopicEven,
  moveReplica,
  type Broker,
  type Layout,
  type Partition,
  type Topic,
} from '../layout';

/** When a swap of a large replica for a small one is worth its copying. */
interface Tolerance {
  /** Two brokers count as even if they differ by at most this share of the mean disk use, or by at most `gapBytes`. */
  readonly gapShare: number;
  readonly gapBytes: number;
  /** A swap must shift at least this share of the larger replica's size, and leave this share of the gap unshifted. */
  readonly margin: number;
}

// Balancing starts at one tolerance and continues to a tighter one, so that slightly changed sizes do not start it again.
const START: Tolerance = { gapShare: 0.2, gapBytes: 2 ** 30, margin: 0.4 };
const STOP: Tolerance = { gapShare: 0.1, gapBytes: 2 ** 29, margin: 0.2 };

/** A swap must shift at least this share of the tolerated gap, which bounds the number of swaps. */
const SHIFT_SHARE_MIN = 0.01;

interface Swap {
  readonly large: Partition;
  readonly small: Partition;
}

interface Disk {
  readonly broker: Broker;
  /** The partitions that may leave the broker. */
  readonly partitions: Partition[];
}

/**
 * Evens out the bytes on the open brokers by swapping large replicas for small ones, which leaves racks, topics and
 * totals as even as they are. Returns whether it swapped any.
 */
export function* evenDiskUse(layout: Layout): Steps<boolean> {
  const disks = new Map(layout.open.map((broker): [Broker, Disk] => [broker, { broker, partitions: [] }]));
  let hasMoves = false;
  for (const { partitions } of layout.topics) {
    for (const partition of partitions) {
      hasMoves ||= isChanged(partition);
      if (!partition.pinned) for (const broker of partition.replicas) disks.get(broker)?.partitions.push(partition);
      if (layout.budget.endsStep(3)) yield;
    }
  }
  let swapped = yield* round(layout, [...disks.values()], hasMoves ? STOP : START);
  if (!swapped) return false;
  while (swapped) swapped = yield* round(layout, [...disks.values()], STOP);
  return true;
}

/** Lets each broker, fullest first, make one swap with the emptiest broker that it can. Returns whether any did. */
function* round({ budget }: Layout, disks: Disk[], { gapShare, gapBytes, margin }: Tolerance): Steps<boolean> {
  const meanBytes = disks.reduce((sum, { broker }) => sum + broker.bytes, 0) / disks.length;
  const tolerated = Math.max(gapShare * meanBytes, gapBytes);
  const byBytes = (left: Disk, right: Disk): number => left.broker.bytes - right.broker.bytes;
  let swapped = false;
  for (const full of disks.toSorted(byBytes).reverse()) {
    for (const empty of disks.sort(byBytes)) {
      if (full.broker.bytes - empty.broker.bytes <= tolerated) break;
      const swap = bestSwap(full, empty, { margin, shiftMin: SHIFT_SHARE_MIN * tolerated });
      if (budget.endsStep(full.partitions.length + empty.partitions.length)) yield;
      if (swap === undefined) continue;
      hand(swap.large, full, empty);
      hand(swap.small, empty, full);
      swapped = true;
      break;
    }
  }
  return swapped;
}

function hand(partition: Partition, from: Disk, to: Disk): void {
  moveReplica(partition, from.broker, to.broker);
  from.partitions.splice(from.partitions.indexOf(partition), 1);
  to.partitions.push(partition);
}

/** The swap that leaves the smallest gap. Each large replica is paired with the smallest one that may take its place. */
function bestSwap(
  full: Disk,
  empty: Disk,
  { margin, shiftMin }: { margin: number; shiftMin: number },
): Swap | undefined {
  const larges = full.partitions.filter((each) => each.bytes >= shiftMin && canMove(each, full.broker, empty.broker));
  if (larges.length === 0) return undefined;
  const smallestOfTopic = new Map<Topic, Partition | undefined>(larges.map(({ topic }) => [topic, undefined]));
  let smallestOfAny: Partition | undefined;
  for (const each of empty.partitions) {
    const { topic, bytes } = each;
    const beatsTopic = smallestOfTopic.has(topic) && bytes < (smallestOfTopic.get(topic)?.bytes ?? Infinity);
    const beatsAny = bytes < (smallestOfAny?.bytes ?? Infinity);
    if (!(beatsTopic || beatsAny) || !canMove(each, empty.broker, full.broker)) continue;
    if (beatsTopic) smallestOfTopic.set(topic, each);
    if (beatsAny && keepsTopicEven(topic, empty.broker, full.broker)) smallestOfAny = each;
  }
  const gap = full.broker.bytes - empty.broker.bytes;
  let best: Swap | undefined;
  let bestGap = gap;
  for (const large of larges) {
    const ofAny = keepsTopicEven(large.topic, full.broker, empty.broker) ? smallestOfAny : undefined;
    for (const small of [smallestOfTopic.get(large.topic), ofAny]) {
      if (small === undefined) continue;
      const shift = large.bytes - small.bytes;
      if (shift < Math.max(shiftMin, margin * large.bytes) || shift > (1 - margin) * gap) continue;
      if (Math.abs(gap - 2 * shift) >= bestGap) continue;
      best = { large, small };
      bestGap = Math.abs(gap - 2 * shift);
    }
  }
  return best;
}
