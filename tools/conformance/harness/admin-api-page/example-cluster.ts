// The cluster that the commands of the admin API page run against.
import { produceLines } from '../clients/kcat.ts';
import { startCluster, type Cluster } from '../cluster.ts';
import { until } from '../process.ts';
import { startMember } from '../clients/group-member.ts';
import { gatewayCaller } from './run-section.ts';

const records = 30;

/** Starts three controllers, four brokers, a gateway, a shim and a registry, with an authorizer that allows the caller everything. */
export function startExampleCluster() {
  const set = [
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS',
    // Some sections pause a broker, which must stay a valid target for replicas.
    'broker.fast.fencing.timeout.ms=0',
  ];
  return startCluster({ brokers: 4, gateways: 1, shims: 1, registries: 1, set, readyWithinMs: 180_000 });
}

/** Creates the topic `orders` on brokers 1 to 3 with some records, and the empty group `billing`, which has read them. */
export async function createExamples(cluster: Cluster) {
  const call = gatewayCaller(cluster);
  const assignments = [0, 1, 2].map((first) => ({ replicaIds: [0, 1, 2].map((next) => ((first + next) % 3) + 1) }));
  await call('TopicService/CreateTopic', { topic: { name: 'topics/orders' }, assignments });
  const lines = Array.from({ length: records }, (_, index) => `customer-${index}:order-${index}\n`).join('');
  await produceLines(cluster.bootstrap, 'orders', (stdin) => stdin.end(lines), { isKeyed: true });
  const member = startMember('kcat', { bootstrap: cluster.bootstrap, topic: 'orders', group: 'billing' });
  try {
    await until('the group billing to commit every record', 90_000, async () => {
      const { offsets } = await call('GroupService/ListGroupOffsets', { parent: 'groups/billing' }).catch(() => ({
        offsets: undefined,
      }));
      return offsets?.reduce((sum, { committedOffset }) => sum + Number(committedOffset ?? 0), 0) === records;
    });
    await member.stop();
  } finally {
    member.kill();
  }
}
