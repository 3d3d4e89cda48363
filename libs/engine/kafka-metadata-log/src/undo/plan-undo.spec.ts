import {
  createDelta,
  emptyImage,
  imageRecords,
  type Acl,
  type ConfigResourceType,
  type MetadataImage,
  type MetadataRecord,
  type PartitionRecord,
} from '@milena/metadata';
import { offset, producerId, ZERO_OFFSET, ZERO_UUID } from '@milena/model';
import { planUndo } from './plan-undo';
import { undoDelta } from './undo-delta';

const FIRST = 'AAAAAAAAAAAAAAAAAAAAEA';
const SECOND = 'AAAAAAAAAAAAAAAAAAAAEQ';

function applied(base: MetadataImage, records: readonly MetadataRecord[]): MetadataImage {
  const delta = createDelta(base);
  for (const [index, record] of records.entries()) delta.replay(record, offset(base.provenance.offset + 1 + index), 0);
  return delta.apply();
}

function topic(state: Partial<PartitionRecord> = {}, topicId = FIRST): MetadataRecord[] {
  const replicas = state.replicas ?? [1, 2, 3];
  const directories = replicas.map(() => ZERO_UUID);
  const stopped = { isr: [1], leader: -1, leaderEpoch: 4, partitionEpoch: 7, addingReplicas: [], removingReplicas: [] };
  return [
    { type: 'TopicRecord', name: 'orders', topicId },
    {
      type: 'PartitionRecord',
      topicId,
      partitionId: 0,
      replicas,
      directories,
      leaderRecoveryState: 'RECOVERED',
      ...stopped,
      ...state,
    },
  ];
}

const config = (name: string, value: string): MetadataRecord => ({
  type: 'ConfigRecord',
  resourceType: 'TOPIC',
  resourceName: 'orders',
  name,
  value,
});
const acl = (principal: string, changes: Partial<Acl> = {}): MetadataRecord => ({
  type: 'AccessControlEntryRecord',
  resourceType: 'TOPIC',
  resourceName: 'orders',
  patternType: 'LITERAL',
  operation: 'READ',
  permissionType: 'ALLOW',
  host: '*',
  principal,
  ...changes,
});
const scram = (user: string, password: string): MetadataRecord => {
  const keys = { salt: Buffer.from('salt'), storedKey: Buffer.from(password), serverKey: Buffer.from(password) };
  return { type: 'UserScramCredentialRecord', user, mechanism: 'SCRAM-SHA-256', iterations: 4096, ...keys };
};
const quota = (user: string, value: number): MetadataRecord => ({
  type: 'ClientQuotaRecord',
  entity: { user },
  key: 'producer_byte_rate',
  value,
});
const configOf = (resourceType: ConfigResourceType, resourceName: string, name: string, value = '1') =>
  ({ type: 'ConfigRecord', resourceType, resourceName, name, value }) as const;
const KAFKA_4_4 = 33;
const ZOOKEEPER = 0;

/** Plans an undo, and checks that a repetition has nothing left to write. */
function undo(inKafka: readonly MetadataRecord[], inMilena: readonly MetadataRecord[], kafkaLevel = KAFKA_4_4) {
  const kafka = applied(emptyImage, inKafka);
  const milena = applied(emptyImage, inMilena);
  const sources = { kafka, milena, adopted: kafka, kafkaLevel, brokerIds: [1, 2, 3] };
  const plan = planUndo(sources);
  const after = undoDelta(kafka, plan.records).apply();
  expect(planUndo({ ...sources, kafka: after }).records).toEqual([]);
  return { ...plan, after };
}

describe('planUndo', () => {
  it.each([
    ['the leader', { leader: 2, isr: [1, 2] }, [2]],
    ['the ISR', { isr: [3, 2] }, [3, 2]],
    ['the last leader among the eligible replicas', { isr: [], elr: [2, 3], lastKnownElr: [3] }, [3]],
    ['the eligible replicas', { isr: [], elr: [2], lastKnownElr: [3] }, [2]],
  ])('lets Kafka elect only %s, in a leader epoch above that of the logs', (_, state, isr) => {
    const { after, blockers } = undo(topic(), topic({ ...state, leaderEpoch: 20, partitionEpoch: 50 }));
    expect(after.partition(FIRST, 0)).toMatchObject({ leader: -1, isr, elr: [], leaderEpoch: 21, partitionEpoch: 8 });
    expect(blockers).toEqual([]);
  });

  it('blocks a mirror topic until it is writable', () => {
    const ids = { topicId: FIRST, linkId: FIRST, sourceTopicId: FIRST };
    const mirror = { ...ids, version: 1, createdAtMs: 0, changedAtMs: 0, failure: '', promotion: undefined };
    const blockersOf = (state: 'paused' | 'failed-over', firstWritableEpoch?: number) =>
      undo(topic(), [...topic(), { type: 'MirrorTopicRecord', ...mirror, state, firstWritableEpoch }]).blockers;
    expect(blockersOf('paused')).toEqual([expect.stringContaining("topic 'orders' is a read-only mirror")]);
    expect(blockersOf('failed-over', 1)).toEqual([]);
  });

  it('blocks a tiered topic until its tiering is disabled and its remote log is empty', () => {
    const feature: MetadataRecord = { type: 'FeatureLevelRecord', name: 'remote.storage.version', featureLevel: 1 };
    const remoteLog = (end: number): MetadataRecord => ({
      type: 'RemoteLogRecord',
      topicId: FIRST,
      partitionId: 0,
      version: 2,
      manifest: 'm',
      maxTimestamp: 0,
      startOffset: offset(5),
      endOffset: offset(end),
      lastEpoch: 0,
      sizeBytes: 1,
      segmentCount: 1,
    });
    const undoWith = (...records: MetadataRecord[]) => undo(topic(), [feature, ...topic(), ...records]);
    const blocked = [expect.stringContaining("topic 'orders' is tiered")];
    expect(undoWith(config('remote.storage.enable', 'true')).blockers).toEqual(blocked);
    expect(undoWith(remoteLog(9)).blockers).toEqual(blocked);
    const { blockers, after } = undoWith(remoteLog(5), config('remote.upload.interval.ms', '5'));
    expect([...blockers, ...after.config({ type: 'TOPIC', name: 'orders' })]).toEqual([]);
  });

  it('replaces a topic that was created again under its name, with its configs', () => {
    const retention = config('retention.ms', '5');
    const { after } = undo([...topic(), retention], [...topic({}, SECOND), retention]);
    expect(after.topicByName('orders')?.id).toBe(SECOND);
    expect(after.configValue({ type: 'TOPIC', name: 'orders' }, 'retention.ms')).toBe('5');
  });

  it('hands over no topic config that only Milena has', () => {
    const own = ['schema.registry.topic.protected', 'confluent.key.schema.validation'].map((key) =>
      config(key, 'true'),
    );
    expect([...undo(topic(), [...topic(), ...own]).after.config({ type: 'TOPIC', name: 'orders' })]).toEqual([]);
  });

  it('removes a topic config that was removed, but not one that Milena does not know', () => {
    const { after } = undo([...topic(), config('retention.ms', '5'), config('vendor.key', 'x')], topic());
    expect([...after.config({ type: 'TOPIC', name: 'orders' }).keys()]).toEqual(['vendor.key']);
  });

  it('keeps Kafka from allocating the producer ids that Milena allocated', () => {
    const block: MetadataRecord = {
      type: 'ProducerIdsRecord',
      brokerId: 1,
      brokerEpoch: ZERO_OFFSET,
      nextProducerId: producerId(5000),
    };
    expect(undo(topic(), [...topic(), block]).after.nextProducerId).toBe(5000);
  });

  it.each<[string, MetadataRecord[], MetadataRecord[]]>([
    ['ACLs', [acl('User:a'), acl('User:b')], [acl('User:b'), acl('User:c', { permissionType: 'DENY' })]],
    ['users and passwords', [scram('a', 'x'), scram('b', 'old')], [scram('b', 'new'), scram('c', 'x')]],
    ['quotas', [quota('a', 1), quota('b', 1)], [quota('b', 2), quota('c', 1)]],
    [
      'broker configs',
      [configOf('BROKER', '', 'log.retention.ms'), configOf('BROKER', '2', 'log.retention.bytes')],
      [configOf('BROKER', '', 'log.retention.ms', '-1'), configOf('BROKER', '', 'min.insync.replicas', '2')],
    ],
    ['group configs', [], [configOf('GROUP', 'g', 'share.auto.offset.reset', 'earliest')]],
    ['client metrics', [configOf('CLIENT_METRICS', 'm', 'interval.ms', '100')], []],
  ])('gives Kafka the removed, changed and new %s', (_, inKafka, inMilena) => {
    const { after, lost, blockers } = undo(inKafka, inMilena);
    expect([...imageRecords(after)]).toEqual([...imageRecords(applied(emptyImage, inMilena))]);
    expect([...lost, ...blockers]).toEqual([]);
  });

  it('lists the removals in the delta, from which the znodes are written', () => {
    const inKafka = [acl('User:a'), scram('a', 'x')];
    const { clientRecords } = undoDelta(applied(emptyImage, inKafka), undo(inKafka, []).records);
    expect(clientRecords.filter(({ type }) => type.startsWith('Remove'))).toHaveLength(2);
  });

  it.each([
    [acl('User:a', { host: '10.0.0.0/8', permissionType: 'DENY' }), [ZOOKEEPER, 31], 32],
    [acl('User:a', { operation: 'TWO_PHASE_COMMIT' }), [ZOOKEEPER, 25], 26],
    [acl('User:a', { resourceType: 'GROUP', resourceName: 'a/b' }), [ZOOKEEPER], 7],
    [scram('a', 'x'), [10], 11],
  ])('blocks a setting that the version of Kafka cannot enforce (%#)', (record, blocked, supported) => {
    for (const level of blocked)
      expect(undo([], [record], level)).toMatchObject({ records: [], blockers: [expect.stringContaining('replace')] });
    expect(undo([], [record], supported)).toMatchObject({ records: [record], blockers: [] });
  });

  it.each([
    acl('User:a', { resourceType: 'SUBJECT' }),
    configOf('BROKER', '', 'log.cleaner.threads'),
    configOf('BROKER', '4', 'log.retention.ms'),
    configOf('GROUP', 'g', 'consumer.session.timeout.ms'),
  ])('lists a setting that does not apply in Kafka (%#)', (record) => {
    const lost = [expect.stringContaining('does not go back')];
    expect(undo([], [record], ZOOKEEPER)).toMatchObject({ records: [], blockers: [], lost });
  });

  it('leaves Kafka a config that the adoption left out', () => {
    const kafka = applied(emptyImage, [configOf('BROKER', '', 'log.retention.ms')]);
    const plan = planUndo({ kafka, milena: emptyImage, adopted: emptyImage, kafkaLevel: KAFKA_4_4, brokerIds: [1] });
    expect(plan).toEqual({ records: [], lost: [], blockers: [] });
  });

  it.each([
    [{ replicas: [1, 4] }, 'broker 4'],
    [{ addingReplicas: [3] }, 'being reassigned'],
    [{ isr: [] }, 'no replica that is known to be complete'],
  ])('blocks on a partition with %j', (state, text) => {
    expect(undo(topic(), topic(state)).blockers).toEqual([expect.stringContaining(text)]);
  });

  it('lists a feature level that was raised', () => {
    const raised: MetadataRecord = { type: 'FeatureLevelRecord', name: 'group.version', featureLevel: 1 };
    expect(undo([], [raised]).lost).toEqual([expect.stringContaining('group.version was raised to 1')]);
  });

  it('never deletes a topic that Milena did not adopt', () => {
    const kafka = applied(emptyImage, topic());
    const plan = planUndo({ kafka, milena: emptyImage, adopted: emptyImage, kafkaLevel: KAFKA_4_4, brokerIds: [1] });
    expect(plan).toMatchObject({ records: [], blockers: [expect.stringContaining("topic 'orders'")] });
  });
});
