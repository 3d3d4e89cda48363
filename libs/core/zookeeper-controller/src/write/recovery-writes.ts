import type { ConfigResourceType, MetadataImage, TopicImage } from '@milena/metadata';
import { configBody, featureBody, partitionStateBody, readTopicBody, type TransactionStep } from '@milena/zookeeper';
import { ACL_KINDS, aclPath } from '../client-paths';
import { CorruptZnode, tryReadZnode, type ClusterZnodes, type FoundZnode } from '../load/cluster-znodes';
import { entityRecords, entityZnodes } from '../load/entity-records';
import { configOf } from '../load/setting-records';
import {
  CONFIG_PATHS,
  configPath,
  CORRUPT_CONFIG_PATH,
  deletionPath,
  DELETIONS_PATH,
  FEATURE_PATH,
  partitionPath,
  partitionsPath,
  statePath,
  topicPath,
} from '../kafka-paths';
import { entityZnodeData } from './client-znodes';
import { stateUpdates, topicData } from './topic-writes';
import { creation, deletion, update, type WriteContext, type WriteGroup } from './write-group';

/**
 * Yields the recovery writes that make the loaded znodes match the image built from them: finishes topic deletions,
 * creates missing partition states, removes restarted brokers from ISRs, and assigns ids to topics from before Kafka 2.8.
 * They must precede any `changeWrites`. Usually there are none.
 */
export function* recoveryWrites(
  image: MetadataImage,
  found: ClusterZnodes,
  context: WriteContext,
): Iterable<WriteGroup> {
  if (!found.has(FEATURE_PATH)) yield [creation(FEATURE_PATH, featureBody(image.features()), context)];
  for (const name of found.children(DELETIONS_PATH)) {
    const topicPaths = image.topicByName(name) === undefined ? found.subtree(topicPath(name)) : [];
    for (const path of [...topicPaths, deletionPath(name)]) yield [deletion(path)];
  }
  for (const topic of image.topics()) yield* topicCompletion(topic, found, context);
  yield* configCompletion(image, found, context);
  yield* clientCompletion(image, found, context);
}

function* topicCompletion(topic: TopicImage, found: ClusterZnodes, context: WriteContext): Iterable<WriteGroup> {
  const { name } = topic;
  const config = configPath({ type: 'TOPIC', name });
  if (!found.has(config)) yield [creation(config, configBody(new Map()), context)];
  const znode = found.find(topicPath(name));
  if (znode !== undefined && readTopicBody(znode.data).topicId === undefined)
    yield [update(znode.path, topicData(topic))];
  if (!found.has(partitionsPath(name))) yield [creation(partitionsPath(name), undefined, context)];
  for (const [partition, state] of [...topic.partitions()].entries()) {
    const parent = partitionPath(name, partition);
    const path = statePath(name, partition);
    const version = found.find(path)?.stat.version;
    if (version !== undefined) {
      if (version < state.partitionEpoch) yield stateUpdates({ topic: name, partition, state }, version, context);
      continue;
    }
    const made = creation(path, partitionStateBody(state, context.controllerEpoch), context);
    yield found.has(parent) ? [made] : [creation(parent, undefined, context), made];
  }
}

/**
 * Removes config znodes that are empty or belong to no topic, since they would block later creates. Corrupt ones are
 * removed or reset too, after their data is copied to `CORRUPT_CONFIG_PATH` for manual recovery.
 */
function* configCompletion(image: MetadataImage, found: ClusterZnodes, context: WriteContext): Iterable<WriteGroup> {
  const retained = new Set<string>();
  for (const { name } of image.topics()) retained.add(configPath({ type: 'TOPIC', name }));
  for (const resource of image.configuredResources()) retained.add(configPath(resource));
  for (const type of Object.keys(CONFIG_PATHS) as ConfigResourceType[]) {
    for (const name of found.children(CONFIG_PATHS[type])) {
      const path = `${CONFIG_PATHS[type]}/${name}`;
      const isCorrupt = tryReadZnode(() => configOf(found, type, name)) instanceof CorruptZnode;
      const copies = isCorrupt ? [corruptZnodeCopy(found.find(path), `${type}:${name}`, context)] : [];
      if (!retained.has(path)) yield [...copies, deletion(path)];
      else if (isCorrupt) yield [...copies, update(path, configBody(new Map()))];
    }
  }
}

/** Does the same as `configCompletion` for quotas and SCRAM credentials, and removes ACL znodes that are empty. */
function* clientCompletion(image: MetadataImage, found: ClusterZnodes, context: WriteContext): Iterable<WriteGroup> {
  const retained = entityZnodeData(image, () => true);
  for (const znode of entityZnodes(found)) {
    const { path } = znode;
    const isCorrupt = entityRecords(znode).some((each) => each instanceof CorruptZnode);
    const name = path.slice('/config/'.length).replaceAll('/', ':');
    const copies = isCorrupt ? [corruptZnodeCopy(znode, name, context)] : [];
    const data = retained.get(path);
    if (data === undefined) yield [...copies, deletion(path)];
    else if (isCorrupt) yield [...copies, update(path, data)];
  }
  const withAcls = new Set([...image.acls.values()].map(aclPath));
  for (const parent of ACL_KINDS.keys()) {
    for (const path of found.children(parent).map((name) => `${parent}/${name}`))
      if (!withAcls.has(path)) yield [deletion(path)];
  }
}

/**
 * Creates the copy of a corrupt znode. The name includes the mzxid, since the resource may have been corrupt before.
 */
function corruptZnodeCopy(znode: FoundZnode | undefined, name: string, context: WriteContext): TransactionStep {
  return creation(`${CORRUPT_CONFIG_PATH}/${name}:${znode?.stat.mzxid}`, znode?.data, context);
}
