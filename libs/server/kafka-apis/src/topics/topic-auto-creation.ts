import { changeMetadata } from '@milena/broker-lifecycle';
import { createTopicsRpc } from '@milena/cluster-protocol';
import { topicNameRefusal } from '@milena/controller';
import { isInternalTopic } from '@milena/metadata';
import type { BrokerContext } from '../broker-context';
import type { ClientThrottle, ThrottledClient } from '../client-quotas/client-throttle';

/** How long a metadata request waits for the topics it brings into being; what takes longer the client asks for again. */
const WAIT_MS = 1_000;
/** Topics under creation at one time, and those of which it is remembered why they could not be; more are left to the client's next request. */
const UNDER_WAY_MAX = 1_000;
/** Reasons that one client is told at a time. */
const FAILURES_TOLD_MAX = 3;

/** A topic to create; -1 leaves the number to the cluster. */
export interface WantedTopic {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: readonly { readonly name: string; readonly value: string }[];
}

/** Creates topics that clients need and that do not exist: those they ask for (`auto.create.topics.enable`), and those of Kafka Streams. */
export interface TopicAutoCreation {
  /** Tries to create the topics; resolves when all attempts are over or have taken too long, whatever their outcome. */
  create(names: readonly string[], client: ThrottledClient): Promise<void>;
  /** Begins to create the topics that are not under creation yet; returns why earlier tries failed, a few of them. */
  begin(topics: readonly WantedTopic[], client: ThrottledClient): readonly string[];
}

/** Makes the creation of a broker. A topic that several clients ask for at a time is created once. */
export function createTopicAutoCreation(broker: BrokerContext, throttle: ClientThrottle): TopicAutoCreation {
  const underWay = new Map<string, Promise<void>>();
  /** Why topics could not be created, until somebody tries again. */
  const refusals = new Map<string, string>();

  function remember(name: string, why: string): void {
    const [oldest = ''] = refusals.keys();
    if (refusals.size >= UNDER_WAY_MAX) refusals.delete(oldest);
    refusals.set(name, why);
  }

  async function attempt(topics: readonly WantedTopic[], principal: string): Promise<void> {
    const names = topics.map(({ name }) => name);
    const wanted = topics.map((topic) => ({ ...topic, assignments: [] }));
    const request = { principal, topics: wanted, validateOnly: false, timeoutMs: WAIT_MS };
    const created = await changeMetadata({ broker, trace: undefined }, createTopicsRpc, request);
    if (!created.ok) {
      broker.platform.logger.warn('topics were not created on demand', { names, error: created.error.message });
    }
    for (const { name, result } of created.ok ? created.value.topics : []) {
      if (!result.ok && result.error.code !== 'TOPIC_ALREADY_EXISTS') remember(name, result.error.message);
    }
    for (const name of names) underWay.delete(name);
  }

  function begin(topics: readonly WantedTopic[], client: ThrottledClient): void {
    const fresh: WantedTopic[] = [];
    for (const topic of topics.filter(({ name }) => !underWay.has(name)).slice(0, UNDER_WAY_MAX - underWay.size)) {
      const partitions = topic.partitions > 0 ? topic.partitions : broker.config.server.number('num.partitions');
      if (throttle.admitAutoCreation(client, partitions)) fresh.push(topic);
      else remember(topic.name, 'controller_mutation_rate is exceeded');
    }
    if (fresh.length === 0) return;
    const attempted = attempt(fresh, client.connection.principal);
    for (const { name } of fresh) underWay.set(name, attempted);
  }

  return {
    async create(names, client) {
      const { server } = broker.config;
      const numbers = {
        partitions: server.number('num.partitions'),
        replicationFactor: server.number('default.replication.factor'),
      };
      const isCreatable = (name: string) => topicNameRefusal(name) === undefined && !isInternalTopic(name);
      const wanted = [...new Set(names)].filter(isCreatable);
      const topics = wanted.map((name) => ({ name, ...numbers, configs: [] }));
      begin(topics, client);
      await Promise.all(new Set(wanted.flatMap((name) => underWay.get(name) ?? [])));
      for (const name of wanted) refusals.delete(name);
    },
    begin(topics, client) {
      const failures = topics.flatMap(({ name }) => {
        const why = refusals.get(name);
        refusals.delete(name);
        return why === undefined ? [] : [`${name} (${why})`];
      });
      begin(topics, client);
      return failures.slice(0, FAILURES_TOLD_MAX);
    },
  };
}
