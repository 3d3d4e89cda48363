import type { ConfigProblem, ServerConfig } from '@milena/config-schema';
import { NO_NODE } from '@milena/model';

/**
 * Validates `node.id` as Kafka 3.x does: IDs are generated only in ZooKeeper mode, and configured IDs must be below the
 * generated ones.
 */
export function checkNodeId(server: ServerConfig, problems: ConfigProblem[]): void {
  const id = server.number('node.id');
  const isZookeeperMode = server.string('zookeeper.connect') !== undefined;
  const isGenerating = isZookeeperMode && server.boolean('broker.id.generation.enable');
  const report = (message: string): void =>
    void problems.push({ origin: server.origin('node.id'), key: 'node.id', message: `${message} (got ${id})` });
  if (id === NO_NODE && !isGenerating) report('must be 0 or more unless broker IDs are generated in ZooKeeper mode');
  if (isGenerating && id > server.number('reserved.broker.max.id')) {
    report('must not exceed reserved.broker.max.id, because higher IDs are reserved for generated broker IDs');
  }
}
