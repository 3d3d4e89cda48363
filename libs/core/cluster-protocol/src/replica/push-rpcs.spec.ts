import { create, toBinary } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import { failure, offset, success, uuidFromBytes, ZERO_UUID } from '@milena/model';
import { UpdateMetadataRequestSchema } from '@milena/proto/replica/replica_control';
import type { PushedRecord, PushRequest } from '@milena/zookeeper-controller';
import { leaderAndIsrRpc } from './leader-and-isr-rpc';
import { stopReplicaRpc } from './stop-replica-rpc';
import { updateMetadataRpc } from './update-metadata-rpc';

const topicId = uuidFromBytes(Buffer.alloc(16, 1));
const acl = {
  resourceType: 'TOPIC',
  resourceName: 't',
  patternType: 'PREFIXED',
  principal: 'User:a',
  host: '*',
  operation: 'READ',
  permissionType: 'DENY',
} as const;
const user = { user: 'a', mechanism: 'SCRAM-SHA-256' } as const;
const keys = { salt: Buffer.of(1), storedKey: Buffer.of(2), serverKey: Buffer.of(3), iterations: 4096 };
const records: readonly PushedRecord[] = [
  {
    type: 'RegisterBrokerRecord',
    brokerId: 3,
    brokerEpoch: offset(2 ** 40),
    incarnationId: topicId,
    listeners: [{ name: 'PLAIN', host: 'a', port: 9092, securityProtocol: 'PLAINTEXT' }],
    features: [{ name: 'f', minLevel: 1, maxLevel: 2 }],
    rack: 'r1',
    fenced: false,
    inControlledShutdown: false,
    logDirectories: [],
  },
  { type: 'UnregisterBrokerRecord', brokerId: 4, brokerEpoch: offset(5) },
  { type: 'FeatureLevelRecord', name: 'f', featureLevel: 2 },
  { type: 'TopicRecord', name: 't', topicId },
  {
    type: 'PartitionRecord',
    topicId,
    partitionId: 7,
    replicas: [3, 4],
    isr: [3],
    addingReplicas: [4],
    removingReplicas: [],
    leader: 3,
    leaderEpoch: 8,
    partitionEpoch: 9,
    leaderRecoveryState: 'RECOVERING',
    directories: [ZERO_UUID, ZERO_UUID],
  },
  { type: 'RemoveTopicRecord', topicId },
  { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 't', name: 'retention.ms', value: '1' },
  { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 't', name: 'retention.bytes' },
  { type: 'ClientQuotaRecord', entity: { user: null, 'client-id': 'c' }, key: 'producer_byte_rate', value: 1 },
  { type: 'UserScramCredentialRecord', ...user, ...keys },
  { type: 'RemoveUserScramCredentialRecord', ...user },
  { type: 'AccessControlEntryRecord', ...acl },
  { type: 'RemoveAccessControlEntryRecord', ...acl },
];
const facts = {
  controllerId: 1,
  controllerEpoch: 2,
  brokerId: 3,
  brokerEpoch: offset(2 ** 40),
  sequence: 4,
  isFull: true,
  isLast: false,
  metadataOffset: offset(2 ** 41),
};

describe('the RPCs from a ZooKeeper-mode controller to brokers', () => {
  it('round-trip every record and every response', () => {
    const rpcs = { LeaderAndIsr: leaderAndIsrRpc, UpdateMetadata: updateMetadataRpc, StopReplica: stopReplicaRpc };
    for (const type of ['LeaderAndIsr', 'UpdateMetadata', 'StopReplica'] as const) {
      const rpc = rpcs[type];
      const request = { type, ...facts, records } satisfies PushRequest;
      expect(rpc.method).toBe(`/milena.replica.v1.ReplicaControlService/${type}`);
      expect(rpc.decodeRequest(rpc.encodeRequest(request))).toMatchObject(request);
      for (const response of [success(null), failure('STALE_CONTROLLER_EPOCH', 'there is a newer one')])
        expect(rpc.decodeResponse(rpc.encodeResponse(response))).toEqual(response);
    }
  });

  it('reject a request without a push, and invalid records', () => {
    const topicless = { record: { case: 'removeTopic', value: { topicId: 'x' } } } as const;
    for (const request of [{}, { push: { records: [{}] } }, { push: { records: [topicless] } }]) {
      const bytes = toBinary(UpdateMetadataRequestSchema, create(UpdateMetadataRequestSchema, request));
      expect(() => updateMetadataRpc.decodeRequest(bytes)).toThrow(MalformedInput);
    }
  });
});
