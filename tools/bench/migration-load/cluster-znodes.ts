// The znodes of a healthy cluster in ZooKeeper mode, written directly, so that no broker has to open its logs.
import { randomBytes } from 'node:crypto';
import { loadMilenaClient } from '../../conformance/harness/clients/milena-zookeeper.ts';
import { loadSource } from '../../generate/load-source.ts';
import type * as Model from '@milena/model';
import type * as Zookeeper from '@milena/zookeeper';
import type * as KafkaPaths from '../../../libs/core/zookeeper-controller/src/kafka-paths.ts';

const model: typeof Model = await loadSource('libs/foundation/model/src/index.ts');
const bodies: typeof Zookeeper = await loadSource('libs/core/zookeeper/src/index.ts');
const { PERSISTENT_PATHS }: typeof KafkaPaths = await loadSource('libs/core/zookeeper-controller/src/kafka-paths.ts');
const brokerIds = [1, 2, 3];

/** A random UUID as Kafka prints it. Command lines reject one that starts with a dash. */
const newId = () => Buffer.concat([Buffer.of(4), randomBytes(15)]).toString('base64url');

type Znode = [path: string, data?: Buffer];

export type ClusterZnodes = Awaited<ReturnType<typeof openClusterZnodes>>;

function topicZnodes(name: string, width: number): Znode[] {
  const assignment = Array.from({ length: width }, (_, index) => {
    const replicas = brokerIds.map((_, step) => brokerIds[(index + step) % brokerIds.length]!);
    return { replicas, addingReplicas: [], removingReplicas: [] };
  });
  const path = `/brokers/topics/${name}`;
  return [
    [`/config/topics/${name}`, bodies.configBody(new Map([['retention.ms', '86400000']]))],
    [path, bodies.topicBody({ topicId: newId(), assignment })],
    [`${path}/partitions`],
    ...assignment.flatMap(({ replicas: isr }, index): Znode[] => [
      [`${path}/partitions/${index}`],
      [
        `${path}/partitions/${index}/state`,
        bodies.partitionStateBody({ leader: isr[0]!, leaderEpoch: 0, isr, leaderRecoveryState: 'RECOVERED' }, 1),
      ],
    ]),
  ];
}

/** Opens a session. After `create`, `brokers` has the id, epoch and port of each registered broker. */
export async function openClusterZnodes(address: string) {
  const { callTo, open } = await loadMilenaClient();
  const { session, request } = open(address);
  const send = async <Value>(call: Zookeeper.ZookeeperCall<Value>) => {
    const result = await request(call);
    if (!result.ok) throw new Error(`ZooKeeper returned ${result.error}`);
    return result.value;
  };
  const createAll = (znodes: Znode[]) => send(callTo.multi(znodes.map(([path, data]) => callTo.create(path, data))));
  const id = newId();
  const brokers: { brokerId: number; brokerEpoch: Model.Offset; port: number }[] = [];
  return {
    id,
    address,
    brokers,
    async create({ topics, width, brokerPort: port }: { topics: number; width: number; brokerPort: number }) {
      await createAll([
        ...[...PERSISTENT_PATHS, '/cluster'].map((path): Znode => [path]),
        ['/cluster/id', bodies.clusterIdBody(id)],
        ['/controller_epoch', bodies.controllerEpochBody(1)],
      ]);
      const block = bodies.producerIdBlockBody({
        brokerId: 1,
        first: model.producerId(0),
        next: model.producerId(1000),
      });
      await send(callTo.setData('/latest_producer_id_block', block));
      const listeners = [{ name: 'INTERNAL', host: '127.0.0.1', port, securityProtocol: 'PLAINTEXT' as const }];
      for (const brokerId of brokerIds) {
        const registration = bodies.brokerBody({ listeners, features: [] }, Date.now());
        const { stat } = await send(callTo.create(`/brokers/ids/${brokerId}`, registration));
        brokers.push({ brokerId, brokerEpoch: model.offset(stat.czxid), port });
      }
      for (let topic = 0; topic < topics; topic += 1) await createAll(topicZnodes(`topic-${topic}`, width));
    },
    /** The wall-clock time at which a KRaft controller claimed the cluster. */
    claimedAtMs: async () => (await send(callTo.getData('/controller'))).stat.ctimeMs,
    /** Undoes the claim, so that the next controller finds the same cluster. */
    release: () => send(callTo.multi(['/controller', '/migration'].map((path) => callTo.delete(path)))),
    close: () => session.close(),
  };
}
