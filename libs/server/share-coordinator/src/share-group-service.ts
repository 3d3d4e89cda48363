import type { SharePartitionId } from '@milena/cluster-protocol';
import type { NamedPartitions } from '@milena/group-metadata';
import type {
  ConsumerHeartbeatResponse,
  DeletedGroup,
  ShareGroupDescription,
  ShareHeartbeatRequest,
} from '@milena/groups';
import type { ErrorName, Uuid } from '@milena/model';
import type { ShareGroupCoordinator } from './share-group-coordinator';
import type { Persister } from './persister';

/** Maximum number of share states initialized or deleted concurrently. */
const STATES_AT_A_TIME = 50;
/** The start offset that lets the partition leader apply `share.auto.offset.reset`. */
const BY_LEADER = -1;

/** An operation on the persisted state of one share partition. */
export type ChangeState = (key: SharePartitionId) => Promise<ErrorName>;

/** Handles the share group requests that involve both the group coordinator and the share coordinator. */
export class ShareGroupService {
  readonly #initializing = new Map<string, Promise<boolean>>();

  constructor(
    private readonly groups: ShareGroupCoordinator,
    private readonly states: Persister,
  ) {}

  /**
   * Handles ShareGroupHeartbeat. If the group subscribes to new partitions, their share state is initialized first, so
   * that the member gets them in this response and not the next.
   */
  async heartbeat(request: ShareHeartbeatRequest): Promise<ConsumerHeartbeatResponse> {
    const first = await this.groups.shareHeartbeat(request);
    if (first.error !== 'NONE' || first.memberEpoch < 0 || !(await this.#initializeStates(request.groupId)))
      return first;
    const second = await this.groups.shareHeartbeat({ ...request, memberEpoch: first.memberEpoch });
    if (second.error !== 'NONE') return first;
    return { ...(first.assigned === undefined ? {} : { assigned: first.assigned }), ...second };
  }

  /** Deletes groups of any type. For empty share groups, deletes their share state first. */
  async deleteGroups(groupIds: readonly string[]): Promise<readonly DeletedGroup[]> {
    await Promise.all(
      groupIds.map(async (groupId) => {
        const { error, members, states } = await this.groups.describeShareGroup(groupId);
        if (error !== 'NONE' || members.length > 0) return;
        for (const partitions of [states.initializing, states.initialized]) {
          await changeStates(groupId, partitions, (key) => this.states.delete(key));
        }
      }),
    );
    return this.groups.deleteGroups(groupIds);
  }

  /** Initializes a group's pending share states. Resolves to whether any were initialized. */
  #initializeStates(groupId: string): Promise<boolean> {
    const before = this.#initializing.get(groupId);
    if (before !== undefined) return before;
    const beginning = this.#initialize(groupId).finally(() => this.#initializing.delete(groupId));
    this.#initializing.set(groupId, beginning);
    return beginning;
  }

  async #initialize(groupId: string): Promise<boolean> {
    const { epoch, states }: ShareGroupDescription = await this.groups.describeShareGroup(groupId);
    if (states.initializing.size === 0) return false;
    const begun = await changeStates(groupId, states.initializing, (key) =>
      this.states.initialize({ key, stateEpoch: epoch, startOffset: BY_LEADER }),
    );
    return begun.size > 0 && (await this.groups.shareStatesInitialized(groupId, begun)) === 'NONE';
  }
}

/** Applies an operation to share partitions with bounded concurrency. Returns those for which it succeeded. */
async function changeStates(
  groupId: string,
  partitions: NamedPartitions,
  change: ChangeState,
): Promise<ReadonlyMap<Uuid, ReadonlySet<number>>> {
  const keys = [...partitions].flatMap(([topicId, { partitions: ofTopic }]) =>
    [...ofTopic].map((partition) => ({ groupId, topicId, partition })),
  );
  const done = new Map<Uuid, Set<number>>();
  for (let from = 0; from < keys.length; from += STATES_AT_A_TIME) {
    const some = keys.slice(from, from + STATES_AT_A_TIME);
    const errors = await Promise.all(some.map(change));
    for (const [index, { topicId, partition }] of some.entries()) {
      if (errors[index] === 'NONE') done.set(topicId, (done.get(topicId) ?? new Set()).add(partition));
    }
  }
  return done;
}
