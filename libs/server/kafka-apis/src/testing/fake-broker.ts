import { DEFAULT_BROKER_LIMITS, RecentlyFencedBrokers } from '@milena/broker-lifecycle';
import { resolveServerConfig, type ServerConfig } from '@milena/config-schema';
import { joinFrame, type Api, type RequestInputOf, type ResponseOf } from '@milena/kafka-protocol';
import {
  createDelta,
  emptyImage,
  type BrokerListener,
  type MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import {
  failure,
  offset,
  producerId,
  success,
  uuidFromBytes,
  type Offset,
  type Result,
  type Uuid,
} from '@milena/model';
import { noMeter, noTracer, ONLY_TURN, type Tracer, type UnaryOutcome, sameThreadWriter } from '@milena/platform';
import {
  createMemoryDisk,
  createMemoryStateStores,
  createRecordingLogger,
  createSeededRandom,
  createVirtualTime,
  memoryCompressor,
} from '@milena/platform/testing';
import type {
  AppendOutcome,
  AppendRequest,
  DirectoryState,
  EpochEndResult,
  EpochEndQuery,
  FetchOutcome,
  FetchRequest,
  OffsetQueryResult,
  OffsetQuery,
  RecordDeletion,
} from '@milena/replica-manager';
import type { BrokerContext } from '../broker-context';
import type { ClientConnection } from '../client-connection';
import type { ApiPorts } from '../api-ports';
import { ClientThrottle } from '../client-quotas/client-throttle';
import { createApiHandler } from '../create-api-handler';
import { fakeGroups } from './fake-groups';
import { fakeShares } from './fake-shares';
import { fakeTransactions } from './fake-transactions';

/** A uuid that ends in `last`. */
export function testUuid(last: number): Uuid {
  return uuidFromBytes(Buffer.from([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, last]));
}

/**
 * A topic of the fake cluster. Broker 1 leads partition 0, broker 2 leads partition 1, and partition 2 has no leader.
 */
export const EVENTS = { name: 'events', id: testUuid(1) };
/** Topic of the fake cluster with one partition led by broker 1. */
export const AUDIT = { name: 'audit', id: testUuid(2) };

/** The connection on which requests to a `FakeBroker` arrive. */
export const CLIENT: ClientConnection = {
  id: 1,
  listenerName: 'PLAINTEXT',
  remoteAddress: '127.0.0.1:5000',
  principal: 'User:alice',
  closed: new AbortController().signal,
  markAuthenticated() {},
  closeAfterResponse() {},
};

function listenersOf(brokerId: number): readonly BrokerListener[] {
  const host = `host${brokerId}`;
  return [
    { name: 'PLAINTEXT', host, port: 9092, securityProtocol: 'PLAINTEXT' },
    { name: 'INTERNAL', host, port: 9094, securityProtocol: 'PLAINTEXT' },
  ];
}

/** The record that registers a broker with a client listener and an inter-broker listener. */
export function registration(brokerId: number, fenced = false): MetadataRecord {
  return {
    type: 'RegisterBrokerRecord',
    brokerId,
    incarnationId: testUuid(100 + brokerId),
    listeners: listenersOf(brokerId),
    features: [{ name: 'kraft.version', minLevel: 0, maxLevel: 1 }],
    rack: `rack${brokerId}`,
    fenced,
    inControlledShutdown: false,
    logDirectories: [testUuid(200 + brokerId)],
  };
}

/** Records that create a topic whose partitions are led by `leaders`, in epoch 5. */
export function topicRecords({ name, id }: { name: string; id: Uuid }, leaders: readonly number[]): MetadataRecord[] {
  return [
    { type: 'TopicRecord', name, topicId: id },
    ...leaders.map((leader, partitionId): MetadataRecord => {
      return {
        type: 'PartitionRecord',
        topicId: id,
        partitionId,
        replicas: [1, 2, 3],
        isr: leader === -1 ? [3] : [leader],
        addingReplicas: [],
        removingReplicas: [],
        leader,
        leaderEpoch: 5,
        partitionEpoch: 0,
        leaderRecoveryState: 'RECOVERED',
        directories: [testUuid(201), testUuid(202), testUuid(203)],
      };
    }),
  ];
}

/** The record that makes a topic a read-only mirror. */
export function mirrorRecord({ id: topicId }: { id: Uuid }): MetadataRecord {
  const ids = { topicId, linkId: testUuid(90), sourceTopicId: testUuid(91) };
  const unset = { failure: '', promotion: undefined, firstWritableEpoch: undefined };
  return {
    type: 'MirrorTopicRecord',
    ...ids,
    ...unset,
    version: 1,
    state: 'mirroring',
    createdAtMs: 0,
    changedAtMs: 0,
  };
}

function replayed(image: MetadataImage, records: readonly MetadataRecord[]): MetadataDelta {
  const delta = createDelta(image);
  let next: number = image.provenance.offset + 1;
  for (const record of records) delta.replay(record, offset(next++), 1);
  return delta;
}

/** A successful `AppendOutcome`. */
export function appended({ topicPartition }: AppendRequest['entries'][number], baseOffset = 0): AppendOutcome {
  return { topicPartition, error: 'NONE', baseOffset, appendTimestamp: -1, logStartOffset: 0 };
}

/** A successful `FetchOutcome` that contains `records`. */
export function fetched({ topicPartition }: FetchRequest['entries'][number], records = Buffer.alloc(0)): FetchOutcome {
  const offsets = { highWatermark: 7, lastStableOffset: 6, logStartOffset: 0 };
  return { topicPartition, error: 'NONE', ...offsets, abortedTransactions: [], records };
}

function serverConfig(config: Readonly<Record<string, string>>): ServerConfig {
  const keys = { 'process.roles': 'broker', 'node.id': '1', 'controller.listener.names': 'CONTROLLER', ...config };
  const entries = Object.entries(keys).map(([key, text]) => {
    return { key, text, origin: { source: 'file' as const, place: 'spec' } };
  });
  const resolved = resolveServerConfig(entries);
  if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
  return resolved.config;
}

/**
 * Broker 1 of a three-broker cluster (broker 3 is fenced) with the real dispatcher and handlers. `send` encodes a
 * request, dispatches it and decodes the response. Specs script the responses of the log and the controller through the
 * public fields.
 */
export class FakeBroker {
  readonly appends: AppendRequest[] = [];
  readonly fetches: FetchRequest[] = [];
  readonly offsetQueries: OffsetQuery[] = [];
  readonly epochQueries: EpochEndQuery[] = [];
  readonly deletions: RecordDeletion[] = [];
  readonly controllerCalls: { readonly method: string; readonly request: Uint8Array; readonly timeoutMs: number }[] =
    [];
  readonly logger = createRecordingLogger();
  onAppend: (request: AppendRequest) => readonly AppendOutcome[] = ({ entries }) =>
    entries.map((entry) => appended(entry));
  onFetch: (request: FetchRequest) => readonly FetchOutcome[] = ({ entries }) => entries.map((entry) => fetched(entry));
  onListOffsets: (query: OffsetQuery) => Omit<OffsetQueryResult, 'topicPartition'> = () => {
    return { error: 'NONE', timestamp: -1, offset: 42, leaderEpoch: 5 };
  };
  onEpochEnd: (query: EpochEndQuery) => Omit<EpochEndResult, 'topicPartition'> = () => {
    return { error: 'NONE', leaderEpoch: 4, endOffset: 9 };
  };
  onProducers: BrokerContext['replicaManager']['producers'] = () => success([]);
  onController: (method: string, request: Uint8Array) => UnaryOutcome = () => {
    return { ok: false, error: { reason: 'refused', message: 'connection refused' } };
  };
  /** Scripts the responses of the quorum leader. */
  onQuorum: (method: string, request: Uint8Array) => Result<Uint8Array> = () =>
    failure('LEADER_NOT_AVAILABLE', 'nobody');
  logDirectories: readonly DirectoryState[] = [];
  /** Scripts the result of assigning a replica to a log directory. */
  onPlaced: BrokerContext['logDirectories']['alterReplicaLogDir'] = () => 'LOG_DIR_NOT_FOUND';
  /** Scripts the group coordinator. */
  groups: Partial<BrokerContext['groups']> = {};
  /** Scripts the transaction coordinator. */
  transactions: Partial<BrokerContext['transactions']> = {};
  /** Scripts the share group components. DeleteGroups also goes through them. */
  shares: Partial<BrokerContext['shares']> = {};
  nextProducerId: BrokerContext['producerIds']['next'] = () => Promise.resolve(success(producerId(1000)));
  image: MetadataImage = replayed(emptyImage, [
    registration(1),
    registration(2),
    registration(3, true),
    ...topicRecords(EVENTS, [1, 2, -1]),
    ...topicRecords(AUDIT, [1]),
  ]).apply();
  /** Offsets of the metadata log that handlers waited for. */
  readonly awaited: number[] = [];
  readonly #time = createVirtualTime();
  readonly #lostBrokers = new RecentlyFencedBrokers(this.#time.clock);
  /** The context passed to the handlers. */
  readonly context: BrokerContext;
  #connection = CLIENT;
  readonly #handle: ReturnType<typeof createApiHandler>;
  #correlationId = 0;

  constructor(config: Readonly<Record<string, string>> = {}, ports: Partial<ApiPorts> = {}, tracer = noTracer) {
    const context = this.#context(config, tracer);
    this.context = Object.assign(context, { throttle: new ClientThrottle(context) });
    this.#handle = createApiHandler(this.context, {
      logins: () => undefined,
      logging: undefined,
      audit() {},
      admitChange: () => true,
      ...ports,
      deriveScramKeys: (mechanism, saltedPassword) => ({
        storedKey: Buffer.from(`${mechanism} stored ${saltedPassword.toString()}`),
        serverKey: Buffer.from(`${mechanism} server ${saltedPassword.toString()}`),
      }),
    });
  }

  /** The broker's wall clock. Only `passTime` advances it. */
  get nowMs(): number {
    return this.#time.clock.wallMs();
  }

  /** Advances virtual time and runs the timers that become due. */
  async passTime(ms: number): Promise<void> {
    await this.#time.advance(ms);
  }

  /**
   * Sends a request and resolves to the decoded response, or to undefined if there is none. Rejects if the broker
   * closes the connection.
   */
  async send<A extends Api>(api: A, version: number, request: RequestInputOf<A>): Promise<ResponseOf<A> | undefined> {
    const correlationId = ++this.#correlationId;
    const frame = api.encodeRequest({ apiVersion: version, correlationId, clientId: 'spec' }, request as never);
    const response = await this.sendBytes(frame);
    if (response === undefined) return undefined;
    const decoded = api.decodeResponse(version, response);
    expect(decoded.correlationId).toBe(correlationId);
    return decoded.body as ResponseOf<A>;
  }

  /** Sends a request and resolves to the decoded response. Throws if there is none. */
  async call<A extends Api>(api: A, version: number, request: RequestInputOf<A>): Promise<ResponseOf<A>> {
    const response = await this.send(api, version, request);
    if (response === undefined) throw new Error('no response');
    return response;
  }

  /** Sends a raw frame. Overwrites the frame after the response, as a listener reuses its buffer. */
  async sendBytes(frame: Buffer, turn = ONLY_TURN): Promise<Buffer | undefined> {
    const response = await this.#handle(frame, this.#connection, turn);
    frame.fill(0xff);
    return response === undefined ? undefined : joinFrame(response);
  }

  /** Sends later requests on a new connection. */
  reconnect(overrides: Partial<ClientConnection> = {}): void {
    this.#connection = { ...CLIENT, ...overrides };
  }

  /** Applies records to the metadata image immediately. Returns the offset of the last one. */
  commit(records: readonly MetadataRecord[]): Offset {
    const delta = replayed(this.image, records);
    this.image = delta.apply();
    this.#lostBrokers.apply(delta, this.image);
    return this.image.provenance.offset;
  }

  #context(config: Readonly<Record<string, string>>, tracer: Tracer): Omit<BrokerContext, 'throttle'> {
    const { clock, timers } = this.#time;
    const random = createSeededRandom(1);
    const groups = (): BrokerContext['groups'] => fakeGroups(this.groups);
    const transactions = (): BrokerContext['transactions'] => fakeTransactions(this.transactions);
    const shares = (): BrokerContext['shares'] => fakeShares(this.shares);
    return {
      nodeId: 1,
      clusterId: testUuid(50),
      config: {
        nodeId: 1,
        clusterId: testUuid(50),
        listeners: listenersOf(1),
        interBrokerListenerName: 'INTERNAL',
        server: serverConfig(config),
        limits: DEFAULT_BROKER_LIMITS,
      },
      platform: {
        clock,
        timers,
        random,
        disk: createMemoryDisk({ random }),
        diskWriter: sameThreadWriter,
        stateStores: createMemoryStateStores(),
        compressor: memoryCompressor,
        logger: this.logger,
        tracer,
        meter: noMeter,
      },
      replicaManager: this.#replicaManager(),
      replicaLogs: { list: () => [], count: () => 0, find: () => undefined },
      logDirectories: {
        describe: () => this.logDirectories,
        condition: () => ({ isAnyFull: false, spareBytes: Infinity, offlineCount: 0, stalled: [] }),
        alterReplicaLogDir: (topicPartition, path) => this.onPlaced(topicPartition, path),
      },
      producerIds: { next: () => this.nextProducerId() },
      lostBrokers: this.#lostBrokers,
      tieringDescriber: () => undefined,
      get groups() {
        return groups();
      },
      get transactions() {
        return transactions();
      },
      get shares() {
        return shares();
      },
      controllerChannel: {
        unary: (method, request, timeoutMs) => {
          this.controllerCalls.push({ method, request, timeoutMs });
          return Promise.resolve(this.onController(method, request));
        },
        close() {},
      },
      quorum: {
        send: (rpc, request) => {
          const response = this.onQuorum(rpc.method, rpc.encodeRequest(request));
          return Promise.resolve(response.ok ? success(rpc.decodeResponse(response.value)) : response);
        },
        close() {},
      },
      image: () => this.image,
      waitForMetadata: (awaited) => {
        this.awaited.push(awaited);
        return Promise.resolve(this.image.provenance.offset >= awaited);
      },
    };
  }

  #replicaManager(): BrokerContext['replicaManager'] {
    return {
      append: (request, respond) => {
        const entries = request.entries.map((entry) => ({ ...entry, batches: Buffer.from(entry.batches) }));
        this.appends.push({ ...request, entries });
        respond(this.onAppend(request));
      },
      fetch: (request, respond) => {
        this.fetches.push(request);
        respond(this.onFetch(request));
      },
      writeMarkers: () => {
        throw new Error('unexpected WriteTxnMarkers');
      },
      deleteRecords: (deletion) => {
        this.deletions.push(deletion);
        return success({ topicPartition: deletion.topicPartition, topicId: EVENTS.id, before: offset(5) });
      },
      awaitLowWatermark: ({ before }) => Promise.resolve(success(before)),
      listOffsets: (queries, respond) => {
        this.offsetQueries.push(...queries);
        respond(queries.map((query) => ({ topicPartition: query.topicPartition, ...this.onListOffsets(query) })));
      },
      maxTimestamp: () => undefined,
      producers: (topicPartition) => this.onProducers(topicPartition),
      endOffsetForEpoch: (queries) => {
        this.epochQueries.push(...queries);
        return queries.map((query) => ({ topicPartition: query.topicPartition, ...this.onEpochEnd(query) }));
      },
    };
  }
}
