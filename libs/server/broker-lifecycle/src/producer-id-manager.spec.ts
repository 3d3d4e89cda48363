import { allocateProducerIdsRpc } from '@milena/cluster-protocol';
import { MIRROR_PRODUCER_IDS_FROM } from '@milena/mirror';
import { producerId, success } from '@milena/model';
import { ProducerIdManager } from './producer-id-manager';

describe('ProducerIdManager', () => {
  it('drops its block once, when the first link has moved the producer ids', async () => {
    const image = { nextProducerId: producerId(0) };
    const unary = () => {
      const block = { firstProducerId: image.nextProducerId, count: 1000 };
      image.nextProducerId = producerId(block.firstProducerId + block.count);
      return Promise.resolve({ ok: true as const, value: allocateProducerIdsRpc.encodeResponse(success(block)) });
    };
    const broker = { nodeId: 1, principal: 'User:broker-1', brokerEpoch: () => 1 };
    const ids = new ProducerIdManager({ ...broker, controllerChannel: { unary, close() {} }, image: () => image });
    const before = [await ids.next(), await ids.next()];
    image.nextProducerId = producerId(MIRROR_PRODUCER_IDS_FROM);
    const after = [await ids.next(), await ids.next()];
    expect([...before, ...after]).toEqual([0, 1, MIRROR_PRODUCER_IDS_FROM, MIRROR_PRODUCER_IDS_FROM + 1].map(success));
  });
});
