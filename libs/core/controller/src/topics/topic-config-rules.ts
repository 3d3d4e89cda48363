import {
  CONFIG_SOURCES,
  describeTopicConfigEntries,
  validateTopicConfig,
  type ServerConfig,
} from '@milena/config-schema';
import type { MetadataImage } from '@milena/metadata';
import { topicTieringError } from '../remote-log/tiering-config-errors';
import type { TopicConfigLine, TopicConfigRules } from './create-topics';
import { schemasTopicError } from './schemas-topic-error';

/** The topic config rules, from @milena/config-schema, this node's configuration and the cluster-wide defaults. */
export function topicConfigRules(image: MetadataImage, server: ServerConfig): TopicConfigRules {
  const cluster = image.config({ type: 'BROKER', name: '' });
  const broker = image.config({ type: 'BROKER', name: String(server.number('node.id')) });
  const describe = (entries: ReadonlyMap<string, string>): readonly TopicConfigLine[] =>
    describeTopicConfigEntries(entries, { server, cluster, broker }).map(({ source, ...line }) => ({
      name: line.name,
      value: line.value,
      readOnly: line.readOnly,
      source: CONFIG_SOURCES[source],
      sensitive: line.sensitive,
    }));
  // Describing the configs costs more than the rest of a creation, and the topics of one request mostly share them.
  const described = new Map<string, readonly TopicConfigLine[]>();
  return {
    rejection(name, entries) {
      const checked = validateTopicConfig(entries);
      if (!checked.ok) return checked.error;
      return topicTieringError(image, { name, entries }, server) ?? schemasTopicError(image, { name, entries }, server);
    },
    effective(entries) {
      const key = JSON.stringify([...entries]);
      const lines = described.get(key) ?? describe(entries);
      described.set(key, lines);
      return lines;
    },
  };
}
