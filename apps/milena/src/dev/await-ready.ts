import { CommandFailure } from '@milena/cli-runtime';
import { connectToBroker, type ClientSecurity, type KafkaClient } from '@milena/cli-runtime/kafka';
import { describeCluster, metadata } from '@milena/kafka-protocol';
import { parseEndpoint } from '@milena/model';
import type { DevNode } from './dev-node';
import type { ReadinessProbe } from './readiness-probe';
import { until, type WaitLimits } from './until';

const ATTEMPT_TIMEOUT_MS = 1_000;

/** The properties of a service that are needed to check its readiness. */
export type AwaitedService = Pick<DevNode, 'role' | 'id' | 'listeners'>;

/** The services of a cluster, with a readiness probe for each. */
export interface AwaitedCluster<Service extends AwaitedService> {
  readonly processes: readonly Service[];
  probe(service: Service, security?: ClientSecurity): ReadinessProbe;
}

/**
 * Resolves when every service is ready and every broker reports a controller and all brokers as unfenced, so that a
 * fully replicated topic can be created and written to. Throws a CommandFailure at the timeout.
 */
export async function awaitReady<Service extends AwaitedService>(
  cluster: AwaitedCluster<Service>,
  waitLimits: WaitLimits,
  { admin, operator }: Partial<Record<'admin' | 'operator', ClientSecurity>> = {},
): Promise<void> {
  const { processes } = cluster;
  const brokers = processes.filter(({ role }) => role === 'broker').length;
  await Promise.all(
    processes.map(async (node) => {
      const probe = cluster.probe(node, operator);
      const isReady = async () => (await probe.isReady()) || undefined;
      await until(`${node.role} ${node.id} to be ready`, waitLimits, isReady).finally(() => probe.close());
      // Connect only after the broker is ready: it closes earlier client connections and logs a warning for each.
      if (node.role === 'broker') await brokerSeesCluster(node, brokers, waitLimits, admin);
    }),
  );
}

async function brokerSeesCluster(
  broker: AwaitedService,
  count: number,
  waitLimits: WaitLimits,
  admin?: ClientSecurity,
): Promise<void> {
  const endpoint = parseEndpoint(broker.listeners['PLAINTEXT'] ?? '') ?? { host: '', port: 0 };
  let client: KafkaClient | undefined;
  try {
    await until(`broker ${broker.id} to see all brokers`, waitLimits, async () => {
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
