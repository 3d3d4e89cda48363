import type { MetadataImage } from '@milena/metadata';
import type { ChoiceStream } from '../../choices/choice-stream';
import { CoordinatorLookup } from '../../clients/coordinator-lookup';
import { KafkaClient } from '../../clients/kafka-client';
import { GROUP_SESSION_MS } from '../../nodes/broker-node';
import { ClassicMember } from './classic-member';
import type { CommittedOffsets } from './committed-offsets';
import { fetchOffsetAtLast } from './fetch-offset';
import { Generations } from './generations';
import { GroupMember, type GroupMemberOptions } from './group-member';
import { PartitionOwners } from './partition-owners';

const GROUP = 'members';
const NAMES = ['m0', 'm1', 'm2'];
const PAUSE_MS_MAX = 3_000;
/** Longer than a session lasts. */
const SILENT_MS = 2 * GROUP_SESSION_MS;

/** A group whose members come and go. */
export interface ConsumerGroupOptions extends Pick<GroupMemberOptions, 'world' | 'bootstrap' | 'topic'> {
  /** `group.protocol` of the members. */
  readonly protocol: 'consumer' | 'classic';
  /** The newest committed metadata. */
  readonly image: () => MetadataImage;
  readonly partitions: number;
  readonly commits: CommittedOffsets;
  /** Whether a broker coordinates the group, by the newest metadata. */
  readonly isCoordinator: (group: string, nodeId: number) => boolean;
}

/** What happens to one of the members. */
interface MemberAction {
  readonly do: 'die' | 'leave' | 'fall silent';
  readonly member: number;
}

const ACTIONS = ['die', 'leave', 'fall silent'] as const;

/** Consumers of the KIP-848 or the classic protocol that share the partitions of a topic, die, leave and come back. */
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

  /** From now on everybody stays, and is heard of. */
  stop(): void {
    this.#stream.end();
    for (const member of this.#members) member.fallSilent(0);
  }

  /** G5: resolves once all members are in one epoch and have all partitions between them, a commit succeeds, and offsets are where they were. */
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
      commits.concludes(`${GROUP}-${partition}`, await fetchOffsetAtLast(client, lookup, place));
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
