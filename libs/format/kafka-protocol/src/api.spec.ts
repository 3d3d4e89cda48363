import { ByteReader, ByteWriter, MalformedInput } from '@milena/bytes';
import { isSafeLong, uuidFromBytes } from '@milena/model';
import fc from 'fast-check';
import type { Api } from './api';
import type { Field, Fields, ScalarType } from './field';
import { joinFrame } from './frame';
import { deleteGroups, fetch, shareFetch } from './index';
import { KAFKA_APIS } from './kafka-apis';
import { errorResponseOf } from './error-response';
import { readRequestHeader } from './request-header';
import { includesVersion } from './version-range';

const int = (bits: number) => fc.integer({ min: -(2 ** (bits - 1)), max: 2 ** (bits - 1) - 1 });
const int64 = fc.integer({ min: Number.MIN_SAFE_INTEGER, max: Number.MAX_SAFE_INTEGER });

const SCALARS: Record<ScalarType, fc.Arbitrary<unknown>> = {
  bool: fc.boolean(),
  int8: int(8),
  int16: int(16),
  uint16: fc.integer({ min: 0, max: 0xffff }),
  int32: int(32),
  int64,
  int64Clamped: int64,
  int64Exact: fc.oneof(
    int64,
    fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map((value) => (isSafeLong(value) ? Number(value) : value)),
  ),
  float64: fc.double(),
  string: fc.string({ maxLength: 40 }),
  uuid: fc.uint8Array({ minLength: 16, maxLength: 16 }).map((bytes) => uuidFromBytes(bytes)),
  bytes: fc.uint8Array({ maxLength: 60 }).map((bytes) => Buffer.from(bytes)),
  records: fc.uint8Array({ maxLength: 60 }).map((bytes) => Buffer.from(bytes)),
};

function fieldArbitrary(field: Field, version: number): fc.Arbitrary<unknown> {
  const { shape } = field;
  if (!includesVersion(field.versions, version)) return fc.constant(field.defaultValue);
  const value =
    shape.kind === 'scalar'
      ? SCALARS[shape.type]
      : shape.kind === 'list'
        ? fc.array(SCALARS[shape.type], { maxLength: 4 })
        : shape.kind === 'array'
          ? fc.array(messageArbitrary(shape.fields, version), { maxLength: 3 })
          : messageArbitrary(shape.fields, version);
  const canBeNull = includesVersion(field.nullableIn, version) || (shape.kind === 'struct' && field.tag !== undefined);
  return canBeNull ? fc.oneof({ weight: 4, arbitrary: value }, { weight: 1, arbitrary: fc.constant(null) }) : value;
}

function messageArbitrary(fields: Fields, version: number): fc.Arbitrary<Record<string, unknown>> {
  return fc.record(
    Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, fieldArbitrary(field, version)])),
  );
}

function decodeRequestFrame(api: Api, frame: Buffer) {
  const reader = new ByteReader(frame);
  const header = readRequestHeader(reader);
  const body = api.decodeRequest(reader, header.apiVersion);
  return { header, body, remaining: reader.remaining };
}

const cases = KAFKA_APIS.flatMap((api) =>
  Array.from({ length: api.versions.max - api.versions.min + 1 }, (_, index) => ({
    api,
    name: api.name,
    version: api.versions.min + index,
  })),
);

/** Whether decoding throws MalformedInput. Any other error fails the spec. */
function isMalformed(decode: () => unknown): boolean {
  try {
    decode();
    return false;
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    return true;
  }
}

describe.each(cases)('$name v$version', ({ api, version }) => {
  const request = messageArbitrary(api.request, version);
  const response = messageArbitrary(api.response, version);
  const encodedRequest = (body: Record<string, unknown>) =>
    api.encodeRequest({ apiVersion: version, correlationId: 7, clientId: 'spec' }, body);

  it('decodes every request it encodes, to the last byte', () => {
    fc.assert(
      fc.property(request, (body) => {
        const decoded = decodeRequestFrame(api, encodedRequest(body));
        expect(decoded.body).toEqual(body);
        expect(decoded.header).toEqual({ apiKey: api.key, apiVersion: version, correlationId: 7, clientId: 'spec' });
        expect(decoded.remaining).toBe(0);
      }),
      { seed: 1, numRuns: 6 },
    );
  });

  it('decodes every response it encodes', () => {
    fc.assert(
      fc.property(response, (body) => {
        const decoded = api.decodeResponse(version, joinFrame(api.encodeResponse(version, 9, body)));
        expect(decoded).toEqual({ correlationId: 9, body });
      }),
      { seed: 2, numRuns: 6 },
    );
  });

  it('rejects a request truncated at any position as malformed', () => {
    const [body] = fc.sample(request, { seed: 3, numRuns: 1 });
    const complete = encodedRequest(body ?? {});
    const lengths = Array.from({ length: complete.length }, (_, length) => length);
    const decodable = lengths.filter(
      (length) => !isMalformed(() => decodeRequestFrame(api, complete.subarray(0, length))),
    );
    expect(decodable).toEqual([]);
  });

  it('throws only MalformedInput on corrupt bytes', () => {
    fc.assert(
      fc.property(request, response, fc.nat(), int(8), (requestBody, responseBody, at, byte) => {
        const corruptRequest = Buffer.from(encodedRequest(requestBody));
        const bodyStart = 14;
        const position = bodyStart + (at % Math.max(1, corruptRequest.length - bodyStart));
        if (position < corruptRequest.length) corruptRequest.writeInt8(byte, position);
        isMalformed(() => decodeRequestFrame(api, corruptRequest));
        const corruptResponse = Buffer.from(joinFrame(api.encodeResponse(version, 9, responseBody)));
        corruptResponse.writeInt8(byte, at % corruptResponse.length);
        isMalformed(() => api.decodeResponse(version, corruptResponse));
      }),
      { seed: 4, numRuns: 10 },
    );
  });
});

describe('response header', () => {
  it.each(cases)('of $name v$version carries tagged fields only where flexible, never for ApiVersions', (row) => {
    const [body] = fc.sample(messageArbitrary(row.api.response, row.version), { seed: 5, numRuns: 1 });
    const complete = joinFrame(row.api.encodeResponse(row.version, 0x01020304, body ?? {}));
    expect(complete.readInt32BE(0)).toBe(0x01020304);
    const tagged = row.api.isFlexible(row.version) && row.name !== 'ApiVersions';
    const writer = new ByteWriter();
    writer.int32(0x01020304);
    if (tagged) writer.uint8(0);
    expect(complete.subarray(0, tagged ? 5 : 4)).toEqual(writer.finish());
    if (row.name === 'ApiVersions') expect(complete.readInt16BE(4)).toBe(body?.['errorCode']);
  });
});

describe('an error response', () => {
  /** The error codes in a message, at any depth. */
  const codesIn = (value: unknown): unknown[] =>
    typeof value !== 'object' || value === null || Buffer.isBuffer(value)
      ? []
      : Object.entries(value).flatMap(([name, inner]) =>
          /^(partitionE|e)rrorCode$/.test(name) ? [inner] : codesIn(inner),
        );

  it.each(cases)('for $name v$version can be encoded and contains its error code', ({ api, version }) => {
    const codes = fc.sample(messageArbitrary(api.request, version), { seed: 19, numRuns: 12 }).flatMap((request) => {
      const { body } = decodeRequestFrame(
        api,
        api.encodeRequest({ apiVersion: version, correlationId: 1, clientId: null }, request),
      );
      const response = joinFrame(
        api.encodeResponse(version, 1, errorResponseOf(api, version, body, 'POLICY_VIOLATION')),
      );
      return codesIn(api.decodeResponse(version, response).body);
    });
    expect(codes).toContain(api.name === 'DescribeLogDirs' && version < 3 ? 0 : 44); // those versions have no top-level error code
  });
});

it('rejects a request with more elements than its API allows', () => {
  const body = { groupsNames: Array<string>(25_001).fill('') };
  const frame = deleteGroups.encodeRequest({ apiVersion: 2, correlationId: 1, clientId: null }, body);
  expect(() => decodeRequestFrame(deleteGroups, frame)).toThrow(/DeleteGroups request has more than 25000 elements/);
});

it.each([4, 18])('encodes a large response in parts with the same bytes, version %i', (version) => {
  const topic = (count: number) => ({
    topic: 'events',
    partitions: Array.from({ length: count }, (_, partitionIndex) => ({
      partitionIndex,
      errorCode: 0,
      highWatermark: 7,
      abortedTransactions: null,
      records: Buffer.alloc(partitionIndex === 1 ? 5000 : 1),
      currentLeader: { leaderId: 1, leaderEpoch: 2 },
    })),
  });
  const body = { responses: [topic(3), topic(2500), topic(0), topic(600), topic(600)] };
  const parts = [...(fetch.encodeResponseInParts(version, 9, body) ?? [])];
  expect(parts.length).toBeGreaterThan(3);
  expect(joinFrame(parts.flat()).equals(joinFrame(fetch.encodeResponse(version, 9, body)))).toBe(true);
  expect(fetch.encodeResponseInParts(version, 9, { responses: [topic(3)] })).toBeUndefined();
});

it('sets the error on the acknowledgements of a ShareFetch too', () => {
  const text = [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }];
  const partitions = [text, []].map((acknowledgementBatches, partitionIndex) => ({
    partitionIndex,
    acknowledgementBatches,
  }));
  const { responses } = errorResponseOf(
    shareFetch,
    1,
    { topics: [{ partitions }] } as never,
    'TOPIC_AUTHORIZATION_FAILED',
  );
  expect(responses[0]?.partitions).toMatchObject([{ acknowledgeErrorCode: 29 }, { acknowledgeErrorCode: 0 }]);
});
