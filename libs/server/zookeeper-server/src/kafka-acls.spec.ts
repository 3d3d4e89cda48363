import type { Acl } from '@milena/metadata';
import { bodyOf, errorName, readChildren, readData } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';
import type { ShimTestClient } from './testing/shim-test-client';
import type { ZookeeperSettings } from './zookeeper-settings';

const TOPICS = '/brokers/topics';
const READS = ['exists', 'getData', 'getChildren', 'getChildren2', 'getAcl', 'getAllChildrenNumber'] as const;
const SECURED = { hasAuthorizer: true, superUsers: 'User:admin' };
const ANN_ON_TOPICS = { principal: 'User:ann', host: '*', resourceType: 'TOPIC', permissionType: 'ALLOW' } as const;

function grant({ cluster }: ShimFixture, operation: Acl['operation'], prefix: string, more: Partial<Acl> = {}): void {
  const acl: Acl = { ...ANN_ON_TOPICS, patternType: 'PREFIXED', resourceName: prefix, operation, ...more };
  cluster.append([{ type: 'AccessControlEntryRecord', ...acl }]);
}

function configure({ cluster }: ShimFixture, resourceType: 'TOPIC' | 'BROKER', resourceName: string): void {
  cluster.append([{ type: 'ConfigRecord', resourceType, resourceName, name: 'min.insync.replicas', value: '1' }]);
}

/** A shim with the topics `orders` and `payroll`. ann may read the first. SASL accepts any user name. */
async function shim(settings: Partial<ZookeeperSettings> = SECURED, hidden = ['payroll']): Promise<ShimFixture> {
  const begin = () => (user: string) => Promise.resolve({ reply: '', proven: { user } });
  const fixture = await ShimFixture.started(settings, { isRequired: false, begin });
  for (const topic of ['orders', ...hidden]) fixture.cluster.topic(topic, 2);
  configure(fixture, 'BROKER', '1');
  grant(fixture, 'READ', 'orders');
  return fixture;
}

async function connect(fixture: ShimFixture, certificate?: string, sasl?: string): Promise<ShimTestClient> {
  const client = fixture.client(certificate && `User:${certificate}`);
  await client.connect();
  if (sasl !== undefined) await client.write('sasl', bodyOf.token(sasl));
  return client;
}

const ls = (client: ShimTestClient, path: string) =>
  readChildren(client.request('getChildren', bodyOf.watchable(path)).body);
const read = (client: ShimTestClient, operation: (typeof READS)[number], path: string) =>
  client.request(operation, operation.startsWith('getA') ? bodyOf.path(path) : bodyOf.watchable(path));
const errors = (client: ShimTestClient, path: string) => [
  ...new Set(READS.map((operation) => errorName(read(client, operation, path).error))),
];

describe("Kafka's metadata on a cluster with an authorizer", () => {
  it.each([
    [undefined, undefined, []],
    ['bob', undefined, []],
    ['ann', undefined, ['orders']],
    [undefined, 'ann', ['orders']],
    ['ann', 'bob', []],
    ['admin', undefined, ['orders', 'payroll']],
  ])('lists for the certificate %s and the SASL user %s the topics %j', async (certificate, sasl, topics) => {
    expect(ls(await connect(await shim(), certificate, sasl), TOPICS)).toEqual(topics);
  });

  it('does not take the name of a digest user for a principal', async () => {
    const client = await connect(await shim());
    client.request('auth', bodyOf.auth('digest', 'ann:secret'));
    expect(ls(client, TOPICS)).toEqual([]);
  });

  it('follows hosts, DENY ACLs, allow.everyone.if.no.acl.found and the chroot', async () => {
    const fixture = await shim({ ...SECURED, allowsWithoutAcl: true, kafkaChroot: '/kafka' });
    const ann = await connect(fixture, 'ann');
    grant(fixture, 'DESCRIBE', 'orders', { permissionType: 'DENY', host: '10.0.0.2' });
    expect(ls(ann, `/kafka${TOPICS}`)).toEqual(['orders', 'payroll']);
    grant(fixture, 'DESCRIBE', 'orders', { permissionType: 'DENY', host: '10.0.0.1' });
    expect([ls(ann, `/kafka${TOPICS}`), errors(ann, `/kafka${TOPICS}/orders`)]).toEqual([['payroll'], ['NoAuth']]);
  });

  it('is protected by the ACLs of the cluster even if the shim has no authorizer.class.name', async () => {
    expect(ls(await connect(await shim({}), 'ann'), TOPICS)).toEqual(['orders']);
  });

  it.each(['shim', 'controller'])('is hidden before the first ACL exists if the %s has the key', async (node) => {
    const fixture = await ShimFixture.started({ hasAuthorizer: node === 'shim' });
    fixture.cluster.hasAuthorizer = node === 'controller';
    fixture.cluster.topic('payroll', 1);
    expect(ls(await fixture.connected(), TOPICS)).toEqual([]);
  });

  it('denies every read of a hidden topic, whether or not it exists', async () => {
    const ann = await connect(await shim(), 'ann');
    for (const topic of ['payroll', 'absent'])
      for (const path of [`${TOPICS}/${topic}`, `${TOPICS}/${topic}/partitions/0/state`, `/config/topics/${topic}`])
        expect([path, errors(ann, path)]).toEqual([path, ['NoAuth']]);
    for (const path of [`${TOPICS}/orders/partitions/0/state`, '/brokers/ids/1', '/cluster/id', '/controller'])
      expect([path, errors(ann, path)]).toEqual([path, ['no error']]);
    expect(errors(ann, `${TOPICS}/orders-2`)).toEqual(['NoNode']);
  });

  it('shows configs only with DESCRIBE_CONFIGS', async () => {
    const fixture = await shim();
    const ann = await connect(fixture, 'ann');
    const seen = () => [
      ls(ann, '/config/topics'),
      errors(ann, '/config/topics/orders'),
      ls(ann, '/config/brokers'),
      errors(ann, '/config/brokers/1'),
    ];
    expect(seen()).toEqual([[], ['NoAuth'], [], ['NoAuth']]);
    grant(fixture, 'DESCRIBE_CONFIGS', 'orders');
    expect(seen()).toEqual([['orders'], ['no error'], [], ['NoAuth']]);
    grant(fixture, 'DESCRIBE_CONFIGS', 'kafka-cluster', { resourceType: 'CLUSTER', patternType: 'LITERAL' });
    expect(seen()).toEqual([['orders'], ['no error'], ['1'], ['no error']]);
  });

  it('gives the same counts and multiRead results as a cluster without the hidden topics', async () => {
    const seenWith = async (hidden: string[]) => {
      const fixture = await shim(SECURED, hidden);
      const ann = await connect(fixture, 'ann');
      const paths = ['/', '/brokers', TOPICS, '/config', '/config/topics'];
      const reads = [TOPICS, `${TOPICS}/payroll`].map(
        (path) => ({ operation: 'getChildren', path, watch: false }) as const,
      );
      const { body } = ann.request('multiRead', bodyOf.reads(reads));
      return {
        descendants: paths.map((path) => read(ann, 'getAllChildrenNumber', path).body.int32()),
        children: paths.map((path) => readData(read(ann, 'getData', path).body).stat.numChildren),
        multiRead: body.bytes(body.remaining).toString('latin1'),
        words: ['srvr', 'stat', 'mntr'].map(
          (word) => /node.count\W+\d+/i.exec(fixture.server.runFourLetterWord(word))![0],
        ),
      };
    };
    expect(await seenWith(['payroll', 'salaries'])).toEqual(await seenWith([]));
  });

  it('sends no event about a hidden topic, and keeps the watches that it would have fired', async () => {
    const fixture = await shim();
    const ann = await connect(fixture, 'ann');
    const recursive = await connect(fixture, 'ann');
    recursive.request('addWatch', bodyOf.addWatch('/', 'persistentRecursive'));
    for (const path of ['/config/topics', `${TOPICS}/salaries`, '/config/topics/payroll'])
      ann.request('addWatch', bodyOf.addWatch(path, 'persistent'));
    ann.watch('getChildren', TOPICS);
    const topicId = fixture.cluster.topic('salaries', 1);
    configure(fixture, 'TOPIC', 'payroll');
    configure(fixture, 'BROKER', '2');
    fixture.cluster.append([{ type: 'RemoveTopicRecord', topicId }]);
    expect([ann.takeReceived(), recursive.takeReceived()]).toEqual([[], []]);
    fixture.cluster.topic('orders-2', 1);
    expect(ann.takeReceived()).toEqual([`NodeChildrenChanged ${TOPICS}`]);
    expect(recursive.takeReceived()).toContain(`NodeCreated ${TOPICS}/orders-2`);
  });

  it('reports nothing about a hidden topic when a client restores its watches', async () => {
    const ann = await connect(await shim(), 'ann');
    const paths = [`${TOPICS}/payroll`, `${TOPICS}/absent`];
    ann.send('setWatches', bodyOf.setWatches(0, { data: paths, exist: paths, child: paths }));
    expect(ann.takeReceived()).toEqual([expect.stringMatching(/^reply .* error 0$/)]);
  });

  it('notifies the watchers of a list when an ACL changes it, also after they reconnect', async () => {
    const fixture = await shim();
    const ann = await connect(fixture, 'ann');
    const late = await connect(fixture, 'ann');
    const cversion = () => readData(read(ann, 'getData', TOPICS).body).stat.cversion;
    const before = { zxid: fixture.cluster.zxid, cversion: cversion() };
    ann.watch('getChildren', TOPICS);
    grant(fixture, 'WRITE', 'payroll');
    late.send('setWatches', bodyOf.setWatches(before.zxid, { child: [TOPICS] }));
    for (const client of [ann, late]) expect(client.takeReceived()[0]).toBe(`NodeChildrenChanged ${TOPICS}`);
    expect(ls(ann, TOPICS)).toEqual(['orders', 'payroll']);
    expect(cversion()).not.toBe(before.cversion);
  });

  it.each(['wchc', 'wchp'])('%s omits the watches on topics', async (word) => {
    const fixture = await shim();
    const admin = await connect(fixture, 'admin');
    for (const path of [`${TOPICS}/payroll`, '/controller']) admin.watch('getData', path);
    expect(fixture.server.runFourLetterWord(word).match(/\/\S+/g)).toEqual(['/controller']);
  });
});
