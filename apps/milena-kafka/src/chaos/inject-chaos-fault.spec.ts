import { produce } from '@milena/kafka-protocol';
import { parseTopics } from '@milena/seed';
import { Cluster } from '../cluster/cluster';
import { createTopics } from '../probes/topics';
import { ChaosMode } from './chaos-mode';
import { chaosFaultAt } from './chaos-schedule';

const FIRST_PRODUCE = { api: 'Produce', stream: 'shop 0', ordinal: 1 };
const SEED = Array.from({ length: 10_000 }, (_, seed) => seed).find(
  (seed) => chaosFaultAt(seed, FIRST_PRODUCE)?.fault === 'leader move',
)!;

describe('a leader move at a Produce request', () => {
  let cluster: Cluster;
  afterEach(() => cluster.stop());

  /** Sends two requests by topic id on one connection, and returns what happened to them. */
  async function produceTwice(brokers: number) {
    cluster = new Cluster({ brokers, chaos: true });
    await cluster.start();
    await createTopics(cluster, parseTopics(['orders']));
    const chaos = (cluster.requestFaults.chaos = new ChaosMode(cluster, SEED));
    const leader = () => cluster.leaderOf({ topic: 'orders', partition: 0 }).context;
    const broker = leader();
    const topicId = cluster.image().topicByName('orders')!.id;
    const body = { acks: -1, timeoutMs: 0, topicData: [{ topicId, partitionData: [{ index: 0, records: null }] }] };
    const frame = produce.encodeRequest({ apiVersion: 13, correlationId: 0, clientId: 'shop' }, body);
    const events: string[] = [];
    const request = { frame, broker, closed: new AbortController().signal, close: () => void events.push('closed') };
    const process = async () => void events.push(`processed by the ${leader() === broker ? '' : 'former '}leader`);
    const responses = [
      await cluster.requestFaults.apply(request, process),
      await cluster.requestFaults.apply(request, process),
    ];
    return { events, responses, report: chaos.report().events };
  }

  it('loses the request and the one behind it, if no other replica can lead', async () => {
    expect(await produceTwice(1)).toEqual({
      events: ['closed'],
      responses: [undefined, undefined],
      report: ['Produce request 1 of client shop for topic orders: the connection closed before the broker read it.'],
    });
  });

  it('leaves both requests to the former leader otherwise', async () => {
    const { events, report } = await produceTwice(2);
    expect(events).toEqual(['processed by the former leader', 'processed by the former leader']);
    expect(report).toEqual([expect.stringContaining('the leader of orders-0 moved to broker')]);
  });
});
