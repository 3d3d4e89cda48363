import { crc32c, type ByteReader } from '@milena/bytes';
import { decodeProducerSnapshot } from '@milena/log-store';
import { decodeObject, encodeObject } from './envelope';

const KEY = 'topics/t/0/name.index';
const VERSION_POSITION = 4;
const NEWER = { error: { kind: 'rejected', isUnsupported: true, message: expect.stringContaining('newer version') } };
const object = (): Buffer => encodeObject(KEY, (writer) => writer.int16(2));
const readAll = (reader: ByteReader): number => reader.int16();

describe('an object of a newer version is not corrupt', () => {
  it('if it has a higher format version, unless its checksum is wrong', () => {
    const bytes = object();
    bytes.writeUInt16BE(2, VERSION_POSITION);
    expect(decodeObject(KEY, bytes, readAll)).toMatchObject({ error: { kind: 'corrupt' } });
    bytes.writeUInt32BE(crc32c(bytes.subarray(0, -4)), bytes.length - 4);
    expect(decodeObject(KEY, bytes, readAll)).toMatchObject(NEWER);
  });

  it('if it has more fields', () => {
    expect(decodeObject(KEY, object(), (reader) => reader.int8())).toMatchObject(NEWER);
  });

  it('if its producer snapshot has a higher version', () => {
    expect(decodeObject(KEY, object(), (reader) => decodeProducerSnapshot(reader.bytes(2)))).toMatchObject(NEWER);
  });
});
