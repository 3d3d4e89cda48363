import { partitionStateBody, readPartitionStateBody, readTopicBody } from '@milena/zookeeper';
import { registerBrokers, TestController } from '../testing/test-controller';
import { ZnodeStore } from '../testing/znode-store';
import { CorruptZnode } from './cluster-znodes';
import { loadCluster } from './load-cluster';

const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
const noTopicId = () => {
  throw new Error('every topic has an id');
};

function newCluster(): ZnodeStore {
  const store = new ZnodeStore();
  registerBrokers(store);
  return store;
}

describe('loading a cluster', () => {
  it('adopts a topic created by a legacy tool and gives it an id, partition states and a leader', () => {
    const store = newCluster();
    store.put('/brokers/topics/old', json({ version: 1, partitions: { '0': [9, 2, 3], '1': [1] } }), 50);
    const { image } = new TestController(store);
    const topic = image.topicByName('old');
    expect(topic?.partition(0)).toMatchObject({ replicas: [9, 2, 3], isr: [2, 3], leader: 2 });
    expect(readTopicBody(store.found().find('/brokers/topics/old')?.data).topicId).toBe(topic?.id);
    expect(store.found().has('/brokers/topics/old/partitions/1/state')).toBe(true);
  });

  it('gives an id to a topic that was last changed before Milena first started', () => {
    const store = newCluster();
    store.put('/brokers/topics/old/partitions', undefined, 40);
    store.put('/brokers/topics/old', json({ version: 1, partitions: { '0': [1] } }), 50);
    store.put('/config/groups', undefined, 60);
    expect(new TestController(store).image.topicCount).toBe(1);
  });

  it('deletes a topic that is marked for deletion', () => {
    const store = newCluster();
    store.put('/brokers/topics/gone', json({ version: 1, partitions: { '0': [1] } }), 50);
    store.put('/brokers/topics/gone/partitions', undefined, 50);
    store.put('/config/topics/gone', json({ version: 1, config: {} }), 50);
    store.put('/admin/delete_topics/gone', undefined, 51);
    expect(new TestController(store).image.topicCount).toBe(0);
    for (const path of ['/brokers/topics', '/config/topics', '/admin/delete_topics'])
      expect(store.found().children(path)).toEqual([]);
  });

  it('finishes a deletion that has begun, even if deletion is disabled', () => {
    const store = newCluster();
    store.put('/brokers/topics/gone', json({ version: 1, partitions: { '0': [1] } }), 50);
    store.put('/admin/delete_topics/gone', undefined, 50);
    const { records } = loadCluster(store.found(), noTopicId, { deleteTopicEnable: false });
    expect(records.map(({ type }) => type)).not.toContain('TopicRecord');
  });

  it('removes non-replicas from the ISR', () => {
    const store = newCluster();
    store.put('/brokers/topics/t', json({ version: 1, partitions: { '0': [1, 2] } }), 50);
    const state = { leader: 3, leaderEpoch: 4, isr: [3, 2], leaderRecoveryState: 'RECOVERED' as const };
    store.put('/brokers/topics/t/partitions/0/state', partitionStateBody(state, 1), 50);
    const { records } = loadCluster(store.found(), () => 'AQEBAQEBAQEBAQEBAQEBAQ');
    expect(records).toContainEqual(expect.objectContaining({ type: 'PartitionRecord', isr: [2], leader: -1 }));
  });

  it.each([
    ['alive since before', 2, 50, 2],
    ['dead', 9, 50, -1],
    ['alive again', 2, 11, -1],
  ])('loads a partition whose leader is %s', (_, leader, writtenAt, expected) => {
    const store = newCluster();
    store.put('/brokers/topics/t', json({ version: 1, partitions: { '0': [leader, 3] } }), 11);
    const state = { leader, leaderEpoch: 4, isr: [leader, 3], leaderRecoveryState: 'RECOVERED' as const };
    store.put('/brokers/topics/t/partitions/0/state', partitionStateBody(state, 1), writtenAt);
    const { records } = loadCluster(store.found(), () => 'AQEBAQEBAQEBAQEBAQEBAQ');
    expect(records).toContainEqual(expect.objectContaining({ type: 'PartitionRecord', leader: expected }));
  });

  // Broker N registered at zxid 10 + N, and broker 9 is offline.
  it.each([
    ['a restarted follower', [1, 3, 9], { leader: 1, isr: [1, 9], partitionEpoch: 1 }],
    ['a restarted leader', [3, 1], { leader: -1, isr: [1], partitionEpoch: 1 }],
    ['no member that has stayed alive', [3, 9], { leader: -1, isr: [3, 9], partitionEpoch: 0 }],
  ])('recovers an ISR with %s', (_, isr, expected) => {
    const store = newCluster();
    store.put('/brokers/topics/t', json({ version: 1, partitions: { '0': isr } }), 12);
    const state = { leader: isr[0]!, leaderEpoch: 4, isr, leaderRecoveryState: 'RECOVERED' as const };
    store.put('/brokers/topics/t/partitions/0/state', partitionStateBody(state, 1), 12);
    expect(new TestController(store).image.topicByName('t')?.partition(0)).toMatchObject(expected);
    const { data, stat } = store.found().find('/brokers/topics/t/partitions/0/state')!;
    expect([readPartitionStateBody(data).isr, stat.version]).toEqual([expected.isr, expected.partitionEpoch]);
  });

  it('skips and reports corrupt broker and config znodes', () => {
    const store = newCluster();
    store.put('/brokers/ids/4', json({ version: 5 }), 50);
    store.put('/config/brokers/1', json({ version: 1, config: 'none' }), 50);
    const { records, leftOut } = loadCluster(store.found(), noTopicId);
    expect(leftOut.map(({ message }) => message)).toEqual([
      '/brokers/ids/4: endpoints is missing',
      '/config/brokers/1: config is not an object',
    ]);
    expect(records.map(({ type }) => type)).toEqual(Array(3).fill('RegisterBrokerRecord'));
  });

  it('copies corrupt configs aside and clears their znodes for new configs', () => {
    const store = newCluster();
    const [broker, topic, name] = ['not json', '{"version":1,"config":7}', '{"version":1,"config":{"a":"1"}}'].map(
      (text) => Buffer.from(text),
    );
    store.put('/brokers/topics/t', json({ version: 1, partitions: { '0': [1] } }), 50);
    store.put('/config/brokers/1', broker, 51);
    store.put('/config/topics/t', topic, 52);
    store.put('/config/groups/%zz', name, 53);
    const controller = new TestController(store);
    const found = store.found();
    const retained = found
      .children('/config/damaged')
      .map((each) => [each, found.find(`/config/damaged/${each}`)?.data]);
    expect(retained).toEqual([
      ['TOPIC:t:52', topic],
      ['BROKER:1:51', broker],
      ['GROUP:%zz:53', name],
    ]);
    for (const [resourceType, resourceName] of [
      ['BROKER', '1'],
      ['TOPIC', 't'],
    ] as const) {
      controller.write([{ type: 'ConfigRecord', resourceType, resourceName, name: 'a', value: '2' }]);
    }
    expect(loadCluster(store.found(), noTopicId).leftOut).toEqual([]);
  });

  it('fails on corrupt topics, features and producer ids, and names the znode', () => {
    const corrupt = ['/brokers/topics/t', '/feature', '/latest_producer_id_block'];
    for (const path of corrupt) {
      const store = newCluster();
      store.put(path, Buffer.from('{'), 50);
      const load = () => loadCluster(store.found(), noTopicId);
      expect(load).toThrow(CorruptZnode);
      expect(load).toThrow(path);
    }
  });
});
