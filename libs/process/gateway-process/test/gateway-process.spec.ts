import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { create, createFileRegistry, fromBinary, toBinary } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { ConnectionAdmission, DEFAULT_ADMISSION_LIMITS } from '@milena/connection-admission';
import { emptyImage, type MetadataRecord } from '@milena/metadata';
import { failure, success, ZERO_UUID, type Endpoint, type Uuid } from '@milena/model';
import { silentLogger, type Channel } from '@milena/platform';
import { reservePort } from '@milena/platform-node';
import { RecordService } from '@milena/proto/admin/record';
import { TopicService } from '@milena/proto/admin/topic';
import { ControllerService } from '@milena/proto/controller/controller';
import { BadRequestSchema, ErrorInfoSchema } from '@milena/proto/google/rpc/error_details';
import {
  ServerReflectionRequestSchema,
  ServerReflectionResponseSchema,
} from '@milena/proto/grpc/reflection/v1/reflection';
import { Health, HealthCheckResponse_ServingStatus as ServingStatus } from '@milena/proto/health/v1/health';
import { RaftService, ReadIndexResponseSchema } from '@milena/proto/raft/raft';
import { createGrpcConnector, createGrpcServer, createServiceClient, methodPath, type GrpcServer } from '@milena/rpc';
import { BARE_SERVER } from '@milena/rpc/testing';
import { createHttpServer, identifyCallers, NodeSecurity } from '@milena/service-process';
import { createAdminConnect } from '../src/admin-connect';
import { GatewayProcess } from '../src/gateway-process';
import { http, rawHttp } from './http-client';
import { configOf, connector, outputs, scriptedNode, until } from './scripted-node';

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAABQ' as Uuid;
const RECORDS: readonly MetadataRecord[] = [
  { type: 'TopicRecord', name: 'orders', topicId: TOPIC_ID },
  {
    type: 'PartitionRecord',
    topicId: TOPIC_ID,
    partitionId: 0,
    replicas: [1],
    isr: [1],
    addingReplicas: [],
    removingReplicas: [],
    leader: 1,
    leaderEpoch: 0,
    partitionEpoch: 0,
    leaderRecoveryState: 'RECOVERED',
    directories: [ZERO_UUID],
  },
  { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 'orders', name: 'retention.ms', value: '5' },
];
const LIST_TOPICS = methodPath(TopicService.method.listTopics);
const JSON_HEADERS = 'host: localhost\r\ncontent-type: application/json\r\ncontent-length: 2';

/** A controller that reports the committed offset of this spec's log to readers, and never responds to a change. */
function leaderForReaders(): GrpcServer {
  const server = createGrpcServer({ ...BARE_SERVER, host: '127.0.0.1', port: 0 });
  const reported = create(ReadIndexResponseSchema, { epoch: 1, leaderId: 101, readIndex: BigInt(RECORDS.length) });
  server.unary(methodPath(RaftService.method.readIndex), () =>
    Promise.resolve(success(toBinary(ReadIndexResponseSchema, reported))),
  );
  server.unary(methodPath(ControllerService.method.createTopics), () => new Promise(() => undefined));
  return server;
}

describe('a gateway process', () => {
  let dir: string;
  let quorum: { isLive: boolean };
  let pagesShown: number;
  let controller: GrpcServer;
  let gateway: GatewayProcess;
  let channel: Channel;
  let grpc: Endpoint;
  let web: Endpoint;

  beforeEach(async () => {
    dir = mkdtempSync(join(tmpdir(), 'milena-gateway-'));
    quorum = { isLive: true };
    const ports = { grpc: await reservePort(), http: await reservePort() };
    const onFatal = (error: unknown) => {
      throw error;
    };
    const config = configOf(dir, ports, ['http.allowed.hosts=Gateway.example']);
    const healthChecks: NonNullable<ConstructorParameters<typeof GatewayProcess>[0]['healthChecks']> = (
      { url },
      response,
    ) => {
      if (url === '/readyz') pagesShown += 1;
      if (url === '/readyz') response.writeHead(gateway.isReady() ? 200 : 503).end();
      return url === '/readyz';
    };
    controller = leaderForReaders();
    const node = scriptedNode(quorum, await controller.start(), RECORDS);
    gateway = new GatewayProcess({ config, outputs, onFatal, node, healthChecks });
    await gateway.start();
    grpc = { host: '127.0.0.1', port: ports.grpc };
    web = { host: '127.0.0.1', port: ports.http };
    channel = connector.connect(grpc, 'spec');
  });

  afterEach(async () => {
    channel.close();
    await gateway.stop();
    await controller.stop(0);
    rmSync(dir, { recursive: true });
  });

  const healthOf = async (service: string) => {
    const response = await createServiceClient(channel, Health).check({ service }, { timeoutMs: 5_000 });
    return response.ok ? response.value.status : response.error.failure?.code;
  };

  it('reports healthy and ready while it follows a live quorum', async () => {
    await until(() => gateway.isReady());
    expect(await healthOf('')).toBe(ServingStatus.SERVING);
    expect(await healthOf('milena.admin.v1.GroupService')).toBe(ServingStatus.SERVING);
    expect((await http(web, '/readyz')).status).toBe(200);
    quorum.isLive = false;
    await until(() => !gateway.isReady());
    expect(await healthOf('')).toBe(ServingStatus.NOT_SERVING);
    expect(gateway.whyNotReady()).toBe('no active controller is responding');
    expect((await http(web, '/readyz')).status).toBe(503);
  });

  it('returns the same response over gRPC and as JSON over HTTP', async () => {
    await until(() => gateway.isReady());
    const client = createServiceClient(channel, TopicService);
    const overGrpc = await client.getTopic({ name: 'topics/orders' }, { timeoutMs: 5_000 });
    expect(overGrpc).toMatchObject({
      ok: true,
      value: { topic: { uid: TOPIC_ID, partitionCount: 1, configs: { 'retention.ms': '5' } } },
    });
    const overHttp = await http(web, '/milena.admin.v1.TopicService/GetTopic', '{"name":"topics/orders"}');
    expect(overHttp.status).toBe(200);
    expect(JSON.parse(overHttp.text)).toEqual({
      topic: {
        name: 'topics/orders',
        uid: TOPIC_ID,
        health: 'HEALTH_UNSPECIFIED',
        affectedPartitionCount: 0,
        partitionCount: 1,
        replicationFactor: 1,
        tiered: false,
        configs: { 'retention.ms': '5' },
        internal: false,
      },
    });
    const query = `?connect=v1&encoding=json&message=${encodeURIComponent('{"pageSize":1}')}`;
    const got = await http(web, `/milena.admin.v1.TopicService/ListTopics${query}`);
    expect(JSON.parse(got.text)).toMatchObject({ topics: [{ name: 'topics/orders' }], nextPageToken: '' });
  });

  it('includes ErrorInfo and BadRequest in both gRPC and HTTP errors', async () => {
    await until(() => gateway.isReady());
    const client = createServiceClient(channel, TopicService);
    const overGrpc = await client.getTopic({ name: 'topics/none' }, { timeoutMs: 5_000 });
    expect(overGrpc).toMatchObject({
      error: {
        status: 'NOT_FOUND',
        failure: { code: 'UNKNOWN_TOPIC_OR_PARTITION', message: "topic 'none' does not exist" },
      },
    });
    const overHttp = await http(web, '/milena.admin.v1.TopicService/GetTopic', '{"name":"orders"}');
    expect(overHttp.status).toBe(400);
    const { code, details } = JSON.parse(overHttp.text) as { code: string; details: { type: string; value: string }[] };
    expect([code, ...details.map(({ type }) => type)]).toEqual([
      'invalid_argument',
      'google.rpc.ErrorInfo',
      'google.rpc.BadRequest',
    ]);
    const [info, badRequest] = details.map(({ value }) => Buffer.from(value, 'base64'));
    expect(fromBinary(ErrorInfoSchema, info!)).toMatchObject({
      reason: 'INVALID_REQUEST',
      domain: 'kafka.apache.org',
      metadata: { kafka_error_code: '42' },
    });
    expect(fromBinary(BadRequestSchema, badRequest!).fieldViolations).toMatchObject([{ field: 'name' }]);
  });

  it.each([
    ['JSON that is none', '{"name":', 'application/json', 400, 'INVALID_REQUEST'],
    ['a misspelt field', '{"nam":"topics/orders"}', 'application/json', 400, 'INVALID_REQUEST'],
    [
      'a body beyond the limit',
      JSON.stringify({ name: 'x'.repeat(128 * 1024) }),
      'application/json',
      429,
      'MESSAGE_TOO_LARGE',
    ],
  ])('rejects %s with a reason', async (_what, body, contentType, status, reason) => {
    const response = await http(web, '/milena.admin.v1.TopicService/GetTopic', body, { 'content-type': contentType });
    expect(response.status).toBe(status);
    const { details } = JSON.parse(response.text) as { details: { value: string }[] };
    expect(fromBinary(ErrorInfoSchema, Buffer.from(details[0]!.value, 'base64')).reason).toBe(reason);
  });

  it('rejects a large schema file, whose imports it would look for on the event loop', async () => {
    await until(() => gateway.isReady());
    const text = JSON.stringify({ type: 'record', name: 'R', fields: Array<string>(20_000).fill('string') });
    const request = { parent: 'topics/orders', valueSerde: { schemaFiles: [{ path: 'a.avsc', text }] } };
    const overGrpc = await createServiceClient(channel, RecordService).listRecords(request, { timeoutMs: 5_000 });
    expect(overGrpc).toMatchObject({ error: { status: 'RESOURCE_EXHAUSTED' } });
    const path = methodPath(RecordService.method.listRecords);
    expect((await http(web, path, JSON.stringify(request))).status).toBe(429);
  });

  it('explains in plain text what is wrong with an HTTP request', async () => {
    const form = await http(web, '/milena.admin.v1.TopicService/GetTopic', '{}', {});
    expect([form.status, form.text]).toEqual([415, 'the content-type must be application/json\n']);
    const wrong = await http(web, '/milena.admin.v1.TopicService/DeleteTopic');
    expect([wrong.status, wrong.headers.allow]).toEqual([405, 'POST']);
    const nowhere = await http(web, '/');
    expect(nowhere.status).toBe(404);
    expect(nowhere.text).toContain('POST /milena.admin.v1.TopicService/CreateTopic\n');
  });

  it('rejects a foreign Host, :authority or Origin on every path, and names the config key', async () => {
    await until(() => gateway.isReady());
    const json = { 'content-type': 'application/json' };
    const denied = { status: 403, text: expect.stringContaining('http.allowed.hosts') };
    expect(await http(web, LIST_TOPICS, '{}', { ...json, host: 'attacker.example:8080' })).toMatchObject(denied);
    expect(await http(web, LIST_TOPICS, '{}', { ...json, origin: 'http://203.0.113.7' })).toMatchObject(denied);
    expect(await http(web, '/readyz', undefined, { host: 'attacker.example' })).toMatchObject(denied);
    expect((await http(web, LIST_TOPICS, '{}', { ...json, host: 'gateway.example:8080' })).status).toBe(200);

    const session = connectHttp2(`http://127.0.0.1:${grpc.port}`);
    const headersOf = async (path: string, authority: string): Promise<unknown> => {
      const headers = { ':method': 'POST', ':path': path, ':authority': authority, 'content-type': 'application/grpc' };
      return (await once(session.request(headers).end(Buffer.alloc(5)).resume(), 'response'))[0];
    };
    try {
      for (const path of [LIST_TOPICS, methodPath(Health.method.check)]) {
        expect(await headersOf(path, 'attacker.example:9644')).toMatchObject({
          'grpc-status': '7',
          'grpc-message': denied.text,
        });
        expect(await headersOf(path, 'gateway.example:9644')).not.toHaveProperty('grpc-status');
      }
    } finally {
      session.destroy();
    }
  });

  it('survives malformed HTTP requests', async () => {
    await until(() => gateway.isReady());
    const path = '/milena.admin.v1.TopicService/ListTopics';
    const head = 'content-type: application/json\r\ncontent-length: 2\r\n';
    expect(await rawHttp(web, `POST ${path} HTTP/1.0\r\n${head}\r\n{}`)).toMatch(/^HTTP\/1.1 400 /);
    expect(await rawHttp(web, `POST ${path} HTTP/1.1\r\nhost: localhost:99999\r\n${head}\r\n{}`)).toMatch(
      /^HTTP\/1.1 400 /,
    );
    expect(await rawHttp(web, `POST ${path} HTTP/1.1\r\n\r\n`)).toMatch(/^HTTP\/1.1 400 /);
    expect(await rawHttp(web, '\x16\x03\x01\x00\xff garbage\r\n\r\n')).toMatch(/^HTTP\/1.1 400 /);
    expect(await rawHttp(web, `GET / HTTP/1.1\r\nhost: localhost\r\nx: ${'y'.repeat(20_000)}\r\n\r\n`)).toMatch(
      /^HTTP\/1.1 431 /,
    );
    const strange = { 'content-type': 'application/json', traceparent: '00-\u00ff' };
    expect((await http(web, path, '{}', strange)).status).toBe(200);
    expect((await http(web, path, '{}', { ...strange, 'connect-timeout-ms': 'soon' })).status).toBe(400);
  });

  it("responds to an HTTP caller within the caller's timeout", async () => {
    await until(() => gateway.isReady());
    const path = '/milena.admin.v1.TopicService/CreateTopic';
    const headers = { 'content-type': 'application/json', 'connect-timeout-ms': '100' };
    // The controller never responds, so the call times out.
    const late = await http(web, path, '{"topic":{"name":"topics/late"}}', headers);
    expect(late.status).toBe(504);
    const { code, details } = JSON.parse(late.text) as { code: string; details: { value: string }[] };
    expect(code).toBe('deadline_exceeded');
    expect(fromBinary(ErrorInfoSchema, Buffer.from(details[0]!.value, 'base64')).reason).toBe('REQUEST_TIMED_OUT');
  });

  it('closes a connection that pipelines too many requests, without reading the rest', async () => {
    await until(() => gateway.isReady());
    const one = 'GET /readyz HTTP/1.1\r\nhost: localhost\r\n\r\n';
    pagesShown = 0;
    await rawHttp(web, one.repeat(200));
    expect(pagesShown).toBe(16);
    const within = await rawHttp(web, one.repeat(10) + one.replace('\r\n\r\n', '\r\nconnection: close\r\n\r\n'));
    expect(within.split('HTTP/1.1 200 ')).toHaveLength(12);
  });

  it('describes its services by reflection, including maps and timestamps', async () => {
    const responses: ReturnType<typeof parse>[] = [];
    const parse = (bytes: Uint8Array) => fromBinary(ServerReflectionResponseSchema, bytes).messageResponse;
    const method = '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo';
    const stream = channel.openStream(method, {
      onMessage: (bytes) => responses.push(parse(bytes)),
      onClosed: () => undefined,
    });
    for (const value of ['milena.admin.v1.ClusterService', 'milena.admin.v1.GroupService']) {
      const request = { messageRequest: { case: 'fileContainingSymbol' as const, value } };
      stream.send(toBinary(ServerReflectionRequestSchema, create(ServerReflectionRequestSchema, request)));
    }
    stream.end();
    await until(() => responses.length === 2);
    const registries = responses.map((response) => {
      const encoded = response.case === 'fileDescriptorResponse' ? response.value.fileDescriptorProto : [];
      const files = encoded.map((bytes) => fromBinary(FileDescriptorProtoSchema, bytes));
      // The registry needs each file after its imports. Its own resolver misorders a file that is imported twice.
      const importsFirst = (file: (typeof files)[number]): typeof files => [
        ...file.dependency.flatMap((imported) => importsFirst(files.find(({ name }) => name === imported)!)),
        file,
      ];
      return createFileRegistry(create(FileDescriptorSetSchema, { file: [...new Set(importsFirst(files[0]!))] }));
    });
    const cluster = registries[0]!.getMessage('milena.admin.v1.Cluster')!;
    expect(cluster.field['features']).toMatchObject({ fieldKind: 'map' });
    expect(cluster.field['metadataTime']?.message?.typeName).toBe('google.protobuf.Timestamp');
    expect(registries[1]!.getService('milena.admin.v1.GroupService')?.method['getGroup']).toBeDefined();
  });
});

describe('a gateway process without a quorum', () => {
  it('listens, reports that it is not ready, and stops', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'milena-gateway-'));
    const ports = { grpc: await reservePort(), http: await reservePort() };
    const onFatal = (error: unknown) => {
      throw error;
    };
    const gateway = new GatewayProcess({ config: configOf(dir, ports), outputs, onFatal, healthChecks: undefined });
    await gateway.start();
    const channel = connector.connect({ host: '127.0.0.1', port: ports.grpc }, 'spec');
    const health = await createServiceClient(channel, Health).check({}, { timeoutMs: 5_000 });
    expect(health).toMatchObject({ ok: true, value: { status: ServingStatus.NOT_SERVING } });
    const topics = await createServiceClient(channel, TopicService).listTopics({}, { timeoutMs: 5_000 });
    expect(topics).toMatchObject({ ok: false, error: { failure: { code: 'BROKER_NOT_AVAILABLE' } } });
    expect(gateway.isReady()).toBe(false);
    expect(gateway.whyNotReady()).toBe('no active controller is known');
    channel.close();
    await gateway.stop();
    rmSync(dir, { recursive: true });
  });

  it.each(['grpc', 'http'] as const)(
    'limits the connections of one address by %s, and evicts those without a call first',
    async (kind) => {
      const dir = mkdtempSync(join(tmpdir(), 'milena-gateway-'));
      const ports = { grpc: await reservePort(), http: await reservePort() };
      const config = configOf(dir, ports, ['max.connections.per.ip=2']);
      const gateway = new GatewayProcess({ config, outputs, onFatal: () => undefined, healthChecks: undefined });
      await gateway.start();
      const at = { host: '127.0.0.1', port: ports[kind] };
      const clients: { close(): void }[] = [];
      /** Makes a call on a new connection, which stays open. */
      function isServed(): Promise<boolean> {
        if (kind === 'grpc') {
          const channel = createGrpcConnector().connect(at, 'spec');
          clients.push(channel);
          const calling = channel.unary(LIST_TOPICS, new Uint8Array(), { timeoutMs: 10_000 });
          return calling.then((outcome) => outcome.ok || outcome.error.reason === 'status');
        }
        const socket = connect(at).on('error', () => undefined);
        clients.push({ close: () => void socket.destroy() });
        socket.write(`POST ${LIST_TOPICS} HTTP/1.1\r\n${JSON_HEADERS}\r\n\r\n{}`);
        return new Promise((resolve) => socket.once('data', () => resolve(true)).once('close', () => resolve(false)));
      }
      const silent = connect(at).resume();
      const evicted = once(silent, 'close');
      await once(silent, 'connect');
      expect([await isServed(), await isServed(), await isServed()]).toEqual([true, true, false]);
      await evicted;
      clients[0]!.close();
      await until(isServed);
      for (const client of clients) client.close();
      await gateway.stop();
      rmSync(dir, { recursive: true });
    },
  );

  it('names the port that is already in use', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'milena-gateway-'));
    const ports = { grpc: await reservePort(), http: await reservePort() };
    const onFatal = (error: unknown) => {
      throw error;
    };
    const first = new GatewayProcess({ config: configOf(dir, ports), outputs, onFatal, healthChecks: undefined });
    await first.start();
    const second = new GatewayProcess({
      config: configOf(join(dir, '2'), ports),
      outputs,
      onFatal,
      healthChecks: undefined,
    });
    await expect(second.start()).rejects.toThrow(`127.0.0.1:${ports.grpc}: the port is already in use`);
    await second.stop();
    await first.stop();
    rmSync(dir, { recursive: true });
  });
});

describe('the callers of a gateway', () => {
  it('are rejected once their address is unknown, because an ACL may name it', async () => {
    const security = new NodeSecurity(configOf('/none', { grpc: 1, http: 2 }), silentLogger);
    const identify = identifyCallers({ image: () => emptyImage, hasCaughtUp: () => true }, security, 'HTTP');
    expect(await identify({ peer: '[::1]:5' })).toEqual(success('User:ANONYMOUS'));
    expect(await identify({ peer: 'unknown' })).toMatchObject({ error: { code: 'SASL_AUTHENTICATION_FAILED' } });
  });

  it('are not authenticated by password while the gateway replays the metadata log', async () => {
    const keys = [
      'listener.security.protocol.map=CONTROLLER:PLAINTEXT,HTTP:SASL_SSL',
      'sasl.enabled.mechanisms=PLAIN',
      'ssl.keystore.location=/none',
    ];
    const security = new NodeSecurity(configOf('/none', { grpc: 1, http: 2 }, keys), silentLogger);
    const identify = identifyCallers({ image: () => emptyImage, hasCaughtUp: () => false }, security, 'HTTP');
    const caller = { peer: '[::1]:5', authorization: `Basic ${btoa('alice:old')}` };
    expect(await identify(caller)).toMatchObject({ error: { code: 'BROKER_NOT_AVAILABLE' } });
  });

  it('are rejected over HTTP before the request body is read', async () => {
    const methods = [{ method: TopicService.method.listTopics, handle: () => Promise.resolve(success({})) }];
    const noMember = () => Promise.resolve(failure('SASL_AUTHENTICATION_FAILED', 'who?'));
    const handle = createAdminConnect({ methods, streams: [] }, noMember, outputs);
    const admission = new ConnectionAdmission({
      listener: 'HTTP',
      limits: DEFAULT_ADMISSION_LIMITS,
      ...outputs,
      ipThrottleMs: () => 0,
    });
    const served = {
      handle,
      admission,
      reject: () => false,
      healthChecks: () => false,
      logger: silentLogger,
    };
    const server = createHttpServer({ handshake: undefined, host: '127.0.0.1', port: 0, ...served });
    const head = 'host: localhost\r\nconnection: close\r\ncontent-type: application/json\r\ncontent-length: 9\r\n';
    const response = await rawHttp(
      await server.start(),
      `POST ${methodPath(methods[0]!.method)} HTTP/1.1\r\n${head}\r\n{`,
    );
    expect(response).toMatch(/^HTTP\/1.1 401 .*"code":"unauthenticated".*google.rpc.ErrorInfo/s);
    await server.stop(0);
  });
});
