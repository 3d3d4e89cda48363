import { findCoordinator } from '@milena/kafka-protocol';
import { OFFSETS_TOPIC, TRANSACTION_TOPIC } from '@milena/metadata';
import { errorCode, failure, success, type Uuid } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

function broker(nodeId = 2, topics = [OFFSETS_TOPIC, TRANSACTION_TOPIC]) {
  const fake = new FakeBroker();
  for (const [index, name] of topics.entries())
    fake.commit([{ type: 'TopicRecord', name, topicId: `${index}`.padEnd(22, 'A') as Uuid }]);
  const requested: string[] = [];
  fake.groups = {
    locate: (groupId) => {
      requested.push(groupId);
      return Promise.resolve(groupId === '' ? failure('INVALID_GROUP_ID', 'empty') : success({ nodeId }));
    },
  };
  return { fake, requested };
}

describe('FindCoordinator', () => {
  it("returns the endpoint of a group's coordinator on the client's listener", async () => {
    const { fake } = broker();
    const expected = { errorCode: 0, nodeId: 2, host: 'host2', port: 9092 };
    for (const version of [0, 1, 3]) {
      expect(await fake.call(findCoordinator, version, { key: 'g' })).toMatchObject(expected);
    }
  });

  it('returns a retriable error to the request that starts the creation of the offsets topic', async () => {
    const { fake, requested } = broker(2, [TRANSACTION_TOPIC]);
    const response = await fake.call(findCoordinator, 3, { key: 'g' });
    expect(response.errorCode).toBe(errorCode('COORDINATOR_NOT_AVAILABLE'));
    expect(requested).toEqual(['g']);
  });

  it('returns one result per distinct group from version 4 on', async () => {
    const { fake, requested } = broker();
    const { coordinators } = await fake.call(findCoordinator, 4, { coordinatorKeys: ['g', '', 'g'] });
    expect(requested).toEqual(['g', '']);
    expect(coordinators).toMatchObject([
      { key: 'g', errorCode: 0, nodeId: 2 },
      { key: '', errorCode: errorCode('INVALID_GROUP_ID'), errorMessage: 'empty', nodeId: -1 },
    ]);
  });

  it('finds the coordinator of a transactional id', async () => {
    const { fake, requested } = broker();
    fake.transactions = { locate: () => Promise.resolve(success({ nodeId: 1 })) };
    const expected = { errorCode: 0, nodeId: 1 };
    expect(await fake.call(findCoordinator, 2, { key: 't', keyType: 1 })).toMatchObject(expected);
    const { coordinators } = await fake.call(findCoordinator, 4, { keyType: 1, coordinatorKeys: ['t'] });
    expect(coordinators).toMatchObject([expected]);
    expect(requested).toEqual([]);
  });

  it('returns a non-retriable error for an invalid share partition key', async () => {
    const { fake } = broker();
    const { coordinators } = await fake.call(findCoordinator, 6, { keyType: 2, coordinatorKeys: ['s'] });
    expect(coordinators).toMatchObject([{ key: 's', errorCode: errorCode('INVALID_REQUEST'), nodeId: -1 }]);
  });

  it("returns a retriable error while the coordinator's broker is not in the image", async () => {
    const { fake } = broker(9);
    const response = await fake.call(findCoordinator, 0, { key: 'g' });
    expect(response.errorCode).toBe(errorCode('COORDINATOR_NOT_AVAILABLE'));
  });
});
