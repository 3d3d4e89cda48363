import { failure, success, type ResolvedSchema, type Result } from '@milena/model';
import { noMeter, sleep, type SchemaEngine } from '@milena/platform';
import { createRecordingLogger, createRecordingTracer, createVirtualTime } from '@milena/platform/testing';
import { isJsonObject, parseJson, type JsonObject, type SchemaState } from '@milena/schemas';
import { Access, type AuditEvent } from '@milena/security';
import type { SchemaLog, SchemaLogConsumer, SchemaLogRecord } from '../log/schema-log';
import { SchemaRegistryServer, type SchemaRegistryServerOptions } from '../schema-registry-server';

/** What the next append does. `lost-response` appends the batch, and `lost-request` does not; both report `unknown`. */
type Fault = 'lost-response' | 'lost-request' | Result<never>;

/**
 * Registries on one topic in memory, under virtual time. An instance reads the topic only when it catches up or appends.
 *
 * A schema is a JSON object with the fields of a record, such as `{"a":1,"b":0}`, where 1 marks a field as required. A
 * reader needs its required fields from the writer. Parsing a schema with the field `slow` takes that many milliseconds.
 * A schema with the field `legacy` can be compared, but is not accepted as a new one.
 */
export class RegistryFixture {
  readonly time = createVirtualTime();
  readonly logger = createRecordingLogger();
  readonly tracer = createRecordingTracer();
  readonly records: SchemaLogRecord[] = [];
  readonly faults: Fault[] = [];
  readonly audited: AuditEvent[] = [];
  readonly enginePrincipals = new Set<string>();
  engineCalls = 0;
  isBrokerDown = false;
  /** Whether the responses of `send` keep the field `guid`, which is noise in most specs. */
  showsGuids = false;

  /** Starts an instance, and returns a function that sends it a request such as `GET /subjects`. */
  start(options: Partial<SchemaRegistryServerOptions> = {}) {
    const { clock, timers } = this.time;
    const server = new SchemaRegistryServer({
      platform: { clock, timers, logger: this.logger, tracer: this.tracer, meter: noMeter },
      openLog: (consumer) => this.#log(consumer),
      engineOf: (principal) => this.#engine(principal),
      defaultLevel: 'BACKWARD',
      access: () => success(new Access()),
      audit: (event) => void this.audited.push(event),
      admitChange: () => true,
      clusterId: () => 'cluster-1',
      ...options,
    });
    /** Resolves to the status and the body. The body of a request is text, or a schema as an object. */
    const send = async (line: string, body: string | object = '', headers = {}): Promise<string> => {
      const [method = '', url = ''] = line.split(' ');
      const text = typeof body === 'string' ? body : JSON.stringify({ schema: JSON.stringify(body) });
      const caller = { principal: 'User:alice', remoteAddress: '10.0.0.1:1' };
      const response = await server.handleRest({ method, url, headers, body: text }, caller);
      const shown = this.showsGuids ? response.body : response.body.replace(/,"guid":"[^"]+"|"guid":"[^"]+",/g, '');
      return `${response.status} ${shown}`;
    };
    return { server, send, call: (...request: Parameters<typeof send>) => this.time.resolve(send(...request)) };
  }

  #log(consumer: SchemaLogConsumer<SchemaState>): SchemaLog<SchemaState> {
    const view = { state: consumer.createState(), endOffset: 0 };
    const read = () => {
      for (const record of this.records.slice(view.endOffset))
        consumer.apply(view.state, { ...record, offset: view.endOffset++ });
    };
    read();
    return {
      view,
      problem: undefined,
      isProtectionDenied: false,
      catchUp: async () => {
        await sleep(this.time.timers, 1);
        if (this.isBrokerDown) return failure('REQUEST_TIMED_OUT', 'no broker responds');
        read();
        return success(view);
      },
      append: async (records, expectedOffset) => {
        await sleep(this.time.timers, 1);
        const fault = this.faults.shift();
        if (typeof fault === 'object') return fault;
        const isAtEnd = this.records.length === expectedOffset;
        if (isAtEnd && fault !== 'lost-request') this.records.push(...records);
        if (fault !== undefined) return success('unknown' as const);
        read();
        return success(isAtEnd ? ('appended' as const) : ('conflict' as const));
      },
    };
  }

  #engine(principal: string): SchemaEngine {
    const load = async ({ text }: ResolvedSchema): Promise<JsonObject | undefined> => {
      this.enginePrincipals.add(principal);
      const fields = parseJson(text);
      if (!isJsonObject(fields)) return undefined;
      await sleep(this.time.timers, Number(fields['slow'] ?? 0));
      return fields;
    };
    const unused = () => Promise.reject(new Error('a registry converts no payloads'));
    return {
      parse: async (schema) => {
        this.engineCalls += 1;
        const fields = await load(schema);
        if (fields === undefined) return failure('INVALID_REQUEST', 'line 1, column 1: not an object');
        if ('legacy' in fields) return failure('INVALID_REQUEST', 'not accepted as new');
        // The field `entry` stands for a map entry type, whose removal renumbers the messages.
        const normalized = JSON.stringify(
          fields,
          Object.keys(fields)
            .filter((name) => name !== 'entry')
            .sort(),
        );
        const canonical = JSON.stringify(fields);
        const sorted = 'entry' in fields ? `${normalized} with an entry type` : normalized;
        const asWritten = schema.type === 'PROTOBUF' ? canonical : normalized;
        return success({ canonical, normalized, keys: { asWritten, sorted, normalized } });
      },
      compare: async ({ reader, writer }) => {
        this.engineCalls += 1;
        const read = await load(reader);
        const written = await load(writer);
        if (read === undefined || written === undefined) return failure('INVALID_REQUEST', 'not an object');
        const missing = Object.keys(read).filter((name) => read[name] === 1 && !(name in written));
        const risks =
          'risky' in read ? [{ kind: 'RISK', path: '', description: 'may fail', isStrict: true as const }] : [];
        return success([
          ...missing.map((name) => ({ kind: 'MISSING', path: `/${name}`, description: 'no default' })),
          ...risks,
        ]);
      },
      serialize: ({ text, imports }) => Promise.resolve(success(`${text} with ${imports.length} imports, serialized`)),
      decode: unused,
      encode: unused,
    };
  }
}
