import { describeCluster, metadata } from '@milena/kafka-protocol';
import { parseEndpoint } from '@milena/model';
import { CommandFailure } from '../command-failure';
import type { ClientSecurity } from '../kafka/client-security';
import { connectToBroker, type KafkaClient } from '../kafka/kafka-client';
import type { DevNode } from './dev-node';
import type { ReadinessProbe } from './readiness-probe';
import { until, type Patience } from './until';

const ATTEMPT_TIMEOUT_MS = 1_000;

/** What has to be known of a service to see whether it is ready. */
export type AwaitedService = Pick<DevNode, 'role' | 'id' | 'listeners'>;

/** Services that make up a cluster, and how to ask each of them. */
export interface AwaitedCluster<Service extends AwaitedService> {
  readonly processes: readonly Service[];
  probe(service: Service, security?: ClientSecurity): ReadinessProbe;
}

/**
 * Resolves once the whole cluster serves: every service says that it is ready, and every broker tells its clients of all brokers, unfenced, and of a controller, so that a topic with that replication factor can be created and written.
 * Throws CommandFailure when the time is up.
 */
export async function awaitReady<Service extends AwaitedService>(
  cluster: AwaitedCluster<Service>,
  patience: Patience,
  { admin, operator }: Partial<Record<'admin' | 'operator', ClientSecurity>> = {},
): Promise<void> {
  const { processes } = cluster;
  const brokers = processes.filter(({ role }) => role === 'broker').length;
  await Promise.all(
    processes.map(async (node) => {
      const probe = cluster.probe(node, operator);
      const isReady = async () => (await probe.isReady()) || undefined;
      await until(`${node.role} ${node.id} to be ready`, patience, isReady).finally(() => probe.close());
      // Not before: a broker closes the connections of clients that come too early, and warns of them.
      if (node.role === 'broker') await brokerSeesCluster(node, brokers, patience, admin);
    }),
  );
}

async function brokerSeesCluster(
  broker: AwaitedService,
  count: number,
  patience: Patience,
  admin?: ClientSecurity,
): Promise<void> {
  const endpoint = parseEndpoint(broker.listeners['PLAINTEXT'] ?? '') ?? { host: '', port: 0 };
  let client: KafkaClient | undefined;
  try {
    await until(`broker ${broker.id} to know all brokers`, patience, async () => {
      try {
        client ??= await connectToBroker(endpoint, ATTEMPT_TIMEOUT_MS, admin);
        return (await seesCluster(client, count)) || undefined;
      } catch (error) {
        if (!(error instanceof CommandFailure)) throw error;
        client?.close();
        client = undefined;
        return undefined;
      }
    });
  } finally {
    client?.close();
  }
}

async function seesCluster(client: KafkaClient, count: number): Promise<boolean> {
  const body = { includeClusterAuthorizedOperations: false, includeFencedBrokers: false };
  const bounds = { timeoutMs: ATTEMPT_TIMEOUT_MS };
  const cluster = await client.request(describeCluster, body, bounds);
  if (cluster.errorCode !== 0 || cluster.brokers.length < count) return false;
  const { brokers, controllerId } = await client.request(metadata, { topics: [] }, bounds);
  return brokers.length >= count && controllerId >= 0;
}
