import { invalidField, resourceId, type AdminCall, type AdminRequest } from '@milena/admin-api';
import { failure, success, type ResolvedSchema, type Result } from '@milena/model';
import type { FoundSchema, SchemaSource } from '@milena/platform';
import { SerdeFormat, type RecordService, type Serde } from '@milena/proto/admin/record';
import {
  CachedSchemas,
  encodeData,
  RecordDecoder,
  resolveSchemaFile,
  type DataEncoding,
  type DataFormat,
  type RecordPart,
} from '@milena/record-serde';
import { createGrpcSchemaSource } from '@milena/record-serde/grpc';
import type { GatewayContext } from '../gateway-context';
import type { CallerDecoder } from './batch-scanner';
import { DecodingPauses } from './decoding-pauses';

/** Timeout of the lookup of a schema for records. It leaves time to fill a page with undecoded records. */
export const SCHEMA_LOOKUP_TIMEOUT_MS = 3_000;
/** After a timeout, lookups fail at once for this time, so that not every page waits for a registry that hangs. */
const PAUSE_MS = 5_000;
const FORMATS = {
  [SerdeFormat.UNSPECIFIED]: 'auto',
  [SerdeFormat.RAW]: 'raw',
  [SerdeFormat.REGISTRY]: 'registry',
  [SerdeFormat.INT32]: 'int32',
  [SerdeFormat.INT64]: 'int64',
} as const;
const TIMED_OUT = failure(
  'REQUEST_TIMED_OUT',
  `the schema registry did not respond within ${SCHEMA_LOOKUP_TIMEOUT_MS} ms`,
);

type ProduceRequest = AdminRequest<typeof RecordService, 'produceRecords'>;
type SerdeFields = Pick<ProduceRequest, 'keySerde' | 'valueSerde'>;

/** Applies the `key_serde` and `value_serde` of requests. Schemas are read as the caller, and cached for one call. */
export class RecordSerdes {
  readonly #cache = new CachedSchemas();
  readonly #pauses: DecodingPauses;
  #pausedUntilMs = -Infinity;

  constructor(private readonly context: GatewayContext) {
    this.#pauses = new DecodingPauses(context.schemaEngineOf, context.platform.clock);
  }

  /** Creates the decoder for one call. Fails with INVALID_REQUEST if a serde is invalid. */
  async decoder(request: SerdeFields, caller: AdminCall): Promise<Result<CallerDecoder>> {
    const formats: Record<RecordPart, DataFormat> = { key: 'auto', value: 'auto' };
    for (const part of ['key', 'value'] as const) {
      const serde = request[`${part}Serde`];
      if (serde === undefined) continue;
      if (serde.subject !== '' || serde.version !== undefined)
        return invalidField(`${part}_serde`, 'subject and version are only for producing; a record names its schema');
      const format = await this.#formatOf(serde, part, caller, { hasSubject: false });
      if (!format.ok) return format;
      formats[part] = format.value;
    }
    const ofCaller = { engine: this.#pauses.engineOf(caller.principal), source: this.#source(caller) };
    const options = { ...formats, ...ofCaller, cache: this.#cache, clock: this.context.platform.clock };
    return success(Object.assign(new RecordDecoder(options), { principal: caller.principal }));
  }

  /** Encodes the keys or values of a request, and returns them by the index of their record. Fails at the first misfit. */
  async encode(request: ProduceRequest, part: RecordPart, caller: AdminCall): Promise<Result<Map<number, Buffer>>> {
    const encoding = await this.#encodingOf(request, part, caller);
    if (!encoding.ok) return encoding;
    const encoded = new Map<number, Buffer>();
    if (encoding.value === undefined) return success(encoded);
    const texts = new Map<number, string>();
    for (const [index, { [`${part}Data` as const]: data }] of request.records.entries()) {
      if (typeof data.value === 'string') texts.set(index, data.value);
      else if (data.value !== undefined)
        return invalidField(`records[${index}].${part}_bytes`, `${part}_serde encodes only the text in ${part}`);
    }
    const results = await encodeData(this.context.schemaEngineOf(caller.principal), encoding.value, [
      ...texts.values(),
    ]);
    if (!results.ok) return results;
    const indexes = [...texts.keys()];
    for (const [position, result] of results.value.entries()) {
      const index = indexes[position] ?? 0;
      if (!result.ok) return invalidField(`records[${index}].${part}`, result.error.message);
      encoded.set(index, result.value);
    }
    return success(encoded);
  }

  async #encodingOf(
    request: ProduceRequest,
    part: RecordPart,
    caller: AdminCall,
  ): Promise<Result<DataEncoding | undefined>> {
    const serde = request[`${part}Serde`];
    if (serde === undefined) return success(undefined);
    const hasSubject = serde.subject !== '' || serde.format === SerdeFormat.REGISTRY;
    const format = await this.#formatOf(serde, part, caller, { hasSubject });
    if (!format.ok) return format;
    if (hasSubject) {
      const subject = serde.subject === '' ? `${resourceId(request.parent)}-${part}` : resourceId(serde.subject);
      const found = await this.#source(caller)({ subject, version: serde.version ?? 'latest' });
      return found.ok ? success({ schema: found.value, messageName: serde.messageName || undefined }) : found;
    }
    if (serde.version !== undefined) return invalidField(`${part}_serde.version`, 'needs a subject');
    const { value } = format;
    return success(value === 'auto' || value === 'raw' || value === 'registry' ? undefined : value);
  }

  async #formatOf(
    serde: Serde,
    part: RecordPart,
    caller: AdminCall,
    { hasSubject }: { hasSubject: boolean },
  ): Promise<Result<DataFormat>> {
    const { format, subject, schemaFiles, messageName } = serde;
    if ([format !== SerdeFormat.UNSPECIFIED, subject !== '', schemaFiles.length > 0].filter(Boolean).length > 1)
      return invalidField(`${part}_serde`, 'set only one of format, subject and schema_files');
    const schema = schemaOf(schemaFiles);
    if (schema === undefined) {
      if (messageName === '' || hasSubject) return success(FORMATS[format]);
      return invalidField(`${part}_serde.message_name`, 'needs a schema');
    }
    const parsed = schema.ok ? await this.context.schemaEngineOf(caller.principal).parse(schema.value) : schema;
    if (!parsed.ok) return invalidField(`${part}_serde.schema_files`, parsed.error.message, parsed.error.code);
    return schema.ok ? success({ schema: schema.value, messageName: messageName || undefined }) : schema;
  }

  #source(caller: AdminCall): SchemaSource {
    const { externalRegistry, registry, platform } = this.context;
    // The access of a stream changes with the ACLs, so it is read at each lookup.
    const mayRead = (subject: string): boolean => caller.access.may('READ', 'SUBJECT', subject);
    const source: SchemaSource =
      externalRegistry === undefined
        ? createGrpcSchemaSource((method, request) => registry.forward(method, request, caller))
        : (locator) => externalRegistry(locator, caller.access.restriction && mayRead);
    return async (locator) => {
      if (platform.clock.monotonicMs() < this.#pausedUntilMs) return TIMED_OUT;
      const found = await new Promise<Result<FoundSchema>>((resolve, reject) => {
        const timer = platform.timers.after(SCHEMA_LOOKUP_TIMEOUT_MS, () => resolve(TIMED_OUT));
        source(locator)
          .finally(() => timer.cancel())
          .then(resolve, reject);
      });
      if (!found.ok && found.error.code === 'REQUEST_TIMED_OUT')
        this.#pausedUntilMs = platform.clock.monotonicMs() + PAUSE_MS;
      return found;
    };
  }
}

/** A browser knows only the base names of files, so an import that matches no path is looked up by its base name. */
function schemaOf(files: Serde['schemaFiles']): Result<ResolvedSchema> | undefined {
  const [main] = files;
  if (main === undefined) return undefined;
  return resolveSchemaFile(main, (wanted) => {
    const baseName = wanted.slice(wanted.lastIndexOf('/') + 1);
    const others = files.slice(1);
    return others.find(({ path }) => `/${path}`.endsWith(`/${wanted}`)) ?? others.find(({ path }) => path === baseName);
  });
}
