import { isKafkaTopicKey, serverKey } from '@milena/config-schema';
import {
  aclKey,
  aclText,
  imageRecords,
  quotaEntityText,
  quotaKey,
  SCRAM_SECRET_KEY,
  type ClientRecord,
  type ConfigRecord,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { FIRST_LEVEL, unsupportedByKafka } from './kafka-support';
import type { UndoPlan, UndoSources } from './undo-plan';

/**
 * The broker configs that decide which records and connections are accepted, and how long records stay. The others size
 * threads, buffers and throttles. Kafka rejects some of their values, and then applies none of its dynamic configs.
 */
const RETURNED_BROKER_KEY =
  /^(log\.(retention|cleanup|roll|segment|flush|index|message|cleaner\.(delete|min|max))|compression|message|max\.(connections?|decompressed)|min\.insync|unclean|producer\.id)\./;

/** An ACL, a quota, a SCRAM credential or a config. */
interface Setting {
  /** Names the setting, without a value that could be a secret. */
  readonly name: string;
  readonly value: string;
  readonly record: ClientRecord | ConfigRecord;
  readonly removal: ClientRecord | ConfigRecord;
}

/**
 * Plans how the ACLs, quotas, SCRAM credentials and configs that changed since the adoption go back to Kafka. A setting
 * that the adoption left out has not changed, and so stays in Kafka. The configs of topics go back with their topics.
 */
export function returnedSettings(sources: UndoSources): UndoPlan {
  const now = settingsOf(sources.milena);
  const adopted = settingsOf(sources.adopted);
  const stored = settingsOf(sources.kafka);
  const records: MetadataRecord[] = [];
  const lost: string[] = [];
  const blockers: string[] = [];
  for (const [key, { name, record, removal }] of new Map([...adopted, ...now])) {
    const value = now.get(key)?.value;
    if (value === adopted.get(key)?.value || value === stored.get(key)?.value) continue;
    const obstacle = value === undefined ? undefined : unsupportedByKafka(record, sources.kafkaLevel);
    if (!appliesInKafka(record, sources)) lost.push(`the change of ${name} does not go back`);
    else if (obstacle !== undefined) blockers.push(`${name} ${obstacle}; start Milena, and replace or delete it`);
    else records.push(value === undefined ? removal : record);
  }
  return { records, lost, blockers };
}

function appliesInKafka(record: Setting['record'], { kafkaLevel, brokerIds }: UndoSources): boolean {
  if (record.type !== 'ConfigRecord') return !('resourceType' in record && record.resourceType === 'SUBJECT');
  switch (record.resourceType) {
    case 'BROKER': {
      const isKafkas = record.resourceName === '' || brokerIds.includes(Number(record.resourceName));
      return isKafkas && RETURNED_BROKER_KEY.test(`${record.name}.`) && serverKey(record.name) !== undefined;
    }
    case 'GROUP':
      return kafkaLevel >= FIRST_LEVEL.groupConfigs;
    case 'CLIENT_METRICS':
      return kafkaLevel >= FIRST_LEVEL.clientMetrics;
    case 'TOPIC':
      return false;
  }
}

function settingsOf(image: MetadataImage): ReadonlyMap<string, Setting> {
  const settings = new Map<string, Setting>();
  for (const record of imageRecords(image)) {
    const entry = settingOf(record);
    if (entry !== undefined) settings.set(...entry);
  }
  return settings;
}

function settingOf(record: MetadataRecord): readonly [key: string, Setting] | undefined {
  if (record.type === 'AccessControlEntryRecord') {
    const removal = { ...record, type: 'RemoveAccessControlEntryRecord' } as const;
    return [`acl ${aclKey(record)}`, { name: `the ACL ${aclText(record)}`, value: '', record, removal }];
  }
  if (record.type === 'ClientQuotaRecord') {
    const { value, ...removal } = record;
    const name = `the quota ${record.key} of ${quotaEntityText(record.entity)}`;
    return [`quota ${quotaKey(record)}`, { name, value: `${value}`, record, removal }];
  }
  if (record.type === 'UserScramCredentialRecord' && record.user !== SCRAM_SECRET_KEY.user) {
    const { user, mechanism, serverKey: key } = record;
    const name = `the ${mechanism} credential of user '${user}'`;
    const removal = { type: 'RemoveUserScramCredentialRecord', user, mechanism } as const;
    return [name, { name, value: key.toString('hex'), record, removal }];
  }
  if (record.type !== 'ConfigRecord' || (record.resourceType === 'TOPIC' && isKafkaTopicKey(record.name)))
    return undefined;
  const { value = '', ...removal } = record;
  const name = `the config ${record.name} of ${record.resourceType.toLowerCase()} ${record.resourceName || '<default>'}`;
  return [JSON.stringify([record.resourceType, record.resourceName, record.name]), { name, value, record, removal }];
}
