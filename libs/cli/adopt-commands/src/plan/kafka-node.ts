import { isAbsolute, resolve } from 'node:path';
import { CommandFailure } from '@milena/cli-runtime';
import { readProperties } from '@milena/config';
import { readSmallFile } from '@milena/log-store';
import { decodeText } from '@milena/model/text';
import type { Disk } from '@milena/platform';
import type { PlannedNode } from './adoption-plan';

/** A node of the Kafka cluster, with the roles that it has in Kafka. */
export interface KafkaNode extends PlannedNode {
  /** Path of Kafka's configuration file. */
  readonly file: string;
  readonly properties: ReadonlyMap<string, string>;
  /** `zookeeper.connect`; undefined in KRaft mode. */
  readonly zookeeperConnect: string | undefined;
}

/** Reads a Java properties file; undefined if it does not exist. Throws InvalidText. */
export function readPropertiesFile(disk: Disk, path: string): ReadonlyMap<string, string> | undefined {
  const content = readSmallFile(disk, path);
  if (content === undefined) return undefined;
  return new Map(readProperties(path, decodeText(content, path)).map(({ key, text }) => [key, text.trim()]));
}

/** Splits a comma-separated config value. */
export function listItems(text = ''): readonly string[] {
  return text.split(',').flatMap((item) => item.trim() || []);
}

/** Reads Kafka's configuration files, in the order of the node ids. Throws a CommandFailure for an unusable file. */
export function readKafkaNodes(disk: Disk, files: readonly string[]): readonly KafkaNode[] {
  const nodes = files.map((file) => readKafkaNode(disk, file)).sort((left, right) => left.nodeId - right.nodeId);
  const twice = nodes.find(({ nodeId }, index) => nodes[index - 1]?.nodeId === nodeId);
  if (twice !== undefined) throw new CommandFailure(2, `two configuration files have the node id ${twice.nodeId}`);
  const isMigrating = nodes.some(
    ({ properties }) => properties.get('zookeeper.metadata.migration.enable')?.toLowerCase() === 'true',
  );
  if (isMigrating || new Set(nodes.map(({ zookeeperConnect }) => zookeeperConnect === undefined)).size > 1)
    throw new CommandFailure(2, "the cluster is in Kafka's migration to KRaft; finish it or roll it back first");
  return nodes;
}

function readKafkaNode(disk: Disk, file: string): KafkaNode {
  const properties = readPropertiesFile(disk, file);
  if (properties === undefined) throw new CommandFailure(2, `${file} does not exist`);
  const roles = listItems(properties.get('process.roles'));
  const zookeeperConnect = roles.length === 0 ? properties.get('zookeeper.connect') : undefined;
  if (roles.length === 0 && !zookeeperConnect)
    throw new CommandFailure(2, `${file} has neither process.roles nor zookeeper.connect`);
  const id = properties.get('node.id') ?? properties.get('broker.id') ?? '';
  if (!/^\d{1,9}$/.test(id))
    throw new CommandFailure(2, `${file} has no node.id or broker.id; add the id from the node's meta.properties`);
  const logDirs = listItems(properties.get('log.dirs') ?? properties.get('log.dir') ?? '/tmp/kafka-logs');
  const metadataDir = properties.get('metadata.log.dir') ?? logDirs[0] ?? '';
  if (![metadataDir, ...logDirs].every((dir) => isAbsolute(dir)))
    throw new CommandFailure(2, `${file}: log.dirs and metadata.log.dir must be absolute paths`);
  const isBroker = roles.length === 0 || roles.includes('broker');
  return {
    file,
    properties,
    zookeeperConnect,
    nodeId: Number(id),
    isBroker,
    isController: roles.includes('controller'),
    metadataDir: resolve(metadataDir),
    dataDirs: isBroker ? logDirs.map((dir) => resolve(dir)) : [],
  };
}
