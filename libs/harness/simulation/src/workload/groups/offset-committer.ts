import { offsetCommit } from '@milena/kafka-protocol';
import type { Endpoint, TopicPartition } from '@milena/model';
import type { ChoiceStream } from '../../choices/choice-stream';
import { CoordinatorLookup } from '../../clients/coordinator-lookup';
import type { KafkaClient } from '../../clients/kafka-client';
import type { World } from '../../world';
import type { CommittedOffsets } from './committed-offsets';
import { fetchOffset, fetchOffsetWithRetries } from './fetch-offset';

/** Options of `OffsetCommitter`: a group with one consumer that assigns its partition manually. */
export interface OffsetCommitterOptions {
  readonly world: World;
  readonly client: KafkaClient;
  readonly group: string;
  readonly partition: TopicPartition;
  /** The brokers to send FindCoordinator to. */
  readonly bootstrap: readonly Endpoint[];
  readonly commits: CommittedOffsets;
}

/** An OffsetCommit of the next offset, or (`look`) an OffsetFetch. */
interface GroupAction {
  readonly do: 'commit' | 'look';
}

/** Commits increasing offsets for one group and partition, sometimes fetches them, and follows coordinator changes. */
export class OffsetCommitter {
  readonly #stream: ChoiceStream<GroupAction>;
  readonly #lookup: CoordinatorLookup;
  #offset = 0;
  #running: Promise<void> = Promise.resolve();

  constructor(private readonly options: OffsetCommitterOptions) {
    this.#stream = options.world.choices.stream(options.group);
    this.#lookup = new CoordinatorLookup({ ...options, key: options.group, keyType: 'group' });
  }

  /** Runs until stopped. */
  run(): void {
    this.#running = this.#run();
  }

  async #run(): Promise<void> {
    const { world, group } = this.options;
    const random = world.random.fork(`committer ${group}`);
    for (;;) {
      const action = await this.#stream.next(
        () => 5 + random.below(120),
        () => ({ do: random.chance(0.7) ? 'commit' : 'look' }),
      );
      if (action === undefined) return;
      if (action.do === 'commit') await this.#commit();
      else await this.#fetch();
    }
  }

  stop(): void {
    this.#stream.end();
  }

  /** Checks the final offset and commits once more, retrying each until it succeeds. */
  async conclude(): Promise<void> {
    const { client, commits, group } = this.options;
    await this.#running;
    commits.concludes(group, await fetchOffsetWithRetries(client, this.#lookup, this.options));
    while (!(await this.#commit())) await client.pause(50);
  }

  async #commit(): Promise<boolean> {
    const { client, commits, group, partition } = this.options;
    const coordinator = await this.#lookup.find();
    if (coordinator === undefined) return false;
    const offset = (this.#offset += 1);
    const committed = { partitionIndex: partition.partition, committedOffset: offset, committedMetadata: '' };
    const response = await client.call(coordinator.endpoint, offsetCommit, 8, {
      groupId: group,
      memberId: '',
      topics: [{ name: partition.topic, partitions: [committed] }],
    });
    const isDone = response?.topics[0]?.partitions[0]?.errorCode === 0;
    if (isDone) commits.committed(group, offset, coordinator.nodeId);
    else {
      commits.uncertain(group, offset);
      this.#lookup.forget();
    }
    return isDone;
  }

  async #fetch(): Promise<void> {
    const { client, commits, group } = this.options;
    const found = await fetchOffset(client, this.#lookup, this.options);
    if (found !== undefined) commits.fetched(group, found.offset, found.nodeId);
  }
}
