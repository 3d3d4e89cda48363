import { create, type MessageInitShape } from '@bufbuild/protobuf';
import { RecordSchema } from '@milena/proto/admin/record';
import { CSV, JSON_LINES } from './record-export';

const record = (fields: MessageInitShape<typeof RecordSchema>) =>
  create(RecordSchema, { ...fields, partitionIndex: 0, offset: 2n ** 63n - 1n });
const withValue = (value: string) => record({ valueData: { case: 'value', value } });

describe('export of records', () => {
  it('writes one JSON line per record, with exact offsets', () => {
    expect(JSON_LINES.lines([withValue('a\nb')])).toEqual([
      '{"partition_index":0,"offset":"9223372036854775807","value":"a\\nb"}\n',
    ]);
  });

  it('tells null, empty, binary and truncated data apart in CSV', () => {
    const binary = record({ keyData: { case: 'keyBytes', value: Uint8Array.of(0, 255) } });
    const lines = CSV.lines([
      withValue(''),
      binary,
      record({
        contentOmitted: true,
        keyData: { case: 'key', value: '주' },
        keySizeBytes: 3,
        valueData: { case: 'value', value: 'v' },
        valueSizeBytes: 3_000_000,
      }),
      withValue('a,"b"'),
    ]);
    expect(lines.map((line) => line.replace('"0","9223372036854775807","",', ''))).toEqual([
      '"","null","","text","[]","",""\r\n',
      '"AP8=","base64","","null","[]","",""\r\n',
      '"주","text","v","text-truncated","[]","",""\r\n',
      '"","null","a,""b""","text","[]","",""\r\n',
    ]);
  });

  it('exports decoded JSON unchanged beside the bytes', () => {
    const json = '{"id":9223372036854775807}';
    const decoded = record({ valueData: { case: 'valueBytes', value: Uint8Array.of(0) }, decodedValue: { json } });
    expect(CSV.lines([decoded])[0]).toContain('"AA==","base64","[]","","{""id"":9223372036854775807}"');
    expect(JSON.parse(JSON_LINES.lines([decoded]).join())).toMatchObject({
      value_bytes: 'AA==',
      decoded_value: { json },
    });
  });

  it.each(['=1+1', '+1', '-1', '@SUM(A1)', '\tx', '\rx', '  =1', '\uff1d1'])(
    'escapes the formula %j in CSV',
    (value) => {
      expect(CSV.lines([withValue(value)])[0]).toContain(`,"'${value}",`);
    },
  );
});
