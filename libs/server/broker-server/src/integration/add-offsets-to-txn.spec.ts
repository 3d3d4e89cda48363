import { addOffsetsToTxnApi, type RequestContext } from '@milena/kafka-apis/testing';
import { addOffsetsToTxn } from '@milena/kafka-protocol';
import { OFFSETS_TOPIC } from '@milena/metadata';
import { ID, TransactionCoordinatorFixture } from '../testing/transaction-coordinator-fixture';

describe(`${addOffsetsToTxn.name} on a new cluster`, () => {
  it('creates __consumer_offsets and adds the partition of the group to the transaction', async () => {
    const fixture = new TransactionCoordinatorFixture();
    await fixture.start(1);
    await fixture.time.resolve(fixture.transactions(1).locate(ID), 60_000);
    const { producerId, producerEpoch } = await fixture.initialize();
    expect(fixture.log.image.topicByName(OFFSETS_TOPIC)).toBeUndefined();

    const request = { transactionalId: ID, producerId, producerEpoch, groupId: 'g' };
    const context = { broker: fixture.broker(1).server.context, apiVersion: 3 } as RequestContext;
    const response = await fixture.time.resolve(Promise.resolve(addOffsetsToTxnApi.handle(request, context)), 60_000);
    expect(response).toMatchObject({ errorCode: 0 });
    expect(fixture.log.image.topicByName(OFFSETS_TOPIC)).toBeDefined();
    expect(fixture.transactions(1).describe(ID)).toMatchObject({ value: { status: 'Ongoing' } });
  });
});
