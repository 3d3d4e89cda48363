import { CommandFailure, dataText, printObject, printRows, type Column } from '@milena/cli-runtime';
import {
  throwOnError,
  withCluster,
  type ClusterBroker,
  type ClusterClient,
  type ClusterOptions,
} from '@milena/cli-runtime/kafka';
import { metadata } from '@milena/kafka-protocol';
import { brokerDisk, type BrokerDisk } from './broker-disk';

interface DescribedBroker {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  readonly state: 'live' | 'fenced';
  /** Number of partitions that the broker leads. */
  readonly leads: number;
  /** Number of partitions that the broker has a replica of. */
  readonly replicas: number;
  /** Number of the broker's replicas that are in the ISR. */
  readonly inSync: number;
  /** State of the disks of the broker's log directories; `unknown` if the broker does not respond. */
  readonly disk: BrokerDisk['state'] | 'unknown';
  readonly diskFreeBytes: number | null;
}

const COLUMNS: readonly Column<DescribedBroker>[] = [
  { heading: 'BROKER', cell: ({ id }) => id },
  { heading: 'HOST', cell: ({ host }) => host || '-' },
  { heading: 'PORT', cell: ({ port }) => (port < 0 ? '-' : port) },
  { heading: 'RACK', cell: ({ rack }) => rack ?? '-' },
  { heading: 'STATE', cell: ({ state }) => state },
  { heading: 'LEADS', cell: ({ leads }) => leads },
  { heading: 'REPLICAS', cell: ({ replicas }) => replicas },
  { heading: 'IN SYNC', cell: ({ inSync }) => inSync },
  { heading: 'DISK', cell: ({ disk }) => disk },
];

/** `milena broker list`. */
export async function listBrokers(options: ClusterOptions): Promise<void> {
  await printRows(options.output, await describedBrokers(options), COLUMNS);
}

/** `milena broker describe <broker>...`. */
export async function describeBrokers(ids: readonly string[], options: ClusterOptions): Promise<void> {
  const brokers = await describedBrokers(options);
  const chosen = ids.map((id) => {
    const found = brokers.find((broker) => `${broker.id}` === id);
    if (found !== undefined) return found;
    throw new CommandFailure(3, `broker ${id}: there is no such broker; run milena broker list to see the brokers`);
  });
  if (options.output !== 'table') {
    process.stdout.write(await dataText(options.output, chosen));
    return;
  }
  for (const [index, broker] of chosen.entries()) {
    if (index > 0) process.stdout.write('\n');
    await printObject('table', { ...broker });
  }
}

async function describedBrokers(options: ClusterOptions): Promise<readonly DescribedBroker[]> {
  return withCluster(options, async (cluster) => {
    const brokers = await cluster.brokers();
    const response = await cluster.any.request(metadata, { topics: null, allowAutoTopicCreation: false });
    throwOnError('topics', response.errorCode);
    const disks = await disksOf(cluster, brokers);
    const partitions = response.topics.flatMap((topic) => topic.partitions);
    return brokers.map(({ brokerId: id, host, port, rack, isFenced }) => ({
      id,
      host,
      port,
      rack,
      state: isFenced ? ('fenced' as const) : ('live' as const),
      leads: partitions.filter(({ leaderId }) => leaderId === id).length,
      replicas: partitions.filter(({ replicaNodes }) => replicaNodes.includes(id)).length,
      inSync: partitions.filter(({ isrNodes }) => isrNodes.includes(id)).length,
      disk: disks.get(id)?.state ?? ('unknown' as const),
      diskFreeBytes: disks.get(id)?.freeBytes ?? null,
    }));
  });
}

/** Returns the disk state of each unfenced broker that responds, by broker id. */
async function disksOf(
  cluster: ClusterClient,
  brokers: readonly ClusterBroker[],
): Promise<ReadonlyMap<number, BrokerDisk>> {
  const disks = new Map<number, BrokerDisk>();
  const send = async ({ brokerId }: ClusterBroker): Promise<void> => {
    disks.set(brokerId, await brokerDisk(await cluster.broker(brokerId), brokerId));
  };
  await Promise.allSettled(brokers.filter(({ isFenced }) => !isFenced).map(send));
  return disks;
}
