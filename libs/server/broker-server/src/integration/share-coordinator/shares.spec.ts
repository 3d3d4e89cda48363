import { materializeBytes } from '@milena/bytes';
import { GroupCoordinatorFixture } from '@milena/group-coordinator/testing';
import { topicRecords } from '@milena/kafka-apis/testing';
import { SHARE_VERSION_FEATURE, type MetadataRecord } from '@milena/metadata';
import { failure, offset, producerId, timestampMs } from '@milena/model';
import { sleep } from '@milena/platform';
import { batchesOf, decodeRecords, encodeBatch, encodeTransactionMarker } from '@milena/record-batch';
import type { BrokerReplicas } from '@milena/replica-manager';
import { TOPIC, testUuid } from '@milena/replica-manager/testing';
import type { ShareMemberFetch } from '@milena/share-coordinator';
import type { AcknowledgementBatch } from '@milena/share-partitions';
import type { BrokerServer } from '../../broker-server';
import { createBrokerServer } from '../../testing/broker-fixture';

const PLACE = { topicId: TOPIC.id, partition: 0 };
const CLIENT = { groupId: 'g', clientId: 'spec', clientHost: '/127.0.0.1' };
const OPEN = new AbortController().signal;
const WANTED = { maxWaitMs: 500, minBytes: 1, maxBytes: 1_000_000, recordsMax: 2, batchSize: 2, isStrict: true };

/** Three brokers, the first of which leads a topic with five records. */
class ShareFixture extends GroupCoordinatorFixture<BrokerServer> {
  constructor() {
    super(createBrokerServer, { config: { 'share.coordinator.state.topic.num.partitions': '1' } });
  }

  async startShares(): Promise<void> {
    await this.startGroups(1, 2, 3);
    this.createTopic([1, 2, 3]);
    this.log.append([
      { type: 'FeatureLevelRecord', name: SHARE_VERSION_FEATURE, featureLevel: 1 },
      {
        type: 'ConfigRecord',
        resourceType: 'GROUP',
        resourceName: 'g',
        name: 'share.auto.offset.reset',
        value: 'earliest',
      },
    ]);
    await this.time.advance(1_000);
    for (const value of ['a', 'b', 'c', 'd', 'e']) await this.produced(1, [value]);
  }

  shares(id: number) {
    return this.broker(id).server.context.shares;
  }

  async join(memberId: string) {
    const request = { ...CLIENT, memberId, memberEpoch: 0, topicNames: [TOPIC.name] };
    return this.time.resolve(this.shares(this.coordinatorId).groups.heartbeat(request), 60_000);
  }

  fetchShared(id: number, memberId: string, epoch: number, more: Partial<ShareMemberFetch> = {}) {
    const request = {
      ...WANTED,
      groupId: 'g',
      memberId,
      epoch,
      closed: OPEN,
      acknowledgements: [],
      isRenewal: false,
      added: [PLACE],
      removed: [],
      mayRead: () => true,
    };
    return this.time.resolve(this.shares(id).members.fetch({ ...request, ...more }), 60_000);
  }

  /** Fetches as a member. Returns the acquired offset ranges with their delivery counts, or the error. */
  async take(id: number, memberId: string, epoch: number, more: Partial<ShareMemberFetch> = {}) {
    const response = await this.fetchShared(id, memberId, epoch, more);
    if (!response.ok) return response.error.code;
    const [fetched] = response.value.fetched;
    if (fetched !== undefined && fetched.error !== 'NONE') return fetched.error;
    return fetched?.acquired.map((each) => [each.firstOffset, each.lastOffset, each.deliveryCount]) ?? [];
  }

  async say(id: number, memberId: string, epoch: number, ...batches: AcknowledgementBatch[]) {
    const request = {
      groupId: 'g',
      memberId,
      epoch,
      closed: OPEN,
      isRenewal: false,
      acknowledgements: [{ ...PLACE, batches }],
    };
    const response = await this.time.resolve(this.shares(id).members.acknowledge(request), 60_000);
    return response.ok ? response.value.outcomes[0]?.error : response.error.code;
  }
}

/** A `read_committed` share group whose member `m` has acquired the five records. */
class LagFixture extends ShareFixture {
  async startLag(): Promise<void> {
    await this.startShares();
    const config = { name: 'share.isolation.level', value: 'read_committed' };
    this.log.append([{ type: 'ConfigRecord', resourceType: 'GROUP', resourceName: 'g', ...config }]);
    await this.time.advance(1_000);
    await this.join('m');
    expect(await this.take(1, 'm', 0, { recordsMax: 10, batchSize: 10 })).toEqual([[0, 4, 1]]);
  }

  /** Appends a transaction of one record, and its marker. */
  async appendTransaction(outcome: 'commit' | 'abort'): Promise<void> {
    const header = { producerId: producerId(7), producerEpoch: 0, timestamp: timestampMs(1) };
    const place = { baseOffset: offset(0), partitionLeaderEpoch: -1, baseSequence: 0 };
    const records = [{ key: null, value: Buffer.from('t') }];
    const partition = (this.broker(1).server.context.replicaManager as BrokerReplicas).hosted.byId(TOPIC.id, 0)!;
    partition.asLeader.append(encodeBatch({ ...header, ...place, records, isTransactional: true }));
    partition.asLeader.append(encodeTransactionMarker({ ...header, outcome, coordinatorEpoch: 0 }));
    await this.time.advance(1_000);
  }

  async lag(): Promise<number | string> {
    await this.time.advance(2_000);
    const described = this.shares(this.coordinatorId).offsets.describe({ groupId: 'g', ...PLACE });
    const result = await this.time.resolve(described, 60_000);
    return result.ok ? result.value.lag : result.error.code;
  }
}

const DLQ = { name: 'dlq.g', id: testUuid(60) };

/** Adds a dead-letter topic with two partitions, led by brokers 2 and 3. */
class DeadLetterFixture extends ShareFixture {
  async startLetters(config: Record<string, string> = {}): Promise<void> {
    await this.startShares();
    const resource = (type: 'GROUP' | 'TOPIC', name: string, configs: Record<string, string>): MetadataRecord[] =>
      Object.entries(configs).map(([key, value]) => {
        return { type: 'ConfigRecord', resourceType: type, resourceName: name, name: key, value };
      });
    this.log.append([
      { type: 'FeatureLevelRecord', name: SHARE_VERSION_FEATURE, featureLevel: 2 },
      ...topicRecords(DLQ, [2, 3]).map((record) =>
        record.type === 'PartitionRecord'
          ? { ...record, isr: [1, 2, 3], directories: this.partitionDirectories([1, 2, 3]) }
          : record,
      ),
      ...resource('TOPIC', DLQ.name, { 'errors.deadletterqueue.group.enable': 'True' }),
      ...resource('GROUP', 'g', { 'errors.deadletterqueue.topic.name': DLQ.name, ...config }),
    ]);
    await this.time.advance(1_000);
    await this.join('m');
  }

  letters() {
    const entry = { fetchOffset: offset(0), currentLeaderEpoch: -1, lastFetchedEpoch: -1, maxBytes: 1 << 20 };
    const entries = [{ topicPartition: { topic: DLQ.name, partition: 0 }, ...entry }];
    let records: Buffer = Buffer.alloc(0);
    this.broker(2).server.context.replicaManager.fetch(
      { maxWaitMs: 0, minBytes: 0, maxBytes: 1 << 20, isolation: 'uncommitted', entries, onResumed: undefined },
      ([outcome]) => (records = materializeBytes(outcome?.records ?? records)),
    );
    return [...batchesOf(records)].flatMap(({ bytes }) =>
      decodeRecords(bytes).map(({ key, value, headers }) => ({
        key,
        value: value?.toString(),
        headers: headers.map((header) => `${header.key.replace('__dlq.errors.', '')}=${header.value?.toString()}`),
      })),
    );
  }
}

const accept = (firstOffset: number, lastOffset: number) => ({ firstOffset, lastOffset, acknowledgeTypes: [1] });

describe('a ShareFetch response', () => {
  test('lists a partition without records when it joins the session and when its error ends', async () => {
    const brokers = new ShareFixture();
    await brokers.startShares();
    await brokers.join('m');
    expect(await brokers.take(1, 'm', 0, { recordsMax: 10, batchSize: 10 })).toEqual([[0, 4, 1]]);
    const listed = async (epoch: number, more: Partial<ShareMemberFetch> = {}) => {
      const response = await brokers.fetchShared(1, 'n', epoch, more);
      return response.ok ? response.value.fetched.map(({ error }) => error) : response.error.code;
    };
    expect(await listed(0)).toEqual(['NONE']);
    expect(await listed(1)).toEqual([]);
    expect(await listed(2, { mayRead: () => false })).toEqual(['TOPIC_AUTHORIZATION_FAILED']);
    expect(await listed(3)).toEqual(['NONE']);
    expect(await listed(4)).toEqual([]);
    expect(await listed(5, { added: [], removed: [PLACE] })).toEqual([]);
    // A request for no records reads no partition.
    expect(await listed(6, { recordsMax: 0 })).toEqual([]);
    expect(await listed(7)).toEqual(['NONE']);
  });
});

describe('a share group', () => {
  test('resumes from the accepted records after a leader change, and never gives a record to two members at once', async () => {
    const brokers = new ShareFixture();
    await brokers.startShares();
    expect(await brokers.join('m')).toMatchObject({ error: 'NONE', assigned: new Map([[TOPIC.id, new Set([0])]]) });
    await brokers.join('n');
    // Loading the persisted state takes a moment, and the first fetch waits for it.
    expect(await brokers.take(1, 'm', 0)).toEqual([[0, 1, 1]]);
    expect(await brokers.take(1, 'n', 0)).toEqual([[2, 3, 1]]);
    expect(await brokers.say(1, 'm', 1, accept(0, 1))).toBe('NONE');
    expect(await brokers.say(1, 'm', 2, accept(2, 2))).toBe('INVALID_RECORD_STATE');
    await brokers.time.advance(1_000);
    brokers.changePartition({ leader: 2 });
    await brokers.time.advance(1_000);
    expect(await brokers.take(1, 'm', 3)).toBe('NOT_LEADER_OR_FOLLOWER');
    // Records acquired from the previous leader are redelivered with a higher delivery count.
    expect(await brokers.take(2, 'm', 0, { recordsMax: 10 })).toEqual([
      [2, 3, 2],
      [4, 4, 1],
    ]);
    expect(await brokers.take(2, 'n', 0)).toEqual([]);
  });

  test('reloads its state when the leader learns in one step that another broker has led in between', async () => {
    const brokers = new ShareFixture();
    await brokers.startShares();
    await brokers.join('m');
    expect(await brokers.take(1, 'm', 0)).toEqual([[0, 1, 1]]);
    // The state written by the leader of epoch 1, which had all but the last record accepted.
    const progress = { startOffset: 4, deliveryCompleteCount: 0, batches: [] };
    const write = { key: { groupId: 'g', ...PLACE }, stateEpoch: 100, leaderEpoch: 1, ...progress };
    expect(await brokers.time.resolve(brokers.shares(2).states.anywhere.write(write), 60_000)).toBe('NONE');
    const change = { type: 'PartitionChangeRecord', topicId: TOPIC.id, partitionId: 0 } as const;
    brokers.log.append([2, 1].map((leader) => ({ ...change, leader })));
    await brokers.time.advance(1_000);
    expect(await brokers.take(1, 'n', 0)).toEqual([[4, 4, 1]]);
  });

  test('delivers no record before its first start offset is persisted', async () => {
    const brokers = new ShareFixture();
    await brokers.startShares();
    await brokers.join('m');
    const persister = brokers.shares(1).states.anywhere;
    const write = persister.write.bind(persister);
    let writes = 0;
    persister.write = async (request) => {
      if (++writes > 1) return write(request);
      await sleep(brokers.time.timers, 800);
      return 'COORDINATOR_NOT_AVAILABLE';
    };
    expect(await brokers.take(1, 'm', 0)).toEqual([]);
    expect(await brokers.take(1, 'm', 1, { maxWaitMs: 2_000 })).toEqual([[0, 1, 1]]);
    expect(writes).toBe(2);
  });

  test('backs off when the share coordinator rejects the read of its state', async () => {
    const brokers = new ShareFixture();
    await brokers.startShares();
    await brokers.join('m');
    const persister = brokers.shares(1).states.anywhere;
    const read = persister.read.bind(persister);
    let reads = 0;
    // Without a backoff, unlimited failures would be an endless loop.
    persister.read = (request) =>
      ++reads > 100 ? read(request) : Promise.resolve(failure('FENCED_LEADER_EPOCH', 'fenced'));
    expect(await brokers.take(1, 'm', 0, { maxWaitMs: 450 })).toEqual([]);
    expect(reads).toBe(5);
  });

  test('acquires no records for a member that is no longer authorized to read a partition in its session', async () => {
    const brokers = new ShareFixture();
    await brokers.startShares();
    await brokers.join('m');
    expect(await brokers.take(1, 'm', 0)).toEqual([[0, 1, 1]]);
    expect(await brokers.take(1, 'm', 1, { added: [], mayRead: () => false })).toBe('TOPIC_AUTHORIZATION_FAILED');
    expect(await brokers.take(1, 'n', 0)).toEqual([[2, 3, 1]]);
  });

  test('redelivers records to another member when a session is closed or the acquisition locks expire', async () => {
    const brokers = new ShareFixture();
    await brokers.startShares();
    await brokers.join('m');
    expect(await brokers.take(1, 'm', 0)).toEqual([[0, 1, 1]]);
    expect(await brokers.say(1, 'm', -1, accept(0, 0))).toBe('NONE');
    expect(await brokers.take(1, 'n', 0)).toEqual([
      [1, 1, 2],
      [2, 2, 1],
    ]);
    await brokers.time.advance(30_000);
    expect(await brokers.say(1, 'n', 1, accept(1, 1))).toBe('INVALID_RECORD_STATE');
    expect(await brokers.take(1, 'o', 0, { recordsMax: 1 })).toEqual([[1, 1, 3]]);
  });

  test('redelivers at the record lock limit, after a lock timeout and after a leader change', async () => {
    const brokers = new ShareFixture();
    await brokers.startShares();
    const name = 'share.partition.max.record.locks';
    brokers.log.append([{ type: 'ConfigRecord', resourceType: 'GROUP', resourceName: 'g', name, value: '100' }]);
    await brokers.produced(1, Array<string>(100).fill('x'));
    await brokers.join('m');
    const all = { recordsMax: 500, batchSize: 500 };
    expect(await brokers.take(1, 'm', 0, all)).toEqual([[0, 99, 1]]);
    expect(await brokers.take(1, 'n', 0, all)).toEqual([]);
    await brokers.time.advance(30_000);
    expect(await brokers.take(1, 'n', 1, all)).toEqual([[0, 99, 2]]);
    brokers.changePartition({ leader: 2 });
    await brokers.time.advance(1_000);
    expect(await brokers.take(2, 'n', 0, all)).toEqual([[0, 99, 2]]);
    expect(await brokers.say(2, 'n', 1, accept(0, 99))).toBe('NONE');
    expect(await brokers.take(2, 'n', 2, all)).toEqual([[100, 104, 1]]);
  });

  test('acquires no records for a fetch with MaxBytes 0', async () => {
    const brokers = new ShareFixture();
    await brokers.startShares();
    await brokers.join('m');
    expect(await brokers.take(1, 'm', 0)).toEqual([[0, 1, 1]]);
    expect(await brokers.take(1, 'm', 1, { maxBytes: 0 })).toEqual([]);
    expect(await brokers.take(1, 'm', 2, { maxBytes: 1 })).toEqual([[2, 2, 1]]);
  });

  test("redelivers records to another member at once when a member's connection closes", async () => {
    const brokers = new ShareFixture();
    await brokers.startShares();
    await brokers.join('m');
    const connection = new AbortController();
    expect(await brokers.take(1, 'm', 0, { closed: connection.signal })).toEqual([[0, 1, 1]]);
    const waiting = brokers.take(1, 'm', 1, { closed: connection.signal, recordsMax: 0 });
    connection.abort();
    expect(await waiting).toEqual([]);
    expect(await brokers.take(1, 'n', 0)).toEqual([[0, 1, 2]]);
    expect(await brokers.take(1, 'm', 2)).toBe('SHARE_SESSION_NOT_FOUND');
    expect(await brokers.take(1, 'o', 0, { closed: connection.signal })).toBe('SHARE_SESSION_NOT_FOUND');
  });
});

describe('the lag of a share group', () => {
  async function caughtUp(): Promise<LagFixture> {
    const brokers = new LagFixture();
    await brokers.startLag();
    expect(await brokers.say(1, 'm', 1, accept(0, 4))).toBe('NONE');
    return brokers;
  }

  test('is 0 on a topic that ends with an aborted transaction', async () => {
    const brokers = await caughtUp();
    await brokers.appendTransaction('abort');
    expect(await brokers.lag()).toBe(2);
    expect(await brokers.take(1, 'm', 2)).toEqual([]);
    expect(await brokers.lag()).toBe(0);
  });

  test('is 0 after a commit marker that is read after the last acknowledgement, also if a write fails', async () => {
    const brokers = await caughtUp();
    await brokers.appendTransaction('commit');
    expect(await brokers.take(1, 'm', 2, { recordsMax: 1 })).toEqual([[5, 5, 1]]);
    expect(await brokers.say(1, 'm', 3, accept(5, 5))).toBe('NONE');
    const persister = brokers.shares(1).states.anywhere;
    const write = persister.write.bind(persister);
    let writes = 0;
    persister.write = (request) => (++writes > 1 ? write(request) : Promise.resolve('COORDINATOR_NOT_AVAILABLE'));
    expect(await brokers.take(1, 'm', 4)).toEqual([]);
    expect(await brokers.lag()).toBe(0);
  });

  test('counts no deleted record, whether it was acknowledged or not', async () => {
    const brokers = new LagFixture();
    await brokers.startLag();
    expect(await brokers.say(1, 'm', 1, accept(2, 3))).toBe('NONE');
    expect(await brokers.lag()).toBe(3);
    brokers.deleteRecords(1, 3);
    expect(await brokers.lag()).toBe(1);
  });
});

describe('records that a share group cannot deliver', () => {
  const reject = (firstOffset: number, lastOffset: number) => ({ firstOffset, lastOffset, acknowledgeTypes: [3] });
  const headers = (at: number) => [
    ...['topic=events', 'partition=0', `offset=${at}`, 'group=g', 'delivery.count=1'],
    'message=Offset rejected by client.',
  ];

  test('are written to the dead-letter topic with their contents if copying is enabled', async () => {
    const brokers = new DeadLetterFixture();
    await brokers.startLetters({ 'errors.deadletterqueue.copy.record.enable': 'true' });
    expect(await brokers.take(1, 'm', 0)).toEqual([[0, 1, 1]]);
    expect(await brokers.say(1, 'm', 1, accept(0, 0), reject(1, 1))).toBe('NONE');
    expect(brokers.letters()).toEqual([{ key: null, value: 'b', headers: headers(1) }]);
  });

  describe('and that the leader cannot read', () => {
    /** A member has rejected the record `b`, and reads of the partition's log have been failing for 10 s. */
    async function rejected() {
      const brokers = new DeadLetterFixture();
      await brokers.startLetters({ 'errors.deadletterqueue.copy.record.enable': 'true' });
      await brokers.take(1, 'm', 0);
      brokers.disk(1).fail({ operation: 'pread', code: 'ENOMEM', pathIncludes: `${TOPIC.name}-0/` });
      const acknowledgements = [{ ...PLACE, batches: [accept(0, 0), reject(1, 1)] }];
      const request = { groupId: 'g', memberId: 'm', epoch: 1, closed: OPEN, isRenewal: false, acknowledgements };
      const response = brokers.shares(1).members.acknowledge(request);
      await brokers.time.advance(10_000);
      expect(brokers.letters()).toEqual([]);
      return { brokers, acknowledged: () => brokers.time.resolve(response, 5_000) };
    }
    const withError = (error: string) => ({ value: { outcomes: [{ error }] } });

    test('are written with their contents once it can', async () => {
      const { brokers, acknowledged } = await rejected();
      brokers.disk(1).clearFaults();
      expect(await acknowledged()).toMatchObject(withError('NONE'));
      expect(brokers.letters()).toEqual([{ key: null, value: 'b', headers: headers(1) }]);
    });

    test('are written without their contents once copying is disabled', async () => {
      const { brokers, acknowledged } = await rejected();
      const name = 'errors.deadletterqueue.copy.record.enable';
      brokers.log.append([{ type: 'ConfigRecord', resourceType: 'GROUP', resourceName: 'g', name, value: 'false' }]);
      expect(await acknowledged()).toMatchObject(withError('NONE'));
      expect(brokers.letters()).toEqual([{ key: null, value: undefined, headers: headers(1) }]);
    });

    test('are delivered again by the next leader', async () => {
      const { brokers, acknowledged } = await rejected();
      brokers.log.append([{ type: 'PartitionChangeRecord', topicId: TOPIC.id, partitionId: 0, leader: 2 }]);
      expect(await acknowledged()).toMatchObject(withError('NOT_LEADER_OR_FOLLOWER'));
      expect([await brokers.take(2, 'm', 0), brokers.letters()]).toEqual([[[0, 1, 1]], []]);
    });
  });

  test('are written to the dead-letter topic with only their position by default', async () => {
    const brokers = new DeadLetterFixture();
    await brokers.startLetters();
    await brokers.take(1, 'm', 0);
    await brokers.say(1, 'm', 1, reject(0, 1));
    expect(brokers.letters()).toEqual([0, 1].map((at) => ({ key: null, value: undefined, headers: headers(at) })));
  });

  test('are archived without a dead-letter record if the topic does not accept dead letters', async () => {
    const brokers = new DeadLetterFixture();
    await brokers.startLetters({ 'errors.deadletterqueue.topic.name': TOPIC.name });
    await brokers.take(1, 'm', 0);
    expect(await brokers.say(1, 'm', 1, reject(0, 1))).toBe('NONE');
    expect(await brokers.take(1, 'm', 2)).toEqual([[2, 3, 1]]);
    expect(brokers.letters()).toEqual([]);
  });
});
