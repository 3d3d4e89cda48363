import { uuidFromBytes } from '@milena/model';
import { clusterIdBody, controllerBody } from '@milena/zookeeper';
import { imageOf, registerBrokers } from '../testing/test-controller';
import { ZnodeStore } from '../testing/znode-store';
import { checkMigration } from './check-migration';
import { copyCluster } from './copy-cluster';

const QUORUM = { clusterId: 'cluster', migrationId: 'first', controllerIds: [100] };
const ENCRYPTED =
  'keyFactoryAlgorithm:PBKDF2WithHmacSHA512,salt:AQ==,iterations:4096,encryptedPassword:c2VjcmV0,passwordLength:6';

/** A cluster with brokers 1 to 4 and these znodes. Data other than a Buffer is written as JSON. */
function clusterWith(znodes: Record<string, unknown>): ZnodeStore {
  const store = new ZnodeStore();
  registerBrokers(store);
  for (const [path, data] of Object.entries({ '/cluster/id': clusterIdBody('cluster'), ...znodes }))
    store.put(path, Buffer.isBuffer(data) ? data : Buffer.from(JSON.stringify(data)), 50);
  return store;
}

function check(znodes: Record<string, unknown>, quorum = QUORUM) {
  const store = clusterWith(znodes);
  return checkMigration({ znodes: store.migrationZnodes(), cluster: store.found(), quorum });
}

function copied(znodes: Record<string, unknown>) {
  const copy = copyCluster(clusterWith(znodes).found(), () => uuidFromBytes(Buffer.alloc(16, 9)));
  if (!copy.ok) throw new Error(copy.error.message);
  return imageOf(copy.value);
}

const topic = (...replicas: number[]) => ({ version: 1, partitions: { 0: replicas, 1: replicas } });
const config = (entries: object) => ({ version: 1, config: entries });

describe('checkMigration', () => {
  it('finds nothing in a healthy cluster, also if several topics have no id', () => {
    expect(check({ '/brokers/topics/a': topic(1, 2), '/brokers/topics/b': topic(3) })).toMatchObject({
      clusterId: 'cluster',
      brokerIds: [1, 2, 3, 4],
      topicCount: 2,
      partitionCount: 4,
      findings: [],
    });
  });

  it.each<[string, string, Record<string, unknown>, string]>([
    ['BLOCKER', 'WRONG_CLUSTER', { '/cluster/id': clusterIdBody('other') }, 'again with other'],
    ['BLOCKER', 'WRONG_CLUSTER', { '/cluster/id': {} }, '/cluster/id'],
    ['BLOCKER', 'WRONG_CLUSTER', { '/controller_epoch': 'x' }, '/controller_epoch'],
    ['BLOCKER', 'BROKER_OFFLINE', { '/brokers/topics/a': topic(1, 9) }, 'broker 9'],
    ['BLOCKER', 'CORRUPT_ZNODE', { '/brokers/topics/a': [] }, '/brokers/topics/a'],
    ['BLOCKER', 'CORRUPT_ZNODE', { '/kafka-acl/Topic/a': { version: 7 } }, '/kafka-acl/Topic/a'],
    ['BLOCKER', 'CORRUPT_ZNODE', { '/config/users/a': config({ producer_byte_rate: 'x' }) }, '/config/users/a'],
    [
      'BLOCKER',
      'OTHER_MIGRATION',
      { '/controller': controllerBody({ leaderId: 7, timestampMs: 0, kraftEpoch: 0 }) },
      'rollback',
    ],
    ['WARNING', 'STALE_MIGRATION_ZNODE', { '/migration': Buffer.alloc(0) }, '/migration'],
    ['WARNING', 'DELEGATION_TOKENS', { '/delegation_token/tokens': '', '/delegation_token/tokens/a': {} }, '1 del'],
    ['WARNING', 'CONSUMER_OFFSETS', { '/consumers': '', '/consumers/g': '' }, 'migrate offsets'],
    ['WARNING', 'LEGACY_REASSIGNMENT', { '/admin/reassign_partitions': {} }, 'topic reassign'],
    ['WARNING', 'TOPIC_DELETION', { '/brokers/topics/a': topic(9), '/admin/delete_topics/a': '' }, 'topic a'],
  ])('reports the %s %s: %#', (severity, code, znodes, text) => {
    expect(check(znodes).findings).toEqual([{ severity, code, message: expect.stringContaining(text) }]);
  });

  it('does not report the KRaft-mode brokers of a running migration as offline', () => {
    const controller = controllerBody({ leaderId: 7, timestampMs: 0, kraftEpoch: 0 });
    const { findings } = check({ '/controller': controller, '/brokers/topics/a': topic(1, 9) });
    expect(findings).toMatchObject([{ code: 'OTHER_MIGRATION', message: expect.not.stringContaining('--force') }]);
  });

  it('blocks a controller that has the id of a broker', () => {
    expect(check({}, { ...QUORUM, controllerIds: [100, 4] }).findings).toMatchObject([{ code: 'NODE_ID_CONFLICT' }]);
  });

  it('blocks a password that Apache Kafka encrypted, and does not show it (KAFKA-14801, KAFKA-15004)', () => {
    const { findings } = check({ '/config/brokers/1': config({ 'ssl.key.password': ENCRYPTED }) });
    expect(findings).toMatchObject([{ severity: 'BLOCKER', message: expect.stringContaining('ssl.key.password') }]);
    expect(JSON.stringify(findings)).not.toContain('c2VjcmV0');
  });

  it('lists a bounded number of findings of one kind', () => {
    const { findings } = check({ '/brokers/topics/a': topic(...Array.from({ length: 1000 }, (_, id) => 200 + id)) });
    expect(findings).toHaveLength(21);
    expect(findings.at(-1)?.message).toContain('980 more');
  });
});

describe('copyCluster', () => {
  it('marks the brokers as in ZooKeeper mode, and leaves out feature levels', () => {
    const image = copied({ '/feature': { version: 2, status: 1, features: { f: { max_version_level: 1 } } } });
    expect(image.brokers().map(({ isMigratingZkBroker }) => isMigratingZkBroker)).toEqual([true, true, true, true]);
    expect(image.features()).toEqual([]);
  });

  it('continues after the last block of producer ids (KAFKA-15552)', () => {
    const block = { version: 1, broker: 1, block_start: '4000', block_end: '4999' };
    expect(copied({ '/latest_producer_id_block': block }).nextProducerId).toBe(5000);
  });

  it('decodes the names of quota entities (KAFKA-16222)', () => {
    const image = copied({ '/config/users/CN%3Da%20%2A': config({ producer_byte_rate: '1024' }) });
    expect(image.clientQuota({ user: 'CN=a *' }, 'producer_byte_rate')).toBe(1024);
  });

  it('copies the default entities of quotas and broker configs (KAFKA-16411)', () => {
    const image = copied({
      '/config/clients/<default>': config({ consumer_byte_rate: '1' }),
      '/config/brokers/<default>': config({ 'log.retention.ms': '2' }),
    });
    expect(image.clientQuota({ 'client-id': null }, 'consumer_byte_rate')).toBe(1);
    expect(image.configValue({ type: 'BROKER', name: '' }, 'log.retention.ms')).toBe('2');
  });
});
