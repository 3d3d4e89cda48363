import { ByteWriter } from '@milena/bytes';
import { createDelta, emptyImage, type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { offset, runAtOnce } from '@milena/model';
import { writeAcl } from '../protocol/acl';
import { writeBytes, writeText } from '../jute/jute-writer';
import { encodeRequest } from '../client/request-writer';
import { SUPER_USER } from './access';
import { decideAttach } from './decide-sessions';
import { decideWrites } from './decide-writes';

const OPEN = [{ permissions: 31, scheme: 'world', id: 'anyone' }];

/** A log in which decisions take effect at once. */
class WritesFixture {
  image: MetadataImage = emptyImage;

  take(records: readonly MetadataRecord[]): number | undefined {
    if (records.length === 0) return undefined;
    const base = this.image.provenance.offset + 1;
    const delta = createDelta(this.image);
    records.forEach((record, index) => delta.replay(record, offset(base + index), 1));
    this.image = delta.apply();
    return base;
  }

  /** Decides the writes of several clients together. Returns each client's errors, or its session state. */
  writeTogether(...clients: readonly (readonly [ReturnType<WritesFixture['attach']>, ...Buffer[]])[]) {
    const request = { clients: clients.map(([session, ...packets]) => ({ session, identities: [], packets })) };
    const settings = { nowMs: 5, sizeInBytesMax: 2 ** 30, lastZxid: this.image.provenance.offset + 1 };
    const decision = runAtOnce(decideWrites(this.image.znodes, request, settings));
    return runAtOnce(decision.respond(this.take(decision.records))).clients.map(({ sessionState, packets }) =>
      sessionState === 'live' ? packets.map((reply) => reply.readInt32BE(12)) : sessionState,
    );
  }

  attach() {
    const { records, respond } = decideAttach(this.image.znodes, { timeoutMs: 4_000 }, 0);
    return respond(this.take(records)).session!;
  }

  write(session: ReturnType<WritesFixture['attach']>, ...packets: Buffer[]) {
    const settings = { nowMs: 5, sizeInBytesMax: 10_000, lastZxid: this.image.provenance.offset + 1 };
    const request = { clients: [{ session, identities: [], packets }] };
    const decision = runAtOnce(decideWrites(this.image.znodes, request, settings));
    const [client] = runAtOnce(decision.respond(this.take(decision.records))).clients;
    return client!.packets.map((reply) => ({ zxid: Number(reply.readBigInt64BE(4)), error: reply.readInt32BE(12) }));
  }
}

function packet(operationId: number, write: (writer: ByteWriter) => void): Buffer {
  const writer = new ByteWriter(64);
  writer.int32(1);
  writer.int32(operationId);
  write(writer);
  return writer.finish();
}

const create = (path: string, flags = 0, data = Buffer.from('x')): Buffer =>
  packet(1, (writer) => {
    writeText(writer, path);
    writeBytes(writer, data);
    writeAcl(writer, OPEN);
    writer.int32(flags);
  });

const close = packet(-11, () => undefined);
const MIB = 1024 * 1024;

describe('clients whose writes are batched', () => {
  it('fail independently, and see the writes of earlier clients', () => {
    const fixture = new WritesFixture();
    const ann = fixture.attach();
    const bob = fixture.attach();
    const gone = fixture.attach();
    fixture.write(gone, close);
    expect(
      fixture.writeTogether([ann, create('/a'), create('/no/parent')], [gone, create('/late')], [bob, create('/a/b')]),
    ).toEqual([[0, -101], 'expired', [0]]);
    expect(fixture.image.znodes.existing('/').children.sorted).toEqual(['a', 'consumers', 'zookeeper']);
  });

  it('can take a lock only after the session that held it has closed', () => {
    const fixture = new WritesFixture();
    const ann = fixture.attach();
    const bob = fixture.attach();
    const eve = fixture.attach();
    fixture.write(ann, create('/lock', 1));
    expect(fixture.writeTogether([eve, create('/lock', 1)], [ann, close], [bob, create('/lock', 1)])).toEqual([
      [-110],
      [0],
      [0],
    ]);
    expect(fixture.image.znodes.existing('/lock').lifetime.sessionId).toBe(bob.sessionId);
  });

  it('are deferred to the next decision, not rejected, if others filled the batch', () => {
    const fixture = new WritesFixture();
    const ann = fixture.attach();
    const bob = fixture.attach();
    const eve = fixture.attach();
    const large = (path: string): Buffer => create(path, 0, Buffer.alloc(2 * MIB));
    expect(fixture.writeTogether([ann, large('/1')], [bob, large('/2')], [eve, create('/3')])).toEqual([[0]]);
    expect(fixture.writeTogether([bob, large('/2')], [eve, create('/3')])).toEqual([[0], [0]]);
  });
});

describe('requests that change znodes', () => {
  it('are separate transactions with their own zxids, and see earlier ones', () => {
    const fixture = new WritesFixture();
    const session = fixture.attach();
    expect(fixture.write(session, create('/a'), create('/a/b-', 3), create('/a'), create('/a/b-', 2))).toEqual([
      { zxid: 2, error: 0 },
      { zxid: 3, error: 0 },
      { zxid: 3, error: -110 },
      { zxid: 4, error: 0 },
    ]);
    expect(fixture.image.znodes.existing('/a').children.sorted).toEqual(['b-0000000000', 'b-0000000001']);
    expect(fixture.image.znodes.existing('/a/b-0000000000').czxid).toBe(3);
  });

  it('fail with the zxid of the preceding change, counting control records', () => {
    const fixture = new WritesFixture();
    const session = fixture.attach();
    const request = { clients: [{ session, identities: [], packets: [create('/no/parent'), create('/a')] }] };
    const decision = runAtOnce(
      decideWrites(fixture.image.znodes, request, { nowMs: 5, sizeInBytesMax: 10_000, lastZxid: 1 }),
    );
    const zxids = runAtOnce(decision.respond(7)).clients[0]!.packets.map((reply) => Number(reply.readBigInt64BE(4)));
    expect(zxids).toEqual([7, 8]);
  });

  it('delete the ephemeral znodes on closeSession, and are dropped after it', () => {
    const fixture = new WritesFixture();
    const session = fixture.attach();
    fixture.write(session, create('/mine', 1), create('/stays'));
    expect(fixture.write(session, close, create('/late'))).toEqual([{ zxid: 4, error: 0 }]);
    expect(fixture.image.znodes.existing('/').children.sorted).toEqual(['consumers', 'stays', 'zookeeper']);
    expect(fixture.write(session, create('/late'))).toEqual([]);
  });

  it('cannot change projected znodes or exceed the total size limit', () => {
    const fixture = new WritesFixture();
    const session = fixture.attach();
    const errors = fixture.write(
      session,
      create('/brokers/ids/9'),
      create('/brokersX'),
      create(`/${'a'.repeat(10_000)}`),
    );
    expect(errors.map(({ error }) => error)).toEqual([-102, 0, -125]);
  });
});

describe('raiseSequence', () => {
  function raise(log: WritesFixture, path: string, counter: number, { isSuper = true } = {}) {
    const packets = [encodeRequest(1, { operation: 'raiseSequence', path, counter })];
    const clients = [{ session: log.attach(), identities: isSuper ? [SUPER_USER] : [], packets }];
    const settings = { nowMs: 5, sizeInBytesMax: 10_000, lastZxid: 0 };
    const decision = runAtOnce(decideWrites(log.image.znodes, { clients }, settings));
    return runAtOnce(decision.respond(log.take(decision.records))).clients[0]!.packets[0]!.readInt32BE(12);
  }

  it('raises a counter and never lowers it', () => {
    const log = new WritesFixture();
    expect([raise(log, '/config', 2_000_000_000), raise(log, '/config', 5)]).toEqual([0, 0]);
    expect(log.image.znodes.existing('/config').childrenCreated).toBe(2_000_000_000);
  });

  it.each([
    ['a client that is not a super user', '/', 5, { isSuper: false }, -102],
    ["a path of Kafka's metadata", '/brokers/ids', 0, {}, -102],
    ['a negative counter', '/', -1, {}, -8],
    ['a missing znode', '/missing', 5, {}, -101],
  ])('rejects %s', (_, path, counter, options, error) => {
    const log = new WritesFixture();
    expect(raise(log, path, counter, options)).toBe(error);
    expect(log.image.znodes.existing('/').childrenCreated).toBe(0);
  });
});
