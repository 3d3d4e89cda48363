import type { ConfigRecord, ConfigResourceType, FeatureLevelRecord, ProducerIdsRecord } from '@milena/metadata';
import { ZERO_OFFSET } from '@milena/model';
import { readConfigBody, readFeatureBody, readProducerIdBlockBody } from '@milena/zookeeper';
import { CONFIG_PATHS, configuredName, FEATURE_PATH, PRODUCER_IDS_PATH } from '../kafka-paths';
import { CorruptZnode, tryReadZnode, readZnode, type ClusterZnodes } from './cluster-znodes';

/** Loads the finalized feature levels. Throws `CorruptZnode`, because feature levels must not be guessed. */
export function featureRecords(znodes: ClusterZnodes): readonly FeatureLevelRecord[] {
  const znode = znodes.find(FEATURE_PATH);
  if (znode === undefined) return [];
  const levels = readZnode(znode, readFeatureBody);
  return levels.map(([name, featureLevel]) => ({ type: 'FeatureLevelRecord', name, featureLevel }));
}

/** Loads the next producer id. Throws `CorruptZnode`, because no id may be allocated twice. */
export function producerIdRecords(znodes: ClusterZnodes): readonly ProducerIdsRecord[] {
  const znode = znodes.find(PRODUCER_IDS_PATH);
  const block = znode && readZnode(znode, readProducerIdBlockBody);
  if (block === undefined) return [];
  const { brokerId, next: nextProducerId } = block;
  return [{ type: 'ProducerIdsRecord', brokerId, brokerEpoch: ZERO_OFFSET, nextProducerId }];
}

/**
 * Yields the config records of each resource, or the error for a corrupt config. The defaults then apply, as in Kafka.
 */
export function* configRecords(
  znodes: ClusterZnodes,
  isTopic: (name: string) => boolean,
): Iterable<readonly ConfigRecord[] | CorruptZnode> {
  for (const type of Object.keys(CONFIG_PATHS) as ConfigResourceType[]) {
    for (const part of znodes.children(CONFIG_PATHS[type])) {
      if (type === 'TOPIC' && !isTopic(part)) continue;
      yield tryReadZnode(() => configOf(znodes, type, part));
    }
  }
}

/** Loads the config records of the znode named `part` under `CONFIG_PATHS`. Throws `CorruptZnode`. */
export function configOf(
  znodes: ClusterZnodes,
  resourceType: ConfigResourceType,
  part: string,
): readonly ConfigRecord[] {
  const path = `${CONFIG_PATHS[resourceType]}/${part}`;
  const znode = znodes.find(path);
  if (znode === undefined) return [];
  const resourceName = nameIn(path, part);
  const config = readZnode(znode, readConfigBody);
  return [...config].map(([name, value]) => ({ type: 'ConfigRecord', resourceType, resourceName, name, value }));
}

function nameIn(path: string, part: string): string {
  try {
    return configuredName(part);
  } catch {
    throw new CorruptZnode(path, 'znode name has invalid percent-encoding');
  }
}
