import { initProducerId, produce } from '@milena/kafka-protocol';
import { errorCode, type ErrorName } from '@milena/model';
import { readBatchHeader } from '@milena/record-batch';
import { FakeCluster } from '../testing/fake-cluster';
import { Producer } from './producer';

/** Sends two batches of two records. Returns whether each succeeded, and `producer id/sequence` of each request. */
async function sendTwice(outcomes: (ErrorName | 'disconnect')[], retryMs = Infinity) {
  const cluster = new FakeCluster();
  const sent: string[] = [];
  let nextId = 1;
  cluster.on(initProducerId, () => ({ throttleTimeMs: 0, errorCode: 0, producerId: nextId++, producerEpoch: 0 }));
  cluster.on(produce, ({ topicData }) => {
    const { producerId, baseSequence } = readBatchHeader(topicData[0]!.partitionData[0]!.records!);
    sent.push(`${producerId}/${baseSequence}`);
    const outcome = outcomes.shift() ?? 'NONE';
    if (outcome === 'disconnect') return outcome;
    const partitionResponses = [{ index: 0, errorCode: errorCode(outcome), baseOffset: 0 }];
    return { responses: [{ name: 'orders', partitionResponses }] };
  });
  const producer = new Producer(cluster.client({ retryMs }), { acks: -1, compression: 'none' });
  const send = () => producer.send({ topic: 'orders', partition: 0 }, [{ value: null }, { value: null }]);
  const results = await cluster.time.resolve(Promise.all([send(), send()]));
  return { succeeded: results.map(({ ok }) => ok), sent };
}

describe('the idempotent producer', () => {
  it('retries a batch with the same sequence number, before the next batch', async () => {
    const sent = ['1/0', '1/0', '1/0', '1/2'];
    expect(await sendTwice(['disconnect', 'NOT_ENOUGH_REPLICAS'])).toEqual({ succeeded: [true, true], sent });
  });

  it('takes a new producer id after a batch with an unknown outcome', async () => {
    expect(await sendTwice(['disconnect'], 0)).toEqual({ succeeded: [false, true], sent: ['1/0', '2/0'] });
  });

  it('sends a batch again with a new producer id if the leader has lost its state', async () => {
    const sent = ['1/0', '1/2', '2/0'];
    expect(await sendTwice(['NONE', 'UNKNOWN_PRODUCER_ID'])).toEqual({ succeeded: [true, true], sent });
  });
});
