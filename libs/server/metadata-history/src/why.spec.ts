import type { MetadataRecord, PartitionChangeRecord } from '@milena/metadata';
import { offset } from '@milena/model';
import type { HistoryRecord } from './history-record';
import type { HistorySubject } from './history-subject';
import { Explanation, why } from './why';

const OLD = 'AAAAAAAAAAAAAAAAAAAAAQ';
const NEW = 'AAAAAAAAAAAAAAAAAAAAAg';

/** Builds a history from batches, each a list of records with the trace that caused them. */
function history(...batches: readonly { readonly records: readonly MetadataRecord[]; readonly trace?: string }[]) {
  let next = 0;
  return batches.flatMap(({ records, trace }) => {
    const batchOffset = next;
    return records.map((record): HistoryRecord => {
      const { type, ...fields } = record;
      const place = { offset: next++, batchOffset, epoch: 1, timestamp: 0 };
      return { ...place, type, fields, record, ...(trace === undefined ? {} : { traceparent: trace }) };
    });
  });
}

const partition = (topicId: string, partitionId: number): MetadataRecord => ({
  type: 'PartitionRecord',
  topicId,
  partitionId,
  replicas: [1, 2],
  isr: [1, 2],
  addingReplicas: [],
  removingReplicas: [],
  leader: 1,
  leaderEpoch: 0,
  partitionEpoch: 0,
  leaderRecoveryState: 'RECOVERED',
  directories: [],
});
const change = (partitionId: number, fields: Partial<PartitionChangeRecord> = { leader: 2 }): MetadataRecord => ({
  type: 'PartitionChangeRecord',
  topicId: NEW,
  partitionId,
  ...fields,
});
const fence = (brokerId: number): MetadataRecord => ({ type: 'FenceBrokerRecord', brokerId, brokerEpoch: offset(1) });
const retention: MetadataRecord = {
  type: 'ConfigRecord',
  resourceType: 'TOPIC',
  resourceName: 'orders',
  name: 'retention.ms',
  value: '1',
};

const HISTORY = history(
  { records: [{ type: 'TopicRecord', name: 'orders', topicId: OLD }, partition(OLD, 0)] },
  { records: [{ type: 'RemoveTopicRecord', topicId: OLD }] },
  {
    records: [{ type: 'TopicRecord', name: 'orders', topicId: NEW }, partition(NEW, 0), partition(NEW, 1)],
    trace: 'a',
  },
  { records: [fence(1), change(0), change(1)], trace: 'b' },
  { records: [fence(3)] },
  { records: [fence(2)], trace: 'c' },
  { records: [change(0, { leader: -1 })], trace: 'c' },
  { records: [retention] },
  { records: [{ type: 'ClearElrRecord' }] },
);

const chain = (subject: HistorySubject) => why(subject, HISTORY).map(({ offset: at, role }) => `${at} ${role}`);

it('explains a partition since its topic was last created, with the broker changes that caused its changes', () => {
  expect(chain({ kind: 'partition', topic: 'orders', partition: 0 })).toEqual([
    '3 change',
    '4 change',
    '6 cause',
    '7 change',
    '10 cause',
    '11 change',
  ]);
});

it('explains a broker, and a configuration entirely or by key', () => {
  expect(chain({ kind: 'broker', id: 1 })).toEqual(['6 change']);
  expect(chain({ kind: 'config', resource: 'TOPIC', name: 'orders' })).toEqual(['12 change']);
  expect(chain({ kind: 'config', resource: 'TOPIC', name: 'orders', key: 'cleanup.policy' })).toEqual([]);
});

it('returns nothing for a subject that never existed', () => {
  expect(chain({ kind: 'partition', topic: 'nothing', partition: 0 })).toEqual([]);
  expect(chain({ kind: 'partition', topic: 'orders', partition: 7 })).toEqual([]);
});

it.each([
  [{ type: 'AbortTransactionRecord', reason: 'failover' }, [[0], []]],
  [
    { type: 'EndTransactionRecord' },
    [
      [0, 2],
      [3, 4],
    ],
  ],
] as const)('lists the records of a metadata transaction only if they took effect (%j)', (end, expected) => {
  const log = history(
    { records: [fence(1)] },
    { records: [{ type: 'BeginTransactionRecord', name: 'load' }, fence(1)] },
    { records: [{ type: 'TopicRecord', name: 'orders', topicId: NEW }, partition(NEW, 0), end] },
  );
  const subjects: HistorySubject[] = [
    { kind: 'broker', id: 1 },
    { kind: 'partition', topic: 'orders', partition: 0 },
  ];
  expect(subjects.map((subject) => why(subject, log).map(({ offset: at }) => at))).toEqual(expected);
});

it('retains only the newest links, and reports that it dropped some', () => {
  const explanation = new Explanation({ kind: 'partition', topic: 'orders', partition: 0 }, 2);
  for (const each of HISTORY) explanation.add(each);
  const { links, isTruncated } = explanation.finish();
  expect([links.map(({ offset: at }) => at), isTruncated]).toEqual([[10, 11], true]);
});

describe('explaining a znode', () => {
  const lock = '/locks/one';
  const made = (path: string, sessionId: number): MetadataRecord => ({
    type: 'ZnodeTransactionRecord',
    timeMs: 1,
    changes: [{ kind: 'create', path, data: undefined, acl: [], lifetime: { sessionId } }],
  });
  const deleted: MetadataRecord = {
    type: 'ZnodeTransactionRecord',
    timeMs: 2,
    changes: [{ kind: 'delete', path: lock }],
  };
  const end = (sessionId: number): MetadataRecord => ({ type: 'EndZookeeperSessionRecord', sessionId });

  it('includes the end of the session that owned it, and of no other session', () => {
    const records = [made(lock, 7), deleted, end(7), made(lock, 8), made('/locks/two', 9), end(9), end(8)];
    const log = history(...records.map((record) => ({ records: [record] })));
    const chain = why({ kind: 'znode', path: lock }, log);
    expect(chain.map(({ offset: at }) => at)).toEqual([0, 1, 3, 6]);
  });
});

const config = (resourceName: string, name: string, value = '2'): MetadataRecord => ({
  type: 'ConfigRecord',
  resourceType: /^\d*$/.test(resourceName) ? 'BROKER' : 'TOPIC',
  resourceName,
  name,
  value,
});
const registration = (brokerId: number, fields: object): MetadataRecord => ({
  type: 'BrokerRegistrationChangeRecord',
  brokerId,
  brokerEpoch: offset(1),
  ...fields,
});
const mode = (brokerId: number, name: 'NORMAL' | 'MAINTENANCE' | 'JOINING'): MetadataRecord => ({
  type: 'BrokerModeRecord',
  brokerId,
  mode: name,
  initialReplicas: 0,
  concurrentMovesMax: 0,
  throttleBytesPerSecond: 0,
  stall: '',
  directoryIds: [],
});
const orders: MetadataRecord = { type: 'TopicRecord', name: 'orders', topicId: NEW };
const ORDERS_0: HistorySubject = { kind: 'partition', topic: 'orders', partition: 0 };
const UNCLEAN = 'unclean.leader.election.enable';
const MIN_ISR = 'min.insync.replicas';
const offline = change(0, { leader: -1, isr: [] });
const shrunk = change(0, { isr: [1], elr: [2] });
const cleared: MetadataRecord = { type: 'ClearElrRecord', topicName: 'orders' };

/** Records that can cause none of the changes below, although most are about the same topic or its brokers. */
const UNRELATED: readonly MetadataRecord[] = [
  retention,
  config('', 'log.retention.ms'),
  config('1', MIN_ISR),
  config('other', MIN_ISR),
  config('other', UNCLEAN, 'true'),
  config('orders', UNCLEAN, 'false'),
  { type: 'ConfigRecord', resourceType: 'GROUP', resourceName: 'orders', name: UNCLEAN, value: 'true' },
  registration(1, { cordonedDirectoryIds: [] }),
  registration(2, { cordonedDirectoryIds: [] }),
  mode(2, 'JOINING'),
  fence(3),
  { type: 'ClearElrRecord', topicName: 'other' },
  { type: 'RemoveTopicRecord', topicId: OLD },
  { type: 'EndZookeeperSessionRecord', sessionId: 99 },
];

describe('the cause of a change of a partition', () => {
  /** The links of `last`, which follows the creation of orders-0 and `before` amid unrelated records of one batch. */
  function linksOf(before: readonly MetadataRecord[], last: readonly MetadataRecord[]) {
    const start = [orders, partition(NEW, 0), ...before];
    const log = history({ records: start }, { records: [...UNRELATED, ...last, ...UNRELATED] });
    return why(ORDERS_0, log)
      .slice(start.length)
      .map(({ record, role, isCauseUnknown }) => ({ record, role, isCauseUnknown }));
  }

  it.each<[string, MetadataRecord[], MetadataRecord, MetadataRecord]>([
    ['a fenced leader', [], registration(1, { fenced: true }), change(0)],
    ['a fenced follower', [], fence(2), shrunk],
    ['a controlled shutdown', [], registration(1, { inControlledShutdown: true }), change(0)],
    ['a failed log directory', [], registration(2, { logDirectories: [] }), shrunk],
    ['an unfenced replica', [offline], registration(2, { fenced: false }), change(0)],
    ['the start of maintenance', [], mode(1, 'MAINTENANCE'), change(0)],
    ['the end of maintenance', [], mode(2, 'NORMAL'), change(0)],
    ['unclean election for the topic', [offline], config('orders', UNCLEAN, 'true'), change(0)],
    ['unclean election for all topics', [offline], config('', UNCLEAN, 'true'), change(0)],
    ['a new min.insync.replicas', [shrunk], config('orders', MIN_ISR), cleared],
  ])('is %s, and unknown without that record', (_, before, cause, effect) => {
    const links = [
      { record: cause, role: 'cause', isCauseUnknown: false },
      { record: effect, role: 'change', isCauseUnknown: false },
    ];
    expect(linksOf(before, [cause, effect])).toEqual(links);
    expect(linksOf(before, [effect, cause])).toEqual(links);
    expect(linksOf(before, [effect])).toEqual([{ record: effect, role: 'change', isCauseUnknown: true }]);
  });

  it.each<[string, MetadataRecord, MetadataRecord]>([
    ['the fencing of a replica that keeps its role', fence(1), shrunk],
    ['the unfencing of a replica that is not elected', registration(1, { fenced: false }), shrunk],
    ['unclean election while the partition has a leader', config('orders', UNCLEAN, 'true'), change(0)],
    ['min.insync.replicas, for an election', config('orders', MIN_ISR), change(0)],
  ])('is not %s', (_, other, effect) => {
    expect(linksOf([], [other, effect])).toEqual([{ record: effect, role: 'change', isCauseUnknown: true }]);
  });

  it('is not in a later batch of the same trace', () => {
    const log = history(
      { records: [orders, partition(NEW, 0)] },
      { records: [change(0)], trace: 'a' },
      { records: [fence(1)], trace: 'a' },
    );
    expect(why(ORDERS_0, log).at(-1)).toMatchObject({ offset: 2, isCauseUnknown: true });
  });
});

describe('with unrelated records in every batch and trace', () => {
  const znode: MetadataRecord = {
    type: 'ZnodeTransactionRecord',
    timeMs: 1,
    changes: [{ kind: 'create', path: '/a', data: undefined, acl: [], lifetime: { sessionId: 7 } }],
  };
  const minIsr = config('orders', MIN_ISR);
  const threads = config('4', 'num.io.threads');
  const clearAll: MetadataRecord[] = [config('', MIN_ISR), { type: 'ClearElrRecord' }];
  const first = partition(NEW, 0);
  const added = partition(NEW, 1);
  const batches = [clearAll, [orders, minIsr, first], clearAll, [added], clearAll, [fence(4), threads], [znode]];
  const log = history(...batches.map((own) => ({ records: [...UNRELATED, ...own, ...UNRELATED], trace: 'a' })));

  it.each<[HistorySubject, MetadataRecord[]]>([
    [ORDERS_0, [orders, first]],
    [{ ...ORDERS_0, partition: 1 }, [orders, added]],
    [{ kind: 'topic', topic: 'nothing' }, []],
    [{ kind: 'broker', id: 4 }, [fence(4)]],
    [{ kind: 'config', resource: 'TOPIC', name: 'orders', key: MIN_ISR }, [minIsr]],
    [{ kind: 'config', resource: 'BROKER', name: '4' }, [threads]],
    [{ kind: 'znode', path: '/a' }, [znode]],
  ])('lists only the changes of %j', (subject, records) => {
    expect(why(subject, log).map(({ record }) => record)).toEqual(records);
  });
});

it('explains a topic config by the deletion of the topic, and not by a former topic of that name', () => {
  const subject: HistorySubject = { kind: 'config', resource: 'TOPIC', name: 'orders' };
  const deleted: MetadataRecord[] = [
    { type: 'TopicRecord', name: 'orders', topicId: OLD },
    retention,
    { type: 'RemoveTopicRecord', topicId: OLD },
  ];
  expect(why(subject, history({ records: deleted })).map(({ record }) => record)).toEqual(deleted.slice(1));
  expect(why(subject, history({ records: deleted }, { records: [orders] }))).toEqual([]);
});

it('omits the commits of a remote log', () => {
  const range = { version: 1, startOffset: offset(0), endOffset: offset(0), lastEpoch: -1, maxTimestamp: -1 };
  const state = { ...range, sizeBytes: 0, segmentCount: 0, manifest: '' };
  const log = history(
    { records: [{ type: 'TopicRecord', name: 'orders', topicId: NEW }, partition(NEW, 0)] },
    { records: [{ type: 'RemoteLogRecord', topicId: NEW, partitionId: 0, ...state }] },
  );
  const types = why({ kind: 'partition', topic: 'orders', partition: 0 }, log).map(({ type }) => type);
  expect(types).toEqual(['TopicRecord', 'PartitionRecord']);
});
