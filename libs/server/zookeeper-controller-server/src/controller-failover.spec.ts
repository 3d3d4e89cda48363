import { alterPartitionReassignmentsRpc, createTopicsRpc, deleteTopicsRpc } from '@milena/cluster-protocol';
import { callTo, type ZookeeperCall } from '@milena/zookeeper';
import { SESSION_MS, ZookeeperModeFixture } from './testing/zookeeper-mode-fixture';

const REQUEST = { principal: 'User:alice', validateOnly: false, timeoutMs: 5_000 };
const TOPIC_PATH = '/brokers/topics/events';

let fixture: ZookeeperModeFixture;

afterEach(() => expect(fixture.fatal).toEqual([]));

const stateOn = (id: number) => fixture.broker(id).server.context.image().topicByName('events')?.partition(0);
const controllerId = () => fixture.controller()?.id ?? -1;

async function start(ids: readonly number[], keys: Record<string, string> = {}): Promise<void> {
  fixture = await ZookeeperModeFixture.started();
  fixture.keys = keys;
  for (const id of ids) await fixture.start(id);
}

/** Creates the topic `events` with one partition, and produces the record `a`. */
async function createEvents(...brokerIds: [number, ...number[]]): Promise<void> {
  const assignments = [{ partition: 0, brokerIds }];
  const topic = { name: 'events', partitions: -1, replicationFactor: -1, assignments, configs: [] };
  await fixture.call(controllerId(), createTopicsRpc, { ...REQUEST, topics: [topic] });
  await fixture.time.advance(1_000);
  expect((await fixture.produce(brokerIds[0], 'events', 'a')).error).toBe('NONE');
}

async function zookeeper<Response>(call: ZookeeperCall<Response>): Promise<Response> {
  const result = await fixture.time.resolve(fixture.operator().request(call));
  if (!result.ok) throw new Error(result.error);
  return result.value;
}

async function failOver(): Promise<void> {
  await zookeeper(callTo.delete('/controller'));
  await fixture.time.advance(5_000);
}

describe('a new controller in ZooKeeper mode', () => {
  it('does not elect a broker that has come back with an empty disk while there was no controller', async () => {
    await start([1, 2, 3]);
    expect(controllerId()).toBe(1);
    await createEvents(1, 2, 3);
    fixture.kill(1);
    await fixture.launch(1, 'replacement');
    await fixture.time.advance(4 * SESSION_MS);
    expect(await fixture.read(stateOn(2)?.leader ?? -1, 'events')).toEqual(['a']);
    expect(stateOn(2)?.isr).toHaveLength(3);
  });

  it('completes a reassignment whose last state was written without its assignment', async () => {
    await start([1, 2, 3]);
    await createEvents(1, 3);
    fixture.kill(3);
    await fixture.time.advance(2 * SESSION_MS);
    const topics = [{ name: 'events', partitions: [{ partition: 0, target: [1, 2] }] }];
    fixture.network.block('host2', 'host1');
    await fixture.call(1, alterPartitionReassignmentsRpc, { ...REQUEST, topics, allowReplicationFactorChange: true });
    const { data: inProgress } = await zookeeper(callTo.getData(TOPIC_PATH));
    expect(String(inProgress)).toContain('"adding_replicas":{"0":[2]}');
    fixture.network.healAll();
    await fixture.until('it completes', () => stateOn(1)?.replicas.length === 2);
    // The assignment is written after the state, and possibly in a later multi.
    await zookeeper(callTo.setData(TOPIC_PATH, inProgress));
    await failOver();
    expect(stateOn(1)).toMatchObject({ replicas: [1, 2], addingReplicas: [], removingReplicas: [] });
  });

  it('ignores a deletion marker if delete.topic.enable is false', async () => {
    await start([1], { 'delete.topic.enable': 'false' });
    await createEvents(1);
    await zookeeper(callTo.create('/admin/delete_topics/events', undefined));
    await failOver();
    expect(await fixture.read(1, 'events')).toEqual(['a']);
    expect((await zookeeper(callTo.getChildren('/admin/delete_topics'))).names).toEqual([]);
  });

  it('ignores a deletion marker that is older than the topic', async () => {
    await start([1]);
    await zookeeper(callTo.create('/admin/delete_topics/events', undefined));
    await createEvents(1);
    await failOver();
    expect(await fixture.read(1, 'events')).toEqual(['a']);
    expect((await zookeeper(callTo.getChildren('/admin/delete_topics'))).names).toEqual([]);
  });

  it('gives no new id to a topic whose id a tool has removed, and waits for the repair (KAFKA-14190)', async () => {
    await start([1]);
    await createEvents(1);
    const { data: intact } = await zookeeper(callTo.getData(TOPIC_PATH));
    await zookeeper(callTo.setData(TOPIC_PATH, Buffer.from(JSON.stringify({ version: 1, partitions: { 0: [1] } }))));
    await failOver();
    expect(await fixture.read(1, 'events')).toEqual(['a']);
    await zookeeper(callTo.setData(TOPIC_PATH, intact));
    await fixture.until('a controller', () => fixture.controller() !== undefined);
    expect((await fixture.produce(1, 'events', 'b')).error).toBe('NONE');
    expect(await fixture.read(1, 'events')).toEqual(['a', 'b']);
  });

  it('uses two controller epochs a minute while a znode is corrupt, and more only if /controller is deleted', async () => {
    await start([1]);
    await createEvents(1);
    const epoch = async () => Number(String((await zookeeper(callTo.getData('/controller_epoch'))).data));
    await zookeeper(callTo.setData(TOPIC_PATH, Buffer.from('{')));
    await failOver();
    const before = await epoch();
    await fixture.time.advance(60_000);
    expect(await epoch()).toBe(before + 2);
    await failOver();
    expect(await epoch()).toBe(before + 3);
  });
});

describe('a broker in ZooKeeper mode', () => {
  const directories = () =>
    fixture
      .broker(1)
      .disk.list('/data')
      .filter((name) => name.startsWith('events'));

  beforeEach(async () => {
    await start([1]);
    await createEvents(1);
  });

  it('retains the log of a topic that ZooKeeper has lost, as after a restore of its backup', async () => {
    for (const path of ['/partitions/0/state', '/partitions/0', '/partitions', ''])
      await zookeeper(callTo.delete(TOPIC_PATH + path));
    await failOver();
    expect(directories()).toEqual([expect.stringMatching(/-stray$/)]);
  });

  it('deletes the log of a topic that the controller has deleted', async () => {
    await fixture.call(1, deleteTopicsRpc, { ...REQUEST, topics: [{ name: 'events' }] });
    await fixture.time.advance(120_000);
    expect(directories()).toEqual([]);
  });
});
