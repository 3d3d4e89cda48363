import {
  alterPartitionReassignmentsRpc,
  deleteTopicsRpc,
  electLeadersRpc,
  incrementalAlterConfigsRpc,
} from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { SeededRandom } from '@milena/platform/testing';
import { BATCH_BYTES_MIN, RequiredRecords, TOPICS } from '../../checkers/tiering/required-records';
import { pickOne } from '../../faults/pick-one';
import type { OperatedCluster } from '../../nodes/operated-cluster';
import { callController } from '../call-controller';
import { channelFromOutside } from '../channel-from-outside';
import { createTopics } from '../topics-of-cluster';
import { RecordClient } from './record-client';

const SHARED = { principal: 'User:simulation', validateOnly: false, timeoutMs: 2_000 };
const PAUSE_MS_MAX = 250;
/** Acknowledged records are synced, so that a snapshot of the disks has them. */
const TOPIC_CONFIGS = {
  'remote.storage.enable': 'true',
  'remote.upload.interval.ms': '400',
  'segment.ms': '300',
  'flush.messages': '1',
};
const AS_TOTAL_RETENTION = { 'local.retention.ms': '-2', 'local.retention.bytes': '-2' };
/** The changes of a topic's configs. The controller rejects some of them after some others. */
const CHANGES = {
  'tiering on': { 'remote.storage.enable': 'true', 'remote.log.copy.disable': 'false' },
  'tiering off': { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' },
  'uploads off': { 'remote.log.copy.disable': 'true', ...AS_TOTAL_RETENTION },
  'short local retention': { 'local.retention.ms': '1' },
  'long local retention': AS_TOTAL_RETENTION,
  'short retention': { 'retention.ms': '1000' },
  'small retention': { 'retention.bytes': `${6 * BATCH_BYTES_MIN}` },
  'no retention': { 'retention.ms': '-1', 'retention.bytes': '-1' },
} as const;
const CHANGE_NAMES = Object.keys(CHANGES) as readonly Change[];
const SWITCHES = ['tiering off', 'tiering on', 'long local retention'] as const;

type Change = keyof typeof CHANGES;

type TopicAction =
  | { readonly do: 'write' }
  | { readonly do: 'configure'; readonly topic: string; readonly change: Change }
  | { readonly do: 'move'; readonly topic: string; readonly to: readonly number[] }
  | { readonly do: 'elect' | 're-create'; readonly topic: string }
  /** `share`, 0 to 1, is the part of the records to delete. */
  | { readonly do: 'delete records'; readonly topic: string; readonly share: number }
  | { readonly do: 'restart'; readonly broker: number; readonly isClean: boolean };

/**
 * What an operator does between writes.
 * - `writes`: nothing.
 * - `routine`: any change, and rarely a deletion.
 * - `destructive`: as many deletions as in a test cluster.
 * - `indecisive`: turns the tiering of one topic off and on, and moves its replicas.
 */
export type Habit = 'writes' | 'routine' | 'destructive' | 'indecisive';

/** Writes to the topics of one cluster and changes them, one command at a time. Commands may fail. */
export class TopicOperator {
  readonly required: RequiredRecords;
  readonly records: RecordClient;
  readonly #random: SeededRandom;
  readonly #controllers: ActiveControllerChannel;
  #shifts = 0;

  constructor(
    readonly cluster: OperatedCluster,
    source?: TopicOperator,
  ) {
    const { world, controller } = cluster;
    this.required = new RequiredRecords(cluster, source?.required);
    this.records = new RecordClient(cluster, this.required);
    this.#random = world.random.fork('topic operator');
    const random = world.random.fork('channel of the operator');
    this.#controllers = channelFromOutside({ world, random, controllers: [controller.endpoint] });
  }

  /** Creates the topics. They inherit their total retention from the brokers. */
  async createTopics(): Promise<void> {
    const { choices, random } = this.cluster.world;
    for (const topic of TOPICS) {
      const drawn = random.fork(topic);
      const localMs = choices.setting(`local.retention.ms of ${topic}`, pickOne(drawn, [1, 1, 800, -2, -2]), [1]);
      const replicationFactor = choices.setting(`replicas of ${topic}`, 1 + drawn.below(2), [1]);
      await this.#create(topic, replicationFactor, { 'local.retention.ms': `${localMs}` });
    }
  }

  /** Works for about `forMs`. */
  async work(habit: Habit, forMs: number): Promise<void> {
    const { world } = this.cluster;
    this.#shifts += 1;
    const stream = world.choices.stream<TopicAction>(`operator, shift ${this.#shifts}`);
    world.time.timers.after(forMs, () => stream.end());
    for (;;) {
      const action = await stream.next(
        () => this.#random.below(PAUSE_MS_MAX),
        () => this.#draw(habit),
      );
      if (action === undefined) return;
      world.logger.info('operator acts', { ...action });
      await this.#perform(action);
    }
  }

  /** Adds a replica to a topic whose uploaded records are still on a disk, and turns its tiering off. */
  async addReplicaAndTurnOff(stepMs: number): Promise<void> {
    const [topic] = TOPICS;
    const steps: readonly TopicAction[] = [
      { do: 'configure', topic, change: 'long local retention' },
      { do: 'move', topic, to: [1] },
      { do: 'move', topic, to: [2, 1] },
      { do: 'configure', topic, change: 'tiering off' },
    ];
    for (const step of steps) {
      await this.#perform(step);
      await this.work('writes', stepMs);
    }
  }

  /** Removes the replica that `addReplicaAndTurnOff` began with, which may be the only one with all records. */
  async removeFirstReplica(): Promise<void> {
    const [topic] = TOPICS;
    this.required.holdLocalRecords(topic);
    await this.#move(topic, [2]);
  }

  #draw(habit: Habit): TopicAction {
    const random = this.#random;
    const topic = habit === 'indecisive' ? TOPICS[0] : pickOne(random, TOPICS);
    if (habit === 'writes' || random.chance(0.55)) return { do: 'write' };
    const ranked = this.cluster.brokers.map(({ nodeId }) => ({ nodeId, rank: random.fraction() }));
    const ids = ranked.sort((left, right) => left.rank - right.rank).map(({ nodeId }) => nodeId);
    const move = { do: 'move', topic, to: ids.slice(0, pickOne(random, [1, 2, 2])) } as const;
    const ofReplicas = random.chance(0.7) ? move : ({ do: 'elect', topic } as const);
    const configure = (changes: readonly Change[]) =>
      ({ do: 'configure', topic, change: pickOne(random, changes) }) as const;
    if (habit === 'indecisive') return random.chance(0.5) ? ofReplicas : configure(SWITCHES);
    if (random.chance(habit === 'destructive' ? 0.5 : 0.08)) {
      return pickOne<TopicAction>(random, [
        { do: 're-create', topic },
        { do: 'delete records', topic, share: Math.min(1, random.fraction() * 1.3) },
        configure(['short retention', 'tiering off']),
      ]);
    }
    if (random.chance(0.05)) return { do: 'restart', broker: pickOne(random, ids), isClean: random.chance(0.7) };
    return random.chance(0.5) ? ofReplicas : configure(CHANGE_NAMES);
  }

  async #perform(action: TopicAction): Promise<unknown> {
    const { cluster, records } = this;
    switch (action.do) {
      case 'write':
        return Promise.all(TOPICS.map((topic) => records.write(topic)));
      case 'configure':
        return this.#configure(action.topic, CHANGES[action.change]);
      case 'move':
        return this.#move(action.topic, action.to);
      case 'elect':
        return this.#elect(action.topic);
      case 're-create':
        return this.#recreate(action.topic);
      case 'delete records':
        return records.deleteBefore(action.topic, Math.floor(action.share * records.logEnd(action.topic)));
      case 'restart':
        for (const broker of cluster.brokers)
          if (broker.nodeId === action.broker) await cluster.stopBroker(broker, action);
        return cluster.start();
    }
  }

  #configure(name: string, configs: Readonly<Record<string, string>>): Promise<unknown> {
    const changes = Object.entries(configs).map(([key, value]) => ({ name: key, operation: 'SET' as const, value }));
    const resources = [{ resource: { type: 'TOPIC' as const, name }, changes }];
    return callController(this.#controllers, incrementalAlterConfigsRpc, { ...SHARED, resources });
  }

  #move(name: string, target: readonly number[]): Promise<unknown> {
    const request = {
      ...SHARED,
      allowReplicationFactorChange: true,
      topics: [{ name, partitions: [{ partition: 0, target }] }],
    };
    return callController(this.#controllers, alterPartitionReassignmentsRpc, request);
  }

  #elect(name: string): Promise<unknown> {
    const topics = [{ name, partitions: [0] }];
    return callController(this.#controllers, electLeadersRpc, { ...SHARED, electionType: 'PREFERRED', topics });
  }

  async #recreate(name: string): Promise<void> {
    const { cluster } = this;
    if (cluster.storeStates.includes('diverged')) cluster.world.mark('a cluster that only reads deleted a topic');
    await callController(this.#controllers, deleteTopicsRpc, {
      ...SHARED,
      topics: [{ topicId: cluster.image.topicByName(name)?.id ?? '' }],
    });
    await this.#create(name, 2, { 'local.retention.ms': '1', 'retention.ms': '-1' });
  }

  async #create(name: string, replicationFactor: number, configs: Readonly<Record<string, string>>): Promise<void> {
    const { cluster } = this;
    const { world, controller, brokers } = cluster;
    const topic = { name, partitions: 1, replicationFactor, configs: { ...TOPIC_CONFIGS, ...configs } };
    await createTopics({ world, random: world.random.fork('topics'), controllers: [controller.endpoint] }, [topic]);
    // Produce names no topic id, so a broker that still had a former topic would acknowledge records for that one.
    const isKnown = (): boolean =>
      brokers.every((node) => node.image()?.topicByName(name)?.id === cluster.image.topicByName(name)?.id);
    await cluster.untilNone(() => (isKnown() ? undefined : `a broker does not know ${name}`));
  }
}
