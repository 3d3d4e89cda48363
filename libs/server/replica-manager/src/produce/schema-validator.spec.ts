import { failure, NO_EPOCH, offset, producerId, success, type Result } from '@milena/model';
import { memoryCompressor } from '@milena/platform/testing';
import { BATCH_HEADER_BYTES, encodeBatch, replaceRecords, type NewBatch } from '@milena/record-batch';
import { ClusterFixture, TOPIC } from '../testing/cluster-fixture';
import { ReplicaServer } from '../testing/replica-server';
import type { AppendOutcome } from './append-request';

const VALUES = { 'confluent.value.schema.validation': 'true' };
const CACHED_ID = 1;
const CACHED_GUID = '11111111-1111-1111-1111-111111111111';
const DOWN = failure('BROKER_NOT_AVAILABLE', 'the registry is down');

function framed(id: number, bytes = 5): Buffer {
  const buffer = Buffer.alloc(bytes);
  buffer.writeInt32BE(id, 1);
  return buffer;
}
const values = (...ids: number[]) => ({ records: ids.map((id) => ({ value: framed(id) })) });

async function setUp(config: Record<string, string>) {
  const lookups: { subject: string; resolve: (ids: Result<ReadonlySet<number>>) => void }[] = [];
  const subjectIds = {
    cached: () => new Set([CACHED_ID, CACHED_GUID]),
    lookUp: (subject: string) =>
      new Promise<Result<ReadonlySet<number>>>((resolve) => lookups.push({ subject, resolve })),
  };
  const fixture = new ClusterFixture((options) => new ReplicaServer(options, () => ({ subjectIds })));
  await fixture.start(1);
  fixture.createTopic([1], {}, config);
  await fixture.time.advance(100);
  const encode = (batch: Partial<NewBatch> & Pick<NewBatch, 'records'>) =>
    encodeBatch({
      baseOffset: offset(0),
      partitionLeaderEpoch: NO_EPOCH,
      timestamp: fixture.time.clock.wallMs(),
      ...batch,
    });

  /** The outcomes of all batches so far, in the order of their responses. */
  const outcomes: AppendOutcome[] = [];
  async function produce(batch: Buffer | Parameters<typeof encode>[0]): Promise<void> {
    const batches = Buffer.isBuffer(batch) ? batch : encode(batch);
    const entries = [{ topicPartition: { topic: TOPIC.name, partition: 0 }, batches }];
    const request = { acks: 1, timeoutMs: 1000, entries, onWaiting() {}, onWork() {} } as const;
    fixture.broker(1).server.context.replicaManager.append(request, (each) => outcomes.push(...each));
    await fixture.time.advance(10);
  }
  async function respond(ids: number[] | typeof DOWN): Promise<string[]> {
    const pending = lookups.splice(0);
    for (const { resolve } of pending) resolve(Array.isArray(ids) ? success(new Set(ids)) : ids);
    await fixture.time.advance(10);
    return pending.map(({ subject }) => subject);
  }
  const summary = () => outcomes.map(({ error, baseOffset }) => (error === 'NONE' ? baseOffset : error));
  return { fixture, encode, produce, respond, outcomes, summary };
}

describe('the validation of schema ids', () => {
  it('is off by default', async () => {
    const { produce, summary } = await setUp({});
    await produce({ records: [{ key: Buffer.from('key'), value: framed(9) }] });
    expect(summary()).toEqual([0]);
  });

  it('accepts cached ids and tombstones without a lookup, and ignores the keys', async () => {
    const { produce, summary } = await setUp(VALUES);
    await produce({ records: [{ key: Buffer.from('key'), value: framed(CACHED_ID) }, { value: null }] });
    expect(summary()).toEqual([0]);
  });

  it('rejects values without an id, without a lookup', async () => {
    const { produce, outcomes } = await setUp(VALUES);
    const invalid = [Buffer.alloc(0), framed(256).subarray(0, 4), Buffer.from('\x01\0\0\0\x01'), framed(-1)];
    await produce({ records: [framed(CACHED_ID), ...invalid].map((value) => ({ value })) });
    expect(outcomes[0]).toMatchObject({ error: 'INVALID_RECORD', message: expect.stringContaining('record 1 was') });
    expect(outcomes[0]?.rejectedRecords?.map(({ index }) => index)).toEqual([1, 2, 3, 4]);
  });

  it.each([5, 500])('lists the unregistered keys and values of %i bytes in a compressed batch', async (bytes) => {
    const { encode, produce, respond, outcomes } = await setUp({
      ...VALUES,
      'confluent.key.schema.validation': 'true',
    });
    const ids = [
      [2, 9],
      [2, 2],
      [8, 9],
    ] as const;
    const batch = encode({ records: ids.map(([key, value]) => ({ key: framed(key), value: framed(value, bytes) })) });
    await produce(
      replaceRecords(batch, 'gzip', await memoryCompressor.compress('gzip', batch.subarray(BATCH_HEADER_BYTES))),
    );
    expect(await respond([2])).toEqual(['events-key', 'events-value']);
    const message = "schema id 9 of the value is not registered under subject 'events-value'";
    expect(outcomes).toMatchObject([
      { error: 'INVALID_RECORD', rejectedRecords: [0, 2].map((index) => ({ index, message })) },
    ]);
  });

  it('takes an id or a GUID from the last header, before the first bytes', async () => {
    const { produce, respond, outcomes, summary } = await setUp(VALUES);
    const guid = (byte: number) => Buffer.concat([Buffer.of(1), Buffer.alloc(16, byte)]);
    const record = (value: Buffer, ...ids: (Buffer | null)[]) => ({
      value,
      headers: [
        ...ids.map((id) => ({ key: '__value_schema_id', value: id })),
        { key: '__key_schema_id', value: guid(0) },
      ],
    });
    const cached = framed(CACHED_ID);
    await produce({
      records: [record(Buffer.alloc(0), guid(0), guid(0x11)), record(framed(9), cached), record(cached, null)],
    });
    await produce({ records: [record(cached, guid(0x11).subarray(0, 16))] });
    await produce({ records: [record(cached, guid(0x22))] });
    await respond([CACHED_ID]);
    expect(summary()).toEqual([0, 'INVALID_RECORD', 'INVALID_RECORD']);
    expect(outcomes[2]?.message).toContain('schema GUID 22222222-2222-2222-2222-222222222222 of the value');
  });

  it.each([
    ['RecordNameStrategy', '<record name>'],
    ['TopicRecordNameStrategy', 'events-<record name>'],
  ])('looks up the subjects of %s', async (name, subject) => {
    const strategy = `io.confluent.kafka.serializers.subject.${name}`;
    const { produce, respond } = await setUp({ ...VALUES, 'confluent.value.subject.name.strategy': strategy });
    await produce(values(2));
    expect(await respond([2])).toEqual([subject]);
  });

  it('lets other producers append while a batch waits for its lookup', async () => {
    const { produce, respond, summary } = await setUp(VALUES);
    await produce(values(2));
    await produce(values(CACHED_ID));
    expect(summary()).toEqual([0]);
    await respond([2]);
    expect(summary()).toEqual([0, 1]);
  });

  it('appends nothing if the leadership moves during the lookup', async () => {
    const { fixture, produce, respond, summary } = await setUp(VALUES);
    await produce(values(2));
    fixture.changePartition({ leader: -1 });
    await fixture.time.advance(100);
    await respond([2]);
    expect(summary()).toEqual(['NOT_LEADER_OR_FOLLOWER']);
  });

  it("keeps a new producer's second batch behind the retry of its first", async () => {
    const { produce, respond, summary } = await setUp(VALUES);
    const batch = (id: number, baseSequence: number) => ({
      ...values(id),
      producerId: producerId(7),
      producerEpoch: 0,
      baseSequence,
    });
    await produce(values(CACHED_ID));
    await produce(batch(2, 0));
    await respond(DOWN);
    await produce(batch(CACHED_ID, 1));
    await produce(batch(2, 0));
    await respond([2]);
    await produce(batch(CACHED_ID, 1));
    expect(summary()).toEqual([0, 'NOT_ENOUGH_REPLICAS', 'NOT_ENOUGH_REPLICAS', 1, 2]);
  });

  it('does not accept the ids beyond those that it retains for a lookup', async () => {
    const { produce, respond, summary } = await setUp(VALUES);
    const ids = Array.from({ length: 1_001 }, (_, index) => index + 2);
    await produce(values(...ids));
    await respond(ids.slice(0, -1));
    expect(summary()).toEqual(['NOT_ENOUGH_REPLICAS']);
  });
});
