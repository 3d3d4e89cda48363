import { describeHistoryRpc, readHistoryRpc, readHistorySnapshotRpc } from '@milena/cluster-protocol';
import { encodeMetadataRecord, type Acl, type MetadataRecord } from '@milena/metadata';
import { offset, success, timestampMs } from '@milena/model';
import { encodeBatch, encodeControlBatch } from '@milena/record-batch';
import { broker, GatewayFixture, testUuid, topic, topicConfig } from '../testing/gateway-fixture';

const TRACE = '0af7651916cd43dd8448eb211c80319c';
const AUTHORIZER = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };

const place = (at: number) => ({ baseOffset: offset(at), partitionLeaderEpoch: 3, timestamp: timestampMs(at * 1000) });
const encoded = (at: number, records: readonly MetadataRecord[]): Buffer => {
  const flags = at === 0 ? '00' : '01';
  const headers = [{ key: 'traceparent', value: Buffer.from(`00-${TRACE}-${`${at}`.padStart(16, '1')}-${flags}`) }];
  const values = records.map((each, index) => ({
    value: encodeMetadataRecord(each),
    headers: index === 0 ? headers : [],
  }));
  return encodeBatch({ ...place(at), records: values });
};

/** A gateway and a controller that returns two batches per read. A batch is written at the second of its offset. */
async function cluster(initial: readonly (readonly MetadataRecord[])[], keys = {}) {
  const fixture = new GatewayFixture(keys);
  const batches: { readonly at: number; readonly end: number; readonly bytes: Buffer }[] = [];
  const log = { start: 0, snapshot: Buffer.alloc(0) };
  const commit = (records: readonly MetadataRecord[]): void => {
    const at = fixture.log.end;
    batches.push({ at, end: fixture.log.commit(records) + 1, bytes: encoded(at, records) });
  };
  fixture.controller(describeHistoryRpc, (timeMs = Infinity) =>
    success({
      startOffset: offset(log.start),
      endOffset: fixture.log.end,
      sizeInBytes: 1_000,
      snapshots: log.start === 0 ? [] : [{ offset: offset(log.start), epoch: 3 }],
      offsetAtTime: offset(batches.find(({ at }) => at >= log.start && at * 1000 >= timeMs)?.at ?? fixture.log.end),
    }),
  );
  fixture.controller(readHistoryRpc, (from) =>
    success(Buffer.concat(batches.flatMap(({ end, bytes }) => (end > from ? [bytes] : [])).slice(0, 2))),
  );
  fixture.controller(readHistorySnapshotRpc, ({ position }) =>
    success({ chunk: log.snapshot.subarray(position, position + 70), nodeId: 101 }),
  );
  /** Replaces the first batches by a snapshot of their records. */
  const trim = (count: number): void => {
    const records = initial
      .slice(0, count)
      .flat()
      .map((each) => (each.type === 'RegisterBrokerRecord' ? { ...each, brokerEpoch: offset(0) } : each));
    log.start = records.length;
    log.snapshot = Buffer.concat([
      encodeControlBatch({
        ...place(0),
        records: [{ type: 'snapshot-header', lastContainedLogTimestamp: timestampMs(1000) }],
      }),
      encoded(1, records),
      encodeControlBatch({ ...place(1 + records.length), records: [{ type: 'snapshot-footer' }] }),
    ]);
  };
  for (const records of initial) commit(records);
  await fixture.pollReadiness(2);
  /** Returns the records of all pages. */
  async function all(method: string, request: object): Promise<Record<string, unknown>[]> {
    const records: Record<string, unknown>[] = [];
    for (let pageToken: unknown = ''; pageToken !== undefined;) {
      const page = await fixture.call(`MetadataService/${method}`, { ...request, pageToken });
      if (page.failure !== undefined) throw new Error(page.failure.message);
      records.push(...((page['records'] ?? []) as Record<string, unknown>[]));
      pageToken = page['nextPageToken'];
    }
    return records;
  }
  const offsets = async (request: object) =>
    (await all('ListMetadataRecords', request)).map((each) => Number(each['offset'] ?? 0));
  const state = async (request: object) => (await all('ListMetadataState', request)).map((each) => each['summary']);
  return { fixture, commit, trim, all, offsets, state };
}

const HISTORY: readonly (readonly MetadataRecord[])[] = [
  [broker(1)],
  topic('orders', 1, [1, 2]),
  [{ type: 'NoOpRecord' }],
  [topicConfig('orders', 'retention.ms', '5')],
  [
    { type: 'FenceBrokerRecord', brokerId: 1, brokerEpoch: offset(0) },
    { type: 'PartitionChangeRecord', topicId: testUuid(1), partitionId: 0, leader: 2, isr: [2] },
  ],
  topic('gone', 2, [2]),
  [{ type: 'RemoveTopicRecord', topicId: testUuid(2) }],
];
const from = (value: number) => ({ start: { case: 'startOffset', value: BigInt(value) } });
const second = (seconds: number) => ({ seconds: BigInt(seconds) });

it.each([1, 2, 100])('lists the log in both directions without NoOpRecords, in pages of %i', async (pageSize) => {
  const { offsets } = await cluster(HISTORY);
  const expected = [0, 1, 2, 3, 5, 6, 7, 8, 9, 10];
  expect(await offsets({ pageSize })).toEqual(expected);
  expect(await offsets({ pageSize, newestFirst: true })).toEqual(expected.reverse());
});

it('selects by offset, time, type and resource, also of a deleted topic', async () => {
  const { offsets } = await cluster(HISTORY);
  expect(await offsets({ ...from(2), end: { case: 'endOffset', value: 7n } })).toEqual([2, 3, 5, 6]);
  expect(
    await offsets({ start: { case: 'startTime', value: second(5) }, end: { case: 'endTime', value: second(8) } }),
  ).toEqual([5, 6, 7]);
  expect(await offsets({ start: { case: 'startOffset', value: 2n ** 63n - 1n } })).toEqual([]);
  expect(await offsets({ types: ['NoOpRecord'] })).toEqual([4]);
  expect(await offsets({ resource: 'topics/orders/partitions/0' })).toEqual([1, 2, 7]);
  expect(await offsets({ resource: 'topics/gone', newestFirst: true })).toEqual([10, 9, 8]);
  await expect(offsets(from(-1))).rejects.toThrow('start_offset: must be greater than or equal to 0');
  await expect(offsets({ types: ['Topic'] })).rejects.toThrow('TopicRecord');
});

it('returns an empty page with a token when a call has read its limit', async () => {
  const { fixture, offsets } = await cluster([...Array.from({ length: 200 }, () => HISTORY[2] ?? []), [broker(1)]]);
  const page = await fixture.call('MetadataService/ListMetadataRecords');
  expect([page['records'], typeof page['nextPageToken']]).toEqual([undefined, 'string']);
  expect(await offsets({})).toEqual([200]);
});

it('explains a leader by the fencing that caused it, from a snapshot on', async () => {
  const { fixture, trim } = await cluster(HISTORY);
  trim(2);
  expect(
    await fixture.call('MetadataService/GetExplanation', { resource: 'topics/orders/partitions/0' }),
  ).toMatchObject({
    startOffset: '4',
    steps: [
      { record: { offset: '3', fromSnapshot: true, summary: 'Topic orders was created.' } },
      { record: { offset: '3', type: 'PartitionRecord' } },
      { cause: true, record: { summary: 'Broker 1 was fenced.' } },
      { record: { offset: '7', traceId: TRACE, summary: 'Partition orders-0 now has leader 2, ISR [2].' } },
    ],
  });
});

it('returns the id of a trace only if the trace was sampled', async () => {
  const { fixture } = await cluster(HISTORY);
  const first = (at: number) => fixture.call('MetadataService/ListMetadataRecords', { ...from(at), pageSize: 1 });
  expect(await first(7)).toMatchObject({ records: [{ traceId: TRACE }] });
  expect(await first(0)).toMatchObject({ records: [expect.not.objectContaining({ traceId: TRACE })] });
});

it('lists a past state across pages, and names the first retained offset for an older one', async () => {
  const { fixture, trim, state } = await cluster(HISTORY);
  trim(2);
  const gone = ['Topic gone was created.', 'Partition gone-0 has leader 2, ISR [1,2], replicas [1,2].'];
  expect(await state({ point: { case: 'offset', value: 8n }, resource: 'topics/gone', pageSize: 1 })).toEqual(gone);
  expect(await state({ point: { case: 'time', value: second(8) }, resource: 'topics/gone' })).toEqual(gone);
  expect(await state({ resource: 'topics/gone' })).toEqual([]);
  expect(await state({ point: { case: 'offset', value: 3n } })).toHaveLength(4);
  const failure = { code: 'OFFSET_OUT_OF_RANGE', about: { first_retained_offset: '4' } };
  for (const point of [
    { case: 'offset', value: 2n },
    { case: 'time', value: second(0) },
  ])
    expect(await fixture.call('MetadataService/ListMetadataState', { point })).toMatchObject({ failure });
  expect(await fixture.call('MetadataService/ListMetadataRecords', from(3))).toMatchObject({ failure });
});

it('replays a metadata transaction in the middle of the log, and omits it while it is open', async () => {
  const begin: MetadataRecord = { type: 'BeginTransactionRecord', name: 'create' };
  const { state } = await cluster([[broker(1)], [begin, ...topic('big', 3, [1])], [{ type: 'EndTransactionRecord' }]]);
  expect(await state({ point: { case: 'offset', value: 2n } })).toHaveLength(1);
  expect(await state({})).toHaveLength(3);
});

it('streams the records that are committed after it starts', async () => {
  const { fixture, commit } = await cluster(HISTORY);
  const stream = fixture.stream('MetadataService/WatchMetadataRecords', {});
  await fixture.time.advance(500);
  commit([{ type: 'RemoveTopicRecord', topicId: testUuid(1) }]);
  await fixture.time.advance(500);
  expect(stream.messages).toMatchObject([
    { nextOffset: '11' },
    { nextOffset: '12', records: [{ summary: 'Topic orders was deleted.' }] },
  ]);
  stream.cancel();
});

it('shows no secret and no znode data, even without an authorizer', async () => {
  const secret = Buffer.from('hunter2');
  const acl = [{ permissions: 31, scheme: 'digest', id: 'bob:hunter2' }];
  const { all } = await cluster([
    [
      {
        type: 'UserScramCredentialRecord',
        user: 'bob',
        mechanism: 'SCRAM-SHA-256',
        salt: secret,
        storedKey: secret,
        serverKey: secret,
        iterations: 4096,
      },
    ],
    [{ type: 'ConfigRecord', resourceType: 'BROKER', resourceName: '1', name: 'ssl.key.password', value: 'hunter2' }],
    [{ type: 'ZookeeperSessionRecord', timeoutMs: 1, attachment: 1, password: secret }],
    [
      {
        type: 'ZnodeTransactionRecord',
        timeMs: 1,
        changes: [{ kind: 'create', path: '/a', data: secret, acl, lifetime: {} }],
      },
    ],
    [
      {
        type: 'ZnodeTransactionRecord',
        timeMs: 1,
        changes: [{ kind: 'create', path: '/a/hunter2', data: secret, acl, lifetime: {} }],
      },
    ],
  ]);
  for (const method of ['ListMetadataRecords', 'ListMetadataState']) {
    const text = JSON.stringify(await all(method, {}));
    for (const shown of ['bob:x', '"dataLength":7', 'ssl.key.password', 'SCRAM-SHA-256']) expect(text).toContain(shown);
    expect(text).not.toContain('hunter2');
  }
});

it('shows a caller only the records that its ACLs allow', async () => {
  const allow = (
    operation: Acl['operation'],
    resourceType: Acl['resourceType'],
    resourceName = 'kafka-cluster',
  ): MetadataRecord => ({
    type: 'AccessControlEntryRecord',
    operation,
    resourceType,
    resourceName,
    patternType: 'LITERAL',
    principal: 'User:ANONYMOUS',
    host: '*',
    permissionType: 'ALLOW',
  });
  const { commit, offsets } = await cluster(HISTORY, AUTHORIZER);
  const old = { end: { case: 'endOffset', value: 11n } };
  await expect(offsets(old)).rejects.toThrow('not authorized');
  commit([allow('DESCRIBE', 'CLUSTER')]);
  expect(await offsets(old)).toEqual([0, 6]);
  await expect(offsets({ resource: 'topics/orders' })).rejects.toThrow('not authorized');
  commit([allow('DESCRIBE', 'TOPIC', 'orders')]);
  expect(await offsets(old)).toEqual([0, 1, 2, 3, 6, 7]);
  commit([allow('DESCRIBE_CONFIGS', 'TOPIC', 'orders')]);
  expect(await offsets(old)).toEqual([0, 1, 2, 3, 5, 6, 7]);
  commit([allow('CLUSTER_ACTION', 'CLUSTER')]);
  expect(await offsets(old)).toHaveLength(10);
});
