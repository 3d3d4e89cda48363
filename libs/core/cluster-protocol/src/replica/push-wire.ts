import type { MessageInitShape } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import { recordMessageOf } from '@milena/metadata';
import type { Result } from '@milena/model';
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
    isFull: push.isFull,
    isLast: push.isLast,
    metadataOffset: offsetFromWire(push.metadataOffset),
    records: push.records.map(({ record }) => checked(recordFromWire(record))),
  };
}

/** The field of the PushedRecord message that holds each type of record. */
const FIELDS: Readonly<Record<PushedRecord['type'], WireRecord['record']['case']>> = {
  RegisterBrokerRecord: 'registerBroker',
  UnregisterBrokerRecord: 'unregisterBroker',
  FeatureLevelRecord: 'featureLevel',
  TopicRecord: 'topic',
  PartitionRecord: 'partition',
  RemoveTopicRecord: 'removeTopic',
  ConfigRecord: 'config',
  ClientQuotaRecord: 'clientQuota',
  UserScramCredentialRecord: 'userScramCredential',
  RemoveUserScramCredentialRecord: 'removeUserScramCredential',
  AccessControlEntryRecord: 'acl',
  RemoveAccessControlEntryRecord: 'removeAcl',
};
const TYPES = Object.keys(FIELDS) as readonly PushedRecord['type'][];

function recordToWire(record: PushedRecord): WireRecord['record'] {
  return { case: FIELDS[record.type], value: recordMessageOf(record.type).toMessage(record) } as WireRecord['record'];
}

function recordFromWire(record: WireRecord['record']): PushedRecord {
  const type = TYPES.find((each) => FIELDS[each] === record.case);
  if (type === undefined || record.case === undefined) throw new MalformedInput('a pushed record has an unknown type');
  return recordMessageOf(type).fromMessage(record.value);
}

function checked(record: PushedRecord): PushedRecord {
  if ('topicId' in record) uuidFromWire(record.topicId);
  if ('partitionId' in record) naturalFromWire(record.partitionId, 'partition');
  if ('brokerId' in record) naturalFromWire(record.brokerId, 'broker id');
  return record;
}
