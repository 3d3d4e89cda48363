import type { MessageInitShape } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import {
  accessControlEntryMessage,
  clientQuotaMessage,
  configMessage,
  featureLevelMessage,
  partitionMessage,
  registerBrokerMessage,
  removeAccessControlEntryMessage,
  removeTopicMessage,
  removeUserScramCredentialMessage,
  topicMessage,
  unregisterBrokerMessage,
  userScramCredentialMessage,
} from '@milena/metadata';
import { unreachable, type Result } from '@milena/model';
import type { Push, PushedRecord as WireRecord, PushSchema } from '@milena/proto/replica/replica_control';
import type { PushedRecord, PushRequest, PushType } from '@milena/zookeeper-controller';
import { outcomeFromWire, outcomeToWire, type WireOutcome } from '../controller/wire-outcome';
import { naturalFromWire, offsetFromWire, uuidFromWire } from '../wire-values';

/**
 * The wire conversion of a LeaderAndIsr, UpdateMetadata or StopReplica request. The three differ only in their type.
 */
export function pushForm(type: PushType): {
  toWire(request: PushRequest): { push: MessageInitShape<typeof PushSchema> };
  fromWire(message: { readonly push?: Push | undefined }): PushRequest;
} {
  return {
    toWire: (request) => ({ push: pushToWire(request) }),
    fromWire: ({ push }) => pushFromWire(type, push),
  };
}

/** The wire conversion of the response to a pushed request, which reports whether the broker accepted it. */
export const pushOutcomeForm = {
  toWire: (outcome: Result<null>) => ({ ...outcomeToWire(outcome) }),
  fromWire: (message: WireOutcome): Result<null> => outcomeFromWire(message, () => null),
};

function pushToWire({ type: _type, brokerEpoch, metadataOffset, records, ...rest }: PushRequest) {
  return {
    ...rest,
    brokerEpoch: BigInt(brokerEpoch),
    metadataOffset: BigInt(metadataOffset),
    records: records.map((record) => ({ record: recordToWire(record) })),
  };
}

function pushFromWire(type: PushType, push: Push | undefined): PushRequest {
  if (push === undefined) throw new MalformedInput('the push field is missing');
  return {
    type,
    controllerId: naturalFromWire(push.controllerId, 'controller id'),
    controllerEpoch: naturalFromWire(push.controllerEpoch, 'controller epoch'),
    brokerId: naturalFromWire(push.brokerId, 'broker id'),
    brokerEpoch: offsetFromWire(push.brokerEpoch),
    sequence: naturalFromWire(push.sequence, 'sequence'),
    hasClientRecords: push.hasClientRecords,
    isFull: push.isFull,
    isLast: push.isLast,
    metadataOffset: offsetFromWire(push.metadataOffset),
    records: push.records.map(({ record }) => checked(recordFromWire(record))),
  };
}

function recordToWire(record: PushedRecord) {
  switch (record.type) {
    case 'RegisterBrokerRecord':
      return { case: 'registerBroker', value: registerBrokerMessage.toMessage(record) } as const;
    case 'UnregisterBrokerRecord':
      return { case: 'unregisterBroker', value: unregisterBrokerMessage.toMessage(record) } as const;
    case 'FeatureLevelRecord':
      return { case: 'featureLevel', value: featureLevelMessage.toMessage(record) } as const;
    case 'TopicRecord':
      return { case: 'topic', value: topicMessage.toMessage(record) } as const;
    case 'PartitionRecord':
      return { case: 'partition', value: partitionMessage.toMessage(record) } as const;
    case 'RemoveTopicRecord':
      return { case: 'removeTopic', value: removeTopicMessage.toMessage(record) } as const;
    case 'ConfigRecord':
      return { case: 'config', value: configMessage.toMessage(record) } as const;
    case 'ClientQuotaRecord':
      return { case: 'clientQuota', value: clientQuotaMessage.toMessage(record) } as const;
    case 'UserScramCredentialRecord':
      return { case: 'userScramCredential', value: userScramCredentialMessage.toMessage(record) } as const;
    case 'RemoveUserScramCredentialRecord':
      return { case: 'removeUserScramCredential', value: removeUserScramCredentialMessage.toMessage(record) } as const;
    case 'AccessControlEntryRecord':
      return { case: 'acl', value: accessControlEntryMessage.toMessage(record) } as const;
    case 'RemoveAccessControlEntryRecord':
      return { case: 'removeAcl', value: removeAccessControlEntryMessage.toMessage(record) } as const;
    default:
      return unreachable(record);
  }
}

function recordFromWire(record: WireRecord['record']): PushedRecord {
  switch (record.case) {
    case 'registerBroker':
      return registerBrokerMessage.fromMessage(record.value);
    case 'unregisterBroker':
      return unregisterBrokerMessage.fromMessage(record.value);
    case 'featureLevel':
      return featureLevelMessage.fromMessage(record.value);
    case 'topic':
      return topicMessage.fromMessage(record.value);
    case 'partition':
      return partitionMessage.fromMessage(record.value);
    case 'removeTopic':
      return removeTopicMessage.fromMessage(record.value);
    case 'config':
      return configMessage.fromMessage(record.value);
    case 'clientQuota':
      return clientQuotaMessage.fromMessage(record.value);
    case 'userScramCredential':
      return userScramCredentialMessage.fromMessage(record.value);
    case 'removeUserScramCredential':
      return removeUserScramCredentialMessage.fromMessage(record.value);
    case 'acl':
      return accessControlEntryMessage.fromMessage(record.value);
    case 'removeAcl':
      return removeAccessControlEntryMessage.fromMessage(record.value);
    default:
      throw new MalformedInput('a pushed record has an unknown type');
  }
}

function checked(record: PushedRecord): PushedRecord {
  if ('topicId' in record) uuidFromWire(record.topicId);
  if ('partitionId' in record) naturalFromWire(record.partitionId, 'partition');
  if ('brokerId' in record) naturalFromWire(record.brokerId, 'broker id');
  return record;
}
