import type { MetadataImage } from '@milena/metadata';
import type { ChoiceStream } from '../../choices/choice-stream';
import { CoordinatorLookup } from '../../clients/coordinator-lookup';
import { KafkaClient } from '../../clients/kafka-client';
import { GROUP_SESSION_MS } from '../../nodes/broker-node';
import { ClassicMember } from './classic-member';
import type { CommittedOffsets } from './committed-offsets';
import { fetchOffsetWithRetries } from './fetch-offset';
import { Generations } from './generations';
import { GroupMember, type GroupMemberOptions } from './group-member';
import { PartitionOwners } from './partition-owners';

const GROUP = 'members';
const NAMES = ['m0', 'm1', 'm2'];
const PAUSE_MS_MAX = 3_000;
/** How long a member stays silent: longer than the session timeout. */
const SILENT_MS = 2 * GROUP_SESSION_MS;

/** Options of `ConsumerGroup`. */
export interface ConsumerGroupOptions extends Pick<GroupMemberOptions, 'world' | 'bootstrap' | 'topic'> {
  /** `group.protocol` of the members. */
  readonly protocol: 'consumer' | 'classic';
  /** Returns the latest committed metadata image. */
  readonly image: () => MetadataImage;
  readonly partitions: number;
  readonly commits: CommittedOffsets;
  /** Whether a broker is the group's coordinator according to the latest metadata. */
  readonly isCoordinator: (group: string, nodeId: number) => boolean;
}

/** A failure of one group member. */
interface MemberAction {
  readonly do: 'die' | 'leave' | 'fall silent';
  readonly member: number;
}

const ACTIONS = ['die', 'leave', 'fall silent'] as const;

/** A consumer group on one topic, with the KIP-848 or the classic protocol, whose members crash, leave and rejoin. */
export class ConsumerGroup {
  readonly #owners: PartitionOwners;
  readonly #members: readonly (GroupMember | ClassicMember)[];
  readonly #stream: ChoiceStream<MemberAction>;
  readonly #offsets: number[];
  #running: Promise<unknown> = Promise.resolve();

  constructor(private readonly options: ConsumerGroupOptions) {
    const { world, partitions, isCoordinator } = options;
    this.#owners = new PartitionOwners(world, GROUP);
    this.#stream = world.choices.stream(GROUP);
    this.#offsets = Array.from({ length: partitions }, () => 0);
    const shared = {
      ...options,
      group: GROUP,
      owners: this.#owners,
      nextOffset: (partition: number) => (this.#offsets[partition] = (this.#offsets[partition] ?? 0) + 1),
      isCoordinator: (nodeId: number) => isCoordinator(GROUP, nodeId),
    };
    const generations = new Generations(world, GROUP);
    this.#members = NAMES.map((name, index) => {
      const member = { ...shared, name, client: this.#client(name) };
      if (options.protocol === 'consumer') return new GroupMember(member);
      return new ClassicMember({ ...member, generations, groupInstanceId: index === 0 ? name : null });
    });
  }

  run(): void {
    this.#running = Promise.all([...this.#members.map((member) => member.run()), this.#disturb()]);
  }

  /** Stops the failures: from now on all members stay and send heartbeats. */
  stop(): void {
    this.#stream.end();
    for (const member of this.#members) member.fallSilent(0);
  }

  /**
   * Checks G5: resolves once all members have the same epoch and together own all partitions, a commit has succeeded,
   * and the committed offsets have been verified.
   */
  async conclude(): Promise<void> {
    const { partitions, commits, topic, bootstrap } = this.options;
    const client = this.#client('last look');
    while (!this.#isStable(partitions)) await client.pause(50);
    const { acknowledged } = commits;
    while (commits.acknowledged === acknowledged) await client.pause(50);
    for (const member of this.#members) member.stop();
    await this.#running;
    const lookup = new CoordinatorLookup({ client, bootstrap, key: GROUP, keyType: 'group' });
    for (let partition = 0; partition < partitions; partition += 1) {
      const place = { group: GROUP, partition: { topic, partition } };
      commits.concludes(`${GROUP}-${partition}`, await fetchOffsetWithRetries(client, lookup, place));
    }
  }

  #isStable(partitions: number): boolean {
    const epochs = new Set(this.#members.map(({ epoch }) => epoch));
    const classic = this.#members.flatMap((member) => (member instanceof ClassicMember ? member.partitions : []));
    const owned = this.options.protocol === 'classic' ? classic.length : this.#owners.count;
    return epochs.size === 1 && !epochs.has(0) && owned === partitions;
  }

  #client(name: string): KafkaClient {
    return new KafkaClient(this.options.world, this.options.bootstrap, name);
  }

  async #disturb(): Promise<void> {
    const random = this.options.world.random.fork('members that come and go');
    for (;;) {
      const action = await this.#stream.next(
        () => random.below(PAUSE_MS_MAX),
        () => ({ do: ACTIONS[random.below(ACTIONS.length)] ?? 'die', member: random.below(NAMES.length) }),
      );
      if (action === undefined) return;
      const member = this.#members[action.member];
      if (action.do === 'die') member?.die();
      else if (action.do === 'leave') await member?.leave();
      else member?.fallSilent(SILENT_MS);
    }
  }
}
