import { Deadline } from '../deadlines';
import type { GroupContext } from '../group-context';
import type { StreamsHeartbeatRequest, TaskOffsets } from './streams-heartbeat';

/** What is known of a group besides its records; the next coordinator begins anew. */
export interface GroupNotes {
  /** Grows when members have other tasks or endpoints, which those who answer interactive queries want to know. */
  endpointEpoch: number;
  /** The member that wants all of them to stop. */
  stoppedBy?: string;
  /** How far members have restored the stores of their tasks. */
  readonly restored: Map<string, { readonly offsets: TaskOffsets; readonly endOffsets: TaskOffsets }>;
  /** Set while the first member waits for others. */
  readonly firstSharing: Deadline;
}

const NO_OFFSETS: TaskOffsets = new Map();

/** The notes of a coordinator on its groups with members. */
export class NotesOnGroups {
  readonly #known = new Map<string, GroupNotes>();

  constructor(
    private readonly context: GroupContext,
    private readonly onFirstSharing: (groupId: string) => void,
  ) {}

  of(groupId: string): GroupNotes {
    const known = this.#known.get(groupId) ?? {
      endpointEpoch: 0,
      restored: new Map(),
      firstSharing: new Deadline(() => this.onFirstSharing(groupId)),
    };
    this.#known.set(groupId, known);
    return known;
  }

  /** Without making any. */
  find(groupId: string): GroupNotes | undefined {
    return this.#known.get(groupId);
  }

  /** Has the first member wait for others. */
  delayFirstSharing(groupId: string, delayMs: number): void {
    this.context.deadlines.set(this.of(groupId).firstSharing, this.context.now().monotonicMs + delayMs);
  }

  /** Forgets what members said that are gone. */
  keep(groupId: string, members: { readonly size: number; has(memberId: string): boolean }): void {
    const restored = this.#known.get(groupId)?.restored;
    if (restored === undefined || restored.size <= members.size) return;
    for (const memberId of restored.keys()) if (!members.has(memberId)) restored.delete(memberId);
  }

  /** The group has no members any more. */
  forget(groupId: string): void {
    const known = this.#known.get(groupId);
    if (known !== undefined) this.context.deadlines.clear(known.firstSharing);
    this.#known.delete(groupId);
  }
}

/** Takes down what a member says of its stores, and whether it wants everybody to stop. */
export function takeNotes(notes: GroupNotes, request: StreamsHeartbeatRequest): void {
  const { memberId, taskOffsets, taskEndOffsets, shutsDown } = request;
  if (taskOffsets !== undefined || taskEndOffsets !== undefined) {
    const { offsets, endOffsets } = notes.restored.get(memberId) ?? { offsets: NO_OFFSETS, endOffsets: NO_OFFSETS };
    notes.restored.set(memberId, {
      offsets: taskOffsets ?? offsets,
      endOffsets: taskEndOffsets ?? endOffsets,
    });
  }
  if (shutsDown) notes.stoppedBy ??= memberId;
}
