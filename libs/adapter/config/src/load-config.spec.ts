import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { loadConfig, type ConfigSources } from './load-config';
import { reachableHost, withNodeId } from './node-config';

const BROKER = `# a broker
process.roles=broker
node.id=1
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=localhost:9093
`;
const CONTROLLER = `process.roles=controller
node.id=101
controller.listener.names=CONTROLLER
controller.quorum.voters=101@localhost:9093
`;
const GATEWAY = `process.roles=gateway
node.id=201
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=localhost:9093
`;
const OPEN = 'allow.unauthenticated.network.access=true\n';

describe('loadConfig', () => {
  let dir: string;
  beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'milena-config-'))));
  afterEach(() => rmSync(dir, { recursive: true }));

  function load(content: string, more: Partial<ConfigSources> = {}) {
    const file = join(dir, 'server.properties');
    writeFileSync(file, content);
    const loaded = loadConfig({ file, environment: {}, hostname: 'kafka-1', ...more });
    return loaded.ok ? loaded : { ...loaded, problems: loaded.problems.map((line) => line.replace(`${dir}/`, '')) };
  }

  function configOf(content: string, more: Partial<ConfigSources> = {}) {
    const loaded = load(content, more);
    if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
    return loaded.config;
  }

  it.each([
    [`${CONTROLLER}listeners=CONTROLLER://:9093\nadvertised.listeners=CONTROLLER://c1:9093\n`, 'c1'],
    [`${CONTROLLER}listeners=CONTROLLER://c1:9093\nnode.host=ssh-c1\n`, 'ssh-c1'],
    [`${GATEWAY}admin.listeners=GRPC://10.0.0.7:9644,HTTP://:8080\n`, '10.0.0.7'],
    [`${GATEWAY}admin.listeners=GRPC://0.0.0.0:9644,HTTP://:8080\n`, undefined],
    [GATEWAY, undefined],
  ])('finds the host by which operators reach the node: %#', (content, host) => {
    expect(reachableHost(configOf(content + OPEN))).toBe(host);
  });

  describe('with zookeeper.metadata.migration.enable', () => {
    const FLAG = 'zookeeper.metadata.migration.enable=true\n';
    const ZOOKEEPER = 'zookeeper.connect=localhost:2181\n';

    it('gives a controller its ZooKeeper client configs, without putting it into ZooKeeper mode', () => {
      const controller = CONTROLLER.replaceAll('101', '3000') + 'zookeeper.session.timeout.ms=6000\n';
      expect(load(controller + FLAG + ZOOKEEPER)).toMatchObject({
        config: { zookeeper: undefined, zkMigration: { connect: 'localhost:2181', timeoutMs: 6000 } },
        warnings: [],
      });
    });

    it('gives a broker in ZooKeeper mode the quorum and its listener', () => {
      const config = configOf(`broker.id=1\ncontroller.quorum.voters=101@localhost:9093\n${FLAG}${ZOOKEEPER}`);
      expect(config).toMatchObject({
        zookeeper: { connect: 'localhost:2181' },
        zkMigration: { connect: 'localhost:2181' },
        quorum: { bootstrap: [{ host: 'localhost', port: 9093 }] },
        serviceListeners: ['INTERNAL', 'CONTROLLER'],
      });
    });

    it('warns on a broker in KRaft mode', () => {
      expect(load(BROKER + FLAG)).toMatchObject({
        config: { zkMigration: undefined },
        warnings: [expect.stringContaining('has no effect')],
      });
    });

    it.each([
      ['requires zookeeper.connect', CONTROLLER + FLAG],
      ['requires controller.quorum.bootstrap.servers', ZOOKEEPER + FLAG],
      ['without the broker role', `${CONTROLLER}process.roles=broker,controller\n${FLAG}${ZOOKEEPER}`],
      ['without the zookeeper role', `${CONTROLLER}process.roles=zookeeper,controller\n${FLAG}${ZOOKEEPER}`],
      ['which generates a cluster id', `${CONTROLLER}controller.quorum.auto.bootstrap=true\n${FLAG}${ZOOKEEPER}`],
      ['true or false', CONTROLLER + FLAG.replace('true', 'yes') + ZOOKEEPER],
    ])('reports: %s', (message, content) => {
      expect(load(content)).toMatchObject({
        problems: expect.arrayContaining([expect.stringContaining(message)]) as unknown,
      });
    });
  });

  it.each(['gateway', 'zookeeper', 'gateway, zookeeper'])('generates the id of a %s without node.id', (roles) => {
    const content = GATEWAY.replace('node.id=201', '').replace('gateway', roles);
    const first = configOf(content);
    const second = configOf(content);
    expect(first.isDiskless).toBe(true);
    expect(first.nodeId).toBeGreaterThanOrEqual(1_000_000_000);
    expect(second.nodeId).not.toBe(first.nodeId);
  });

  it('uses the log directory of a gateway only together with node.id', () => {
    expect(configOf(GATEWAY)).toMatchObject({ nodeId: 201, isDiskless: true });
    expect(configOf(`${GATEWAY}log.dirs=/data`)).toMatchObject({ nodeId: 201, isDiskless: false });
    expect(load(GATEWAY.replace('node.id=201', 'log.dirs=/data'))).toMatchObject({
      config: { isDiskless: true },
      warnings: [expect.stringContaining('log.dirs: has no effect without node.id')],
    });
  });

  it('requires a node.id below the generated ones from a node that is also a broker', () => {
    const combined = GATEWAY.replace('gateway', 'broker,gateway');
    expect(configOf(combined).isDiskless).toBe(false);
    expect(load(combined.replace('node.id=201', ''))).toMatchObject({ problems: ['node.id: is required but not set'] });
    expect(load(combined.replace('201', '1000000000'))).toMatchObject({
      problems: [expect.stringContaining('must be below 1000000000')],
    });
  });

  it('formats a controller automatically only in a dynamic quorum, which it then joins', () => {
    const auto = 'storage.auto.format=true\n';
    const dynamic = CONTROLLER.replace('voters=101@', 'bootstrap.servers=');
    expect(configOf(dynamic + auto).quorum).toMatchObject({ autoFormat: true, autoJoin: true, autoBootstrap: false });
    expect(configOf(`${dynamic}${auto}controller.quorum.auto.join.enable=false`).quorum.autoJoin).toBe(false);
    expect(configOf(GATEWAY + auto).quorum.autoFormat).toBe(false);
    expect(load(CONTROLLER + auto)).toMatchObject({ problems: [expect.stringContaining('a static voter')] });
    expect(load(`${dynamic}controller.quorum.auto.bootstrap=true`)).toMatchObject({
      problems: [expect.stringContaining('requires storage.auto.format=true')],
    });
  });

  it('tells an empty list of the first brokers from a missing one', () => {
    const listed = (line: string) => configOf(CONTROLLER + line).quorum.autoBootstrapBrokers;
    expect([listed(''), listed('controller.quorum.auto.bootstrap.brokers=')]).toEqual([undefined, []]);
  });

  it('listens on localhost by default', () => {
    const { listeners } = configOf(BROKER);
    expect(listeners.clients.map(({ bind }) => bind)).toEqual([
      { host: 'localhost', port: 9092 },
      { host: 'localhost', port: 9094 },
    ]);
    expect(listeners.peer?.bind).toEqual({ host: 'localhost', port: 9094 });
    expect(listeners.controller).toBeUndefined();
    expect(configOf(CONTROLLER).listeners.controller?.advertised).toEqual({ host: 'localhost', port: 9093 });
  });

  it.each(['', '0.0.0.0', '[::]'])('advertises the host name for the controller listener %s:9093', (host) => {
    const { controller } = configOf(`${CONTROLLER}${OPEN}listeners=CONTROLLER://${host}:9093\n`).listeners;
    expect(controller?.advertised).toEqual({ host: 'kafka-1', port: 9093 });
  });

  it('advertises the host name for an advertised listener without a host', () => {
    const { clients } = configOf(`${BROKER}advertised.listeners=PLAINTEXT://:19092\n`).listeners;
    expect(clients[0]?.advertised).toEqual({ host: 'kafka-1', port: 19092 });
  });

  it('uses broker.id as node.id, as Kafka does in KRaft mode', () => {
    const loaded = load(BROKER.replace('node.id=1', 'broker.id=5'));
    expect(loaded).toMatchObject({ ok: true, config: { nodeId: 5 }, warnings: [] });
  });

  it('prefers KAFKA_CFG_* variables to KAFKA_* variables, which an image may have set', () => {
    const environment = { KAFKA_CFG_LOG_DIRS: '/bitnami', KAFKA_LOG_DIRS: '/var/lib/milena' };
    expect(configOf(BROKER, { environment }).dataDirs).toEqual(['/bitnami']);
  });

  it('prefers the command line to the environment, and the environment to the file', () => {
    const file = `${BROKER}num.partitions=2\nlog.dirs=/a\nbroker.rack=file\n`;
    const environment = { KAFKA_NUM_PARTITIONS: '3', KAFKA_LOG_DIRS: '/b', PATH: '/bin' };
    const { server, dataDirs, rack } = configOf(file, { environment, overrides: ['num.partitions=4'] });
    expect([server.number('num.partitions'), dataDirs, rack]).toEqual([4, ['/b'], 'file']);
  });

  it('reads continuation lines and Java separators, and reports physical line numbers', () => {
    const loaded = load(`${BROKER}listeners : PLAINTEXT://:19092,\\\n  INTERNAL://:19094\n\nlog.segment.bytes 10k\n`);
    expect(loaded).toEqual({
      ok: false,
      problems: [
        'server.properties:9: log.segment.bytes: must be an integer from 1048576 to 2147483647, in bytes (got "10k")',
      ],
    });
  });

  it('advertises the host name for a listener without a host', () => {
    const { listeners } = configOf(`${BROKER}${OPEN}listeners=PLAINTEXT://:9092,INTERNAL://:9094\n`);
    expect(listeners.clients[0]).toMatchObject({ bind: { host: '' }, advertised: { host: 'kafka-1', port: 9092 } });
  });

  it('warns about unknown variables and unsupported keys', () => {
    const loaded = load(`${BROKER}num.io.threads=8\n`, { environment: { KAFKA_OPTS: '-Xmx1G' } });
    expect(loaded).toMatchObject({ ok: true });
    expect(loaded.ok && loaded.warnings.map((line) => line.replace(`${dir}/`, ''))).toEqual([
      'environment KAFKA_OPTS: opts: unknown key',
      "server.properties:6: num.io.threads: has no effect: this setting tunes Kafka's internals (such as threads, buffers, queues and timeouts), which Milena manages automatically.",
    ]);
  });

  it('reads both roles of a combined node', () => {
    const content = `process.roles=broker,controller
node.id=1
controller.listener.names=CONTROLLER
controller.quorum.voters=1@localhost:9093
listeners=PLAINTEXT://localhost:9092,INTERNAL://localhost:9094,CONTROLLER://localhost:9093
`;
    const { listeners, roles, quorum } = configOf(content);
    expect(roles).toEqual({ broker: true, controller: true, gateway: false, zookeeper: false, registry: false });
    expect(listeners.clients.map(({ name }) => name)).toEqual(['PLAINTEXT', 'INTERNAL']);
    expect([listeners.peer?.name, listeners.controller?.name]).toEqual(['INTERNAL', 'CONTROLLER']);
    expect(quorum.voters).toEqual([{ id: 1, endpoint: { host: 'localhost', port: 9093 } }]);
  });

  it('reads a ZooKeeper mode configuration, and ignores its keys if process.roles is set', () => {
    const keys = 'broker.id=3\nzookeeper.connect=a:2181,b:2181/kafka\nzookeeper.session.timeout.ms=6000\n';
    const config = configOf(keys);
    expect([config.nodeId, config.roles.broker, config.quorum.bootstrap]).toEqual([3, true, []]);
    const times = { timeoutMs: 6_000, connectionTimeoutMs: 6_000 };
    expect(config.zookeeper).toEqual({ connect: 'a:2181,b:2181/kafka', ...times, inFlightMax: 10, setsAcl: false });
    const withRoles = load(`${BROKER}${keys}`);
    expect(withRoles).toMatchObject({ ok: true, config: { nodeId: 1, zookeeper: undefined } });
    expect(withRoles.ok && withRoles.warnings).toHaveLength(3);
  });

  it('leaves the broker ID to be generated in ZooKeeper, unless generation is disabled', () => {
    const file = 'zookeeper.connect=a\n';
    expect(configOf(file).nodeId).toBe(-1);
    const identified = withNodeId(configOf(file), 1001);
    expect([identified.nodeId, identified.server.number('node.id')]).toEqual([1001, 1001]);
    const problemsOf = (more: string) => {
      const loaded = load(`${file}${more}`);
      return loaded.ok ? [] : loaded.problems.map((line) => line.replace(`${dir}/`, ''));
    };
    expect(problemsOf('broker.id=1001\n')).toEqual([
      'server.properties:2: node.id: must not exceed reserved.broker.max.id, because higher IDs are reserved for generated broker IDs (got 1001)',
    ]);
    expect(problemsOf('broker.id=1001\nreserved.broker.max.id=2000\n')).toEqual([]);
    expect(problemsOf('broker.id=1001\nbroker.id.generation.enable=false\n')).toEqual([]);
    expect(problemsOf('broker.id=-1\nbroker.id.generation.enable=false\n')).toEqual([
      'server.properties:2: node.id: must be 0 or more unless broker IDs are generated in ZooKeeper mode (got -1)',
    ]);
  });

  it('reads the credentials and TLS settings for ZooKeeper, and rejects unsupported ones', () => {
    const store = join(dir, 'store.pem');
    writeFileSync(store, 'no key');
    const tls = `zookeeper.connect=a\nzookeeper.ssl.client.enable=true\n`;
    const ca = join(dir, 'ca.pem');
    writeFileSync(ca, rootCertificates[0]!);
    const trusting = configOf(`${tls}zookeeper.ssl.truststore.location=${ca}\n`);
    expect(trusting.zookeeper?.tls).toEqual({ trusted: readFileSync(ca), checksHost: true });
    expect(
      configOf('zookeeper.connect=a\nzookeeper.set.acl=true\nzookeeper.digest.credentials=a:b\n').zookeeper,
    ).toMatchObject({ digest: 'a:b', setsAcl: true });
    for (const [more, problem] of [
      ['zookeeper.set.acl=true', /zookeeper.set.acl: requires the node to authenticate .*SASL is not supported/],
      ['zookeeper.ssl.truststore.location=/a/b.jks', /a store of type jks; only PEM is supported/],
      [`zookeeper.ssl.keystore.location=${store}`, /zookeeper.ssl.keystore.location: failed to load the private key/],
      [`zookeeper.ssl.truststore.location=${store}`, /truststore.location: contains no PEM certificate/],
      ['zookeeper.ssl.truststore.location=/none.pem', /none.pem cannot be read \(ENOENT\)/],
      ['zookeeper.clientCnxnSocket=a.B', /must be org.apache.zookeeper.ClientCnxnSocketNetty/],
    ] as const) {
      const loaded = load(`${tls}${more}\n`);
      expect(loaded.ok ? 'no problem' : loaded.problems.join()).toMatch(problem);
    }
  });

  it('gives a gateway and a shim their own listeners, and requires no broker or controller configs', () => {
    const gateway = configOf(GATEWAY);
    expect(gateway.endpoints).toEqual({
      admin: { grpc: { host: 'localhost', port: 9644 }, http: { host: 'localhost', port: 8080 } },
      monitor: { host: 'localhost', port: 9404 },
    });
    expect(gateway.listeners).toEqual({ clients: [], peer: undefined, controller: undefined });
    const shim = configOf(GATEWAY.replace('gateway', 'zookeeper'));
    expect(shim.endpoints).toEqual({
      zookeeper: { client: { host: 'localhost', port: 2181 }, grpc: { host: 'localhost', port: 9095 } },
      monitor: { host: 'localhost', port: 9404 },
    });
    const all = `${BROKER.replace('=broker', '=broker,gateway,zookeeper')}${OPEN}admin.listeners=HTTP://:1,GRPC://:2\nmonitor.listeners=HTTP://:0\n`;
    expect(configOf(all).endpoints).toMatchObject({
      admin: { grpc: { host: '', port: 2 }, http: { host: '', port: 1 } },
      monitor: { host: '', port: 0 },
    });
  });

  it('disables monitoring if monitor.listeners is empty', () => {
    expect(configOf(`${BROKER}monitor.listeners=\n`).endpoints).toEqual({});
  });

  it.each([
    [
      'an admin listener that is missing',
      `${GATEWAY}admin.listeners=GRPC://:9644\n`,
      'server.properties:5: admin.listeners: must list GRPC and HTTP, as in GRPC://localhost:9644,HTTP://localhost:8080 (got "GRPC://:9644")',
    ],
    [
      'a monitor listener of another name',
      `${BROKER}monitor.listeners=GRPC://:9404\n`,
      'server.properties:6: monitor.listeners: must list HTTP, as in HTTP://localhost:9404 (got "GRPC://:9404")',
    ],
    [
      "a gateway with a broker's listener",
      `${GATEWAY}listeners=PLAINTEXT://:9092\n`,
      'server.properties:5: listeners: only a broker can have client listeners (PLAINTEXT), and this node has no broker role',
    ],
    [
      'a misspelt key',
      `${BROKER}log.segmnt.bytes=1\n`,
      'server.properties:6: log.segmnt.bytes: unknown key, did you mean log.segment.bytes?',
    ],
    [
      'a wrong value',
      `${BROKER}num.partitions=0\n`,
      'server.properties:6: num.partitions: must be an integer of 1 or more (got "0")',
    ],
    ['a missing key', BROKER.replace('node.id=1', ''), 'node.id: is required but not set'],
    [
      'no way to the quorum',
      BROKER.replace(/controller.quorum.*/, ''),
      'controller.quorum.bootstrap.servers: is required unless controller.quorum.voters is set',
    ],
    [
      'a bad voter',
      CONTROLLER.replace('101@localhost:9093', 'localhost:9093'),
      'server.properties:4: controller.quorum.voters: must be id@host:port items (got "localhost:9093")',
    ],
    [
      'a controller outside its voters',
      CONTROLLER.replace('101@', '102@'),
      'server.properties:4: controller.quorum.voters: node.id 101 has the controller role and must be one of the voters',
    ],
    [
      'a bad bootstrap server',
      BROKER.replace('localhost:9093', 'localhost'),
      'server.properties:5: controller.quorum.bootstrap.servers: must be host:port items (got "localhost")',
    ],
    [
      'a bad listener',
      `${BROKER}listeners=localhost:9092\n`,
      'server.properties:6: listeners: must be NAME://host:port items (got "localhost:9092")',
    ],
    [
      'a listener named twice',
      `${BROKER}listeners=PLAINTEXT://:1,PLAINTEXT://:2\n`,
      'server.properties:6: listeners: lists the listener PLAINTEXT more than once',
    ],
    [
      'two listeners on one port',
      `${BROKER}listeners=PLAINTEXT://:1,INTERNAL://0.0.0.0:1\n`,
      'server.properties:6: listeners: the listeners PLAINTEXT and INTERNAL have the same address 0.0.0.0:1',
    ],
    [
      'a port that cannot be advertised',
      `${BROKER}listeners=PLAINTEXT://:0,INTERNAL://:9094\n`,
      'server.properties:6: listeners: the listener PLAINTEXT has port 0, which cannot be advertised; set a fixed port',
    ],
    [
      'no peer listener',
      `${BROKER}listeners=PLAINTEXT://:9092\nsecurity.inter.broker.protocol=SSL\n`,
      'server.properties:6: listeners: has no inter-broker listener SSL; add it, or set inter.broker.listener.name to a listener that is not in controller.listener.names',
    ],
    [
      'two keys that name the inter-broker listener',
      `${BROKER}security.inter.broker.protocol=PLAINTEXT\ninter.broker.listener.name=PLAINTEXT\n`,
      'server.properties:6: security.inter.broker.protocol: cannot be set together with inter.broker.listener.name',
    ],
    [
      'an unreachable address',
      `${BROKER}advertised.listeners=PLAINTEXT://0.0.0.0:9092\n`,
      'server.properties:6: advertised.listeners: cannot advertise PLAINTEXT://0.0.0.0:9092, because clients cannot connect to a wildcard address; set a host, as in advertised.listeners=PLAINTEXT://kafka-1:9092',
    ],
    [
      'an unreachable address by default',
      `${BROKER}listeners=PLAINTEXT://0.0.0.0:9092,INTERNAL://:9094\n`,
      'server.properties:6: listeners: cannot advertise PLAINTEXT://0.0.0.0:9092, because clients cannot connect to a wildcard address; set a host, as in advertised.listeners=PLAINTEXT://kafka-1:9092',
    ],
    [
      'an unknown advertised listener',
      `${BROKER}advertised.listeners=OUTSIDE://kafka:9092\n`,
      'server.properties:6: advertised.listeners: the listener OUTSIDE is not defined in listeners',
    ],
    [
      'a listener without a protocol',
      `${BROKER}listeners=OUTSIDE://:9092,INTERNAL://:9094\n`,
      'listener.security.protocol.map: has no security protocol for the listener OUTSIDE; add OUTSIDE:PLAINTEXT',
    ],
    [
      'SASL without a mechanism',
      `${BROKER}listener.security.protocol.map=PLAINTEXT:SASL_SSL,INTERNAL:PLAINTEXT\n`,
      'sasl.enabled.mechanisms: must list one or more of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER for the listener PLAINTEXT',
    ],
    [
      'a duplicate log directory',
      `${BROKER}log.dirs=/a,/a/\n`,
      'server.properties:6: log.dirs: lists the same log directory more than once',
    ],
  ])('reports %s as a one-line error', (_, content, line) => {
    expect(load(content)).toEqual({ ok: false, problems: [line] });
  });

  it('reports an unreadable file and a malformed --set override', () => {
    expect(loadConfig({ file: '/nowhere/s.properties', environment: {}, hostname: 'h' })).toEqual({
      ok: false,
      problems: ['/nowhere/s.properties: cannot be read (no such file)'],
    });
    expect(load(BROKER, { overrides: ['num.partitions'] })).toEqual({
      ok: false,
      problems: ['--set num.partitions: must be key=value'],
    });
  });
});
