import { NO_NODE, offset, producerId, ZERO_UUID } from '@milena/model';
import {
  createDelta,
  createSnapshotDelta,
  emptyImage,
  imageRecords,
  remoteStorageBroker,
  type MetadataImage,
  type MetadataRecord,
} from './index';
import { imageDigest } from './testing';

const topicId = 'AAAAAAAAAAAAAAAAAAAABQ';

function after(image: MetadataImage, ...records: MetadataRecord[]): MetadataImage {
  const delta = createDelta(image);
  records.forEach((record, index) => delta.replay(record, offset(image.provenance.offset + 1 + index), 3));
  return delta.apply();
}

const register = (brokerId: number): MetadataRecord => ({
  type: 'RegisterBrokerRecord',
  brokerId,
  incarnationId: 'AAAAAAAAAAAAAAAAAAAAAg',
  listeners: [{ name: 'INTERNAL', host: 'b', port: 9094, securityProtocol: 'PLAINTEXT' }],
  features: [],
  fenced: true,
  inControlledShutdown: false,
  logDirectories: ['AAAAAAAAAAAAAAAAAAAAAw'],
});

const partition = (partitionId: number, replicas: number[]): MetadataRecord => ({
  type: 'PartitionRecord',
  topicId,
  partitionId,
  replicas,
  isr: replicas,
  addingReplicas: [],
  removingReplicas: [],
  leader: replicas[0] ?? NO_NODE,
  leaderEpoch: 0,
  partitionEpoch: 0,
  leaderRecoveryState: 'RECOVERED',
  directories: replicas.map(() => ZERO_UUID),
});

const topic: MetadataRecord = { type: 'TopicRecord', name: 'orders', topicId };

describe('MetadataDelta', () => {
  it('takes the offset of a registration record as the broker epoch', () => {
    const image = after(emptyImage, { type: 'NoOpRecord' }, register(7));
    expect(image.broker(7)).toMatchObject({ epoch: 1, fenced: true });
    expect(image.provenance).toEqual({ offset: 1, epoch: 3 });
  });

  it('takes the broker epoch from the record if it has one, as in a snapshot', () => {
    const record = { ...register(7), brokerEpoch: offset(42) } as MetadataRecord;
    expect(after(emptyImage, record).broker(7)?.epoch).toBe(42);
  });

  it('bumps the partition epoch on every change, and the leader epoch only if the record has a leader', () => {
    const created = after(emptyImage, topic, partition(0, [1, 2, 3]));
    const shrunk = after(created, { type: 'PartitionChangeRecord', topicId, partitionId: 0, isr: [1, 2] });
    expect(shrunk.partition(topicId, 0)).toMatchObject({ isr: [1, 2], leader: 1, leaderEpoch: 0, partitionEpoch: 1 });
    const moved = after(shrunk, { type: 'PartitionChangeRecord', topicId, partitionId: 0, isr: [2], leader: 2 });
    expect(moved.partition(topicId, 0)).toMatchObject({ isr: [2], leader: 2, leaderEpoch: 1, partitionEpoch: 2 });
  });

  it('leaves the base image unchanged', () => {
    const created = after(emptyImage, topic, partition(0, [1, 2]));
    after(created, { type: 'RemoveTopicRecord', topicId }, register(1));
    expect(created.topicByName('orders')?.partitionCount).toBe(1);
    expect(created.broker(1)).toBeUndefined();
    expect([...created.hostedPartitions(2)]).toHaveLength(1);
  });

  it('reports what changed', () => {
    const base = after(emptyImage, topic, partition(0, [1]), partition(1, [2]), register(1));
    const delta = createDelta(base);
    delta.replay({ type: 'PartitionChangeRecord', topicId, partitionId: 1, leader: NO_NODE }, offset(10), 4);
    delta.replay({ type: 'UnfenceBrokerRecord', brokerId: 1, brokerEpoch: offset(3) }, offset(11), 4);
    delta.replay(
      { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 'orders', name: 'retention.ms', value: '5' },
      offset(12),
      4,
    );
    expect([...delta.changedTopics]).toEqual([[topicId, new Set([1])]]);
    expect([...delta.changedBrokers]).toEqual([1]);
    expect(delta.changedConfigs).toEqual([{ type: 'TOPIC', name: 'orders' }]);
    expect(delta.apply().broker(1)?.fenced).toBe(false);
  });

  it('removes the configuration of a deleted topic and reports the deletion once', () => {
    const base = after(emptyImage, topic, partition(0, [1]), {
      type: 'ConfigRecord',
      resourceType: 'TOPIC',
      resourceName: 'orders',
      name: 'retention.ms',
      value: '5',
    });
    const delta = createDelta(base);
    delta.replay({ type: 'RemoveTopicRecord', topicId }, offset(20), 4);
    const image = delta.apply();
    expect([...delta.deletedTopics]).toEqual([[topicId, 'orders']]);
    expect(delta.changedTopics.size).toBe(0);
    expect([...image.configuredResources()]).toEqual([]);
    expect([...image.hostedPartitions(1)]).toEqual([]);
  });

  it('does not report a topic that was created and deleted between two images', () => {
    const delta = createDelta(emptyImage);
    delta.replay(topic, offset(0), 1);
    delta.replay(partition(0, [1]), offset(1), 1);
    delta.replay({ type: 'RemoveTopicRecord', topicId }, offset(2), 1);
    expect([delta.changedTopics.size, delta.deletedTopics.size]).toEqual([0, 0]);
  });

  it('follows replicas when an assignment changes', () => {
    const created = after(emptyImage, topic, partition(0, [1, 2]));
    const image = after(created, {
      type: 'PartitionChangeRecord',
      topicId,
      partitionId: 0,
      replicas: [1, 3],
      isr: [1],
    });
    expect([1, 2, 3].map((id) => image.hostedPartitionCount(id))).toEqual([1, 0, 1]);
  });

  it('removes a config key without a value and a feature at level 0', () => {
    const config = { type: 'ConfigRecord', resourceType: 'BROKER', resourceName: '', name: 'k' } as const;
    const set = after(
      emptyImage,
      { ...config, value: 'v' },
      { type: 'FeatureLevelRecord', name: 'f', featureLevel: 2 },
    );
    expect(set.configValue({ type: 'BROKER', name: '' }, 'k')).toBe('v');
    expect(set.featureLevel('f')).toBe(2);
    const unset = after(set, config, { type: 'FeatureLevelRecord', name: 'f', featureLevel: 0 });
    expect(unset.config({ type: 'BROKER', name: '' }).size).toBe(0);
    expect(unset.features()).toEqual([]);
  });

  it('rejects records that are inconsistent with the image', () => {
    const base = after(emptyImage, register(1), topic, partition(0, [1]));
    const stale = { type: 'FenceBrokerRecord', brokerId: 1, brokerEpoch: offset(5) } as const;
    expect(() => after(base, stale)).toThrow('current broker registration');
    expect(() => after(base, { type: 'RemoveTopicRecord', topicId: ZERO_UUID })).toThrow('existing topic');
    expect(() => after(base, topic)).toThrow('unused id and name');
    expect(() => after(base, { type: 'PartitionChangeRecord', topicId, partitionId: 0, leader: 9 })).toThrow('ISR');
    expect(() => createDelta(base).replay({ type: 'NoOpRecord' }, offset(2), 1)).toThrow('in order');
  });

  it('advances the next producer id to the end of the last block', () => {
    const record = { type: 'ProducerIdsRecord', brokerId: 1, brokerEpoch: offset(1) } as const;
    expect(after(emptyImage, { ...record, nextProducerId: producerId(1000) }).nextProducerId).toBe(1000);
  });

  it('keeps eligible leader replicas apart from the ISR, and clears them where the ISR is not empty', () => {
    const change = { type: 'PartitionChangeRecord', topicId } as const;
    const image = after(
      emptyImage,
      topic,
      partition(0, [1, 2]),
      partition(1, [1, 2]),
      partition(2, [1, 2]),
      { ...change, partitionId: 0, isr: [1], elr: [2] },
      { ...change, partitionId: 1, isr: [], leader: NO_NODE, elr: [2] },
    );
    expect(image.partition(topicId, 1)).toMatchObject({ isr: [], elr: [2], lastKnownElr: [], partitionEpoch: 1 });
    const cleared = after(image, { type: 'ClearElrRecord', topicName: 'orders' });
    expect([0, 1, 2].map((index) => cleared.partition(topicId, index))).toMatchObject([
      { isr: [1], elr: [], partitionEpoch: 2 },
      { isr: [], elr: [2], partitionEpoch: 1 },
      { elr: [], partitionEpoch: 0 },
    ]);
    expect(imageDigest(after(image, { type: 'ClearElrRecord' }))).toBe(imageDigest(cleared));
    expect(() => after(image, { type: 'ClearElrRecord', topicName: 'unknown' })).toThrow('existing topic');
  });

  it('lists registered controllers sorted by id', () => {
    const controller = (controllerId: number): MetadataRecord => ({
      type: 'RegisterControllerRecord',
      controllerId,
      incarnationId: topicId,
      listeners: [],
      features: [],
    });
    const image = after(emptyImage, controller(103), controller(101));
    expect(image.controllers().map(({ id }) => id)).toEqual([101, 103]);
    const delta = createDelta(image);
    delta.replay({ type: 'UnregisterControllerRecord', controllerId: 103 }, offset(9), 4);
    expect([...delta.changedControllers]).toEqual([103]);
    expect(
      delta
        .apply()
        .controllers()
        .map(({ id }) => id),
    ).toEqual([101]);
  });
});

describe('a delta that loads a snapshot', () => {
  const other = 'AAAAAAAAAAAAAAAAAAAACQ';
  const otherTopic: MetadataRecord = { type: 'TopicRecord', name: 'payments', topicId: other };
  const setting: MetadataRecord = {
    type: 'ConfigRecord',
    resourceType: 'BROKER',
    resourceName: '1',
    name: 'k',
    value: 'v',
  };

  function load(base: MetadataImage, snapshot: MetadataImage) {
    const delta = createSnapshotDelta(base, snapshot.provenance);
    for (const record of imageRecords(snapshot)) delta.load(record);
    const image = delta.apply();
    expect(imageDigest(image)).toBe(imageDigest(snapshot));
    return delta;
  }

  it('reports what was changed, added and removed relative to the base image', () => {
    const base = after(emptyImage, register(1), register(2), topic, partition(0, [1]), partition(1, [2]), setting);
    const snapshot = after(
      base,
      { type: 'UnfenceBrokerRecord', brokerId: 1, brokerEpoch: offset(0) },
      { type: 'UnregisterBrokerRecord', brokerId: 2, brokerEpoch: offset(1) },
      { type: 'PartitionChangeRecord', topicId, partitionId: 1, isr: [], leader: NO_NODE, elr: [2] },
      otherTopic,
      { ...partition(0, [1]), topicId: other } as MetadataRecord,
      { ...setting, name: 'k2' } as MetadataRecord,
      { type: 'FeatureLevelRecord', name: 'f', featureLevel: 1 },
    );
    const delta = load(base, snapshot);
    expect([...delta.changedBrokers].sort()).toEqual([1, 2]);
    expect([...delta.changedTopics]).toEqual(
      expect.arrayContaining([
        [topicId, new Set([1])],
        [other, new Set([0])],
      ]),
    );
    expect(delta.changedTopics.size).toBe(2);
    expect(delta.deletedTopics.size).toBe(0);
    expect(delta.changedConfigs).toEqual([{ type: 'BROKER', name: '1' }]);
    expect(delta.hasChanged('features')).toBe(true);

    const back = load(snapshot, base);
    expect([...back.deletedTopics]).toEqual([[other, 'payments']]);
    expect([...back.changedTopics]).toEqual([[topicId, new Set([1])]]);
    expect(back.changedConfigs).toEqual([{ type: 'BROKER', name: '1' }]);
  });

  it('is empty when the snapshot equals the base image', () => {
    const base = after(emptyImage, register(1), topic, partition(0, [1, 2]), setting);
    expect(load(base, base).isEmpty).toBe(true);
    expect(load(emptyImage, base).isEmpty).toBe(false);
  });
});

describe('a metadata transaction', () => {
  const begin: MetadataRecord = { type: 'BeginTransactionRecord', name: 'bootstrap' };
  const base = after(emptyImage, register(1));

  it('is visible in the image of the controller that writes it, but not in the settled image', () => {
    const open = after(after(base, begin, topic), partition(0, [1]));
    expect(open.openTransaction).toMatchObject({ name: 'bootstrap', offset: 1 });
    expect(open.topicByName('orders')?.partitionCount).toBe(1);
    expect(open.settled).toBe(base);
    expect(imageDigest(open)).toBe(imageDigest(base));
    expect(() => [...imageRecords(open)]).toThrow('inside a metadata transaction');

    const ended = after(open, { type: 'EndTransactionRecord' });
    expect(ended.settled).toBe(ended);
    expect(ended.topicByName('orders')?.partitionCount).toBe(1);
  });

  it('only advances the offset when it is aborted', () => {
    const open = after(base, begin, topic, partition(0, [1]));
    const delta = createDelta(open);
    delta.replay({ type: 'AbortTransactionRecord', reason: 'gone' }, offset(9), 5);
    const aborted = delta.apply();
    expect(aborted.provenance).toEqual({ offset: 9, epoch: 5 });
    expect(aborted.openTransaction).toBeUndefined();
    expect([...imageRecords(aborted)]).toEqual([...imageRecords(base)]);
    expect([...delta.deletedTopics]).toEqual([[topicId, 'orders']]);
  });

  it('is never nested, and never ends before it begins', () => {
    const open = after(base, begin);
    expect(() => after(open, begin)).toThrow('must not be nested');
    expect(() => after(base, { type: 'EndTransactionRecord' })).toThrow('transaction must be open');
    expect(() => after(base, { type: 'AbortTransactionRecord', reason: '' })).toThrow('transaction must be open');
    expect(() => after(base, register(2), begin)).toThrow('start of a batch');
  });
});

describe('remote logs', () => {
  const remoteLog = (partitionId: number, version: number): MetadataRecord => {
    const range = { startOffset: offset(0), endOffset: offset(0), lastEpoch: -1, maxTimestamp: -1 };
    return {
      type: 'RemoteLogRecord',
      topicId,
      partitionId,
      version,
      ...range,
      sizeBytes: 0,
      segmentCount: 0,
      manifest: '',
    };
  };
  const untiered = after(emptyImage, topic, partition(0, [1]), partition(1, [1]));
  const tiered = after(untiered, remoteLog(0, 1), remoteLog(1, 1));
  const removal: MetadataRecord = { type: 'RemoveTopicRecord', topicId };

  it('are listed as changed by a record and by a snapshot, without their topic', () => {
    const replayed = createDelta(tiered);
    replayed.replay(remoteLog(1, 2), offset(100), 3);
    const image = replayed.apply();
    const loaded = createSnapshotDelta(tiered, image.provenance);
    for (const record of imageRecords(image)) loaded.load(record);
    loaded.apply();
    for (const delta of [replayed, loaded]) {
      expect(delta.changedRemoteLogs).toEqual(new Map([[topicId, new Set([1])]]));
      expect([delta.changedTopics.size, delta.isEmpty]).toEqual([0, false]);
    }
    expect([tiered, image].map((each) => each.remoteLog(topicId, 1)?.version)).toEqual([1, 2]);
  });

  it('KAFKA-15130: leave a tombstone when their topic is deleted', () => {
    const delta = createDelta(tiered);
    delta.replay(remoteLog(1, 2), offset(100), 3);
    delta.replay(removal, offset(101), 3);
    const image = delta.apply();
    expect([...image.remoteLogs(), ...delta.changedRemoteLogs]).toEqual([]);
    expect([...image.remoteTombstones]).toEqual([[topicId, 'orders']]);
    expect(after(untiered, removal).remoteTombstones.size).toBe(0);
  });

  it('must belong to a partition', () => {
    expect(() => after(tiered, remoteLog(2, 1))).toThrow('existing partition');
  });

  it('are cleaned up by the lowest unfenced broker with tiered storage', () => {
    const broker = (id: number, fields: object) => ({ ...register(id), ...fields }) as MetadataRecord;
    const active = { fenced: false, hasRemoteStorage: true };
    const others = after(emptyImage, broker(1, { fenced: false }), broker(2, { hasRemoteStorage: true }));
    expect(remoteStorageBroker(others)).toBeUndefined();
    expect(remoteStorageBroker(after(others, broker(4, active), broker(3, active)))).toBe(3);
  });
});
