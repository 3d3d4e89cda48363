import type { MetadataRecord } from '@milena/metadata';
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
const change = (partitionId: number): MetadataRecord => ({
  type: 'PartitionChangeRecord',
  topicId: NEW,
  partitionId,
  leader: 2,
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
  { records: [change(0)], trace: 'c' },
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
    '13 change',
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

it('retains only the newest links, and reports that it dropped some', () => {
  const explanation = new Explanation({ kind: 'partition', topic: 'orders', partition: 0 }, 2);
  for (const each of HISTORY) explanation.add(each);
  const { links, isTruncated } = explanation.finish();
  expect([links.map(({ offset: at }) => at), isTruncated]).toEqual([[11, 13], true]);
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
