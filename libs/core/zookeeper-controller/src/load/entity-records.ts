import { MalformedInput } from '@milena/bytes';
import { SCRAM_SECRET_KEY, type MetadataRecord, type QuotaEntity } from '@milena/metadata';
import { addressBytes } from '@milena/model';
import { readConfigBody, readScramText } from '@milena/zookeeper';
import { CLIENTS_PATH, entityAt, IPS_PATH, SCRAM_SECRET_PATH, USERS_PATH } from '../client-paths';
import { CorruptZnode, readZnode, tryReadZnode, type ClusterZnodes, type FoundZnode } from './cluster-znodes';

const CLIENT_QUOTA_KEYS = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
];
const IP_QUOTA_KEYS = ['connection_creation_rate'];

/** Yields the znodes of quotas and SCRAM credentials, children before parents. */
export function* entityZnodes(znodes: ClusterZnodes): Iterable<FoundZnode> {
  for (const root of [USERS_PATH, CLIENTS_PATH, IPS_PATH, SCRAM_SECRET_PATH]) {
    for (const path of znodes.subtree(root)) {
      const znode = znodes.find(path);
      if (znode !== undefined && (path !== root || root === SCRAM_SECRET_PATH)) yield znode;
    }
  }
}

/**
 * Returns a record for each quota and SCRAM credential in one of `entityZnodes`, and an error for each entry that is
 * corrupt. The other entries still count, so that a bad quota does not lock its user out.
 */
export function entityRecords(znode: FoundZnode): readonly (MetadataRecord | CorruptZnode)[] {
  const { path } = znode;
  const config = tryReadZnode(() => readZnode(znode, readConfigBody));
  if (config instanceof CorruptZnode) return [config];
  if (config.size === 0) return [];
  const entity = path === SCRAM_SECRET_PATH ? { user: SCRAM_SECRET_KEY.user } : entityAt(path);
  if (entity === undefined || (typeof entity.ip === 'string' && addressBytes(entity.ip) === undefined))
    return [new CorruptZnode(path, 'znode name is not a percent-encoded user or client id, or an IP address')];
  return [...config].map(([key, text]) => tryReadZnode(() => readZnode(znode, () => entryRecord(entity, key, text))));
}

function entryRecord(entity: QuotaEntity, key: string, text: string): MetadataRecord {
  const { user } = entity;
  const isNamedUser = typeof user === 'string' && entity['client-id'] === undefined;
  if (isNamedUser && (key === 'SCRAM-SHA-256' || key === 'SCRAM-SHA-512'))
    return { type: 'UserScramCredentialRecord', user, mechanism: key, ...readScramText(text) };
  const keys = entity.ip === undefined ? CLIENT_QUOTA_KEYS : IP_QUOTA_KEYS;
  if (user === SCRAM_SECRET_KEY.user || !keys.includes(key)) throw new MalformedInput(`unknown key ${key}`);
  const value = Number(text);
  if (!(value > 0 && value < Infinity)) throw new MalformedInput(`${key} is not a positive number`);
  return { type: 'ClientQuotaRecord', entity, key, value };
}
