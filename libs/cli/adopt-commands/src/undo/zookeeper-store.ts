import { CommandFailure } from '@milena/cli-runtime';
import { zookeeperFailure } from '@milena/cli-runtime/zookeeper';
import { undoDelta, ZOOKEEPER_LEVEL } from '@milena/kafka-metadata-log';
import { callTo, readClusterIdBody, readControllerEpochBody } from '@milena/zookeeper';
import {
  changeWrites,
  CONTROLLER_EPOCH_PATH,
  intoMultis,
  PERSISTENT_PATHS,
  recoveryWrites,
  type WriteGroup,
  type ZnodeAcl,
} from '@milena/zookeeper-controller';
import { readCluster } from '@milena/zookeeper-controller-server';
import type { ZookeeperSession } from '@milena/zookeeper-driver';
import { loadZnodes } from '../source/read-zookeeper-source';
import { imageOf, type KafkaStore } from './kafka-store';

const WRITTEN_ZNODE =
  /^\/(brokers\/topics|config\/(topics|brokers|users|clients|ips)|admin\/delete_topics|kafka-acl(-extended)?)\//;

/**
 * Reads Kafka's metadata from ZooKeeper. Throws a CommandFailure if a Kafka broker is running. Every write checks the
 * version of /controller_epoch, so it fails once a Kafka controller has been elected.
 */
export async function zookeeperStore(session: ZookeeperSession, clusterId: string, acl: ZnodeAcl): Promise<KafkaStore> {
  const epoch = await session.request(callTo.getData(CONTROLLER_EPOCH_PATH));
  if (!epoch.ok) throw zookeeperFailure(CONTROLLER_EPOCH_PATH, epoch.error);
  const cluster = await session.request(callTo.getData('/cluster/id'));
  if (!cluster.ok) throw zookeeperFailure('/cluster/id', cluster.error);
  if (readClusterIdBody(cluster.value.data) !== clusterId)
    throw new CommandFailure(1, `/cluster/id in ZooKeeper is not ${clusterId}, the id of the adopted cluster`);
  const znodes = await readCluster(session);
  if (znodes === undefined)
    throw new CommandFailure(1, "failed to read Kafka's znodes; check the connection and their ACLs");
  const image = imageOf(loadZnodes(znodes).records);
  const [running] = image.brokers();
  if (running !== undefined) throw new CommandFailure(1, `Kafka broker ${running.id} is running; stop it`);
  const context = { controllerId: 0, controllerEpoch: readControllerEpochBody(epoch.value.data), acl };
  return {
    image,
    level: ZOOKEEPER_LEVEL,
    async write(records) {
      const delta = undoDelta(image, records);
      // An interrupted undo may have left a topic half created or half deleted. Kafka itself leaves the empty
      // znode of a deleted user, quota or config, which could not be created again.
      const isWritten = (group: WriteGroup) => group.every(({ path }) => WRITTEN_ZNODE.test(path));
      const unfinished = [...recoveryWrites(image, znodes, context)].filter(isWritten);
      const groups = [...unfinished, ...changeWrites({ delta, image: delta.apply() }, context)];
      const multis = intoMultis(groups, epoch.value.stat.version);
      if (!multis.ok) throw new CommandFailure(1, multis.error.message);
      await createParents(session, groups, acl);
      for (const multi of multis.value) {
        const written = await session.request(callTo.transaction(multi));
        if (!written.ok) throw zookeeperFailure('failed to write metadata to ZooKeeper', written.error);
      }
    },
  };
}

/** Kafka creates some parent znodes only when it needs them, such as those of ACLs when it has an authorizer. */
async function createParents(session: ZookeeperSession, groups: readonly WriteGroup[], acl: ZnodeAcl): Promise<void> {
  const paths = groups.flat().map(({ path }) => path);
  for (const parent of PERSISTENT_PATHS.filter((each) => paths.some((path) => path.startsWith(`${each}/`)))) {
    const found = await session.request(callTo.exists(parent));
    if (found.ok && found.value !== undefined) continue;
    const made = await session.request(callTo.create(parent, undefined, { acl: acl(parent) }));
    if (!made.ok) throw zookeeperFailure(`failed to create ${parent}`, made.error);
  }
}
