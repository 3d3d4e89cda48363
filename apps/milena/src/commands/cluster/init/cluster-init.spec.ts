import { X509Certificate } from 'node:crypto';
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig, readProperties } from '@milena/config';
import { clusterInit } from './cluster-init';

const systemdDirectory = join(__dirname, '../../../../../../docker/systemd');

const hosts = (...entries: string[]) => `hosts:\n${entries.map((entry) => `  - { ${entry} }\n`).join('')}`;
const numbered = (prefix: string, roles: string, count: number) =>
  Array.from({ length: count }, (_, index) => `name: ${prefix}${index + 1}, roles: [${roles}]`);
const DEDICATED = [...numbered('c', 'controller', 3), ...numbered('b', 'broker', 3), 'name: g, roles: [gateway]'];

describe('milena cluster init', () => {
  let dir: string;
  let output: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'milena-cluster-init-'));
  });
  afterEach(() => {
    rmSync(dir, { recursive: true, force: true });
  });

  /** Resolves to the warnings. */
  async function init(text: string): Promise<string> {
    writeFileSync(join(dir, 'cluster.yaml'), text);
    let warnings = '';
    const stderr = { write: (line: string) => (warnings += line) };
    const stdout = { write: (table: string) => (output = table) };
    await clusterInit(join(dir, 'cluster.yaml'), {}, { stdout, stderr, systemdDirectory });
    return warnings;
  }
  const path = (name: string) => join(dir, 'cluster', name);
  const read = (name: string) => readFileSync(path(name), 'utf8');
  const properties = (node: string) =>
    Object.fromEntries(readProperties('', read(`hosts/${node}/server.properties`)).map(({ key, text }) => [key, text]));
  const files = (pattern: string) =>
    Object.fromEntries(
      globSync(pattern, { cwd: path('') })
        .filter((name) => statSync(path(name)).isFile())
        .map((name) => [name, read(name)]),
    );

  it.each([
    { brokers: 1, factor: '1', minIsr: '1' },
    { brokers: 2, factor: '2', minIsr: '1' },
    { brokers: 4, factor: '3', minIsr: '2' },
  ])(
    'configures $factor replicas on controllers and brokers for $brokers brokers',
    async ({ brokers, factor, minIsr }) => {
      await init(hosts('name: c, roles: [controller]', ...numbered('b', 'broker', brokers)));
      const topics = { 'default.replication.factor': factor, 'min.insync.replicas': minIsr };
      expect(properties('c/controller-quorum')).toMatchObject(topics);
      expect(properties('b1/broker')).toMatchObject({
        ...topics,
        'offsets.topic.replication.factor': factor,
        'transaction.state.log.replication.factor': factor,
        'transaction.state.log.min.isr': minIsr,
        'share.coordinator.state.topic.min.isr': minIsr,
      });
    },
  );

  it('gives each service of a host its own ports, id and certificate, and the unit of docker/systemd', async () => {
    await init(hosts('name: all.example.com, roles: [zookeeper, registry, gateway, broker, controller], rack: 01'));
    const services = ['controller-quorum', 'broker', 'admin-gateway', 'zookeeper-shim', 'schema-registry'];
    const all = services.map((service) => properties(`all.example.com/${service}`));
    const bound = all.flatMap((keys) =>
      Object.entries(keys).filter(([key]) => /^(?!advertised).*listeners$/.test(key)),
    );
    const ports = bound.flatMap(([, value]) => value.match(/\d+/g));
    expect(ports.toSorted().join()).toBe('2181,8080,8081,9092,9093,9094,9095,9404,9405,9406,9407,9408,9644,9645');
    expect(all.map((keys) => keys['node.id'])).toEqual(['101', '1', undefined, undefined, undefined]);
    expect(all[4]).toMatchObject({ 'schema.registry.advertised.host': 'all.example.com' });
    expect(all[1]).toMatchObject({ 'broker.rack': '01', listeners: 'CLIENTS://:9092,INTERNAL://:9094' });
    for (const [index, service] of services.entries()) {
      const node = `hosts/all.example.com/${service}`;
      const unit = `milena-${service}.service`;
      expect(read(`${node}/${unit}`)).toBe(readFileSync(join(systemdDirectory, unit), 'utf8'));
      const certificate = new X509Certificate(read(`${node}/node.pem`));
      expect(certificate.checkHost('all.example.com')).toBeDefined();
      expect(certificate.subjectAltName?.match(/URI:[^,]*/g)).toEqual([
        expect.stringContaining(`${all[index]?.['process.roles']}`),
      ]);
      const loaded = loadConfig({ file: path(`${node}/server.properties`), environment: {}, hostname: 'other' });
      expect(loaded).toMatchObject({ ok: true, warnings: [] });
    }
  });

  it('counts a host with several brokers as one machine, and prints the id and ports of each broker', async () => {
    const steps = 'config: { broker: { broker.port.step: 10, broker.node.id.step: 20 } }';
    await init(
      hosts('name: a, roles: [controller, broker], brokers: 3', `name: b, roles: [broker], brokers: 2, ${steps}`),
    );
    expect(properties('a/broker')).toMatchObject({ 'broker.count': '3', 'broker.machine.id': 'a', 'node.id': '1' });
    expect(properties('a/controller-quorum')).toMatchObject({
      'default.replication.factor': '2',
      'replica.placement.shared.machine.enable': 'false',
    });
    expect(output.match(/^\w +broker .*/gm)?.map((row) => row.replaceAll(/ +/g, ' '))).toEqual([
      'a broker 1 - 9092,9094 9405 now',
      'a broker 1001 - 9192,9194 - now',
      'a broker 2001 - 9292,9294 - now',
      'b broker 2 - 9092,9094 9404 now',
      'b broker 22 - 9102,9104 - now',
    ]);
  });

  it('gives no host a secret of the operator, and only initial controllers the salted password', async () => {
    expect(await init(hosts(...DEDICATED))).toBe('');
    const password = /sasl.password=(.*)/.exec(read('operator/admin.kcat.conf'))?.[1] ?? '';
    const keyLine = (name: string) => read(name).split('\n')[2] ?? '';
    const having = (text: string) =>
      Object.entries(files('hosts/**'))
        .flatMap(([name, content]) => (content.includes(text) ? [name.split('/')[1]] : []))
        .toSorted();
    for (const secret of [password, keyLine('operator/ca.key'), keyLine('operator/operator.pem')])
      expect(having(secret)).toEqual([]);
    expect(having(read('operator/mirror.key').trim())).toEqual(['b1', 'b2', 'b3']);
    expect(having('saltedpassword')).toEqual(['c1', 'c2', 'c3']);
    expect(globSync(path('**')).filter((name) => (statSync(name).mode & 0o077) !== 0)).toEqual([]);
  });

  it('applies config keys of the cluster, the role and the host, in that order', async () => {
    const shared = 'config: { num.partitions: 2, num.io.threads: 3, broker: { num.partitions: 4, log.dirs: /a } }\n';
    const own = 'name: b, roles: [broker], config: { broker: { log.dirs: "/b,/c" } }';
    await init(shared + hosts('name: c, roles: [controller]', own));
    expect(properties('c/controller-quorum')).toMatchObject({ 'num.partitions': '2' });
    expect(properties('b/broker')).toMatchObject({ 'num.partitions': '4', 'num.io.threads': '3', 'log.dirs': '/b,/c' });
  });

  describe('in a second run', () => {
    let before: Record<string, string>;
    // The tests share one first run, because generating its keys takes a second.
    const first = mkdtempSync(join(tmpdir(), 'milena-cluster-init-'));
    beforeAll(async () => {
      dir = first;
      await init(hosts(...DEDICATED));
    });
    afterAll(() => rmSync(first, { recursive: true }));
    beforeEach(() => {
      cpSync(first, dir, { recursive: true });
      before = files('**');
      delete before['operator/cluster.json'];
    });

    it('adds hosts with new ids, in any position, and changes no file', async () => {
      const warnings = await init(hosts('name: new, roles: [broker, controller]', ...DEDICATED));
      expect(files('**')).toMatchObject(before);
      expect([properties('new/broker')['node.id'], properties('new/controller-quorum')['node.id']]).toEqual([
        '4',
        '104',
      ]);
      expect(read('hosts/new/controller-quorum/storage.env')).toBe(read('hosts/b1/broker/storage.env'));
      expect(warnings).toMatch(/b1.broker was not changed.* in controller.quorum.bootstrap.servers;/);
    });

    it('warns of a changed and of a removed host, and does not assign the removed id again', async () => {
      const changed = DEDICATED.filter((each) => !each.includes('b3')).map((each) =>
        each.replace('b1,', 'b1, rack: a,'),
      );
      const warnings = await init(hosts(...changed, 'name: b4, roles: [broker]'));
      expect(files('**')).toMatchObject(before);
      expect(warnings).toMatch(/b1.broker was not changed.* in broker.rack;/);
      expect(warnings).toContain('the broker of b3 is no longer in the cluster file');
      expect(properties('b4/broker')['node.id']).toBe('4');
    });

    it.each([
      ['b1,', 'b1, brokerId: 7,', ':5: host b1: the broker already has the id 1'],
      [
        'g, roles: [gateway]',
        'g, roles: [broker], brokerId: 101',
        ':8: host g: the broker has the id 101, like the controller of c1',
      ],
    ])('rejects %s changed to %s', async (from, to, message) => {
      await expect(init(hosts(...DEDICATED).replace(from, to))).rejects.toThrow(message);
    });

    it('changes the number of brokers of a host once its directory is deleted, and retains its first id', async () => {
      const raised = hosts(...DEDICATED).replace('b2,', 'b2, brokers: 4,');
      expect(await init(raised)).toMatch(/b2.broker was not changed.* in broker.count;/);
      rmSync(path('hosts/b2/broker'), { recursive: true });
      expect(await init(raised)).toBe('');
      expect(properties('b2/broker')).toMatchObject({ 'node.id': '2', 'broker.count': '4', 'broker.machine.id': 'b2' });
    });

    it('completes a run that was killed, with the same ids and voters', async () => {
      rmSync(path('hosts/c2'), { recursive: true });
      mkdirSync(path('operator/incomplete'));
      writeFileSync(path('operator/incomplete/node.pem'), '');
      await init(hosts(...DEDICATED));
      const voters = (host: string) => read(`hosts/${host}/controller-quorum/storage.env`).split('\n').slice(0, 2);
      expect(voters('c2')).toEqual(voters('c1'));
      expect(properties('c2/controller-quorum')['node.id']).toBe('102');
      expect(Object.keys(files('**')).toSorted()).toEqual([...Object.keys(before), 'operator/cluster.json'].toSorted());
    });

    it('does not start another cluster if the state is lost', async () => {
      rmSync(path('operator/cluster.json'));
      await expect(init(hosts(...DEDICATED))).rejects.toThrow(/cluster.json is missing/);
    });
  });

  it('retains the replication factor when brokers are added, so that all nodes agree, and warns', async () => {
    await init(hosts('name: c, roles: [controller]', ...numbered('b', 'broker', 1)));
    const warnings = await init(hosts('name: c, roles: [controller]', ...numbered('b', 'broker', 3)));
    expect(properties('b3/broker')['default.replication.factor']).toBe('1');
    expect(warnings).toContain('set replicationFactor: 3');
  });

  const controller = 'name: c, roles: [controller]';
  const twoBrokers = 'name: b, roles: [broker], brokers: 2';
  it.each([
    ['', ':1: must be a mapping'],
    ['hosts:\n  - name: a\n   roles: x', 'cluster.yaml:3: '],
    ['host: []', ':1: host: unknown key; the keys are hosts,'],
    ['hosts: []', ':1: hosts: must be a list with at least one item'],
    ['hosts: [a]', ':1: host without a name: must be a mapping'],
    [hosts('name: b, roles: [broker]'), ':1: hosts: no host has the role controller'],
    [hosts(controller, 'name: b, role: [broker]'), ':3: host b: role: unknown key'],
    [hosts(controller, 'name: b, roles: [shim]'), ':3: host b: roles: shim is not one of controller,'],
    [hosts(controller, 'name: ../b, roles: [broker]'), ':3: host ../b: name: ../b is neither a DNS name'],
    [hosts(controller, 'name: 0.0.0.0, roles: [broker]'), '0.0.0.0 is neither'],
    [hosts(controller, 'name: b, address: c, roles: [broker]'), ':3: hosts: c is already listed at'],
    [hosts(`${controller}, controllerId: -1`), ':2: host c: controllerId: must be an integer from 0 to'],
    [hosts(`${controller}, brokerId: 1`), ':2: host c: brokerId: the host does not have the role broker'],
    [hosts(`${controller}, brokers: 2`), ':2: host c: brokers: the host does not have the role broker'],
    [hosts(controller, 'name: b, roles: [broker], brokers: auto'), ':3: host b: brokers: must be an integer from 1 to'],
    [
      `${hosts(controller, twoBrokers)}replicationFactor: 2`,
      ':4: replicationFactor: must not exceed the number of machines',
    ],
    [
      hosts(`${controller}, controllerId: 1001`, twoBrokers),
      ':3: host b: broker 1001 has the same id as a controller of c',
    ],
    [
      hosts(controller, twoBrokers, 'name: d, roles: [broker], brokerId: 1001'),
      ':4: host d: broker 1001 has the same id as a broker of b',
    ],
    [
      hosts('name: a, roles: [controller, broker], brokers: 2, config: { broker: { broker.port.step: 1 } }'),
      ':2: host a: broker 1001 has the port 9093, like controller 101',
    ],
    [
      hosts(controller, 'name: b, roles: [broker, gateway], brokers: 2, config: { broker: { broker.port.step: 313 } }'),
      ':3: host b: the gateway has the port 9405, like broker 1001',
    ],
    [`${hosts(controller)}config:\n  broker.count: 2`, ':4: config: broker.count: set brokers instead'],
    [`${hosts(controller)}config:\n  node.id: 1`, ':4: config: node.id: set brokerId or controllerId instead'],
    [`${hosts(controller)}config:\n  log.dirs: /a`, ':4: config: log.dirs: must be below "broker:"'],
    [
      `${hosts(controller)}config:\n  controller:\n    log.dirs: a`,
      ':5: config: controller: log.dirs: must be absolute',
    ],
    [`${hosts(controller)}config:\n  num.partitions: many`, ':4: num.partitions: '],
    [`${hosts(controller)}config:\n  brokers: { a: b }`, ':4: config: brokers: must be a single value'],
  ])('rejects %j, and writes nothing', async (text, message) => {
    await expect(init(text)).rejects.toThrow(message);
    expect(globSync('*', { cwd: dir })).toEqual(['cluster.yaml']);
  });
});
