import { addOffsetsToTxnApi, type RequestContext } from '@milena/kafka-apis/testing';
import { addOffsetsToTxn } from '@milena/kafka-protocol';
import { OFFSETS_TOPIC } from '@milena/metadata';
import { ID, TransactionCoordinatorFixture } from '../../testing/transaction-coordinator-fixture';

describe(`${addOffsetsToTxn.name} on a new cluster`, () => {
  it('creates __consumer_offsets and adds the partition of the group to the transaction', async () => {
    const scene = new TransactionCoordinatorFixture();
    await scene.start(1);
    await scene.time.resolve(scene.transactions(1).locate(ID), 60_000);
    const { producerId, producerEpoch } = await scene.initialize();
    expect(scene.log.image.topicByName(OFFSETS_TOPIC)).toBeUndefined();

    const request = { transactionalId: ID, producerId, producerEpoch, groupId: 'g' };
    const context = { broker: scene.broker(1).server.context, apiVersion: 3 } as RequestContext;
    const response = await scene.time.resolve(Promise.resolve(addOffsetsToTxnApi.handle(request, context)), 60_000);
    expect(response).toMatchObject({ errorCode: 0 });
    expect(scene.log.image.topicByName(OFFSETS_TOPIC)).toBeDefined();
    expect(scene.transactions(1).describe(ID)).toMatchObject({ value: { status: 'Ongoing' } });
  });
});
