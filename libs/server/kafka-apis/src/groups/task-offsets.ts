import type { TaskOffsets } from '@milena/groups';
import type { Int64 } from '@milena/model';

interface WireOffset {
  readonly subtopologyId: string;
  readonly partition: number;
  readonly offset: Int64;
}

/** How far stores are restored, as messages list it. */
export function listedOffsets(offsets: TaskOffsets): readonly WireOffset[] {
  return [...offsets]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .flatMap(([subtopologyId, partitions]) =>
      [...partitions]
        .sort(([left], [right]) => left - right)
        .map(([partition, offset]) => ({ subtopologyId, partition, offset })),
    );
}

/** Reads it. */
export function offsetsFrom(listed: readonly WireOffset[]): TaskOffsets {
  const offsets = new Map<string, Map<number, Int64>>();
  for (const { subtopologyId, partition, offset } of listed) {
    const known = offsets.get(subtopologyId) ?? new Map<number, Int64>();
    offsets.set(subtopologyId, known.set(partition, offset));
  }
  return offsets;
}
