import {
  createPartitions,
  createTopics,
  deleteTopics,
  fetch,
  listGroups,
  metadata,
  produce,
  shareFetch,
} from '@milena/kafka-protocol';
import { errorCode, NO_EPOCH, timestampMs, ZERO_OFFSET } from '@milena/model';
import type { QuotaEntity } from '@milena/metadata';
import { noMeter, type Meter } from '@milena/platform';
import { encodeBatch } from '@milena/record-batch';
import { QuotaBuckets, clientLimit } from '@milena/security';
import { appended, CLIENT, EVENTS, FakeBroker, fetched } from '../testing/fake-broker';
import { ClientThrottle } from './client-throttle';
import { createConnectionQuota } from './connection-quota';

const quota = (entity: QuotaEntity, value: number) =>
  ({ type: 'ClientQuotaRecord', entity, key: 'producer_byte_rate', value }) as const;
const client = { user: 'alice', clientId: 'app' };

describe('clientLimit', () => {
  it('applies the most specific quota, whose entity determines who shares it', () => {
    const broker = new FakeBroker();
    const limit = (user = 'alice', clientId = 'app') =>
      clientLimit(broker.image, { user, clientId }, 'producer_byte_rate');
    expect(limit()).toBeUndefined();
    const entities: readonly QuotaEntity[] = [
      { 'client-id': null },
      { 'client-id': 'app' },
      { user: null },
      { user: null, 'client-id': null },
      { user: null, 'client-id': 'app' },
      { user: 'alice' },
      { user: 'alice', 'client-id': null },
      { user: 'alice', 'client-id': 'app' },
    ];
    entities.forEach((entity, index) => {
      broker.commit([quota(entity, index + 1)]);
      expect(limit()?.perSecond).toBe(index + 1);
    });
    expect(limit('bob', 'other')).toMatchObject({ perSecond: 4 });
    expect(limit('bob', 'other')?.sharedBy).not.toBe(limit('carol', 'other')?.sharedBy);
  });

  it('retains only a bounded part of a long client id', () => {
    const broker = new FakeBroker();
    broker.commit([quota({ 'client-id': null }, 5)]);
    const limit = clientLimit(broker.image, { ...client, clientId: 'x'.repeat(32_767) }, 'producer_byte_rate');
    expect(limit?.sharedBy.length).toBeLessThan(300);
  });

  it('is shared by all clients of a user if the entity has only a user', () => {
    const broker = new FakeBroker();
    broker.commit([quota({ user: 'alice' }, 5)]);
    const shared = (clientId: string) => clientLimit(broker.image, { ...client, clientId }, 'producer_byte_rate');
    expect(shared('a')).toEqual(shared('b'));
  });
});

describe('a budget', () => {
  const limit = { perSecond: 1000, sharedBy: 'all' };

  it('allows a burst of one window, then the configured rate', () => {
    const budgets = new QuotaBuckets(10_000);
    expect(budgets.spend(limit, 10_000, 0)).toBe(0);
    expect(budgets.spend(limit, 500, 0)).toBe(500);
    expect(budgets.spend(limit, 0, 500)).toBe(0);
    expect(budgets.spend(limit, 1000, 1000)).toBe(500);
  });

  it('caps the throttle time at one window, and carries over the remaining debt', () => {
    const budgets = new QuotaBuckets(1000);
    expect(budgets.spend(limit, 5000, 0)).toBe(1000);
    expect(budgets.spend(limit, 0, 1000)).toBe(1000);
    expect(budgets.spend(limit, 0, 4000)).toBe(0);
  });
});

it('a client that exceeds its rate gets a throttle time, and its next requests are delayed', async () => {
  const broker = new FakeBroker({ 'quota.window.num': '1' });
  const records = Buffer.alloc(1500);
  broker.onFetch = ({ entries }) => entries.map((entry) => fetched(entry, records));
  broker.commit([
    { type: 'ClientQuotaRecord', entity: { 'client-id': 'spec' }, key: 'consumer_byte_rate', value: 1000 },
  ]);
  const partition = { partition: 0, fetchOffset: 0, partitionMaxBytes: 10_000 };
  const request = { maxWaitMs: 0, minBytes: 0, topics: [{ topic: EVENTS.name, partitions: [partition] }] };
  expect((await broker.call(fetch, 4, { ...request, maxBytes: 10_000, isolationLevel: 0 })).throttleTimeMs).toBe(500);
  let hasResponse = false;
  const next = broker.call(metadata, 1, { topics: null }).then(() => (hasResponse = true));
  await broker.passTime(499);
  expect(hasResponse).toBe(false);
  await broker.passTime(1);
  await next;
});

describe('the controller mutation quota', () => {
  const exceeded = errorCode('THROTTLING_QUOTA_EXCEEDED');
  const limited = (): FakeBroker => {
    const broker = new FakeBroker({ 'quota.window.num': '1' });
    broker.commit([{ type: 'ClientQuotaRecord', entity: { user: null }, key: 'controller_mutation_rate', value: 2 }]);
    return broker;
  };
  const topic = (name: string, numPartitions: number) => ({
    name,
    numPartitions,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  });
  const create = (broker: FakeBroker, version: number, ...topics: ReturnType<typeof topic>[]) =>
    broker.call(createTopics, version, { topics, timeoutMs: 1000, validateOnly: false });

  it('allows the first request that exceeds it, and rejects later ones until it has refilled', async () => {
    const broker = limited();
    const response = await create(broker, 7, topic('a', 5), topic('b', 1));
    expect(response.throttleTimeMs).toBe(1000);
    expect(response.topics.map(({ name, errorCode: code }) => [name, code === exceeded])).toEqual([
      ['b', true],
      ['a', false],
    ]);
    const later = create(broker, 7, topic('c', 1));
    await broker.passTime(2000);
    expect((await later).topics.map(({ errorCode: code }) => code)).toEqual([exceeded]);
    await broker.passTime(1000);
    expect((await create(broker, 7, topic('d', 1))).topics.map(({ errorCode: code }) => code)).not.toEqual([exceeded]);
  });

  it('also applies to deletions and new partitions, and only throttles older clients', async () => {
    const broker = limited();
    expect((await create(broker, 5, topic('a', 9), topic('b', 1))).throttleTimeMs).toBe(1000);
    await broker.passTime(1000);
    const deletion = await broker.call(deleteTopics, 5, { topicNames: [EVENTS.name, 'nobody'], timeoutMs: 1000 });
    expect(deletion.responses.map(({ name, errorCode: code }) => [name, code === exceeded])).toEqual([
      [EVENTS.name, true],
      ['nobody', false],
    ]);
    await broker.passTime(1000);
    const more = { topics: [{ name: EVENTS.name, count: 9, assignments: null }], timeoutMs: 1000, validateOnly: false };
    expect((await broker.call(createPartitions, 3, more)).results).toMatchObject([{ errorCode: exceeded }]);
  });
});

it('a client that exceeds request_percentage is throttled', () => {
  const broker = new FakeBroker({ 'quota.window.num': '1' });
  broker.commit([{ type: 'ClientQuotaRecord', entity: { 'client-id': null }, key: 'request_percentage', value: 10 }]);
  const throttle = new ClientThrottle(broker.context);
  const exchange = { connection: CLIENT, clientId: 'app', requestBytes: 10, response: {} };
  expect(throttle.after(listGroups, { ...exchange, workMs: 100 })).toBe(0);
  expect(throttle.after(listGroups, { ...exchange, workMs: 20 })).toBe(200);
});

it('counts a violation for the request that exceeds a quota, but not for the check before the next request', () => {
  const broker = new FakeBroker({ 'quota.window.num': '1' });
  broker.commit([{ type: 'ClientQuotaRecord', entity: { 'client-id': null }, key: 'request_percentage', value: 10 }]);
  const violations: unknown[] = [];
  const meter: Meter = { ...noMeter, counter: (_name, _help, labels) => ({ add: () => void violations.push(labels) }) };
  const throttle = new ClientThrottle({ ...broker.context, platform: { ...broker.context.platform, meter } });
  const exchange = { connection: CLIENT, clientId: 'app', requestBytes: 10, response: {} };
  for (const workMs of [100, 20]) throttle.after(produce, { ...exchange, workMs });
  void throttle.before(produce, exchange);
  expect(violations).toEqual([{ quota: 'request_percentage' }]);
});

it.each([fetch, shareFetch])('the throttle time caused by $name also applies to a new connection', (api) => {
  const broker = new FakeBroker({ 'quota.window.num': '1' });
  broker.commit([{ type: 'ClientQuotaRecord', entity: { user: null }, key: 'consumer_byte_rate', value: 1000 }]);
  const throttle = new ClientThrottle(broker.context);
  const newClient = () => ({ connection: { ...CLIENT }, clientId: 'app' });
  const response = { responses: [{ partitions: [{ records: Buffer.alloc(1500) }] }] };
  expect(throttle.before(api, newClient())).toBeUndefined();
  expect(throttle.after(api, { ...newClient(), requestBytes: 10, workMs: 0, response })).toBe(500);
  expect(throttle.before(api, newClient())).toBeDefined();
  expect(throttle.before(metadata, newClient())).toBeUndefined();
});

describe('worker thread time spent on batches', () => {
  const records = encodeBatch({
    baseOffset: ZERO_OFFSET,
    partitionLeaderEpoch: NO_EPOCH,
    timestamp: timestampMs(1),
    records: [{ value: Buffer.from('v') }],
  });
  const topicData = [{ name: EVENTS.name, partitionData: [{ index: 0, records }] }];
  const pauseAfter = async (broker: FakeBroker, workMs: number, isWasted: boolean) => {
    broker.onAppend = ({ entries, onWork }) => {
      onWork(workMs, isWasted);
      return entries.map((entry) => appended(entry, 0));
    };
    const request = { acks: 1, timeoutMs: 1000, topicData, transactionalId: null };
    return (await broker.call(produce, 9, request)).throttleTimeMs;
  };

  it.each([
    ['well spent', 0, false],
    ['wasted', 1000, true],
  ])('%s, without a quota, causes a throttle time of %i ms the second time', async (_, pauseMs, isWasted) => {
    const broker = new FakeBroker();
    expect([await pauseAfter(broker, 60, isWasted), await pauseAfter(broker, 60, isWasted)]).toEqual([0, pauseMs]);
  });

  it('throttles only the connection that wasted it', () => {
    const throttle = new ClientThrottle(new FakeBroker().context);
    const bomber = { connection: CLIENT, clientId: 'app' };
    const other = { connection: { ...CLIENT, id: CLIENT.id + 1 }, clientId: 'app' };
    throttle.chargeWorkTime(bomber, 500, true);
    throttle.chargeWorkTime(other, 5, true);
    expect([bomber, other].map((each) => throttle.before(produce, each) !== undefined)).toEqual([true, false]);
  });

  it('counts against request_percentage, and also throttles a new connection', async () => {
    const broker = new FakeBroker({ 'quota.window.num': '1' });
    broker.commit([{ type: 'ClientQuotaRecord', entity: { user: null }, key: 'request_percentage', value: 10 }]);
    expect(await pauseAfter(broker, 120, false)).toBe(200);
    const throttle = new ClientThrottle(broker.context);
    const newClient = () => ({ connection: { ...CLIENT }, clientId: 'app' });
    throttle.chargeWorkTime(newClient(), 120, false);
    expect([produce, metadata].map((api) => throttle.before(api, newClient()) !== undefined)).toEqual([true, false]);
  });
});

it('an IP address that exceeds its connection rate is delayed, independently of other addresses', async () => {
  const broker = new FakeBroker({ 'quota.window.num': '1' });
  const waitMs = createConnectionQuota(broker.context);
  expect(waitMs('10.0.0.1')).toBe(0);
  broker.commit([
    { type: 'ClientQuotaRecord', entity: { ip: null }, key: 'connection_creation_rate', value: 2 },
    { type: 'ClientQuotaRecord', entity: { ip: '10.0.0.9' }, key: 'connection_creation_rate', value: 100 },
  ]);
  expect([1, 2, 3, 4].map(() => waitMs('10.0.0.1'))).toEqual([0, 0, 500, 500]);
  expect([waitMs('10.0.0.2'), waitMs('10.0.0.9'), waitMs('10.0.0.9'), waitMs('10.0.0.9')]).toEqual([0, 0, 0, 0]);
  await broker.passTime(500);
  expect([waitMs('10.0.0.1'), waitMs('10.0.0.1')]).toEqual([0, 500]);
});
