import { runAtOnce } from '@milena/model';
import { ByteWriter } from '@milena/bytes';
import { decodeMetadataRecord, encodeMetadataRecord } from '@milena/metadata';
import type { ClientIdentity } from '../protocol/reply';
import { writeBytes, writeText } from '../jute/jute-writer';
import { writeAcl } from '../protocol/acl';
import { OPERATION_IDS } from '../protocol/operation';
import { LogWriter } from '../testing/log-writer';
import { replyText, writePacket } from '../testing/write-commands';
import { decideWrites } from './decide-writes';

/** ZooKeeper's default for `jute.maxbuffer`: the largest packet. */
const PACKET_BYTES_MAX = 0xfffff;

/** A single client with no effective size limit. */
class Writer {
  readonly log = new LogWriter();
  readonly #session = { sessionId: 0, attachment: 1 };

  constructor(private readonly identities: readonly ClientIdentity[] = []) {
    this.log.batch([{ type: 'ZookeeperSessionRecord', timeoutMs: 1, attachment: 1 }]);
  }

  /** Returns the replies and the records as stored in the log. */
  write(packets: readonly Buffer[]): {
    readonly replies: readonly Buffer[];
    readonly written: () => readonly Buffer[];
  } {
    const request = { clients: [{ session: this.#session, identities: this.identities, packets }] };
    const settings = { nowMs: 1, sizeInBytesMax: 2 ** 30, lastZxid: this.log.nextOffset };
    const { records, respond } = runAtOnce(decideWrites(this.log.image.znodes, request, settings));
    const replies = runAtOnce(respond(this.log.nextOffset)).clients.flatMap((client) => client.packets);
    this.log.batch(records);
    return { replies, written: () => records.map((record) => Buffer.from(encodeMetadataRecord(record))) };
  }
}

function createPacket(path: string, data: Buffer, acl = [{ permissions: 31, scheme: 'world', id: 'anyone' }]): Buffer {
  const writer = new ByteWriter();
  writer.int32(1);
  writer.int32(OPERATION_IDS.create);
  writeText(writer, path);
  writeBytes(writer, data);
  writeAcl(writer, acl);
  writer.int32(0);
  return writer.finish();
}

describe('large trees and requests', () => {
  it('a znode with 100,000 children accepts more, and each can be deleted', () => {
    const writer = new Writer();
    writer.write([writePacket(['create', '/q'])]);
    const name = (number: number): string => `/q/n-${String(number).padStart(10, '0')}`;
    const changes = Array.from({ length: 100_000 }, (_, number) => {
      return { kind: 'create', path: name(number), data: undefined, acl: [], lifetime: {} } as const;
    });
    writer.log.batch([{ type: 'ZnodeTransactionRecord', timeMs: 1, changes }]);
    const { replies } = writer.write(Array<Buffer>(500).fill(writePacket(['create', '/q/n-', 'x', 'sequential'])));
    expect(replyText(replies.at(-1)!, ['create'])[0]).toMatch(name(100_499));
    writer.write(Array.from({ length: 500 }, (_, number) => writePacket(['delete', name(number)])));
    const { children, descendantCount } = writer.log.image.znodes.existing('/q');
    expect([children.size, descendantCount, `/q/${children.sorted[0]}`]).toEqual([100_000, 100_000, name(500)]);
  });

  it('the largest packet creates a znode whose data is intact in the log', () => {
    const writer = new Writer();
    const rest = createPacket('/large', Buffer.alloc(0)).length;
    const data = Buffer.alloc(PACKET_BYTES_MAX - rest, 'x');
    const packet = createPacket('/large', data);
    expect(packet.length).toBe(PACKET_BYTES_MAX);
    const { replies, written } = writer.write([packet]);
    expect(replyText(replies[0]!, ['create'])).toEqual(['/large, zxid 2']);
    const record = decodeMetadataRecord(written()[0]!);
    const [change] = record.type === 'ZnodeTransactionRecord' ? record.changes : [];
    expect(change?.kind === 'create' && change.data?.equals(data)).toBe(true);
  });

  it('path depth is limited, which bounds the cost of a change', () => {
    const writer = new Writer();
    const paths = Array.from({ length: 201 }, (_, index) => '/d'.repeat(index + 1));
    const { replies } = writer.write(paths.map((path) => createPacket(path, Buffer.from('x'))));
    expect(writer.log.image.znodes.existing('/d')).toMatchObject({ descendantCount: 199, descendantBytes: 199 });
    expect(replyText(replies.at(-1)!, ['create'])[0]).toMatch('BadArguments');
  });

  it('an ACL has at most 1,000 entries after `auth` is expanded', () => {
    const writer = new Writer(['a', 'b'].map((name) => ({ scheme: 'digest', user: `${name}:x` })));
    const acl = (length: number) =>
      Array.from({ length }, (_, permissions) => ({ permissions, scheme: 'auth', id: '' }));
    const { replies } = writer.write(
      [500, 501].map((length) => createPacket(`/${length}`, Buffer.alloc(0), acl(length))),
    );
    expect(replies.map((reply) => replyText(reply, ['create'])[0])).toEqual([
      '/500, zxid 2',
      expect.stringMatching('InvalidACL'),
    ]);
  });

  it('the entries of an ACL count towards the size of the tree', () => {
    const writer = new Writer();
    const acl = Array.from({ length: 1_000 }, (_, permissions) => ({ permissions, scheme: 'ip', id: '::' }));
    writer.write([createPacket('/guarded', Buffer.alloc(0), acl)]);
    expect(writer.log.image.znodes.sizeInBytes).toBeGreaterThan(100_000);
  });

  it('the expansion of `auth` ACLs in the log is bounded', () => {
    const identities = Array.from({ length: 16 }, (_, index) => ({
      scheme: 'digest',
      user: `${'u'.repeat(280)}:${index}`,
    }));
    const writer = new Writer(identities);
    const acl = Array.from({ length: 32 }, (_, permissions) => ({ permissions, scheme: 'auth', id: '' }));
    const packets = Array.from({ length: 150 }, (_, index) => createPacket(`/${index}`, Buffer.alloc(0), acl));
    const { replies, written } = writer.write(packets);
    expect(written().reduce((sum, { length }) => sum + length, 0)).toBeLessThan(17 * 1024 * 1024);
    expect(replyText(replies[0]!, ['create'])).toEqual(['/0, zxid 2']);
    expect(replyText(replies.at(-1)!, ['create'])[0]).toMatch('QuotaExceeded');
  });
});
