// Converts OTLP/JSON to the Batch of jaeger.thrift, in Thrift's binary protocol. Jaeger accepts OTLP only since v1.35.

interface Attribute {
  key: string;
  value: { doubleValue: number } | { boolValue: boolean } | { intValue: number } | { stringValue?: string | undefined };
}

interface OtlpSpan {
  traceId: string;
  spanId: string;
  parentSpanId?: string;
  name: string;
  kind: number;
  status: { code: number };
  startTimeUnixNano: string;
  endTimeUnixNano: string;
  attributes: Attribute[];
  events: { timeUnixNano: string; name: string; attributes: Attribute[] }[];
  links: { traceId: string; spanId: string }[];
}

/** The spans of one process in OTLP/JSON. */
export interface ResourceSpans {
  resource: { attributes: { key: string; value: { stringValue: string } }[] };
  scopeSpans: { spans: OtlpSpan[] }[];
}

/** An encoded value and its Thrift type id. */
interface Encoded {
  type: number;
  bytes: Buffer;
}

/** Thrift's type ids. */
const BOOL = 2;
const DOUBLE = 4;
const I32 = 8;
const I64 = 10;
const STRING = 11;
const STRUCT = 12;
const LIST = 15;
/** OTLP's span kinds, by their number. */
const KINDS = [undefined, 'internal', 'server', 'client', 'producer', 'consumer'];
const STATUS_ERROR = 2;
const FOLLOWS_FROM = 1;
const SAMPLED = 1;

function written(size: number, write: (bytes: Buffer) => unknown) {
  const bytes = Buffer.alloc(size);
  write(bytes);
  return bytes;
}

const bool = (value: boolean) => ({ type: BOOL, bytes: Buffer.of(value ? 1 : 0) });
const double = (value: number) => ({ type: DOUBLE, bytes: written(8, (bytes) => bytes.writeDoubleBE(value)) });
const i32 = (value: number) => ({ type: I32, bytes: written(4, (bytes) => bytes.writeInt32BE(value)) });
const i64 = (value: bigint | number) => ({
  type: I64,
  bytes: written(8, (bytes) => bytes.writeBigInt64BE(BigInt(value))),
});
const id = (hex: string) => i64(BigInt.asIntN(64, BigInt(`0x0${hex}`)));
const string = (text: string) => ({
  type: STRING,
  bytes: Buffer.concat([i32(Buffer.byteLength(text)).bytes, Buffer.from(text)]),
});
const list = (structs: readonly Encoded[]) => ({
  type: LIST,
  bytes: Buffer.concat([Buffer.of(STRUCT), i32(structs.length).bytes, ...structs.map(({ bytes }) => bytes)]),
});

/** `fields` has the values by their field id. */
function struct(fields: Record<number, Encoded>) {
  const parts = Object.entries(fields).flatMap(([field, { type, bytes }]) => [Buffer.of(type, 0, +field), bytes]);
  return { type: STRUCT, bytes: Buffer.concat([...parts, Buffer.of(0)]) };
}

function tag({ key, value }: Attribute) {
  if ('doubleValue' in value) return struct({ 1: string(key), 2: i32(1), 4: double(value.doubleValue) });
  if ('boolValue' in value) return struct({ 1: string(key), 2: i32(2), 5: bool(value.boolValue) });
  if ('intValue' in value) return struct({ 1: string(key), 2: i32(3), 6: i64(value.intValue) });
  return struct({ 1: string(key), 2: i32(0), 3: string(value.stringValue ?? JSON.stringify(value)) });
}

const microseconds = (nanoseconds: string) => BigInt(nanoseconds) / 1000n;

const log = ({ timeUnixNano, name, attributes }: OtlpSpan['events'][number]) =>
  struct({
    1: i64(microseconds(timeUnixNano)),
    2: list([{ key: 'event', value: { stringValue: name } }, ...attributes].map(tag)),
  });

const reference = ({ traceId, spanId }: OtlpSpan['links'][number]) =>
  struct({ 1: i32(FOLLOWS_FROM), 2: id(traceId.slice(16)), 3: id(traceId.slice(0, 16)), 4: id(spanId) });

function span({
  traceId,
  spanId,
  parentSpanId = '',
  name,
  kind,
  status,
  attributes,
  events,
  links,
  ...times
}: OtlpSpan) {
  const start = microseconds(times.startTimeUnixNano);
  const tags = [...attributes, { key: 'span.kind', value: { stringValue: KINDS[kind] } }];
  if (status.code === STATUS_ERROR) tags.push({ key: 'error', value: { boolValue: true } });
  return struct({
    1: id(traceId.slice(16)),
    2: id(traceId.slice(0, 16)),
    3: id(spanId),
    4: id(parentSpanId),
    5: string(name),
    6: list(links.map(reference)),
    7: i32(SAMPLED),
    8: i64(start),
    9: i64(microseconds(times.endTimeUnixNano) - start),
    10: list(tags.map(tag)),
    11: list(events.map(log)),
  });
}

/** Returns the Batch for one element of `resourceSpans`, as OpenTelemetry's SDK for JavaScript exports it. */
export function thriftBatch({ resource: { attributes }, scopeSpans }: ResourceSpans) {
  const service = attributes.find(({ key }) => key === 'service.name');
  const tags = attributes.filter((attribute) => attribute !== service).map(tag);
  return struct({
    1: struct({ 1: string(service!.value.stringValue), 2: list(tags) }),
    2: list(scopeSpans.flatMap(({ spans }) => spans).map(span)),
  }).bytes;
}
