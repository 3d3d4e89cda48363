import { aclKey, numberedAcl, quotaEntityOnWire, scramMechanismOnWire, type ClientRecord } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import type { KafkaRecord } from './records/kafka-record';

/** Kafka identifies an ACL by an id, Milena by its content. */
export interface AclIds {
  /** The ids of Kafka's ACLs, by `aclKey`. */
  readonly existing: ReadonlyMap<string, readonly Uuid[]>;
  readonly newId: () => Uuid;
}

/** Converts the change of an ACL, a quota or a SCRAM credential to Kafka's records. */
export function settingRecords(record: ClientRecord, { existing, newId }: AclIds): readonly KafkaRecord[] {
  switch (record.type) {
    case 'AccessControlEntryRecord':
      // Kafka's controller fails on a second id for the same ACL.
      return existing.has(aclKey(record)) ? [] : [{ ...numberedAcl(record), type: record.type, id: newId() }];
    case 'RemoveAccessControlEntryRecord':
      return (existing.get(aclKey(record)) ?? []).map((id) => ({ type: record.type, id }));
    case 'ClientQuotaRecord': {
      const entity = quotaEntityOnWire
        .toWire(record.entity)
        .map(({ entityType, entityName }) => ({ entityType, entityName: entityName ?? null }));
      return [{ ...record, entity, value: record.value ?? 0, remove: record.value === undefined }];
    }
    case 'UserScramCredentialRecord':
    case 'RemoveUserScramCredentialRecord':
      return [{ ...record, mechanism: scramMechanismOnWire.toWire(record.mechanism) }];
  }
}
