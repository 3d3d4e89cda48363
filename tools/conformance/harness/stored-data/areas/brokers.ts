// A decommissioned broker, a broker in maintenance mode, and added and moved partitions.
import { deepStrictEqual, match } from 'node:assert/strict';
import { until } from '../../process.ts';
import { WITHIN_MS, type StoredCluster } from '../stored-cluster.ts';

const VALUES = ['a', 'b', 'c'];

export async function write(stored: StoredCluster) {
  await stored.milena('topic create moved --partitions 2');
  await stored.milena('topic add-partitions moved --total 3');
  for (const [partition, value] of VALUES.entries()) await stored.milena(`produce moved -p ${partition}`, value);
  await stored.milena('broker decommission 3 --wait');
  await stored.cluster.terminate('broker', 3, WITHIN_MS);
  // Broker 1 then leads every partition, so that it can get all requests.
  await stored.milena('broker maintenance 2 --wait');
}

export async function check(stored: StoredCluster) {
  await until('all replicas in sync, with broker 1 as their leader', WITHIN_MS, async () => {
    const { Topics } = await stored.request('Metadata', 12, { Topics: null });
    return Topics.flatMap(({ Partitions }) => Partitions).every(
      ({ Leader, ISR, Replicas }) => Leader === 1 && ISR.length === Replicas.length,
    );
  });
  deepStrictEqual((await stored.read('moved', { format: '%p %s' })).sort(), ['0 a', '1 b', '2 c']);
  const url = `http://${stored.cluster.listener('gateway', 201, 'HTTP')}/milena.admin.v1.BrokerService/ListBrokers`;
  const response = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' });
  const { brokers }: { brokers: { name: string }[] } = JSON.parse(await response.text());
  deepStrictEqual(
    brokers.map(({ name }) => name),
    ['brokers/1', 'brokers/2'],
  );
  match(JSON.stringify(brokers[1]), /MAINTENANCE/);
}
