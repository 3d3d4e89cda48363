import { Deadline } from '../deadlines';
import type { GroupContext } from '../group-context';
import type { StreamsHeartbeatRequest, TaskOffsets } from './streams-heartbeat';

/** The transient state of a streams group. It is not persisted and starts empty after a coordinator failover. */
export interface StreamsTransientState {
  /** Bumped when the tasks or endpoints of members change, so that members refresh their interactive query routing. */
  endpointEpoch: number;
  /** The id of the member that requested an application shutdown. */
  stoppedBy?: string;
  /** The task offsets and end offsets that members have reported, by member id. */
  readonly restored: Map<string, { readonly offsets: TaskOffsets; readonly endOffsets: TaskOffsets }>;
  /** Set during the initial rebalance delay. */
  readonly firstSharing: Deadline;
}

const NO_OFFSETS: TaskOffsets = new Map();

/** The transient state of a coordinator's non-empty streams groups. */
export class StreamsTransientStates {
  readonly #known = new Map<string, StreamsTransientState>();

  constructor(
    private readonly context: GroupContext,
    private readonly onFirstSharing: (groupId: string) => void,
  ) {}

  of(groupId: string): StreamsTransientState {
    const known = this.#known.get(groupId) ?? {
      endpointEpoch: 0,
      restored: new Map(),
      firstSharing: new Deadline(() => this.onFirstSharing(groupId)),
    };
    this.#known.set(groupId, known);
    return known;
  }

  /** Returns a group's transient state without creating it. */
  find(groupId: string): StreamsTransientState | undefined {
    return this.#known.get(groupId);
  }

  startInitialRebalanceDelay(groupId: string, delayMs: number): void {
    this.context.deadlines.set(this.of(groupId).firstSharing, this.context.now().monotonicMs + delayMs);
  }

  /** Drops the task offsets of members that have left. */
  retainMembers(groupId: string, members: { readonly size: number; has(memberId: string): boolean }): void {
    const restored = this.#known.get(groupId)?.restored;
    if (restored === undefined || restored.size <= members.size) return;
    for (const memberId of restored.keys()) if (!members.has(memberId)) restored.delete(memberId);
  }

  /** Drops the transient state of a group that has become empty. */
  forget(groupId: string): void {
    const known = this.#known.get(groupId);
    if (known !== undefined) this.context.deadlines.clear(known.firstSharing);
    this.#known.delete(groupId);
  }
}

/** Records the task offsets and the shutdown request from a heartbeat. */
export function updateTransientState(notes: StreamsTransientState, request: StreamsHeartbeatRequest): void {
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
