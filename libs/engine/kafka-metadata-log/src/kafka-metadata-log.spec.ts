import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MetadataRecord, PartitionRecord } from '@milena/metadata';
import { offset, producerId, timestampMs, ZERO_OFFSET } from '@milena/model';
import { createMemoryDisk, createVirtualTime } from '@milena/platform/testing';
import { batchesOf, encodeBatch } from '@milena/record-batch';
import { appendKafkaMetadata } from './append-kafka-metadata';
import { readKafkaMetadata, type KafkaMetadata } from './read-kafka-metadata';
import { encodeKafkaRecord, type KafkaRecord } from './records/kafka-record';

const FIXTURE = join(__dirname, '../testdata/kafka-4.4');
const SEGMENT = '00000000000000000000.log';
const SNAPSHOT = readdirSync(FIXTURE)
  .filter((name) => name.endsWith('.checkpoint'))
  .sort()
  .at(-1)!;
const LOG = readFileSync(join(FIXTURE, SEGMENT));
const BATCHES = [...batchesOf(LOG)];
const { nextOffset: END, partitionLeaderEpoch: EPOCH } = BATCHES.at(-1)!.header;
const SNAPSHOT_END = Number(SNAPSHOT.slice(0, 20));

const logBefore = (end: number) =>
  Buffer.concat(BATCHES.filter(({ header }) => header.nextOffset <= end).map(({ bytes }) => bytes));
const batch = (values: Buffer[], epoch = EPOCH, base: number = END) =>
  encodeBatch({
    baseOffset: offset(base),
    partitionLeaderEpoch: epoch,
    timestamp: timestampMs(1),
    records: values.map((value) => ({ value })),
  });
const logWith = (...records: KafkaRecord[]) =>
  Buffer.concat([LOG, batch(records.map((each) => encodeKafkaRecord(each, 0)))]);
const feature = (name: string): KafkaRecord => ({ type: 'FeatureLevelRecord', name, featureLevel: 1 });
const BEGIN: KafkaRecord = { type: 'BeginTransactionRecord', name: null };

/** One controller for each log, in `/0`, `/1` and so on. */
function cluster(logs: Buffer[], snapshot: Buffer | null = readFileSync(join(FIXTURE, SNAPSHOT))) {
  const disk = createMemoryDisk({ clock: createVirtualTime().clock });
  const directories = logs.map((log, index) => {
    disk.makeDirectory(`/${index}`);
    disk.open(`/${index}/${SEGMENT}`, { create: true }).pwrite(log, 0);
    if (snapshot !== null) disk.open(`/${index}/${SNAPSHOT}`, { create: true }).pwrite(snapshot, 0);
    return `/${index}`;
  });
  const read = (from = directories): KafkaMetadata => {
    const result = readKafkaMetadata(disk, from);
    if (!result.ok) throw new Error(result.error.message);
    return result.value;
  };
  return {
    disk,
    read,
    append: (records: MetadataRecord[]) =>
      appendKafkaMetadata(disk, directories, { records, nowMs: 1, newId: () => 'AAAAAAAAAAAAAAAAAAAAEA' }),
  };
}

/** A record in the notation of testdata/kafka-4.4.txt. */
function line(it: MetadataRecord): string[] {
  if (it.type === 'TopicRecord') return [`topic ${it.name} ${it.topicId}`];
  if (it.type === 'PartitionRecord')
    return [
      `partition ${it.topicId} ${it.partitionId} leader=${it.leader} replicas=${it.replicas.join()} isr=${it.isr.join()} elr=${it.elr?.join()}`,
    ];
  if (it.type === 'ConfigRecord') return [`config ${it.resourceType} ${it.resourceName} ${it.name}=${it.value}`];
  if (it.type === 'AccessControlEntryRecord')
    return [
      [
        'acl',
        it.resourceType,
        it.patternType,
        it.resourceName,
        it.principal,
        it.host,
        it.operation,
        it.permissionType,
      ].join(' '),
    ];
  if (it.type === 'ClientQuotaRecord')
    return Object.entries(it.entity).map(([type, name]) => `quota ${type}=${name} ${it.key}=${it.value}`);
  return it.type === 'UserScramCredentialRecord' ? [`scram ${it.user} ${it.mechanism} ${it.iterations}`] : [];
}

const partitionsOf = ({ records }: KafkaMetadata) =>
  records.filter((each): each is PartitionRecord => each.type === 'PartitionRecord');

describe('readKafkaMetadata', () => {
  it("returns what Kafka's AdminClient reported, from a snapshot and later records", () => {
    const { records, features, brokers } = cluster([LOG]).read();
    const lines = [
      ...records.flatMap(line),
      ...[...features].map(([name, level]) => `feature ${name}=${level}`),
      ...brokers.map(({ id, listeners, fenced }) => {
        const { host, port } = listeners.find(({ name }) => name === 'PLAINTEXT')!;
        return `broker ${id} ${host}:${port} fenced=${fenced}`;
      }),
    ];
    expect(END).toBeGreaterThan(SNAPSHOT_END);
    expect(lines.sort()).toEqual(readFileSync(`${FIXTURE}.txt`, 'utf8').trim().split('\n'));
  });

  it('counts the epochs that Kafka wrote into its snapshot', () => {
    const log = logBefore(SNAPSHOT_END);
    const replayed = cluster([log], null).read();
    const loaded = cluster([log]).read();
    expect(new Set(partitionsOf(replayed))).toEqual(new Set(partitionsOf(loaded)));
    expect(
      partitionsOf(replayed).some(({ leaderEpoch, partitionEpoch }) => leaderEpoch > 0 && partitionEpoch > leaderEpoch),
    ).toBe(true);
  });

  it('prefers a later epoch to a longer log', () => {
    const noOp = encodeKafkaRecord({ type: 'NoOpRecord' }, 0);
    const logs = [LOG, Buffer.concat([LOG, batch([noOp], EPOCH + 1)]), Buffer.concat([LOG, batch([noOp, noOp])])];
    expect(cluster(logs).read().directory).toBe('/1');
  });

  it('applies only the transactions that ended', () => {
    const log = logWith(
      ...[BEGIN, feature('aborted'), { type: 'AbortTransactionRecord', reason: null } as const],
      ...[BEGIN, feature('ended'), { type: 'EndTransactionRecord' } as const, BEGIN, feature('open')],
    );
    const { features } = cluster([log]).read();
    expect(['aborted', 'ended', 'open'].filter((name) => features.has(name))).toEqual(['ended']);
  });

  it('reports a delegation token', () => {
    const times = { issueTimestamp: 1, maxTimestamp: 2, expirationTimestamp: 2 };
    const log = logWith({
      type: 'DelegationTokenRecord',
      owner: 'User:a',
      requester: 'User:a',
      renewers: [],
      tokenId: 't',
      ...times,
    });
    expect(cluster([log]).read().notCarriedOver).toEqual(['Delegation token t of User:a is not carried over.']);
  });

  it.each([
    ['unknown metadata record type 99', Buffer.concat([LOG, batch([Buffer.of(1, 99, 0, 0)])])],
    ['unsupported version 3 of PartitionRecord', Buffer.concat([LOG, batch([Buffer.of(1, 3, 3, 0)])])],
    ['has a corrupt batch', LOG.subarray(0, -1)],
    ['has a corrupt batch', Buffer.concat([LOG.subarray(0, -1), Buffer.of(0xff)])],
    ['lacks the records before', Buffer.concat([LOG, batch([Buffer.of(1, 20, 0, 0)], EPOCH, END + 1)])],
    ['lacks the records before', BATCHES.at(-1)!.bytes],
    ['migrating from ZooKeeper', logWith({ type: 'ZkMigrationStateRecord', state: 1 })],
  ])('fails with "%s"', (message, log) => {
    expect(() => cluster([log]).read()).toThrow(message);
  });

  it('rejects a snapshot without a footer', () => {
    const batches = [...batchesOf(readFileSync(join(FIXTURE, SNAPSHOT)))].map(({ bytes }) => bytes);
    expect(() => cluster([LOG], Buffer.concat(batches.slice(0, -1))).read()).toThrow('is incomplete');
  });
});

describe('appendKafkaMetadata', () => {
  const first = partitionsOf(cluster([LOG]).read())[0]!;
  const changed = { ...first, leader: -1, isr: first.replicas.slice(-1), elr: [], leaderEpoch: 70, partitionEpoch: 90 };
  const producerIds = (next: number): MetadataRecord => ({
    type: 'ProducerIdsRecord',
    brokerId: 0,
    brokerEpoch: ZERO_OFFSET,
    nextProducerId: producerId(next),
  });

  it('brings every controller to the same end, and appends nothing when repeated', async () => {
    const { read, append } = cluster([LOG, logBefore(SNAPSHOT_END), LOG]);
    for (let round = 0; round < 2; round += 1) {
      expect((await append([changed, producerIds(50_000)])).ok).toBe(true);
      for (const directory of ['/0', '/1', '/2']) {
        expect(read([directory]).end).toEqual({ offset: END + 2, epoch: EPOCH });
        expect(read([directory]).records).toEqual(expect.arrayContaining([changed, producerIds(50_000)]));
      }
    }
  });

  it('removes and adds ACLs, quotas and SCRAM credentials, also when it is repeated', async () => {
    const { read, append } = cluster([LOG]);
    const { records } = read();
    const acl = records.find((each) => each.type === 'AccessControlEntryRecord')!;
    const scram = records.find((each) => each.type === 'UserScramCredentialRecord')!;
    const changes: MetadataRecord[] = [
      { ...acl, type: 'RemoveAccessControlEntryRecord' },
      { ...acl, principal: 'User:bob' },
      { type: 'RemoveUserScramCredentialRecord', user: 'alice', mechanism: 'SCRAM-SHA-256' },
      { ...scram, user: 'bob' },
      { type: 'ClientQuotaRecord', entity: { user: null }, key: 'producer_byte_rate' },
      { type: 'ClientQuotaRecord', entity: { ip: '10.0.0.1' }, key: 'connection_creation_rate', value: 7 },
    ];
    for (let round = 0; round < 2; round += 1) expect((await append(changes)).ok).toBe(true);
    const lines = read().records.flatMap(line);
    expect(lines.filter((each) => /^(acl|quota|scram)/.test(each)).sort()).toEqual([
      'acl TOPIC LITERAL orders User:bob * READ ALLOW',
      'acl TOPIC PREFIXED secret- User:alice * READ DENY',
      'quota ip=10.0.0.1 connection_creation_rate=7',
      'scram bob SCRAM-SHA-256 4096',
    ]);
  });

  it('never lowers an epoch or the next producer id', async () => {
    const { read, append } = cluster([LOG]);
    await append([{ ...changed, leaderEpoch: 0, partitionEpoch: 0 }, producerIds(1)]);
    expect(partitionsOf(read())[0]).toMatchObject({
      leaderEpoch: first.leaderEpoch + 1,
      partitionEpoch: first.partitionEpoch + 1,
    });
    expect(read().end.offset).toBe(END + 1);
  });

  it('aborts an open transaction first', async () => {
    const { read, append } = cluster([logWith(BEGIN, feature('open'))]);
    await append([changed]);
    expect(partitionsOf(read())[0]).toEqual(changed);
    expect(read().features.has('open')).toBe(false);
  });

  it('writes nothing unless a majority can take the records', async () => {
    const stale = logWith(feature('stale'));
    const ahead = Buffer.concat([LOG, batch([Buffer.of(1, 20, 0, 0)], EPOCH + 1)]);
    const { disk, append } = cluster([ahead, stale, stale]);
    expect(await append([changed])).toMatchObject({ error: { message: expect.stringContaining('/1, /2 diverge') } });
    expect(disk.list('/0')).toHaveLength(2);
    expect((await cluster([ahead, stale, LOG]).append([changed])).ok).toBe(true);
  });
});
