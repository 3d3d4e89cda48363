import type { Plain } from '@milena/cluster-protocol';
import { ANY_RECORD_NAME, success, type Result } from '@milena/model';
import type { SharedSchemaEngine } from '@milena/platform';
import type { GetStatusResponse, SubjectSchemaIds } from '@milena/proto/registry/registry';
import { registryFailure, type CompatibilityLevel, type RegistryResult } from '@milena/schemas';
import type { Access } from '@milena/security';
import {
  checkCompatibility,
  findSchema,
  getImports,
  getLatestWithMetadata,
  getSchema,
  getSettings,
  getVersion,
  listReferrers,
  listSubjects,
  listVersions,
  listVersionsOfSchema,
  serializeSchema,
} from './operations/read-operations';
import { RecordNameIndex } from './operations/record-name-index';
import type { RegistryCall } from './operations/registry-call';
import type { RegistryContext } from './operations/registry-context';
import type { RegistryCaller, RegistryOperations } from './operations/registry-operations';
import { RegistryStore, type RegistryStoreOptions } from './operations/registry-store';
import { deleteVersions, registerSchema, updateConfig, updateMode } from './operations/write-operations';
import { createRestHandler, type RestHandler } from './rest/rest-handler';

/** The time after which a call starts no further parse or append. Confluent's clients wait 60 s for a response. */
const CALL_TIMEOUT_MS = 30_000;

export interface SchemaRegistryServerOptions extends RegistryStoreOptions {
  readonly engineOf: SharedSchemaEngine;
  /** The compatibility level that applies while no global level is set. */
  readonly defaultLevel: CompatibilityLevel;
  /** Whether to reject the changes that Confluent's registry accepts, but that a reader may fail on. Default: false. */
  readonly isStrict?: boolean;
  /** Returns the caller's current authorization. It must fail while the node may lack some of the cluster's ACLs. */
  readonly access: (caller: RegistryCaller, api: string) => Result<Access>;
  /** Returns the id of the Kafka cluster; undefined until it is known. */
  readonly clusterId: () => string | undefined;
}

/** The logic of a schema registry, without its listeners. It follows its topic from its construction on. */
export class SchemaRegistryServer {
  readonly operations: RegistryOperations;
  /** Serves Confluent's REST API for an authenticated caller. */
  readonly handleRest: RestHandler;
  readonly #context: RegistryContext;
  readonly #recordNames: RecordNameIndex;

  constructor(private readonly options: SchemaRegistryServerOptions) {
    const { platform, defaultLevel, isStrict = false, clusterId } = options;
    const store = new RegistryStore(options);
    this.#context = { platform, defaultLevel, isStrict, store, storedKeys: new WeakMap() };
    this.#recordNames = new RecordNameIndex(platform);
    this.operations = {
      listSubjects: this.#operation('ListSubjects', listSubjects),
      listVersions: this.#operation('ListVersions', listVersions),
      getVersion: this.#operation('GetVersion', getVersion),
      getLatestWithMetadata: this.#operation('GetLatestWithMetadata', getLatestWithMetadata),
      getSchema: this.#operation('GetSchema', getSchema),
      listVersionsOfSchema: this.#operation('ListVersionsOfSchema', listVersionsOfSchema),
      getImports: this.#operation('GetImports', getImports),
      serializeSchema: this.#operation('SerializeSchema', serializeSchema),
      listReferrers: this.#operation('ListReferrers', listReferrers),
      findSchema: this.#operation('FindSchema', findSchema),
      checkCompatibility: this.#operation('CheckCompatibility', checkCompatibility),
      registerSchema: this.#operation('RegisterSchema', registerSchema),
      deleteVersions: this.#operation('DeleteVersions', deleteVersions),
      getSettings: this.#operation('GetSettings', getSettings),
      updateConfig: this.#operation('UpdateConfig', updateConfig),
      updateMode: this.#operation('UpdateMode', updateMode),
    };
    this.handleRest = createRestHandler({ operations: this.operations, clusterId }, platform.tracer);
    const { meter } = platform;
    const state = () => store.log.view?.state;
    const subjectsHelp = 'Subjects, including soft-deleted ones.';
    meter.gauge('milena_schema_registry_subjects', subjectsHelp, () => state()?.subjects.size ?? 0);
    meter.gauge('milena_schema_registry_schemas', 'Schema ids in use.', () => state()?.schemas.size ?? 0);
    const healthyHelp = '1 if the registry follows the schemas topic and may write to it.';
    meter.gauge('milena_schema_registry_healthy', healthyHelp, () => Number(this.isLoaded && !this.problem));
    const offsetHelp = 'The offset up to which the schemas topic is applied.';
    meter.gauge('milena_schema_registry_applied_offset', offsetHelp, () => store.log.view?.endOffset ?? 0);
  }

  /** Whether the topic has been read to its end once. From then on, known schemas are served without the brokers. */
  get isLoaded(): boolean {
    return this.#context.store.log.view !== undefined;
  }

  /** Why the registry cannot follow its topic or must not write to it; undefined if it is healthy. */
  get problem(): string | undefined {
    return this.#context.store.log.problem?.message;
  }

  /** What cluster health reports about the schemas topic. */
  topicStatus(): Pick<
    Plain<GetStatusResponse>,
    'readProblem' | 'unsafeReason' | 'protectionDenied' | 'skippedRecords'
  > {
    const { log, skippedRecords } = this.#context.store;
    const { code, message = '' } = log.problem ?? {};
    const isUnsafe = code === 'INVALID_CONFIG';
    return {
      readProblem: isUnsafe ? '' : message,
      unsafeReason: isUnsafe ? message : '',
      protectionDenied: log.isProtectionDenied,
      skippedRecords: skippedRecords.list(),
    };
  }

  /**
   * Returns for each subject the ids and GUIDs of its versions, including soft-deleted ones and all that were
   * acknowledged before the call. A subject may end with ANY_RECORD_NAME. It checks no ACL, because it serves the brokers.
   */
  async schemaIds(subjects: readonly string[]): Promise<Result<readonly Plain<SubjectSchemaIds>[]>> {
    const caughtUp = await this.#context.store.log.catchUp();
    if (!caughtUp.ok) return caughtUp;
    const { state } = caughtUp.value;
    const isPattern = (subject: string) => subject.endsWith(ANY_RECORD_NAME);
    const byPrefix = subjects.some(isPattern) ? await this.#recordNames.of(caughtUp.value) : undefined;
    const lists = subjects.map((subject) =>
      isPattern(subject)
        ? [...(byPrefix?.get(subject.slice(0, -ANY_RECORD_NAME.length)) ?? [])]
        : (state.subjects.get(subject)?.map(({ schema }) => schema) ?? []),
    );
    return success(lists.map((list) => ({ ids: list.map(({ id }) => id), guids: list.map(({ guid }) => guid) })));
  }

  /** Wraps a handler with the lookup of its caller's ACLs, its deadline and its metrics. */
  #operation<Request, Response>(
    api: string,
    handler: (
      context: RegistryContext,
      request: Request,
      call: RegistryCall,
    ) => RegistryResult<never> | Promise<RegistryResult<Response>>,
  ): (request: Request, caller: RegistryCaller) => Promise<RegistryResult<Response>> {
    const { clock, meter } = this.options.platform;
    const labels = { operation: api };
    const durationHelp = 'Duration of schema registry operations.';
    const duration = meter.histogram('milena_schema_registry_operation_duration_seconds', durationHelp, labels);
    return async (request, caller) => {
      const { principal, remoteAddress, trace } = caller;
      const startMs = clock.monotonicMs();
      const deadlineMs = startMs + CALL_TIMEOUT_MS;
      const access = this.options.access(caller, api);
      const result = access.ok
        ? await handler(this.#context, request, {
            principal,
            remoteAddress,
            trace,
            api,
            access: access.value,
            engine: this.options.engineOf(principal),
            deadlineMs,
          })
        : registryFailure('UNAVAILABLE', access.error.message);
      duration.record((clock.monotonicMs() - startMs) / 1000);
      if (!result.ok) {
        const help = 'Failed schema registry operations, by the error code of the REST API.';
        const errorLabels = { ...labels, error_code: String(result.error.errorCode) };
        meter.counter('milena_schema_registry_errors_total', help, errorLabels).add(1);
      }
      return result;
    };
  }
}
