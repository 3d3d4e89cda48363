import { createTopicsRpc } from '@milena/cluster-protocol';
import type { Endpoint } from '@milena/model';
import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import type { World } from '../world';
import { channelFromOutside } from './channel-from-outside';

/** A topic to create, with replicas placed by the controller. */
export interface TopicOfCluster {
  readonly name: string;
  readonly partitions: number;
  /** 3 by default. */
  readonly replicationFactor?: number;
  readonly configs: Readonly<Record<string, string>>;
}

/** Options of `createTopics`. */
export interface TopicCreation {
  readonly world: World;
  readonly random: SeededRandom;
  readonly controllers: readonly Endpoint[];
}

/** Creates topics through the controller RPC, retrying until there are enough brokers and all topics exist. */
export async function createTopics(
  { world, random, controllers }: TopicCreation,
  topics: readonly TopicOfCluster[],
): Promise<void> {
  const { timers } = world.time;
  const channel = channelFromOutside({ world, random, controllers });
  const request = createTopicsRpc.encodeRequest({
    principal: 'User:simulation',
    topics: topics.map(({ configs, ...topic }) => ({
      replicationFactor: 3,
      ...topic,
      assignments: [],
      configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
    })),
    validateOnly: false,
    timeoutMs: 1_000,
  });
  for (;;) {
    const outcome = await channel.unary(createTopicsRpc.method, request, 1_000);
    const responses = outcome.ok ? createTopicsRpc.decodeResponse(outcome.value).topics : [];
    const isThere = responses.map(({ result }) => result.ok || result.error.code === 'TOPIC_ALREADY_EXISTS');
    if (isThere.length === topics.length && !isThere.includes(false)) return channel.close();
    await sleep(timers, 100);
  }
}
