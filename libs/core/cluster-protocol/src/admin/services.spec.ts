import {
  create,
  createFileRegistry,
  fromBinary,
  ScalarType,
  toBinary,
  type DescMessage,
  type MessageInitShape,
} from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { MalformedInput } from '@milena/bytes';
import { NO_EPOCH } from '@milena/model';
import { BrokerAdminService } from '@milena/proto/broker/broker_admin';
import { BrokerRecordService } from '@milena/proto/broker/broker_records';
import { NodeRelayService } from '@milena/proto/controller/node_relay';
import { DESCRIPTOR_SET } from '@milena/proto/descriptor-set';
import { NodeService } from '@milena/proto/node/node';
import { FIELD_READERS } from './field-readers';
import * as services from './services';

const { brokerAdminRpcs, brokerRecordRpcs, nodeRelayRpcs, nodeRpcs, transactionAdminRpcs } = services;
const registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, Buffer.from(DESCRIPTOR_SET, 'base64')));
const topicPartition = { topic: 'orders', partition: 3 };

function encoded<Schema extends DescMessage>(schema: Schema, fields: MessageInitShape<Schema>): Uint8Array {
  return toBinary(schema, create(schema, fields));
}

describe('the RPCs that are derived from a service descriptor', () => {
  it('have the path of their method', () => {
    expect(brokerAdminRpcs.listGroups.method).toBe('/milena.broker.v1.BrokerAdminService/ListGroups');
  });

  it('decode what they encode, with numbers for 64-bit fields and without unset fields', () => {
    const rpc = brokerAdminRpcs.listGroupOffsets;
    for (const request of [
      { groupId: 'g', limit: 5 },
      { groupId: 'g', after: topicPartition, limit: 0 },
    ])
      expect(rpc.decodeRequest(rpc.encodeRequest(request))).toStrictEqual(request);
    const offsets = [
      { topicPartition, offset: 7, leaderEpoch: 2, metadata: 'note', shareLag: -1 },
      { topicPartition, offset: 2n ** 63n - 1n, leaderEpoch: NO_EPOCH, metadata: '' },
    ];
    expect(rpc.decodeResponse(rpc.encodeResponse({ offsets, topicCounts: [] }))).toStrictEqual({
      offsets,
      topicCounts: [],
    });
  });

  it('accept the sentinels of a producer without a transaction, and the size of an elastic file system', () => {
    const none = { lastSequence: -1, lastTimestamp: -1, coordinatorEpoch: -1, transactionStartOffset: -1 };
    const producers = [{ ...topicPartition, producerId: 1, producerEpoch: 0, ...none }];
    const { listProducers } = transactionAdminRpcs;
    expect(listProducers.decodeResponse(listProducers.encodeResponse({ producers }))).toEqual({ producers });
    const bytes = encoded(BrokerAdminService.method.listLogDirectories.output, {
      directories: [{ totalBytes: 2n ** 62n }],
    });
    expect(brokerAdminRpcs.listLogDirectories.decodeResponse(bytes).directories[0]?.totalBytes).toBe(2 ** 62);
  });

  const admin = BrokerAdminService.method;
  it.each([
    ['a negative int32', brokerAdminRpcs.listGroups.decodeRequest, encoded(admin.listGroups.input, { limit: -1 })],
    [
      'a negative list item',
      brokerAdminRpcs.findOffsets.decodeRequest,
      encoded(admin.findOffsets.input, { partitions: [0, -1] }),
    ],
    [
      'an unsafe int64',
      brokerAdminRpcs.findOffsets.decodeRequest,
      encoded(admin.findOffsets.input, { timestamp: 2n ** 53n }),
    ],
    [
      'a nested sint32 below -1',
      brokerAdminRpcs.listReplicaLogs.decodeResponse,
      encoded(admin.listReplicaLogs.output, { logs: [{ topicPartition, lastEpoch: -2 }] }),
    ],
    [
      'a missing message',
      brokerAdminRpcs.listReplicaLogs.decodeResponse,
      encoded(admin.listReplicaLogs.output, { logs: [{}] }),
    ],
    [
      'an invalid UUID',
      brokerRecordRpcs.readBatches.decodeRequest,
      encoded(BrokerRecordService.method.readBatches.input, { access: { topicId: 'x' } }),
    ],
    [
      'an unknown log level',
      nodeRpcs.setLogLevel.decodeRequest,
      encoded(NodeService.method.setLogLevel.input, { logLevel: 'loud' }),
    ],
    [
      'too many roles',
      nodeRelayRpcs.attachNode.decodeRequest,
      encoded(NodeRelayService.method.attachNode.input, { node: { roles: ['x'.repeat(257)] } }),
    ],
  ])('reject %s', (_, decode, bytes) => {
    expect(() => decode(bytes)).toThrow(MalformedInput);
  });

  it('have readers only for fields that exist', () => {
    const unknown = Object.entries(FIELD_READERS).flatMap(([typeName, readers]) =>
      Object.keys(readers).filter((name) => registry.getMessage(typeName)?.field[name] === undefined),
    );
    expect(unknown).toEqual([]);
  });

  it('have no kind of field that Plain would pass on unchecked', () => {
    const paths = Object.values(services).flatMap((rpcs) => Object.values(rpcs).map(({ method }) => method));
    const methods = [...registry].flatMap((type) => (type.kind === 'service' ? type.methods : []));
    const bound = methods.filter(({ parent, name }) => paths.includes(`/${parent.typeName}/${name}`));
    const messages = new Set(bound.flatMap(({ input, output }) => [input, output]));
    for (const { fields } of messages) for (const { message } of fields) if (message) messages.add(message);
    const fields = [...messages].flatMap((message) => message.fields);
    const unsupported = fields.filter(
      (field) =>
        field.oneof !== undefined ||
        field.fieldKind === 'map' ||
        field.enum !== undefined ||
        [ScalarType.UINT64, ScalarType.FIXED64, ScalarType.SFIXED64].some((type) => type === field.scalar),
    );
    expect(fields.length).toBeGreaterThan(200);
    expect(unsupported.map(String)).toEqual([]);
  });
});
