// A replicated topic with added and moved partitions, a decommissioned broker, and a broker in maintenance mode.
import { deepStrictEqual, match } from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../process.ts';
import { WITHIN_MS, type StoredCluster } from '../stored-cluster.ts';

const TOPIC = 'moved';
const VALUES = ['a', 'b', 'c'];
const REPLICAS = [[1, 2], [2, 1], [2]];

async function replicasOf(stored: StoredCluster) {
  const { Topics } = await stored.request('Metadata', 12, { Topics: [{ Topic: TOPIC }] });
  const partitions = Topics[0].Partitions.toSorted((left, right) => left.Partition - right.Partition);
  return partitions.map(({ Replicas }) => Replicas);
}

export async function write(stored: StoredCluster) {
  await stored.createTopic(TOPIC);
  await stored.request('CreatePartitions', 3, { TimeoutMillis: WITHIN_MS, Topics: [{ Topic: TOPIC, Count: 3 }] });
  for (const [partition, value] of VALUES.entries()) await stored.produce(TOPIC, [value], { partition });
  await stored.startBroker(2);
  if (stored.has('brokerModes')) {
    await stored.startBroker(3);
    await stored.milena('broker decommission 3 --wait');
    await stored.cluster.terminate('broker', 3, WITHIN_MS);
    rmSync(join(stored.data, 'broker-3'), { recursive: true });
  }
  const Partitions = REPLICAS.map((Replicas, Partition) => ({ Partition, Replicas }));
  const Topics = [{ Topic: TOPIC, Partitions }];
  await stored.request('AlterPartitionAssignments', 0, { TimeoutMillis: WITHIN_MS, Topics });
  await until('the moves', WITHIN_MS, async () => `${await replicasOf(stored)}` === `${REPLICAS}`);
  await stored.untilInSync();
  if (stored.has('brokerModes')) await stored.milena('broker maintenance 2');
}

export async function check(stored: StoredCluster) {
  deepStrictEqual(await replicasOf(stored), REPLICAS);
  deepStrictEqual((await stored.read(TOPIC, { format: '%p %s' })).sort(), ['0 a', '1 b', '2 c']);
  if (!stored.has('brokerModes')) return;
  const url = `http://${stored.cluster.listener('gateway', 201, 'HTTP')}/milena.admin.v1.BrokerService/ListBrokers`;
  const response = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' });
  const { brokers }: { brokers: { name: string }[] } = JSON.parse(await response.text());
  deepStrictEqual(
    brokers.map(({ name }) => name),
    ['brokers/1', 'brokers/2'],
  );
  match(JSON.stringify(brokers[1]), /MAINTENANCE/);
}
