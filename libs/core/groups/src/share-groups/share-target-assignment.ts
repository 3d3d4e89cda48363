import { hasSamePartitions, NO_PARTITIONS, type Partitions, type ShareGroup } from '@milena/group-metadata';
import type { Uuid } from '@milena/model';
import type { ShareGroupEdit } from './share-group-edit';

interface ShareMemberLoad {
  readonly memberId: string;
  readonly topicIds: ReadonlySet<Uuid>;
  readonly partitions: Map<Uuid, Set<number>>;
  count: number;
}

/**
 * Computes a share group's target assignment if it is behind the group epoch and the assignment interval has passed
 * (KIP-1263).
 */
export function maybeUpdateShareTargetAssignment(edit: ShareGroupEdit): void {
  const { epoch, assignmentEpoch, assignedAtMs } = edit.group;
  const { nowMs, settings } = edit.around;
  // Use the absolute difference, so that a clock set backwards does not stall the group.
  const hasRested = assignedAtMs === 0 || Math.abs(nowMs - assignedAtMs) >= settings.assignmentIntervalMs;
  if (epoch <= assignmentEpoch || !hasRested) return;
  const assignment = computeTargetAssignment(edit);
  for (const [memberId, value] of assignment) {
    const before = edit.group.targets.get(memberId);
    if (before === undefined || !hasSamePartitions(before, value)) edit.write({ kind: 'target', memberId, value });
  }
  // Share state is initialized just after the first member joins, so an empty assignment does not start the interval.
  const isEmpty = [...assignment.values()].every((partitions) => partitions.size === 0);
  edit.write({ kind: 'assignment epoch', value: { assignmentEpoch: epoch, assignedAtMs: isEmpty ? 0 : nowMs } });
}

/**
 * Assigns each partition to its least loaded subscriber; a member left without one shares the partition with the fewest
 * members. Members are sorted by id, so that most keep their partitions.
 */
function computeTargetAssignment({ group, around }: ShareGroupEdit): ReadonlyMap<string, Partitions> {
  const sharers = [...group.members]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([memberId, { topicNames }]): ShareMemberLoad => {
      const topicIds = new Set(topicNames.flatMap((name) => around.topics.byName(name)?.id ?? []));
      return { memberId, topicIds, partitions: new Map(), count: 0 };
    });
  const places = topicPartitionsOf(group.state.initialized).map((place) => ({ ...place, sharers: 0 }));
  for (const place of places) {
    const readers = sharers.filter(({ topicIds }) => topicIds.has(place.topicId));
    const [first, ...others] = readers;
    if (first === undefined) continue;
    assignPartition(
      others.reduce((least, each) => (each.count < least.count ? each : least), first),
      place,
    );
  }
  for (const sharer of sharers) {
    if (sharer.count > 0) continue;
    const [first, ...others] = places.filter(({ topicId }) => sharer.topicIds.has(topicId));
    if (first === undefined) continue;
    assignPartition(
      sharer,
      others.reduce((least, each) => (each.sharers < least.sharers ? each : least), first),
    );
  }
  return new Map(
    sharers.map(({ memberId, partitions }) => [memberId, partitions.size === 0 ? NO_PARTITIONS : partitions]),
  );
}

function topicPartitionsOf(initialized: ShareGroup['state']['initialized']) {
  return [...initialized].flatMap(([topicId, { partitions }]) =>
    [...partitions].sort((left, right) => left - right).map((partition) => ({ topicId, partition })),
  );
}

function assignPartition(
  sharer: ShareMemberLoad,
  place: { readonly topicId: Uuid; readonly partition: number; sharers: number },
): void {
  const ofTopic = sharer.partitions.get(place.topicId) ?? new Set();
  sharer.partitions.set(place.topicId, ofTopic.add(place.partition));
  sharer.count += 1;
  place.sharers += 1;
}
