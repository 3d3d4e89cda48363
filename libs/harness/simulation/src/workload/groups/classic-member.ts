import { heartbeat, joinGroup, leaveGroup, offsetCommit, syncGroup, type ResponseOf } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { errorName } from '@milena/model';
import { CoordinatorClient } from '../../clients/coordinator-client';
import { GROUP_SESSION_MS } from '../../nodes/broker-node';
import type { Assignment, Generations, Membership } from './generations';
import type { GroupMemberOptions } from './group-member';

const HEARTBEAT_MS = 200;
const RETRY_MS = 50;
/** Shorter than the request timeout of the client, which JoinGroup must not reach. */
const REBALANCE_TIMEOUT_MS = 600;
const PROTOCOL = { protocolType: 'simulation', protocolName: 'round-robin' };
const NO_BYTES = Buffer.alloc(0);

/** One member of a classic group. */
export interface ClassicMemberOptions extends Omit<GroupMemberOptions, 'owners' | 'isCoordinator'> {
  /** `group.instance.id` of a static member (KIP-345), otherwise null. */
  readonly groupInstanceId: string | null;
  readonly generations: Generations;
  /** Returns the latest committed metadata image. */
  readonly image: () => MetadataImage;
}

/** The state of one incarnation of a member. */
interface Incarnation {
  memberId: string;
  /** Undefined while the member has to join. */
  assigned: (Membership & Pick<Assignment, 'partitions'>) | undefined;
}

/**
 * A consumer of the classic protocol that commits growing offsets for its partitions. After every rebalance it also sends
 * requests with its former member id and generation, as a zombie would.
 */
export class ClassicMember {
  readonly #coordinator: CoordinatorClient;
  #incarnation: Incarnation = { memberId: '', assigned: undefined };
  #former: Membership | undefined;
  #assignments = 0;
  #silentUntilMs = 0;
  #isStopped = false;

  constructor(private readonly options: ClassicMemberOptions) {
    this.#coordinator = new CoordinatorClient({ ...options, key: options.group, keyType: 'group' });
  }

  /** The generation of the member; 0 while it has no assignment. */
  get epoch(): number {
    return this.#incarnation.assigned?.generationId ?? 0;
  }

  get partitions(): readonly number[] {
    return this.#incarnation.assigned?.partitions ?? [];
  }

  async run(): Promise<void> {
    const { world, client } = this.options;
    while (!this.#isStopped) {
      const incarnation = this.#incarnation;
      if (world.time.nowMs() >= this.#silentUntilMs) await this.#poll(incarnation);
      await client.pause(incarnation.assigned === undefined ? RETRY_MS : HEARTBEAT_MS);
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Simulates killing the process and starting a new one. */
  die(): void {
    this.#incarnation = { memberId: '', assigned: undefined };
  }

  /** Pauses the process. When it resumes, it commits offsets before it sends a heartbeat. */
  fallSilent(forMs: number): void {
    this.#silentUntilMs = this.options.world.time.nowMs() + forMs;
  }

  /** Leaves the group and starts a new incarnation. */
  async leave(): Promise<void> {
    const { memberId } = this.#incarnation;
    const { group: groupId, groupInstanceId } = this.options;
    this.die();
    if (memberId !== '')
      await this.#coordinator.call(leaveGroup, 4, { groupId, members: [{ memberId, groupInstanceId }] });
  }

  async #poll(incarnation: Incarnation): Promise<void> {
    const { assigned } = incarnation;
    if (assigned === undefined) return this.#join(incarnation);
    await Promise.all(assigned.partitions.map((partition) => this.#commit(assigned, partition)));
    const response = await this.#coordinator.call(heartbeat, 4, this.#header(assigned));
    if (response !== undefined) this.#handleError(incarnation, 'Heartbeat', response.body.errorCode);
  }

  async #join(incarnation: Incarnation): Promise<void> {
    const { group: groupId, groupInstanceId } = this.options;
    const response = await this.#coordinator.call(joinGroup, 9, {
      groupId,
      groupInstanceId,
      memberId: incarnation.memberId,
      protocolType: PROTOCOL.protocolType,
      sessionTimeoutMs: GROUP_SESSION_MS,
      rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
      protocols: [{ name: PROTOCOL.protocolName, metadata: NO_BYTES }],
    });
    if (response === undefined || incarnation !== this.#incarnation) return;
    const { errorCode, memberId, generationId } = response.body;
    if (errorCode === 0 || errorName(errorCode) === 'MEMBER_ID_REQUIRED') incarnation.memberId = memberId;
    this.#handleError(incarnation, 'JoinGroup', errorCode);
    if (errorCode !== 0) return;
    const membership = { memberId, generationId };
    const synced = await this.#sync(membership, this.#assign(response.body));
    if (synced === undefined) return;
    this.#handleError(incarnation, 'SyncGroup', synced.errorCode);
    if (synced.errorCode !== 0) return;
    incarnation.assigned = { ...membership, partitions: synced.partitions };
    await this.#sendZombieRequests(membership);
  }

  /** The assignments of all members if this member is the leader, otherwise none. */
  #assign({ members, generationId, skipAssignment }: ResponseOf<typeof joinGroup>) {
    const source = `${this.options.name}-${(this.#assignments += 1)}`;
    const all = Array.from({ length: this.options.partitions }, (_, partition) => partition);
    return (skipAssignment ? [] : members).map(({ memberId }, index) => {
      const partitions = all.filter((partition) => (partition + generationId) % members.length === index);
      const assignment: Assignment = { generationId, source, partitions };
      return { memberId, assignment: Buffer.from(JSON.stringify(assignment)) };
    });
  }

  async #sync(membership: Membership, assignments: readonly { memberId: string; assignment: Buffer }[]) {
    const request = { ...this.#header(membership), ...PROTOCOL, assignments };
    const response = await this.#coordinator.call(syncGroup, 5, request);
    if (response === undefined) return undefined;
    const { errorCode, assignment: bytes } = response.body;
    if (errorCode !== 0 || bytes.length === 0) return { errorCode, partitions: [] };
    const assignment = JSON.parse(bytes.toString()) as Assignment;
    this.options.generations.synced(membership, assignment);
    return { errorCode, partitions: assignment.partitions };
  }

  /** Sends zombie requests to check G1 and G2 with a stale generation, and G7 with a replaced static member's id. */
  async #sendZombieRequests(current: Membership): Promise<void> {
    const { world, group, groupInstanceId } = this.options;
    const former = this.#former;
    // A deposed coordinator can confirm a generation that is over.
    if (former !== undefined && former.generationId > current.generationId) return;
    this.#former = current;
    if (former === undefined) return;
    if (former.generationId < current.generationId) {
      await Promise.all([this.#commit(former, 0), this.#sync(former, [])]);
    } else if (groupInstanceId !== null && former.memberId !== current.memberId && (await this.#commit(former, 0))) {
      const message = `${group}: ${former.memberId} committed after ${current.memberId} had replaced it`;
      world.report('G7 static members are fenced', message);
    }
  }

  /** Commits the next offset. Resolves to whether the commit succeeded. */
  async #commit(membership: Membership, partition: number): Promise<boolean> {
    const { world, group, topic, commits, generations, nextOffset } = this.options;
    const committedOffset = nextOffset(partition);
    const onSuccess = generations.commits(membership);
    const { generationId, ...header } = this.#header(membership);
    const response = await this.#coordinator.call(offsetCommit, 8, {
      ...header,
      generationIdOrMemberEpoch: generationId,
      topics: [{ name: topic, partitions: [{ partitionIndex: partition, committedOffset, committedMetadata: '' }] }],
    });
    const error = errorName(response?.body.topics[0]?.partitions[0]?.errorCode ?? -1);
    if (error === 'ILLEGAL_GENERATION') world.mark('a commit of a stale generation was rejected');
    if (response === undefined || error !== 'NONE') {
      commits.uncertain(`${group}-${partition}`, committedOffset);
      return false;
    }
    onSuccess();
    commits.committed(`${group}-${partition}`, committedOffset, response.nodeId);
    return true;
  }

  #header({ memberId, generationId }: Membership) {
    return { groupId: this.options.group, groupInstanceId: this.options.groupInstanceId, memberId, generationId };
  }

  #handleError(incarnation: Incarnation, api: string, errorCode: number): void {
    const { world, name } = this.options;
    const error = errorName(errorCode);
    world.logger.debug('coordinator responded', { host: name, api, memberId: incarnation.memberId, error });
    if (error === 'NONE' || error === 'MEMBER_ID_REQUIRED') return;
    const isUnknown = error === 'UNKNOWN_MEMBER_ID' || error === 'FENCED_INSTANCE_ID';
    if (isUnknown) incarnation.memberId = '';
    if (isUnknown || error === 'REBALANCE_IN_PROGRESS' || error === 'ILLEGAL_GENERATION')
      incarnation.assigned = undefined;
    else this.#coordinator.lookup.forget();
  }
}
