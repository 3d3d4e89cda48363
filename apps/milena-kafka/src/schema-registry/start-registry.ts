import { join } from 'node:path';
import { success } from '@milena/model';
import { noMeter, noTracer, type SchemaEngine } from '@milena/platform';
import { nodeClock, nodeTimers } from '@milena/platform-node/portable';
import { createRestSchemaSource } from '@milena/schema-registry-rest';
import { SchemaRegistryServer, type RestHandler } from '@milena/schema-registry-server';
import type { SchemaState } from '@milena/schemas';
import { Access } from '@milena/security';
import { parseSchemas, type SeedSchema } from '@milena/seed';
import type { Message } from '../api/kafka';
import type { KafkaOptions } from '../api/options';
import { addressesOf } from '../cluster/addresses';
import { stderrLogger } from '../cluster/stderr-logger';
import { decodeMessages, type Decoding } from './decode-messages';
import { LocalSchemaLog } from './local-schema-log';
import { resetRecords, RETAINED_SUBJECT, versionRecordsOf } from './reset-records';
import { ANONYMOUS, serveRest } from './serve-rest';

const LOOKUP_TIMEOUT_MS = 30_000;

/** The schema registry of one cluster. */
export interface Registry {
  readonly url: string;
  decode(topic: string, messages: readonly Message<Buffer>[]): Promise<Decoding[]>;
  /** Restores the initial subjects and settings. Every id and GUID continues to resolve to its schema. */
  reset(): Promise<void>;
  stop(): Promise<void>;
}

/** Allows everything, but leaves RETAINED_SUBJECT out of lists. */
class TestAccess extends Access {
  constructor(private readonly api: string) {
    super();
  }

  override may(...[operation, , subject]: Parameters<Access['may']>): boolean {
    return subject !== RETAINED_SUBJECT || (operation === 'READ' && this.api !== 'ListSubjects');
  }
}

async function register(handle: RestHandler, { subject, path, body: sent }: SeedSchema): Promise<void> {
  const { status, body } = await handle({ method: 'POST', url: path, headers: {}, body: sent }, ANONYMOUS);
  if (status !== 200) throw new Error(`cannot register subject ${subject}: ${(JSON.parse(body) as Error).message}`);
}

/** Starts a registry, and resolves when it has its initial subjects. The caller must have locked `options.dataDir`. */
export async function startRegistry(engine: SchemaEngine, options: KafkaOptions, clusterId: string): Promise<Registry> {
  const { schemaRegistry = true, dataDir } = options;
  const own = typeof schemaRegistry === 'boolean' ? {} : schemaRegistry;
  const logger = stderrLogger(options.log, { node: 'registry' });
  let log!: LocalSchemaLog<SchemaState>;
  const { handleRest } = new SchemaRegistryServer({
    platform: { clock: nodeClock, timers: nodeTimers, logger, meter: noMeter, tracer: noTracer },
    engineOf: () => engine,
    defaultLevel: 'BACKWARD',
    openLog: (consumer) => (log = new LocalSchemaLog(consumer, dataDir && join(dataDir, 'schemas.jsonl'))),
    access: (_caller, api) => success(new TestAccess(api)),
    audit() {},
    admitChange: () => true,
    clusterId: () => clusterId,
  });
  for (const schema of parseSchemas(own)) await register(handleRest, schema);
  const initial = versionRecordsOf(log.view.state, Object.keys(own.subjects ?? {}));
  const { url, localUrl, close } = await serveRest(handleRest, addressesOf(options), own.port ?? 0);
  const source = createRestSchemaSource({ url: localUrl, timeoutMs: LOOKUP_TIMEOUT_MS });
  if (!source.ok) throw new Error(`the URL of the schema registry ${source.error.message}`);
  return {
    url,
    decode: (topic, messages) => decodeMessages({ engine, source: source.value }, topic, messages),
    async reset() {
      const { state, endOffset } = log.view;
      const appended = await log.append(state.encode(resetRecords(state, initial)), endOffset);
      if (!appended.ok) throw new Error(`cannot reset the schema registry: ${appended.error.message}`);
    },
    stop() {
      log.close();
      return close();
    },
  };
}
