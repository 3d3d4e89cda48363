import {
  SEARCHED_HEADERS_MAX,
  success,
  type DecodedPayload,
  type ErrorName,
  type RecordPart,
  type ResolvedSchema,
  type Result,
} from '@milena/model';
import type { Clock, PayloadOptions, SchemaEngine, SchemaSource } from '@milena/platform';
import type { CachedSchemas } from './cached-schemas';
import type { DecodedData, DecodedRecord } from './decoded-data';
import { decodeInteger, type IntegerFormat } from './integers';
import { decodeInternalRecord } from './internal-topics';
import { readableParts, textOf } from './readable-parts';
import { SchemaCache } from './schema-cache';
import { headerFrame, prefixedFrame, type Frame, type Header } from './wire-format';

/** The limits of one call of `decode`. It starts no further lookup or call of the engine after `timeMs`. */
const STEP = { records: 500, bytes: 256 * 1024, decodedCharacters: 4 * 1024 * 1024, timeMs: 250 };
/** Bytes that begin with a larger "id" than this, which the registry does not resolve, are just binary data. */
const PLAUSIBLE_ID_MAX = 2 ** 24 - 1;
const FORMATS = { AVRO: 'avro', PROTOBUF: 'protobuf', JSON: 'json-schema' } as const;
/** The failures which show that a subject does not exist. After any other, that is unknown. */
const ABSENT: readonly ErrorName[] = ['RESOURCE_NOT_FOUND', 'LISTENER_NOT_FOUND'];
const PARTS = ['key', 'value'] as const;
/** The outcome of a payload that the engine left for another call. The first payload of a call is never postponed. */
const POSTPONED = Symbol('postponed');

/**
 * How keys or values are decoded. `auto` detects the wire format, integer keys and internal topics. `registry` requires
 * the wire format, and `raw` decodes nothing. A schema decodes payloads with or without a schema id, which it ignores.
 */
export type DataFormat = 'auto' | 'raw' | 'registry' | IntegerFormat | GivenSchema;

interface GivenSchema {
  readonly schema: ResolvedSchema;
  /** The Protobuf message; undefined for the first one. */
  readonly messageName: string | undefined;
}

/** A record as it is stored. */
export interface RawRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headerCount: number;
  headers(): readonly Header[];
}

export interface RecordDecoderOptions extends Readonly<Record<RecordPart, DataFormat>> {
  readonly engine: Pick<SchemaEngine, 'decode'>;
  /** The registry, with the permissions of one caller. */
  readonly source: SchemaSource;
  /** The decoders of a process can share this, which bounds their total memory. */
  readonly cache: CachedSchemas;
  readonly clock: Pick<Clock, 'monotonicMs'>;
}

/** A key or value that needs a schema. */
interface Job {
  readonly part: RecordPart;
  readonly bytes: Buffer;
  readonly frame: Frame | undefined;
}

type Plan = Job | DecodedData | undefined;

type Outcome = DecodedData | typeof POSTPONED;

/** The jobs of one step that need the same schema, with the index of each job's record. */
type Group = [Job & { readonly index: number }, ...(Job & { readonly index: number })[]];

/** Decodes keys and values for one caller. It caches that caller's schemas, so callers must not share a decoder. */
export class RecordDecoder {
  readonly #schemas: SchemaCache;

  constructor(private readonly options: RecordDecoderOptions) {
    this.#schemas = new SchemaCache(options.source, options.clock, options.cache);
  }

  /** Decodes a record that needs no schema. Returns undefined if the record must be passed to `decode`. */
  decodeWithoutSchema(topic: string, record: RawRecord): DecodedRecord | undefined {
    const { key, value } = this.#plans(topic, record);
    return isJob(key) || isJob(value) ? undefined : { key, value };
  }

  /**
   * Decodes the first records, at least one, and returns a result for each of those. The work of a call is bounded, so
   * call it again for the rest. It never fails: a part that cannot be decoded has an `error`.
   */
  async decode(topic: string, records: readonly RawRecord[]): Promise<DecodedRecord[]> {
    const { clock } = this.options;
    const endMs = clock.monotonicMs() + STEP.timeMs;
    const { decoded, groups } = this.#step(topic, records);
    let characters = 0;
    let count = decoded.length;
    for (const jobs of groups) {
      const [{ index: first }] = jobs;
      const isSpent = clock.monotonicMs() >= endMs || characters >= STEP.decodedCharacters;
      if (first >= count || (isSpent && first > 0)) return decoded.slice(0, Math.min(first, count));
      const results = await this.#run(topic, jobs);
      for (const [position, { index, part }] of jobs.entries()) {
        const result = results[position];
        if (result === POSTPONED) count = Math.min(count, index);
        else {
          decoded[index] = { ...decoded[index], [part]: result };
          characters += result?.json?.length ?? 0;
        }
      }
    }
    return decoded.slice(0, count);
  }

  /** Decodes what needs no schema, and groups the rest, in the order of each group's first record. */
  #step(topic: string, records: readonly RawRecord[]): { decoded: DecodedRecord[]; groups: Iterable<Group> } {
    const decoded: DecodedRecord[] = [];
    const groups = new Map<string, Group>();
    let bytes = 0;
    for (const [index, record] of records.entries()) {
      if (index >= STEP.records || bytes >= STEP.bytes) break;
      bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0);
      const plans = this.#plans(topic, record);
      decoded.push({
        key: isJob(plans.key) ? undefined : plans.key,
        value: isJob(plans.value) ? undefined : plans.value,
      });
      for (const job of PARTS.map((part) => plans[part]).filter(isJob)) {
        const name = job.part + (typeof this.options[job.part] === 'object' ? '' : JSON.stringify(job.frame?.locator));
        if (groups.get(name)?.push({ ...job, index }) === undefined) groups.set(name, [{ ...job, index }]);
      }
    }
    return { decoded, groups: groups.values() };
  }

  #plans(topic: string, record: RawRecord): Record<RecordPart, Plan> {
    const { key, value } = record;
    const isAuto = this.options.key === 'auto' || this.options.value === 'auto';
    const internal = isAuto && key !== null ? decodeInternalRecord(topic, { key, value }) : undefined;
    const headers = record.headerCount > 0 && record.headerCount <= SEARCHED_HEADERS_MAX ? record.headers() : [];
    const planOf = (part: RecordPart): Plan => {
      const format = this.options[part];
      const bytes = record[part];
      if (bytes === null || format === 'raw') return undefined;
      if (format === 'int32' || format === 'int64') return decodeInteger(format, bytes);
      if (format === 'auto' && internal !== undefined) return internal[part];
      const frame = headerFrame(part, bytes, headers) ?? prefixedFrame(bytes);
      if (frame !== undefined || typeof format === 'object') return { part, bytes, frame };
      return format === 'auto' ? guess(part, bytes) : { format: 'none', error: `the ${part} has no schema id` };
    };
    return { key: planOf('key'), value: planOf('value') };
  }

  async #run(topic: string, jobs: Group): Promise<(Outcome | undefined)[]> {
    const [{ part }] = jobs;
    const format = this.options[part];
    if (typeof format === 'object') return this.#decodeWithGivenSchema(format, jobs);
    // An int64 from 2^24 on looks like a schema id with three bytes of payload, and may even match that schema. The
    // subject of the topic shows whether its producers use the registry for this part.
    const isAmbiguous = ({ bytes, frame }: Job) => format === 'auto' && bytes.length === 8 && !frame?.isInHeader;
    const subject = jobs.some(isAmbiguous)
      ? await this.#schemas.find({ subject: `${topic}-${part}`, version: 'latest' })
      : undefined;
    const framed = jobs.filter((job) => subject?.ok !== false || !isAmbiguous(job));
    const results = await this.#decodeFrames(framed.flatMap(({ frame }) => frame ?? []));
    const byJob = new Map<Job, Outcome | undefined>(framed.map((job, position) => [job, results[position]]));
    const hasNoSubject = subject?.ok === false && ABSENT.includes(subject.error.code);
    return jobs.map((job) => {
      const result = byJob.get(job);
      if (result === undefined) return hasNoSubject ? guess(part, job.bytes) : undefined;
      const isBinary = result !== POSTPONED && hasFailed(result) && (result.schemaId ?? 0) > PLAUSIBLE_ID_MAX;
      return isBinary && format === 'auto' && !job.frame?.isInHeader ? undefined : result;
    });
  }

  /** Decodes frames that name the same schema. */
  async #decodeFrames(frames: readonly Frame[]): Promise<Outcome[]> {
    const locator = frames[0]?.locator;
    if (locator === undefined) return [];
    const name = 'id' in locator ? { schemaId: locator.id } : { schemaGuid: locator.guid };
    const payloads = frames.map(({ payload }) => payload);
    const found = await this.#schemas.find(locator);
    const results = found.ok
      ? await this.#decodePayloads(found.value, payloads, { framing: 'confluent', messageName: undefined })
      : payloads.map((payload) => undecoded(payload, found.error.message));
    return results.map((result) => (result === POSTPONED ? result : { ...result, ...name }));
  }

  /** Plain Avro can begin like the wire format, so what fails without its "schema id" is tried again with it. */
  async #decodeWithGivenSchema({ schema, messageName }: GivenSchema, jobs: readonly Job[]): Promise<Outcome[]> {
    const byJob = new Map<Job, Outcome | undefined>();
    for (const framing of ['confluent', 'plain'] as const) {
      const tried = jobs.filter((job) => (framing === 'plain' ? hasFailed(byJob.get(job)) : job.frame !== undefined));
      const payloads = tried.map(({ frame, bytes }) => (framing === 'plain' ? bytes : (frame?.payload ?? bytes)));
      const results = await this.#decodePayloads(schema, payloads, { framing, messageName });
      for (const [position, job] of tried.entries())
        if (!byJob.has(job) || !hasFailed(results[position])) byJob.set(job, results[position]);
    }
    return jobs.flatMap((job) => byJob.get(job) ?? []);
  }

  async #decodePayloads(schema: ResolvedSchema, payloads: Buffer[], options: PayloadOptions): Promise<Outcome[]> {
    const { type, text, imports } = schema;
    const call =
      payloads.length === 0
        ? success([])
        : await this.options.engine.decode({ type, text, imports }, payloads, options);
    return payloads.map((payload, position) => {
      const result: Result<DecodedPayload> | undefined = call.ok ? call.value[position] : call;
      if (call.ok && result?.ok === false && result.error.code === 'THROTTLING_QUOTA_EXCEEDED') return POSTPONED;
      if (result?.ok !== true) return undecoded(payload, result?.error.message ?? '');
      const { json, typeName } = result.value;
      return { format: FORMATS[type], json, ...(typeName !== '' && { typeName }) };
    });
  }
}

function isJob(plan: Plan): plan is Job {
  return plan !== undefined && 'part' in plan;
}

function hasFailed(outcome: Outcome | undefined): boolean {
  return outcome === undefined || (outcome !== POSTPONED && outcome.error !== undefined);
}

function undecoded(payload: Buffer, error: string): DecodedData {
  return { ...readableParts(payload), error };
}

/** A key of four or eight bytes that is not text is taken for an integer. */
function guess(part: RecordPart, bytes: Buffer): DecodedData | undefined {
  if (part !== 'key' || (bytes.length !== 4 && bytes.length !== 8) || textOf(bytes) !== undefined) return undefined;
  return decodeInteger(bytes.length === 4 ? 'int32' : 'int64', bytes);
}
