import type { Acl, MetadataRecord, QuotaEntity } from '@milena/metadata';
import { loadCluster } from '../load/load-cluster';
import { TestController } from '../testing/test-controller';
import { ZnodeStore } from '../testing/znode-store';
import { securedZnodes } from '../znode-acl';

const SCRAM = 'salt=AQ==,stored_key=Ag==,server_key=Aw==,iterations=4096';
const keys = { salt: Buffer.of(1), storedKey: Buffer.of(2), serverKey: Buffer.of(3), iterations: 4096 };
const credential = { type: 'UserScramCredentialRecord', user: 'alice', mechanism: 'SCRAM-SHA-256', ...keys } as const;
const acl: Acl = {
  resourceType: 'TRANSACTIONAL_ID',
  resourceName: 'a b',
  patternType: 'LITERAL',
  principal: 'User:alice',
  host: '*',
  operation: 'DESCRIBE_CONFIGS',
  permissionType: 'DENY',
};
const entry = { principal: 'User:alice', permissionType: 'Deny', operation: 'DescribeConfigs', host: '*' };

const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
const load = (store: ZnodeStore) => loadCluster(store.found(), () => 'AQEBAQEBAQEBAQEBAQEBAQ');
const textAt = (store: ZnodeStore, path: string) => store.found().find(path)?.data?.toString();
const childTexts = (store: ZnodeStore, path: string) =>
  store
    .found()
    .children(path)
    .map((name) => textAt(store, `${path}/${name}`));

function written(...records: MetadataRecord[]): ZnodeStore {
  const store = new ZnodeStore();
  new TestController(store).write(records);
  return store;
}

describe('quotas, SCRAM credentials and ACLs in znodes', () => {
  it.each<[QuotaEntity, string]>([
    [{ user: 'CN=a b,O=*(~)+/é' }, 'users/CN%3Da%20b%2CO%3D%2A%28%7E%29%2B%2F%C3%A9'],
    [{ user: null }, 'users/<default>'],
    [{ user: '<default>' }, 'users/%3Cdefault%3E'],
    [{ user: null, 'client-id': 'a%20' }, 'users/<default>/clients/a%2520'],
    [{ user: 'clients', 'client-id': null }, 'users/clients/clients/<default>'],
    [{ 'client-id': '..' }, 'clients/%2E%2E'],
    [{ ip: '::1' }, 'ips/::1'],
    [{ ip: null }, 'ips/<default>'],
  ])('encodes names and default entities as Kafka does (KAFKA-16222, KAFKA-16411): %j', (entity, path) => {
    const key = entity.ip === undefined ? 'producer_byte_rate' : 'connection_creation_rate';
    const record = { type: 'ClientQuotaRecord', entity, key, value: 1024 } as const;
    const store = written(record);
    expect(textAt(store, `/config/${path}`)).toBe(`{"version":1,"config":{"${key}":"1024"}}`);
    expect(load(store)).toEqual({ records: [record], leftOut: [] });
  });

  it('writes the credential of a user without quotas (KAFKA-14970), and hides it from other clients', () => {
    const store = written(credential, { ...credential, user: '', mechanism: 'SCRAM-SHA-512' });
    expect(childTexts(store, '/config/users')).toEqual([`{"version":1,"config":{"SCRAM-SHA-256":"${SCRAM}"}}`]);
    for (const path of ['/config/users/alice', '/config/scram-secret']) {
      expect(store.found().has(path)).toBe(true);
      expect(securedZnodes(path).map(({ scheme }) => scheme)).not.toContain('world');
    }
  });

  it('writes a notification with every change (KAFKA-16428)', () => {
    const store = written(
      { type: 'ConfigRecord', resourceType: 'BROKER', resourceName: '', name: 'a', value: '1' },
      credential,
      { type: 'AccessControlEntryRecord', ...acl },
      { type: 'AccessControlEntryRecord', ...acl, patternType: 'PREFIXED' },
    );
    expect(childTexts(store, '/config/changes')).toEqual([
      '{"version":2,"entity_path":"brokers/<default>"}',
      '{"version":2,"entity_path":"users/alice"}',
    ]);
    expect(childTexts(store, '/kafka-acl-changes')).toEqual(['TRANSACTIONAL_ID:a b']);
    expect(childTexts(store, '/kafka-acl-extended-changes')).toEqual([
      '{"version":1,"resourceType":"TRANSACTIONAL_ID","name":"a b","patternType":"PREFIXED"}',
    ]);
    for (const root of ['/kafka-acl', '/kafka-acl-extended/prefixed'])
      expect(textAt(store, `${root}/TransactionalId/a b`)).toBe(JSON.stringify({ version: 1, acls: [entry] }));
  });

  it.each([
    ['Topic/t', Buffer.from('{')],
    ['Topic/t', json({ version: 2, acls: [entry] })],
    ['Topic/t', json({ version: 1, acls: [{ ...entry, operation: 'Fly' }] })],
    ['Topic/t', json({ version: 1, acls: [{ ...entry, permissionType: 'Allow', host: '10.0.0.0/8' }] })],
    ['Topic/t/u', json({ version: 1, acls: [entry] })],
    ['Planet/t', json({ version: 1, acls: [entry] })],
  ])('fails the load instead of skipping the ACL znode %s with %s', (path, data) => {
    const store = new ZnodeStore();
    for (const parent of ['/kafka-acl/Planet', '/kafka-acl/Topic/t']) store.put(parent, undefined, 50);
    store.put(`/kafka-acl/${path}`, data, 50);
    expect(() => load(store)).toThrow(/^\/kafka-acl\/\w+\/t: /);
  });

  it('retains the credential beside a corrupt quota, and copies the znode aside', () => {
    const store = new ZnodeStore();
    const data = json({ version: 1, config: { 'SCRAM-SHA-256': SCRAM, producer_byte_rate: 'fast' } });
    store.put('/config/users/alice', data, 50);
    expect(load(store).leftOut).toHaveLength(1);
    new TestController(store);
    expect(load(store)).toEqual({ records: [credential], leftOut: [] });
    expect(childTexts(store, '/config/damaged')).toEqual([data.toString()]);
  });

  it('can write where Kafka left empty znodes', () => {
    const store = new ZnodeStore();
    store.put('/config/users/alice', json({ version: 1, config: {} }), 50);
    store.put('/config/users/alice/clients', undefined, 50);
    store.put('/kafka-acl/TransactionalId/a b', json({ version: 1, acls: [] }), 50);
    const records = [credential, { type: 'AccessControlEntryRecord', ...acl }] as const;
    new TestController(store).write(records);
    expect(load(store).records).toEqual(records);
  });
});
