import { changeMetadata } from '@milena/broker-lifecycle';
import { createTopicsRpc } from '@milena/cluster-protocol';
import { topicNameError } from '@milena/controller';
import { isInternalTopic } from '@milena/metadata';
import type { BrokerContext } from '../broker-context';
import type { ClientThrottle, ThrottledClient } from '../client-quotas/client-throttle';

/** Timeout of an attempt to create topics. After it, the client's next request starts another attempt. */
const TIMEOUT_MS = 1_000;
/**
 * Maximum number of topic creations in flight, and of cached creation errors. Further topics wait for the client's next
 * request.
 */
const IN_FLIGHT_MAX = 1_000;
/** Maximum number of creation errors reported in one response. */
const FAILURES_REPORTED_MAX = 3;

/** A topic to create. -1 for partitions or replication factor means the cluster default. */
export interface WantedTopic {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: readonly { readonly name: string; readonly value: string }[];
}

/**
 * Creates missing topics: those that clients request (`auto.create.topics.enable`), and the internal topics of Kafka
 * Streams.
 */
export interface TopicAutoCreation {
  /** Starts creating topics with this broker's defaults. Skips invalid names and internal topics. */
  beginWithDefaults(names: readonly string[], client: ThrottledClient): void;
  /** Starts creating the topics that are not already being created. Returns a few errors of earlier attempts. */
  begin(topics: readonly WantedTopic[], client: ThrottledClient): readonly string[];
}

/** Creates a broker's `TopicAutoCreation`. Concurrent requests for the same topic cause one creation. */
export function createTopicAutoCreation(broker: BrokerContext, throttle: ClientThrottle): TopicAutoCreation {
  const inFlight = new Set<string>();
  /** The last creation error of each topic, until the next attempt. */
  const rejections = new Map<string, string>();

  function remember(name: string, reason: string): void {
    const [oldest = ''] = rejections.keys();
    if (rejections.size >= IN_FLIGHT_MAX) rejections.delete(oldest);
    rejections.set(name, reason);
  }

  async function attempt(topics: readonly WantedTopic[], principal: string): Promise<void> {
    const names = topics.map(({ name }) => name);
    const wanted = topics.map((topic) => ({ ...topic, assignments: [] }));
    const request = { principal, topics: wanted, validateOnly: false, timeoutMs: TIMEOUT_MS };
    const created = await changeMetadata({ broker, trace: undefined }, createTopicsRpc, request);
    if (!created.ok) {
      broker.platform.logger.warn('failed to auto-create topics; retrying when a client requests them again', {
        names,
        error: created.error.message,
      });
    }
    for (const { name, result } of created.ok ? created.value.topics : []) {
      if (!result.ok && result.error.code !== 'TOPIC_ALREADY_EXISTS') remember(name, result.error.message);
    }
    for (const name of names) inFlight.delete(name);
  }

  function begin(topics: readonly WantedTopic[], client: ThrottledClient): void {
    const fresh: WantedTopic[] = [];
    for (const topic of topics.filter(({ name }) => !inFlight.has(name)).slice(0, IN_FLIGHT_MAX - inFlight.size)) {
      const partitions = topic.partitions > 0 ? topic.partitions : broker.config.server.number('num.partitions');
      if (throttle.admitAutoCreation(client, partitions)) fresh.push(topic);
      else remember(topic.name, 'controller_mutation_rate is exceeded');
    }
    if (fresh.length === 0) return;
    for (const { name } of fresh) inFlight.add(name);
    void attempt(fresh, client.connection.principal);
  }

  return {
    beginWithDefaults(names, client) {
      const { server } = broker.config;
      const numbers = {
        partitions: server.number('num.partitions'),
        replicationFactor: server.number('default.replication.factor'),
      };
      const isCreatable = (name: string) => topicNameError(name) === undefined && !isInternalTopic(name);
      const wanted = [...new Set(names)].filter(isCreatable);
      const topics = wanted.map((name) => ({ name, ...numbers, configs: [] }));
      begin(topics, client);
    },
    begin(topics, client) {
      const failures = topics.flatMap(({ name }) => {
        const reason = rejections.get(name);
        rejections.delete(name);
        return reason === undefined ? [] : [`${name} (${reason})`];
      });
      begin(topics, client);
      return failures.slice(0, FAILURES_REPORTED_MAX);
    },
  };
}
