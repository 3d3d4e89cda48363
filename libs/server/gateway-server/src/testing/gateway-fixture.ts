import { create, toJson } from '@bufbuild/protobuf';
import { createRequestValidator } from '@milena/admin-api';
import type { Rpc } from '@milena/cluster-protocol';
import { resolveServerConfig } from '@milena/config-schema';
import type { MetadataRecord } from '@milena/metadata';
import { failure, success, uuidFromBytes, type Failure, type Result, type Uuid } from '@milena/model';
import {
  noMeter,
  noTracer,
  type SharedSchemaSource,
  type TraceContext,
  type UnaryOutcome,
  sameThreadWriter,
} from '@milena/platform';
import {
  createMemoryDisk,
  createMemoryNetwork,
  createMemoryStateStores,
  createRecordingLogger,
  createSeededRandom,
  createVirtualTime,
  fakeSchemaEngine,
  memoryCompressor,
} from '@milena/platform/testing';
import type { AdmitChange } from '@milena/security';
import { GatewayServer } from '../gateway-server';
import { RecordedStream } from './recorded-stream';
import { ScriptedLog } from './scripted-log';

type Json = Record<string, unknown>;
type Handler = (bytes: Uint8Array, trace: TraceContext | undefined) => Result<Uint8Array>;

/** Shared by all fixtures, because compiling the rules takes longer than most tests. */
const validate = createRequestValidator();

/** Returns a UUID whose last byte is `last`. */
export function testUuid(last: number): Uuid {
  return uuidFromBytes(Buffer.from([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, last]));
}

/**
 * A fixture: a gateway on virtual time, with a scripted metadata log, a scripted controller and an in-memory network.
 */
export class GatewayFixture {
  readonly time = createVirtualTime();
  readonly log = new ScriptedLog();
  readonly gateway: GatewayServer;
  readonly network = createMemoryNetwork(this.time);
  readonly #controller = new Map<string, Handler>();
  /** Whether a server listens at the controller's address. */
  isControllerUp = true;
  #hasController = false;

  constructor(
    keys: Readonly<Record<string, string>> = {},
    admitChange: AdmitChange = () => true,
    externalRegistry?: SharedSchemaSource,
  ) {
    const entries = { 'node.id': '201', 'process.roles': 'gateway', 'controller.listener.names': 'CONTROLLER' };
    const origin = { source: 'file', place: 'spec' } as const;
    const resolved = resolveServerConfig(
      Object.entries({ ...entries, ...keys }).map(([key, text]) => ({ key, text, origin })),
    );
    if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
    const random = createSeededRandom(1);
    this.gateway = new GatewayServer({
      platform: {
        ...this.time,
        random,
        disk: createMemoryDisk(),
        diskWriter: sameThreadWriter,
        stateStores: createMemoryStateStores(),
        compressor: memoryCompressor,
        logger: createRecordingLogger(),
        tracer: noTracer,
        meter: noMeter,
      },
      server: resolved.config,
      grpcListener: { port: 9644, hasTls: false },
      admitChange,
      validate,
      schemaEngineOf: () => fakeSchemaEngine,
      externalRegistry,
      newScramCredential: (of, password) => {
        const key = Buffer.from(`key of ${password}`);
        return Promise.resolve({ ...of, salt: Buffer.from('salt'), iterations: 8_192, storedKey: key, serverKey: key });
      },
      metadataLog: this.log.metadataLog,
      connector: this.network.join('gateway').connector,
      controllerChannel: { unary: (method, bytes, _timeoutMs, trace) => this.#unary(method, bytes, trace), close() {} },
      bootstrap: [{ host: 'controller', port: 9093 }],
      clusterId: () => Promise.resolve('cluster'),
      audit() {},
    });
    this.gateway.start();
  }

  /** Creates a fixture whose gateway has caught up with `records`. */
  static async with(
    records: readonly MetadataRecord[] = [],
    externalRegistry?: SharedSchemaSource,
  ): Promise<GatewayFixture> {
    const fixture = new GatewayFixture({}, undefined, externalRegistry);
    if (records.length > 0) fixture.log.commit(records);
    await fixture.pollReadiness(2);
    return fixture;
  }

  /** Advances time and checks the gateway's readiness, as its process does. */
  async pollReadiness(times = 1): Promise<boolean> {
    let isReady = false;
    for (let count = 0; count < times; count++) {
      await this.time.advance(50);
      isReady = this.gateway.isReady();
    }
    return isReady;
  }

  /** Sets the active controller's handler for an RPC. The handler must commit its own records to the log. */
  controller<Request, Response>(
    rpc: Rpc<Request, Response>,
    handle: (request: Request, trace: TraceContext | undefined) => Result<Response>,
  ): void {
    this.#controller.set(rpc.method, (bytes, trace) => {
      const response = handle(rpc.decodeRequest(bytes), trace);
      return response.ok ? success(rpc.encodeResponse(response.value)) : response;
    });
  }

  /**
   * Starts a broker's inter-broker listener, or another server, with these handlers. The host `controller` also serves
   * ReadIndex.
   */
  server(host: string, port: number, ...handlers: readonly ServedRpc[]): void {
    const server = this.network.join(host).server(port);
    if (host === 'controller') {
      this.#hasController = true;
      const { method, response } = this.log.readIndex;
      server.unary(method, () => Promise.resolve(response()));
    }
    for (const { method, response } of handlers) server.unary(method, (bytes) => Promise.resolve(response(bytes)));
    server.start();
  }

  /** Calls `Service/Method`. Resolves to the response as JSON, or to the failure. */
  async call(path: string, request: Json = {}, trace?: TraceContext): Promise<Json & { failure?: Failure }> {
    const found = this.gateway.methods.find(({ method }) => `${method.parent.name}/${method.name}` === path);
    if (found === undefined) throw new Error(`no method ${path}`);
    if (this.isControllerUp && !this.#hasController) this.server('controller', 9093);
    const { method, handle: response } = found;
    const call = {
      principal: 'User:ANONYMOUS',
      remoteAddress: '127.0.0.1:1',
      ...(trace === undefined ? {} : { trace }),
    };
    const outcome = await this.time.resolve(response(create(method.input, request as never), call), 60_000);
    if (!outcome.ok) return { failure: outcome.error };
    return toJson(method.output, create(method.output, outcome.value)) as Json;
  }

  /** Opens the stream `Service/Method`. It runs while the spec advances `time`. */
  stream(path: string, request: Json = {}, principal = 'User:ANONYMOUS'): RecordedStream {
    const found = this.gateway.streams.find(({ method }) => `${method.parent.name}/${method.name}` === path);
    if (found === undefined) throw new Error(`no streaming method ${path}`);
    if (this.isControllerUp && !this.#hasController) this.server('controller', 9093);
    return new RecordedStream(found, request, principal);
  }

  #unary(method: string, bytes: Uint8Array, trace: TraceContext | undefined): Promise<UnaryOutcome> {
    const handler = this.#controller.get(method);
    const response = handler?.(bytes, trace) ?? failure('NOT_CONTROLLER', 'no active controller');
    if (response.ok) return Promise.resolve({ ok: true, value: response.value });
    const { error } = response;
    return Promise.resolve({ ok: false, error: { reason: 'status', failure: error, message: error.message } });
  }
}

/** An RPC with the handler that a spec provides. */
export interface ServedRpc {
  readonly method: string;
  readonly response: (bytes: Uint8Array) => Result<Uint8Array>;
}

/** Pairs an RPC with a handler. */
export function served<Request, Response>(
  rpc: Rpc<Request, Response>,
  handle: (request: Request) => Result<Response>,
): ServedRpc {
  return {
    method: rpc.method,
    response: (bytes) => {
      const response = handle(rpc.decodeRequest(bytes));
      return response.ok ? success(rpc.encodeResponse(response.value)) : response;
    },
  };
}

/** The registration record of a broker whose inter-broker listener is `broker<id>:9094`. */
export function broker(brokerId: number, { fenced = false } = {}): MetadataRecord {
  const host = `broker${brokerId}`;
  return {
    type: 'RegisterBrokerRecord',
    brokerId,
    incarnationId: testUuid(100 + brokerId),
    listeners: [
      { name: 'PLAINTEXT', host, port: 9092, securityProtocol: 'PLAINTEXT' },
      { name: 'INTERNAL', host, port: 9094, securityProtocol: 'PLAINTEXT' },
    ],
    features: [{ name: 'kraft.version', minLevel: 0, maxLevel: 1 }],
    fenced,
    inControlledShutdown: false,
    logDirectories: [testUuid(200 + brokerId)],
  };
}

/** The registration record of a controller whose listener is `controller<id>:9093`. */
export const controller = (controllerId: number): MetadataRecord => ({
  type: 'RegisterControllerRecord',
  controllerId,
  incarnationId: testUuid(controllerId),
  listeners: [{ name: 'CONTROLLER', host: `controller${controllerId}`, port: 9093, securityProtocol: 'PLAINTEXT' }],
  features: [],
});

/**
 * The records of a topic whose partitions have replicas on brokers 1 and 2 and the given leaders; -1 means no leader.
 */
export function topic(name: string, id: number, leaders: readonly number[]): MetadataRecord[] {
  return [
    { type: 'TopicRecord', name, topicId: testUuid(id) },
    ...leaders.map((leader, partitionId): MetadataRecord => ({
      type: 'PartitionRecord',
      topicId: testUuid(id),
      partitionId,
      replicas: [1, 2],
      isr: leader === -1 ? [2] : [1, 2],
      addingReplicas: [],
      removingReplicas: [],
      leader,
      leaderEpoch: 5,
      partitionEpoch: 7,
      leaderRecoveryState: 'RECOVERED',
      directories: [testUuid(201), testUuid(202)],
    })),
  ];
}

/** The record that sets a topic config. */
export function topicConfig(resourceName: string, name: string, value: string): MetadataRecord {
  return { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName, name, value };
}
