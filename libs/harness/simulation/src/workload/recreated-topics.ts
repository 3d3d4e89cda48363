import {
  alterPartitionReassignmentsRpc,
  createPartitionsRpc,
  createTopicsRpc,
  deleteTopicsRpc,
} from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import { produce } from '@milena/kafka-protocol';
import { NO_EPOCH, unreachable, ZERO_OFFSET, type Endpoint, type Uuid } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import type { ChoiceStream } from '../choices/choice-stream';
import { KafkaClient } from '../clients/kafka-client';
import type { World } from '../world';
import { callController } from './call-controller';
import { readToEnd } from './records/partition-reader';

const SHARED = { principal: 'User:simulation', timeoutMs: 2_000 } as const;
const PARTITIONS_MAX = 4;
/** Number of brokers; their ids are 1, 2 and 3. */
const BROKERS = 3;

/** An operation on the topic that currently has the name. */
type TopicAction =
  | { readonly do: 'create'; readonly partitions: number; readonly replicas: number }
  | { readonly do: 'delete' }
  | { readonly do: 'extend' }
  /** Reassigns a partition to two brokers, preferred leader first. They may be the current ones. */
  | { readonly do: 'move'; readonly partition: number; readonly to: readonly [number, number] }
  | { readonly do: 'write'; readonly partition: number };

/** One of the topics that have the same name in turn. */
interface TopicIncarnation {
  partitions: number;
  isMade: boolean;
  /** Whether its deletion was requested. */
  isDoomed: boolean;
  isGone: boolean;
  /** The acknowledged records. */
  readonly records: [partition: number, offset: number, value: string][];
}

/** Options of `RecreatedTopics`. */
export interface RecreatedTopicsOptions {
  readonly world: World;
  readonly name: string;
  readonly controllers: ActiveControllerChannel;
  readonly bootstrap: readonly Endpoint[];
  readonly configs: Readonly<Record<string, string>>;
  readonly meanPauseMs: number;
  /** Returns the id of the topic that currently has the name. */
  idNow(): Uuid | undefined;
}

/**
 * Repeatedly creates, expands, reassigns, writes to and deletes topics under one name. R11: a created topic exists
 * until its deletion is requested. P1: so do its records, whatever happens to earlier topics of that name.
 */
export class RecreatedTopics {
  acknowledged = 0;
  readonly #incarnations = new Map<Uuid, TopicIncarnation>();
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<TopicAction>;
  readonly #client: KafkaClient;

  constructor(private readonly options: RecreatedTopicsOptions) {
    const { world, name, bootstrap } = options;
    this.#random = world.random.fork(`topics named ${name}`);
    this.#stream = world.choices.stream(`topics named ${name}`);
    this.#client = new KafkaClient(world, bootstrap, name);
  }

  /** Runs one operation at a time until stopped. Failures are expected. */
  async run(): Promise<void> {
    for (;;) {
      const action = await this.#stream.next(
        () => 2 * this.#random.fraction() * this.options.meanPauseMs,
        () => this.#draw(),
      );
      if (action === undefined) return;
      await this.#perform(action);
    }
  }

  stop(): void {
    this.#stream.end();
  }

  /** Checks that created topics and their acknowledged records exist, and that deleted topics do not. */
  async conclude(): Promise<void> {
    const { world, name } = this.options;
    const idNow = this.options.idNow();
    for (const [id, { isMade, isDoomed, isGone }] of this.#incarnations) {
      const isThere = id === idNow;
      if (isMade && !isDoomed && !isThere) world.report('R11 acknowledged write present', `topic ${name} is lost`);
      if (isGone && isThere) world.report('R11 acknowledged write present', `deleted topic ${name} is back`);
    }
    const incarnation = idNow === undefined ? undefined : this.#incarnations.get(idNow);
    for (const partition of new Set(incarnation?.records.map(([each]) => each))) {
      const records = incarnation?.records.filter(([at]) => at === partition) ?? [];
      const found = await readToEnd(world, this.#client, { topic: name, partition });
      for (const [, offset, value] of records) {
        if (found.get(offset) === value) continue;
        const is = `${name}-${partition} holds ${found.get(offset) ?? 'nothing'} at ${offset}`;
        world.report('P1 acknowledged record present', `${is} where ${value} was acknowledged`);
      }
    }
  }

  #draw(): TopicAction {
    const idNow = this.options.idNow();
    if (idNow === undefined) {
      return { do: 'create', partitions: 1 + this.#random.below(2), replicas: 2 + this.#random.below(2) };
    }
    const { partitions } = this.#incarnation(idNow);
    const partition = this.#random.below(partitions);
    if (this.#random.chance(0.6)) return { do: 'write', partition };
    if (this.#random.chance(0.3)) {
      const first = this.#random.below(BROKERS);
      const second = (first + 1 + this.#random.below(BROKERS - 1)) % BROKERS;
      return { do: 'move', partition, to: [first + 1, second + 1] };
    }
    return partitions < PARTITIONS_MAX && this.#random.chance(0.3) ? { do: 'extend' } : { do: 'delete' };
  }

  async #perform(action: TopicAction): Promise<void> {
    const topicId = this.options.idNow();
    if (action.do === 'create') return this.#create(action.partitions, action.replicas);
    if (topicId === undefined) return;
    switch (action.do) {
      case 'delete':
        return this.#delete(topicId);
      case 'extend':
        return this.#extend(this.#incarnation(topicId));
      case 'move':
        return this.#move(action.partition, action.to);
      case 'write':
        return this.#write(topicId, action.partition);
      default:
        return unreachable(action);
    }
  }

  /** Returns the state of a topic. A topic whose CreateTopics response was lost is first recorded here. */
  #incarnation(topicId: Uuid): TopicIncarnation {
    const known = this.#incarnations.get(topicId);
    if (known !== undefined) return known;
    const incarnation = { partitions: 1, isMade: false, isDoomed: false, isGone: false, records: [] };
    this.#incarnations.set(topicId, incarnation);
    return incarnation;
  }

  async #create(partitions: number, replicationFactor: number): Promise<void> {
    const { name, controllers } = this.options;
    const configs = Object.entries(this.options.configs).map(([key, value]) => ({ name: key, value }));
    const topics = [{ name, partitions, replicationFactor, assignments: [], configs }];
    const outcome = await callController(controllers, createTopicsRpc, { ...SHARED, topics, validateOnly: false });
    const result = outcome.hasResponse ? outcome.response.topics[0]?.result : undefined;
    if (result?.ok !== true || result.value.topicId === undefined) return;
    this.acknowledged += 1;
    if (this.#incarnations.size > 0) this.options.world.mark('a topic was made again under its name');
    Object.assign(this.#incarnation(result.value.topicId), { partitions, isMade: true });
  }

  /** Deletes by topic id, so that a delayed request cannot delete a later topic of the same name. */
  async #delete(topicId: Uuid): Promise<void> {
    const incarnation = this.#incarnation(topicId);
    incarnation.isDoomed = true;
    const topics = [{ topicId }];
    const outcome = await callController(this.options.controllers, deleteTopicsRpc, { ...SHARED, topics });
    if (!outcome.hasResponse || outcome.response.topics[0]?.result.ok !== true) return;
    this.acknowledged += 1;
    incarnation.isGone = true;
  }

  async #extend(incarnation: TopicIncarnation): Promise<void> {
    const { name, controllers } = this.options;
    const topics = [{ name, count: incarnation.partitions + 1, assignments: undefined }];
    const outcome = await callController(controllers, createPartitionsRpc, { ...SHARED, topics, validateOnly: false });
    if (outcome.hasResponse && outcome.response.topics[0]?.result.ok === true) incarnation.partitions += 1;
  }

  async #move(partition: number, target: readonly number[]): Promise<void> {
    const { name, controllers } = this.options;
    const topics = [{ name, partitions: [{ partition, target }] }];
    const request = { ...SHARED, topics, validateOnly: false, allowReplicationFactorChange: true };
    await callController(controllers, alterPartitionReassignmentsRpc, request);
  }

  async #write(topicId: Uuid, partition: number): Promise<void> {
    const { world, name } = this.options;
    await this.#client.refresh([name]);
    const leader = this.#client.leader(name, partition);
    if (leader === undefined) return;
    const value = `${topicId} ${(this.acknowledged += 1)}`;
    const records = encodeBatch({
      baseOffset: ZERO_OFFSET,
      partitionLeaderEpoch: NO_EPOCH,
      records: [{ value: Buffer.from(value) }],
      timestamp: world.time.clock.wallMs(),
    });
    const topicData = [{ topicId, partitionData: [{ index: partition, records }] }];
    const request = { transactionalId: null, acks: -1, timeoutMs: 1_000, topicData };
    const response = await this.#client.call(leader, produce, 13, request);
    const written = response?.responses[0]?.partitionResponses[0];
    if (written?.errorCode === 0) this.#incarnation(topicId).records.push([partition, written.baseOffset, value]);
  }
}
