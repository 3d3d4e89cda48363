import { createRecordingTracer } from '@milena/platform/testing';
import { ID, TransactionCoordinatorFixture } from '../../testing/transaction-coordinator-fixture';

/** Starts three brokers and a producer. The partition leader is not the transaction coordinator. */
async function setUp(admits: (operation: string) => boolean = () => true) {
  const tracer = createRecordingTracer();
  const brokers = new TransactionCoordinatorFixture({ tracerOf: (id) => ({ ...tracer.of(`${id}`), admits }) });
  await brokers.startTransactions(1, 2, 3);
  const coordinator = brokers.transactionCoordinatorId;
  const [leader = 0] = [1, 2, 3].filter((id) => id !== coordinator);
  brokers.changePartition({ leader });
  await brokers.time.advance(1_000);
  const producer = await brokers.initialize();
  const roots = () => tracer.spans.filter(({ name }) => name === 'transaction');
  const outcomes = () => roots().map(({ attributes, error }) => [attributes['milena.transaction.outcome'], error]);
  return { tracer, brokers, coordinator, leader, producer, roots, outcomes };
}

describe('the trace of a transaction', () => {
  test('reaches from the first partition to the markers, and an idle producer has none', async () => {
    const { tracer, brokers, coordinator, leader, producer, roots } = await setUp();
    await brokers.write(leader, 'a', producer);
    await brokers.end(producer, 'commit');
    await brokers.time.advance(120_000);
    expect(roots().flatMap((root) => tracer.outline(root))).toEqual([
      `${coordinator}: transaction`,
      `  ${coordinator}: add partitions`,
      `  ${coordinator}: prepare commit`,
      `  ${coordinator}: WriteMarkers`,
      `  ${coordinator}: complete commit`,
    ]);
    expect(tracer.spans.find(({ name }) => name === 'WriteMarkers')?.attributes['milena.peer.node.id']).toBe(leader);
    expect(roots()[0]?.attributes).toMatchObject({
      'milena.transactional.id': ID,
      'milena.producer.id': producer.producerId,
      'milena.producer.epoch': producer.producerEpoch,
      'milena.transaction.version': 2,
    });
    expect(tracer.spans.filter(({ endMs }) => endMs === undefined)).toEqual([]);
  });

  test('has no error for an abort in either protocol version, but has one for fencing and a timeout', async () => {
    const { brokers, coordinator, leader, producer, outcomes } = await setUp();
    await brokers.write(leader, 'a', producer);
    const next = await brokers.end(producer, 'abort');
    await brokers.write(leader, 'b', next);
    const abort = { ...next, transactionalId: ID, outcome: 'abort', version: 0 } as const;
    await brokers.time.resolve(brokers.transactions(coordinator).endTransaction(abort));
    await brokers.write(leader, 'c', await brokers.initialize());
    await brokers.write(leader, 'd', await brokers.initialize());
    await brokers.time.advance(75_000);
    expect(outcomes()).toEqual([
      ['abort', undefined],
      ['abort', undefined],
      ['fenced', 'PRODUCER_FENCED'],
      ['timeout', 'transaction timed out'],
    ]);
  });

  test('is rate-limited, but apart from the traces of failed transactions', async () => {
    const { brokers, leader, producer, outcomes } = await setUp((operation) => operation !== 'transaction');
    await brokers.write(leader, 'a', producer);
    await brokers.write(leader, 'b', await brokers.end(producer, 'commit'));
    await brokers.time.advance(75_000);
    expect(outcomes()).toEqual([['timeout', 'transaction timed out']]);
  });

  test('is bounded and ends although a marker cannot be written', async () => {
    const { tracer, brokers, leader, producer, outcomes } = await setUp();
    await brokers.write(leader, 'a', producer);
    brokers.kill(leader);
    await brokers.end(producer, 'commit');
    await brokers.time.advance(100_000);
    expect(outcomes()).toEqual([['commit', 'transaction did not complete']]);
    expect(tracer.spans.filter(({ name }) => name === 'WriteMarkers')).toHaveLength(100);
  });

  test('ends when the coordinator stops', async () => {
    const { brokers, coordinator, leader, producer, outcomes } = await setUp();
    await brokers.write(leader, 'a', producer);
    await brokers.time.resolve(brokers.broker(coordinator).server.stop(), 120_000);
    expect(outcomes()).toEqual([[undefined, 'NOT_COORDINATOR']]);
  });
});
