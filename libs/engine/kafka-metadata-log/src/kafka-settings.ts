import {
  aclKey,
  configResourceKey,
  configResourceTypeOnWire,
  quotaEntityKey,
  quotaEntityOnWire,
  readAcl,
  scramMechanismOnWire,
  type ConfigRecord,
  type MetadataRecord,
  type NumberedAcl,
} from '@milena/metadata';
import type { Uuid } from '@milena/model';
import type { KafkaRecordOf } from './records/kafka-record';

/** The records of configs, ACLs, quotas and SCRAM credentials. */
export type SettingRecord = KafkaRecordOf<
  | 'ConfigRecord'
  | 'AccessControlEntryRecord'
  | 'RemoveAccessControlEntryRecord'
  | 'ClientQuotaRecord'
  | 'UserScramCredentialRecord'
  | 'RemoveUserScramCredentialRecord'
>;

/** The configs, ACLs, quotas and SCRAM credentials of a Kafka cluster. An unknown code throws MalformedInput. */
export class KafkaSettings {
  /** By resource, then by config key. */
  readonly #configs = new Map<string, Map<string, ConfigRecord>>();
  readonly #acls = new Map<Uuid, NumberedAcl>();
  readonly #quotas = new Map<string, MetadataRecord>();
  readonly #credentials = new Map<string, MetadataRecord>();

  replay(record: SettingRecord): void {
    switch (record.type) {
      case 'ConfigRecord':
        return this.#setConfig(record);
      case 'AccessControlEntryRecord':
        return void this.#acls.set(record.id, record);
      case 'RemoveAccessControlEntryRecord':
        return void this.#acls.delete(record.id);
      case 'ClientQuotaRecord':
        return this.#setQuota(record);
      case 'UserScramCredentialRecord': {
        const mechanism = scramMechanismOnWire.fromWire(record.mechanism);
        return void this.#credentials.set(`${record.mechanism}:${record.user}`, { ...record, mechanism });
      }
      case 'RemoveUserScramCredentialRecord':
        return void this.#credentials.delete(`${record.mechanism}:${record.user}`);
    }
  }

  removeTopic(name: string): void {
    this.#configs.delete(configResourceKey({ type: 'TOPIC', name }));
  }

  /** Returns the ids of the ACLs by their `aclKey`. */
  aclIds(): ReadonlyMap<string, readonly Uuid[]> {
    const ids = new Map<string, Uuid[]>();
    for (const [id, acl] of this.#acls) {
      const key = aclKey(readAcl(acl));
      ids.set(key, [...(ids.get(key) ?? []), id]);
    }
    return ids;
  }

  /** Milena's records. An ACL that Milena cannot enforce throws, because omitting it could grant access. */
  *records(): Iterable<MetadataRecord> {
    for (const configs of this.#configs.values()) yield* configs.values();
    // Kafka identifies an ACL by an id, Milena by its content.
    const acls = new Map([...this.#acls.values()].map(readAcl).map((acl) => [aclKey(acl), acl]));
    for (const acl of acls.values()) yield { type: 'AccessControlEntryRecord', ...acl };
    yield* this.#quotas.values();
    yield* this.#credentials.values();
  }

  #setConfig({ type, resourceName, name, value, ...record }: KafkaRecordOf<'ConfigRecord'>): void {
    const resourceType = configResourceTypeOnWire.fromWire(record.resourceType);
    const key = configResourceKey({ type: resourceType, name: resourceName });
    const configs = this.#configs.get(key) ?? new Map<string, ConfigRecord>();
    this.#configs.set(key, configs);
    if (value === null) configs.delete(name);
    else configs.set(name, { type, resourceType, resourceName, name, value });
  }

  #setQuota({ type, key, value, remove, ...record }: KafkaRecordOf<'ClientQuotaRecord'>): void {
    const entity = quotaEntityOnWire.fromWire(
      record.entity.map(({ entityType, entityName }) => ({ entityType, entityName: entityName ?? undefined })),
    );
    const id = `${quotaEntityKey(entity)}${key}`;
    if (remove) this.#quotas.delete(id);
    else this.#quotas.set(id, { type, entity, key, value });
  }
}
