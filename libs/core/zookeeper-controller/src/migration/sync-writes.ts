import { unlessMalformed } from '@milena/bytes';
import { parentPath, znodeName, type MetadataImage } from '@milena/metadata';
import { producerId } from '@milena/model';
import {
  configBody,
  producerIdBlockBody,
  readConfigBody,
  readProducerIdBlockBody,
  type TransactionStep,
} from '@milena/zookeeper';
import { ACL_KINDS, ACL_PATHS, entityAt } from '../client-paths';
import { CONFIG_PATHS, configPath, PRODUCER_IDS_PATH } from '../kafka-paths';
import type { ClusterZnodes } from '../load/cluster-znodes';
import { entityZnodes } from '../load/entity-records';
import { aclZnodeData, entityZnodeData } from '../write/client-znodes';
import { aclNotification, configNotification, resourceNotifications } from '../write/notifications';
import { creation, deletion, update, type WriteContext, type WriteGroup } from '../write/write-group';
import { staleTopicDeletions, topicSync } from './sync-topics';

/** Znodes of one kind: what they should be, and what they are. */
interface Difference {
  /** The data that each znode should have, parents first. */
  readonly wanted: ReadonlyMap<string, Buffer>;
  /** The paths that exist, children first. */
  readonly existing: readonly string[];
  /** Whether the data of a znode needs no write. May throw MalformedInput. */
  readonly isSame: (stored: Buffer | undefined, wanted: Buffer) => boolean;
  readonly notifications: (path: string) => readonly TransactionStep[];
}

/**
 * Yields the writes that make ZooKeeper hold `image`, from any state: earlier, half-written, corrupt or changed by a
 * tool. Everything that the image lacks is deleted, so the image must contain the copy of the cluster. After a crash
 * between any two groups, the next call completes the work. Features and broker registrations are not written.
 */
export function* syncWrites(image: MetadataImage, found: ClusterZnodes, context: WriteContext): Iterable<WriteGroup> {
  yield* producerIdSync(image, found, context);
  yield* staleTopicDeletions(image, found, context);
  // A new topic must not appear before its config and ACLs.
  for (const differenceOf of [aclDifference, entityDifference, configDifference])
    yield* differenceWrites(differenceOf(image, found, context), found, context);
  for (const topic of image.topics()) yield* topicSync(topic, found, context);
}

/** The next producer id in ZooKeeper never decreases, or a block would be allocated twice (KAFKA-15552). */
function* producerIdSync(image: MetadataImage, found: ClusterZnodes, context: WriteContext): Iterable<WriteGroup> {
  const znode = found.find(PRODUCER_IDS_PATH);
  const stored = znode && unlessMalformed(() => readProducerIdBlockBody(znode.data)?.next ?? producerId(0));
  const first = stored ?? producerId(0);
  const next = image.nextProducerId;
  if (stored !== undefined && stored >= next) return;
  const data = next === 0 ? Buffer.alloc(0) : producerIdBlockBody({ brokerId: context.controllerId, first, next });
  yield [znode === undefined ? creation(PRODUCER_IDS_PATH, data, context) : update(PRODUCER_IDS_PATH, data)];
}

/** Deletes znodes last, so that a crash in between leaves no resource without both its old and its new ACLs. */
function* differenceWrites(difference: Difference, found: ClusterZnodes, context: WriteContext): Iterable<WriteGroup> {
  const { wanted, existing, isSame, notifications } = difference;
  for (const [path, data] of wanted) {
    const znode = found.find(path);
    if (znode === undefined) yield [creation(path, data, context), ...notifications(path)];
    else if (unlessMalformed(() => isSame(znode.data, data)) !== true)
      yield [update(path, data), ...notifications(path)];
  }
  for (const path of existing) if (!wanted.has(path)) yield [deletion(path), ...notifications(path)];
}

function aclDifference(image: MetadataImage, found: ClusterZnodes, context: WriteContext): Difference {
  return {
    wanted: new Map([...aclZnodeData(image, () => true)].map(([path, { data }]) => [path, data])),
    existing: descendants(found, Object.values(ACL_PATHS)).filter((path) => !ACL_KINDS.has(path)),
    isSame: (stored, wanted) => stored?.equals(wanted) === true,
    notifications: (path) => {
      const kind = ACL_KINDS.get(parentPath(path) ?? '');
      return kind === undefined ? [] : [aclNotification({ ...kind, resourceName: znodeName(path) }, context)];
    },
  };
}

function entityDifference(image: MetadataImage, found: ClusterZnodes, context: WriteContext): Difference {
  return {
    wanted: entityZnodeData(image, () => true),
    existing: [...entityZnodes(found)].map(({ path }) => path),
    isSame: isSameConfig,
    notifications: (path) => (entityAt(path) === undefined ? [] : [configNotification(path, context)]),
  };
}

function configDifference(image: MetadataImage, found: ClusterZnodes, context: WriteContext): Difference {
  const topics = [...image.topics()].map(({ name }) => ({ type: 'TOPIC', name }) as const);
  const others = [...image.configuredResources()].filter(({ type }) => type !== 'TOPIC');
  return {
    wanted: new Map([...topics, ...others].map((each) => [configPath(each), configBody(image.config(each))])),
    existing: descendants(found, Object.values(CONFIG_PATHS)),
    isSame: isSameConfig,
    notifications: (path) => resourceNotifications(path, context),
  };
}

/** Compares the content, because Apache Kafka writes the keys in another order. */
function isSameConfig(stored: Buffer | undefined, wanted: Buffer): boolean {
  return configBody(readConfigBody(stored)).equals(configBody(readConfigBody(wanted)));
}

function descendants(found: ClusterZnodes, roots: readonly string[]): readonly string[] {
  return roots.flatMap((root) => [...found.subtree(root)].filter((path) => path !== root));
}
