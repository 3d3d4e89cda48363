import { create, createFileRegistry, fromBinary, toBinary, type MessageInitShape } from '@bufbuild/protobuf';
import { type FileDescriptorProto, FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import type { ChannelStream } from '@milena/platform';
import { TopicService } from '@milena/proto/admin/topic';
import {
  ServerReflectionRequestSchema,
  ServerReflectionResponseSchema,
  type ServerReflectionRequest,
} from '@milena/proto/grpc/reflection/v1/reflection';
import { RaftService } from '@milena/proto/raft/raft';
import { createGrpcConnector } from '../grpc-connector';
import { createGrpcServer, type GrpcServer } from '../grpc-server';
import { createHealthService } from '../health-service';
import { REFLECTION_METHODS } from './reflection-service';
import { methodPath } from '../typed-service';
import { waitUntil } from '../testing/wait-until';
import { BARE_SERVER } from '../testing/bare-server';

type ReflectionRequest = ServerReflectionRequest['messageRequest'];

describe.each(REFLECTION_METHODS)('server reflection, %s', (reflectionMethod) => {
  const connector = createGrpcConnector();
  let server: GrpcServer;
  let responses: MessageInitShape<typeof ServerReflectionResponseSchema>['messageResponse'][];
  let ended: { isClosed: boolean };
  let stream: ChannelStream;
  let close: () => void;

  beforeEach(async () => {
    server = createGrpcServer({ ...BARE_SERVER, host: '127.0.0.1', port: 0, health: createHealthService() });
    const unused = () => Promise.reject(new Error('not called'));
    server.unary(methodPath(TopicService.method.listTopics), unused);
    server.stream(methodPath(RaftService.method.fetch), () => ({ onMessage() {}, onClosed() {} }));
    const channel = connector.connect(await server.start(), 'reflection');
    close = () => channel.close();
    responses = [];
    const closing = { isClosed: false };
    ended = closing;
    stream = channel.openStream(reflectionMethod, {
      onMessage: (bytes) => responses.push(fromBinary(ServerReflectionResponseSchema, bytes).messageResponse),
      onClosed: () => (closing.isClosed = true),
    });
  });

  afterEach(async () => {
    close();
    await server.stop();
  });

  function send(messageRequest: ReflectionRequest): void {
    const request = create(ServerReflectionRequestSchema, { host: 'here', messageRequest });
    stream.send(toBinary(ServerReflectionRequestSchema, request));
  }

  async function responded(count: number): Promise<void> {
    await waitUntil(() => responses.length >= count);
  }

  /** Links the files of a response as a strict client does: each file after its imports. */
  function linked(index: number) {
    const response = responses[index];
    if (response?.case !== 'fileDescriptorResponse') throw new Error(`unexpected response ${response?.case}`);
    const files = (response.value.fileDescriptorProto ?? []).map((bytes) =>
      fromBinary(FileDescriptorProtoSchema, bytes),
    );
    const ordered = new Set<FileDescriptorProto>();
    const link = (name: string): void => {
      const file = files.find((each) => each.name === name);
      if (file === undefined) throw new Error(`the response lacks ${name}`);
      file.dependency.forEach(link);
      ordered.add(file);
    };
    link(files[0]!.name);
    return createFileRegistry(create(FileDescriptorSetSchema, { file: [...ordered] }));
  }

  it('lists the registered services, the health service and itself', async () => {
    send({ case: 'listServices', value: '' });
    await responded(1);
    const [response] = responses;
    const names = response?.case === 'listServicesResponse' ? response.value.service?.map(({ name }) => name) : [];
    expect(names).toEqual([
      'grpc.health.v1.Health',
      'grpc.reflection.v1.ServerReflection',
      'grpc.reflection.v1alpha.ServerReflection',
      'milena.admin.v1.TopicService',
      'milena.raft.v1.RaftService',
    ]);
  });

  it('describes services whose messages hold maps and well-known types, with everything they import', async () => {
    for (const symbol of ['milena.admin.v1.TopicService', 'grpc.health.v1.Health', 'milena.admin.v1.QuorumService']) {
      send({ case: 'fileContainingSymbol', value: symbol });
    }
    await responded(3);
    expect(linked(0).getMessage('milena.admin.v1.Topic')?.field['configs']).toMatchObject({ fieldKind: 'map' });
    expect(linked(1).getMessage('grpc.health.v1.HealthListResponse')?.field['statuses']?.fieldKind).toBe('map');
    expect(linked(2).getMessage('google.protobuf.Timestamp')).toBeDefined();
  });

  it('finds methods and fields, nested enums and files', async () => {
    const symbols = [
      'milena.admin.v1.TopicService.ListTopics',
      'milena.admin.v1.Topic.uid',
      'milena.admin.v1.Broker.State',
    ];
    // One request at a time, as tools send them. Together, the responses exceed the stream's send queue.
    for (const [index, value] of symbols.entries()) {
      send({ case: 'fileContainingSymbol', value });
      await responded(index + 1);
    }
    send({ case: 'fileByFilename', value: 'google/protobuf/timestamp.proto' });
    await responded(4);
    expect(linked(0).getService('milena.admin.v1.TopicService')).toBeDefined();
    expect(linked(1).getMessage('milena.admin.v1.Topic')).toBeDefined();
    expect(linked(2).getEnum('milena.admin.v1.Broker.State')).toBeDefined();
    expect(linked(3).getMessage('google.protobuf.Timestamp')).toBeDefined();
  });

  it('carries the comments of the protos', async () => {
    send({ case: 'fileContainingSymbol', value: 'milena.admin.v1.TopicService' });
    await responded(1);
    const { sourceCodeInfo } = linked(0).getFile('milena/admin/v1/topic.proto')!.proto;
    expect(sourceCodeInfo?.location.map(({ leadingComments }) => leadingComments)).toContain(' Creates a topic.\n');
  });

  it('carries the comments of imported protos', async () => {
    send({ case: 'fileContainingSymbol', value: 'google.protobuf.Timestamp' });
    await responded(1);
    const { sourceCodeInfo } = linked(0).getFile('google/protobuf/timestamp.proto')!.proto;
    const nanos = sourceCodeInfo?.location.find(({ path }) => `${path}` === '4,0,2,1');
    expect(nanos?.leadingComments).toMatch(/^ Non-negative fractions of a second/);
  });

  it('returns an error response for an unknown name and keeps the stream open', async () => {
    send({ case: 'fileContainingSymbol', value: 'milena.admin.v1.NoService' });
    send({ case: 'fileByFilename', value: '../../etc/passwd' });
    send({
      case: 'fileContainingExtension',
      value: { $typeName: 'grpc.reflection.v1.ExtensionRequest', containingType: 'x', extensionNumber: 1 },
    });
    send({ case: 'allExtensionNumbersOfType', value: 'x' });
    send({ case: undefined });
    send({ case: 'allExtensionNumbersOfType', value: 'milena.admin.v1.Topic' });
    stream.end();
    await waitUntil(() => ended.isClosed);
    expect(
      responses.map((response) => (response?.case === 'errorResponse' ? response.value.errorCode : response?.case)),
    ).toEqual([5, 5, 5, 5, 3, 'allExtensionNumbersResponse']);
  });
});
