import type { TaskOffsets } from '@milena/groups';
import type { Int64 } from '@milena/model';

interface WireOffset {
  readonly subtopologyId: string;
  readonly partition: number;
  readonly offset: Int64;
}

/** Converts task offsets (the restore progress of state stores) to the sorted list used in the Kafka protocol. */
export function listedOffsets(offsets: TaskOffsets): readonly WireOffset[] {
  return [...offsets]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .flatMap(([subtopologyId, partitions]) =>
      [...partitions]
        .sort(([left], [right]) => left - right)
        .map(([partition, offset]) => ({ subtopologyId, partition, offset })),
    );
}

/** Converts the Kafka protocol's list of task offsets to a map by subtopology and partition. */
export function offsetsFrom(listed: readonly WireOffset[]): TaskOffsets {
  const offsets = new Map<string, Map<number, Int64>>();
  for (const { subtopologyId, partition, offset } of listed) {
    const known = offsets.get(subtopologyId) ?? new Map<number, Int64>();
    offsets.set(subtopologyId, known.set(partition, offset));
  }
  return offsets;
}
