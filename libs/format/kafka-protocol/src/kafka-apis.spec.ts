import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ByteReader } from '@milena/bytes';
import { apiVersions } from './apis/cluster/api-versions';
import { fetch } from './apis/records/fetch';
import { incrementalAlterConfigs } from './apis/configs/incremental-alter-configs';
import { initProducerId } from './apis/transactions/init-producer-id';
import { joinGroup } from './apis/groups/join-group';
import { listOffsets } from './apis/records/list-offsets';
import { metadata } from './apis/topics/metadata';
import { offsetFetch } from './apis/groups/offset-fetch';
import { produce } from './apis/records/produce';
import { syncGroup } from './apis/groups/sync-group';
import { consumerAssignment } from './consumer-protocol/consumer-assignment';
import { consumerSubscription } from './consumer-protocol/consumer-subscription';
import { KAFKA_APIS } from './kafka-apis';
import { readRequestHeader } from './request-header';

/** Reads a testdata file with one frame per line: name, version, bytes. */
function framesOf(file: string) {
  return readFileSync(join(__dirname, '../testdata', file), 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => {
      const [name = '', version = '', hex = ''] = line.split(' ');
      return { name, version: Number(version), frame: Buffer.from(hex, 'hex') };
    });
}

const KCAT = framesOf('kcat-1.7.1-requests.hex');
const KAFKA = framesOf('kafka-4.1.1-requests.hex');

function capturedBody(
  name: string,
  captured = KCAT,
): { readonly reader: ByteReader; readonly version: number; readonly frame: Buffer } {
  const row = captured.find((entry) => entry.name === name);
  if (row === undefined) throw new Error(`no capture of ${name}`);
  const reader = new ByteReader(row.frame);
  readRequestHeader(reader);
  return { reader, version: row.version, frame: row.frame };
}

describe('requests captured from clients', () => {
  it.each([...KCAT, ...KAFKA])(
    '$name v$version decode to the last byte and encode to the same bytes',
    ({ name, version, frame }) => {
      const api = KAFKA_APIS.find((entry) => entry.name === name);
      const reader = new ByteReader(frame);
      const header = readRequestHeader(reader);
      expect(header).toMatchObject({ apiKey: api?.key, apiVersion: version });
      const body = api?.decodeRequest(reader, version);
      expect(reader.remaining).toBe(0);
      expect(api?.encodeRequest(header, body ?? {}).toString('hex')).toBe(frame.toString('hex'));
    },
  );

  it('have a compact client software name after a header whose client id is not compact', () => {
    const { reader, version } = capturedBody('ApiVersions');
    expect(apiVersions.decodeRequest(reader, version)).toEqual({
      clientSoftwareName: 'librdkafka',
      clientSoftwareVersion: '2.0.2',
      clusterId: null,
      nodeId: -1,
    });
  });

  it('carry record bytes that are views into the frame', () => {
    const { reader, version, frame } = capturedBody('Produce');
    const body = produce.decodeRequest(reader, version);
    expect(body).toMatchObject({ transactionalId: null, acks: -1, timeoutMs: 30000 });
    const records = body.topicData[0]?.partitionData[0]?.records;
    expect(records?.length).toBe(78);
    expect(records?.buffer).toBe(frame.buffer);
  });

  it('carry the group fields sent by members and admin clients', () => {
    const join5 = capturedBody('JoinGroup');
    const { protocols } = joinGroup.decodeRequest(join5.reader, join5.version);
    expect(protocols.map(({ name }) => name)).toEqual(['range', 'roundrobin']);
    expect(consumerSubscription.decode(protocols[0]!.metadata).topics).toEqual(['golden']);
    const sync = capturedBody('SyncGroup');
    const [given] = syncGroup.decodeRequest(sync.reader, sync.version).assignments;
    expect(consumerAssignment.decode(given!.assignment).assignedPartitions).toEqual([
      { topic: 'golden', partitions: [0] },
    ]);
    const join9 = capturedBody('JoinGroup', KAFKA);
    expect(joinGroup.decodeRequest(join9.reader, join9.version)).toMatchObject({
      sessionTimeoutMs: 45_000,
      groupInstanceId: 'golden-1',
      protocolType: 'consumer',
    });
    const fetch9 = capturedBody('OffsetFetch', KAFKA);
    expect(offsetFetch.decodeRequest(fetch9.reader, fetch9.version).groups).toEqual([
      { groupId: 'golden-group2', memberId: null, memberEpoch: -1, topics: null },
    ]);
  });

  it('carry config changes', () => {
    const { reader, version } = capturedBody('IncrementalAlterConfigs', KAFKA);
    expect(incrementalAlterConfigs.decodeRequest(reader, version).resources).toEqual([
      {
        resourceType: 2,
        resourceName: 'golden',
        configs: [{ name: 'retention.ms', configOperation: 0, value: '5000' }],
      },
    ]);
  });

  it('give fields of later versions their defaults', () => {
    const list = capturedBody('ListOffsets');
    expect(listOffsets.decodeRequest(list.reader, list.version).topics[0]?.partitions[0]).toEqual({
      partitionIndex: 0,
      currentLeaderEpoch: -1,
      timestamp: -2,
    });
    const read = capturedBody('Fetch');
    expect(fetch.decodeRequest(read.reader, read.version)).toMatchObject({
      sessionId: 0,
      sessionEpoch: -1,
      replicaState: null,
      topics: [{ topic: 'golden', partitions: [{ fetchOffset: 0, lastFetchedEpoch: -1 }] }],
    });
    const init = capturedBody('InitProducerId');
    expect(initProducerId.decodeRequest(init.reader, init.version).transactionalId).toBeNull();
    const send = capturedBody('Metadata');
    expect(metadata.decodeRequest(send.reader, send.version)).toMatchObject({ allowAutoTopicCreation: true });
  });
});

/** Key, lowest and highest version of every API that a broker of Apache Kafka 4.4 serves, by name. */
const REFERENCE = new Map(
  readFileSync(join(__dirname, '../testdata/apache-kafka-4.4-apis.txt'), 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => {
      const [key, name = '', min, max] = line.split(' ');
      return [name, [key, min, max].map(Number)];
    }),
);

describe('version ranges', () => {
  it('match a Kafka 4.4 broker, except for transactional id patterns and old Produce versions', () => {
    const ours = KAFKA_APIS.map(({ name, key, versions }) => [name, [key, versions.min, versions.max]] as const);
    const others = ours.filter(([name, range]) => JSON.stringify(range) !== JSON.stringify(REFERENCE.get(name)));
    expect(Object.fromEntries(others)).toEqual({ Produce: [0, 0, 13] });
  });

  it('advertise Produce from v0, which librdkafka needs to compress, but serve it from v3', () => {
    expect(produce.versions.min).toBe(0);
    expect(produce.servedSince).toBe(3);
  });
});
