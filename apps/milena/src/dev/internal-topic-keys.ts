const TOPICS = ['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic', 'schema.registry.topic'];

/**
 * The replication factors of the internal topics in a development cluster. Without them, a node warns that it has
 * lowered the default, and a registry could create its topic before all brokers have registered.
 */
export function internalTopicKeys(brokerCount: number): Readonly<Record<string, string>> {
  return Object.fromEntries(TOPICS.map((topic) => [`${topic}.replication.factor`, `${Math.min(3, brokerCount)}`]));
}
