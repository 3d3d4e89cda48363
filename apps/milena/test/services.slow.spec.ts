import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MILENA_VERSION, SERVICES } from '@milena/model';
import { buildBundles, bundle, ROOT, run, Running, startDev } from './dev-process';
import { until } from './until';

jest.setTimeout(60_000);

describe('the bundled CLI and services', () => {
  let dir: string;
  beforeAll(buildBundles);
  beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'milena-services-'))));
  afterEach(() => rmSync(dir, { recursive: true, force: true }));

  it.each([...Object.values(SERVICES).map(({ app }) => app), 'milena'])(
    '%s prints its version without a configuration',
    async (app) => {
      expect(await run(app, '--version')).toEqual({ code: 0, stdout: `${MILENA_VERSION}\n`, stderr: '' });
    },
  );

  it('ships the licence and the notices of bundled packages beside a bundle', () => {
    const beside = (name: string) => readFileSync(join(bundle('milena'), '..', name), 'utf8');
    expect(beside('LICENSE')).toBe(readFileSync(join(ROOT, 'LICENSE'), 'utf8'));
    const notices = beside('THIRD-PARTY-NOTICES.txt');
    expect(notices).toMatch(/^commander \S+: MIT\s+\(The MIT License\)/m);
    // This package has no license file.
    expect(notices).toMatch(/^@bufbuild\/protobuf .*\s+Copyright 2008 Google Inc/m);
  });

  it('runs a single-process cluster that accepts a topic immediately, and exits with code 0', async () => {
    const { dev, ready } = await startDev(dir);
    const [controller, broker, gateway, shim, registry] = ready.processes;
    expect(ready).toMatchObject({
      ready: true,
      processes: [
        { role: 'controller', id: 101 },
        { role: 'broker', id: 1 },
        { role: 'gateway', id: 201 },
        { role: 'zookeeper', id: 301 },
        { role: 'registry', id: 401 },
      ],
    });
    expect(ready).toMatchObject({
      bootstrap: broker?.listeners['PLAINTEXT'],
      admin: gateway?.listeners['GRPC'],
      http: gateway?.listeners['HTTP'],
      zookeeper: shim?.listeners['ZOOKEEPER'],
      registry: registry?.listeners['HTTP'],
    });
    expect(new Set(ready.processes.map(({ pid }) => pid))).toEqual(new Set([dev.child.pid]));
    expectPoolThreads(dev.child.pid!, { logDirectories: 1, metadataLogs: 5 });
    for (const { listeners } of ready.processes) {
      expect((await fetch(`http://${listeners['monitor']}/readyz`)).status).toBe(200);
    }

    const address = ['--bootstrap-server', ready.bootstrap, '-o', 'json'];
    const created = await run('milena', 'topic', 'create', 'orders', '--partitions', '3', ...address);
    expect(JSON.parse(created.stdout)).toMatchObject({ name: 'orders', partitions: 3, replicationFactor: 1 });
    const again = await run('milena', 'topic', 'create', 'orders', ...address);
    expect(again).toMatchObject({ code: 1, stdout: '' });
    expect(again.stderr).toContain('topic orders: TOPIC_ALREADY_EXISTS');
    // No consumer has created __consumer_offsets yet.
    const reset = await fetch(`http://${ready.http}/milena.admin.v1.GroupService/ResetGroupOffsets`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name: 'groups/billing', topic: 'topics/orders', partitionIndexes: [1], offset: 0 }),
    });
    expect(await reset.json()).toMatchObject({ offsets: [{ partitionIndex: 1 }] });
    const missing = await run('milena', 'topic', 'describe', 'nothing', ...address);
    expect(missing).toMatchObject({ code: 3, stdout: '' });
    const quorum = await run(
      'milena',
      'quorum',
      'describe',
      '--bootstrap-controller',
      controller!.listeners['CONTROLLER']!,
      '-o',
      'json',
    );
    expect(JSON.parse(quorum.stdout)).toMatchObject({
      leaderId: 101,
      voters: [{ id: 101, lag: 0, softwareVersion: MILENA_VERSION }],
    });

    expect(await dev.stop()).toBe(0);
    expect(dev.stdout.split('\n')).toHaveLength(2);
    const dump = await run('milena', 'metadata', 'dump', join(dir, 'controller-101'), '-o', 'json');
    const types = dump.stdout
      .trim()
      .split('\n')
      .map((line) => (JSON.parse(line) as { type: string }).type);
    expect(types).toEqual(expect.arrayContaining(['leader-change', 'voters', 'RegisterBrokerRecord', 'TopicRecord']));
  });

  it('runs each service in its own process, which can be restarted with its argv', async () => {
    // The restarted broker waits for the session of the killed one to expire.
    const settings = ['--set', 'default.replication.factor=2', '--set', 'broker.session.timeout.ms=3000'];
    const { dev, ready } = await startDev(dir, '--brokers', '2', '--registries', '0', ...settings);
    expect(new Set([dev.child.pid, ...ready.processes.map(({ pid }) => pid)]).size).toBe(6);
    const address = ['--bootstrap-server', ready.bootstrap, '-o', 'json'];
    const created = await run('milena', 'topic', 'create', 'orders', ...address);
    expect(JSON.parse(created.stdout)).toMatchObject({ replicationFactor: 2 });

    const broker = ready.processes.find(({ role, id }) => role === 'broker' && id === 2)!;
    expectPoolThreads(broker.pid, { logDirectories: 1, metadataLogs: 1 });
    process.kill(broker.pid, 'SIGKILL');
    await until(() => dev.stderr.includes('broker 2'));
    expect(dev.stderr).toContain(
      `broker 2 (pid ${broker.pid}) exited (SIGKILL); start it again with: ${broker.argv[0]}`,
    );
    const restarted = Running.start(broker.argv);
    await until(() => restarted.stderr.includes('"broker started"'));
    expect(await restarted.stop()).toBe(0);
    expect(await dev.stop()).toBe(0);
  });

  it.each(['controller-quorum', 'broker'])(
    '%s reports an invalid config key in one line and exits with code 2',
    async (app) => {
      const role = app === 'broker' ? 'broker' : 'controller';
      const file = join(dir, 'server.properties');
      const good = `process.roles=${role}\nnode.id=1\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.bootstrap.servers=localhost:1\n`;
      const outcomes = [];
      for (const content of [
        `${good}log.segmnt.bytes=1\n`,
        good.replace('=1', '=one'),
        good.replace('node.id=1', ''),
      ]) {
        writeFileSync(file, content);
        outcomes.push(await run(app, '--config', file));
      }
      expect(outcomes).toEqual([
        {
          code: 2,
          stdout: '',
          stderr: `${app}: ${file}:5: log.segmnt.bytes: unknown key, did you mean log.segment.bytes?\n`,
        },
        {
          code: 2,
          stdout: '',
          stderr: `${app}: ${file}:2: node.id: must be an integer of 0 or more, or -1 (got "one")\n`,
        },
        { code: 2, stdout: '', stderr: `${app}: node.id: is required but not set\n` },
      ]);
    },
  );

  it('reports a usage error in one line', async () => {
    const outcome = async (...args: readonly string[]) => {
      const { code, stdout, stderr } = await run('milena', ...args);
      expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
      return stderr;
    };
    expect(await outcome('topic', 'lst')).toBe(
      "milena: unknown command 'lst', did you mean list? see --help for usage\n",
    );
    expect(await outcome('topic', 'list', '-o', 'xml')).toBe(
      "milena: option '-o, --output <format>' argument 'xml' is invalid. Allowed choices are table, json, yaml, ndjson; see --help for usage\n",
    );
    expect(await outcome('topic', 'list', '-b', 'nowhere')).toBe(
      'milena: --bootstrap-server nowhere: must be host:port,...\n',
    );
    const rejected = await run('milena', 'topic', 'list', '-b', '127.0.0.1:1');
    expect(rejected).toMatchObject({ code: 1, stdout: '' });
    expect(rejected.stderr).toMatch(/^milena: cannot connect to broker .* start a local cluster with milena dev\n$/);
  });

  it('rejects an unformatted log directory and suggests the command to run', async () => {
    const file = join(dir, 'server.properties');
    const content = `process.roles=broker\nnode.id=1\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.bootstrap.servers=localhost:1\nlog.dirs=${dir}/data\n`;
    writeFileSync(file, content);
    const stderr = `broker: log directory ${dir}/data is not formatted; run milena storage format --cluster-id <id> --config ${file}\n`;
    expect(await run('broker', '--config', file)).toEqual({ code: 1, stdout: '', stderr });
    const format = ['storage', 'format', '--config', file, '--cluster-id', '5L6g3nShT-eMCtK--X86sw'];
    expect(await run('milena', ...format)).toMatchObject({ code: 0 });
    expect(await run('milena', ...format)).toMatchObject({ code: 1, stdout: '' });
    const info = await run('milena', 'storage', 'info', '--config', file, '-o', 'json');
    expect(JSON.parse(info.stdout)).toMatchObject({ clusterId: '5L6g3nShT-eMCtK--X86sw', nodeId: 1 });
  });

  it('starts a node with all roles from one config file', async () => {
    const { dev, ready } = await startDev(dir); // for free ports
    await dev.stop();
    const [controller, broker] = ready.processes;
    const file = join(dir, 'server.properties');
    const lines = [
      'process.roles=broker,controller,gateway,zookeeper',
      'node.id=7',
      'controller.listener.names=CONTROLLER',
      `controller.quorum.voters=7@${controller!.listeners['CONTROLLER']}`,
      `listeners=PLAINTEXT://${ready.bootstrap},INTERNAL://${broker!.listeners['INTERNAL']},CONTROLLER://${controller!.listeners['CONTROLLER']}`,
      `admin.listeners=GRPC://${ready.admin},HTTP://${ready.http}`,
      `zookeeper.listeners=ZOOKEEPER://${ready.zookeeper},GRPC://${ready.processes[3]!.listeners['GRPC']}`,
      `monitor.listeners=HTTP://${broker!.listeners['monitor']}`,
      `log.dirs=${dir}/combined`,
    ];
    writeFileSync(file, lines.join('\n'));
    await run('milena', 'storage', 'format', '--config', file, '--cluster-id', '5L6g3nShT-eMCtK--X86sw');
    const server = Running.start([process.execPath, bundle('milena'), 'server', '--config', file]);
    await until(() => isReady(ready.http));
    expectPoolThreads(server.child.pid!, { logDirectories: 1, metadataLogs: 1 });
    const created = await run('milena', 'topic', 'create', 'a', '-b', ready.bootstrap, '-o', 'json');
    expect(JSON.parse(created.stdout)).toMatchObject({ name: 'a' });
    const listTopics = `http://${ready.http}/milena.admin.v1.TopicService/ListTopics`;
    const headers = { 'content-type': 'application/json' };
    const listed = await fetch(listTopics, { method: 'POST', headers, body: '{}' });
    expect(await listed.json()).toMatchObject({ topics: [{ name: 'topics/a' }] });
    // These pages name the topic and need no authentication, so the admin port must not serve them.
    for (const path of ['/metrics', '/restart-check']) {
      expect((await fetch(`http://${ready.http}${path}`)).status).toBe(404);
      expect((await fetch(`http://${broker!.listeners['monitor']}${path}`)).status).not.toBe(404);
    }
    expect(await server.stop()).toBe(0);
  });
});

/** Checks that libuv's pool has ten threads per write queue, and four more. Only Linux shows the threads by name. */
function expectPoolThreads(pid: number, queues: { logDirectories: number; metadataLogs: number }): void {
  if (process.platform !== 'linux') return;
  const count = 10 * (queues.logDirectories + queues.metadataLogs) + 4;
  const names = readdirSync(`/proc/${pid}/task`).map((id) => readFileSync(`/proc/${pid}/task/${id}/comm`, 'utf8'));
  expect(names.filter((name) => name === 'libuv-worker\n')).toHaveLength(count);
}

/** Whether `/readyz` at a monitor address reports ready. */
async function isReady(address: string): Promise<boolean> {
  return fetch(`http://${address}/readyz`).then(
    ({ status }) => status === 200,
    () => false,
  );
}
