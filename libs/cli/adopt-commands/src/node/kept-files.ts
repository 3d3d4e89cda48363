import { CommandFailure } from '@milena/cli-runtime';
import { readTextFile } from '@milena/log-store';
import type { Uuid } from '@milena/model';
import type { Disk } from '@milena/platform';
import type { PlannedNode } from '../plan/adoption-plan';
import { readPropertiesFile } from '../plan/kafka-node';

/**
 * The directory, inside each log directory, with the files of Kafka that the adoption replaced. A Kafka broker does not
 * start while it exists, because its name is not that of a partition.
 */
export const KEPT_DIRECTORY = '.milena-adopt';
export const META_PROPERTIES = 'meta.properties';
/** The file in `KEPT_DIRECTORY` with the `DirectoryAdoption`. */
export const ADOPTION_FILE = 'adoption.json';
/** The content of meta.properties during the adoption. Both Kafka and Milena reject its version. */
export const IN_PROGRESS = 'version=adoption-in-progress\n';
/** The content of meta.properties during an undo. */
export const UNDO_IN_PROGRESS = 'version=undo-in-progress\n';

/** What was decided for a log directory before its first change, so that a repeated adoption decides the same. */
export interface DirectoryAdoption {
  readonly planId: string;
  readonly directoryId: Uuid;
  /** Whether Kafka had a `__cluster_metadata-0` in this log directory. */
  readonly hadMetadataLog: boolean;
}

/** The ids in a meta.properties of version 0 or 1. Kafka writes a directory id since 3.7. */
export interface DirectoryIdentity {
  readonly nodeId: number;
  readonly clusterId: string | undefined;
  readonly directoryId: string | undefined;
}

/** `elsewhere`: the node's directories are not on this machine. `kafka`: nothing of Kafka's has been replaced. */
export type NodeState = 'elsewhere' | 'kafka' | 'adopting' | 'adopted' | 'undoing';

/** All directories of a node, the metadata log directory first. */
export function nodeDirectories({ metadataDir, dataDirs }: PlannedNode): readonly string[] {
  return [...new Set([metadataDir, ...dataDirs])];
}

/** Reads the meta.properties in `dir`; undefined if there is none of version 0 or 1. */
export function readIdentity(disk: Disk, dir: string): DirectoryIdentity | undefined {
  const properties = readPropertiesFile(disk, `${dir}/${META_PROPERTIES}`);
  if (properties === undefined || !['0', '1'].includes(properties.get('version') ?? '')) return undefined;
  return {
    nodeId: Number(properties.get('node.id') ?? properties.get('broker.id')),
    clusterId: properties.get('cluster.id'),
    directoryId: properties.get('directory.id'),
  };
}

/** Reads the `DirectoryAdoption` of a log directory. Throws a CommandFailure if it is missing or corrupt. */
export function readAdoption(disk: Disk, dir: string): DirectoryAdoption {
  const path = `${dir}/${KEPT_DIRECTORY}/${ADOPTION_FILE}`;
  try {
    return JSON.parse(readTextFile(disk, path) ?? '') as DirectoryAdoption;
  } catch (cause) {
    if (!(cause instanceof SyntaxError)) throw cause;
    throw new CommandFailure(1, `${path} is missing or corrupt, although the node is no longer Kafka's`, { cause });
  }
}

/** Derives a node's state from the meta.properties of its metadata log directory, which is replaced first and last. */
export function nodeState(disk: Disk, { nodeId, metadataDir }: PlannedNode): NodeState {
  const text = readTextFile(disk, `${metadataDir}/${META_PROPERTIES}`);
  // Brokers on different machines often have the same paths.
  const identity = readIdentity(disk, metadataDir) ?? readIdentity(disk, `${metadataDir}/${KEPT_DIRECTORY}`);
  if (text === undefined || identity?.nodeId !== nodeId) return 'elsewhere';
  if (text === IN_PROGRESS) return 'adopting';
  if (text === UNDO_IN_PROGRESS) return 'undoing';
  // Only Milena writes a checksum.
  return text.startsWith('#crc32c=') ? 'adopted' : 'kafka';
}
