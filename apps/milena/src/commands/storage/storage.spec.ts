import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeMetadataRecord } from '@milena/metadata';
import { nodeDisk } from '@milena/platform-node';
import { metadataDir, readBootstrapCheckpoint, readMetaProperties } from '@milena/raft-driver';
import { capturing, commandOutcome } from '../../../test/command-outcome';
import { dumpMetadata } from '../metadata/metadata-dump';
import { formatStorageCommand, type FormatCommandOptions } from './storage';
import { storageInfo } from './storage-info';

const CLUSTER = '5L6g3nShT-eMCtK--X86sw';
const ID_1 = 'JEXY6aqzQY-32P5TStzaFg';
const ID_2 = '7Ys0aGVZS1qHLGvFLt-9kQ';
const ID_3 = 'Q0jpBAQmQVOJdcqrlz5upw';
const CONTROLLER = [
  'node.id=1',
  'process.roles=controller',
  'controller.listener.names=CONTROLLER',
  'listeners=CONTROLLER://127.0.0.1:9093',
  'advertised.listeners=CONTROLLER://one.example:19093',
];
const BROKER = ['node.id=1', 'process.roles=broker', 'controller.listener.names=CONTROLLER'];
const BOOTSTRAP_SERVERS = 'controller.quorum.bootstrap.servers=one.example:19093';
const STATIC = 'controller.quorum.voters=1@one.example:19093';

describe('storage format', () => {
  let dir: string;
  beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'milena-format-'))));
  afterEach(() => rmSync(dir, { recursive: true }));

  const data = () => join(dir, 'data');
  const logFile = (name: string) => join(data(), '__cluster_metadata-0', name);
  const checkpoint = () => logFile('00000000000000000000-0000000000.checkpoint');

  function configured(...lines: readonly string[]): string {
    const config = join(dir, 'server.properties');
    writeFileSync(config, [...lines, `log.dirs=${data()}`].join('\n'));
    return config;
  }

  const format = (config: string, options: Partial<FormatCommandOptions> = {}) =>
    commandOutcome(() =>
      formatStorageCommand({ config, clusterId: CLUSTER, set: [], feature: [], output: 'json', ...options }, {}),
    );

  async function info(config: string): Promise<Readonly<Record<string, unknown>>> {
    const { stdout } = await commandOutcome(() => storageInfo({ config, output: 'json' }, {}));
    return JSON.parse(stdout) as Readonly<Record<string, unknown>>;
  }

  it('rejects initial features for a controller that migrates a cluster from ZooKeeper', async () => {
    const migration = ['zookeeper.metadata.migration.enable=true', 'zookeeper.connect=localhost:2181'];
    const config = configured(...CONTROLLER, BOOTSTRAP_SERVERS, ...migration);
    expect((await format(config, { standalone: true, feature: ['group.version=1'] })).code).toBe(2);
    expect((await format(config, { standalone: true })).code).toBe(0);
  });

  it('makes a standalone controller the only voter, under its own directory id and advertised address', async () => {
    const config = configured(...CONTROLLER, BOOTSTRAP_SERVERS);
    const { code, stdout } = await format(config, { standalone: true, output: 'table' });
    expect(code).toBe(0);
    const { directoryId, ...rest } = await info(config);
    expect(rest).toEqual({
      logDirectories: [`${data()} ${String(directoryId)}`],
      metadataLogDirectory: data(),
      clusterId: CLUSTER,
      nodeId: 1,
      firstVoters: [`1@one.example:19093:${String(directoryId)}`],
    });
    const [heading, row] = stdout.trim().split('\n');
    expect(heading?.split(/ +/)).toEqual(['PATH', 'NODE', 'CLUSTER', 'DIRECTORY', 'FORMATTED']);
    expect(row?.split(/ +/)).toEqual([data(), '1', CLUSTER, directoryId, 'now']);
    const properties = readFileSync(join(data(), 'meta.properties'), 'utf8');
    expect(properties).toContain(
      `\ncluster.id=${CLUSTER}\ndirectory.id=${String(directoryId)}\nnode.id=1\nversion=1\n`,
    );
  });

  it('accepts initial controllers by host name, IPv4 and IPv6, with spaces around commas, and uses its listed directory id', async () => {
    const config = configured(...CONTROLLER, BOOTSTRAP_SERVERS);
    const voters = [`1@one.example:19093:${ID_1}`, `2@10.0.0.2:9093:${ID_2}`, `3@[::1]:9093:${ID_3}`];
    expect(await format(config, { initialControllers: voters.join(' , ') })).toMatchObject({ code: 0 });
    expect(await info(config)).toMatchObject({ nodeId: 1, directoryId: ID_1, firstVoters: voters });
    const { stdout } = await commandOutcome(() => dumpMetadata(checkpoint(), { from: 0, output: 'ndjson' }));
    const records = stdout.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as object]));
    expect(records).toMatchObject([
      { type: 'snapshot-header' },
      { type: 'kraft-version', kraftVersion: 1 },
      { type: 'voters', voters: [{ voterId: 1, directoryId: ID_1 }, { voterId: 2 }, { voterId: 3 }] },
      { type: 'snapshot-footer' },
    ]);
  });

  it.each([
    '',
    'one.example:19093',
    `one.example:19093:${ID_1}`,
    `x@one.example:19093:${ID_1}`,
    `-1@one.example:19093:${ID_1}`,
    `1234567890@one.example:19093:${ID_1}`,
    '1@one.example:19093',
    `1@one.example:${ID_1}`,
    `1@one.example:65536:${ID_1}`,
    `1@::1:19093:${ID_1}`,
    '1@one.example:19093:short',
    '1@one.example:19093:AAAAAAAAAAAAAAAAAAAAAB',
    '1@one.example:19093:AAAAAAAAAAAAAAAAAAAAAA',
    `1@:19093:${ID_1}`,
    `1@one.example:0:${ID_1}`,
  ])('rejects and reports the malformed initial controller %p, and writes nothing', async (malformed) => {
    const config = configured(...CONTROLLER, BOOTSTRAP_SERVERS);
    const message = `--initial-controllers: ${malformed}: must be id@host:port:directoryId`;
    for (const given of [`${malformed},2@two:1:${ID_2}`, `2@two:1:${ID_2},${malformed}`]) {
      expect(await format(config, { initialControllers: given })).toEqual({ code: 2, stdout: '', message });
    }
    expect(existsSync(data())).toBe(false);
  });

  it('rejects a duplicate voter or directory id, and a list without this node, and writes nothing', async () => {
    const config = configured(...CONTROLLER, BOOTSTRAP_SERVERS);
    const own = `1@one.example:19093:${ID_1}`;
    const other = `2@two.example:19093:${ID_2}`;
    expect(await format(config, { initialControllers: `${own},${other},2@three.example:19093:${ID_3}` })).toEqual({
      code: 2,
      stdout: '',
      message: '--initial-controllers names 2 twice',
    });
    expect(await format(config, { initialControllers: `${own},2@two.example:19093:${ID_1}` })).toMatchObject({
      code: 2,
      message: `--initial-controllers names ${ID_1} twice`,
    });
    const message = 'node.id 1 is not among the initial voters';
    expect(await format(config, { initialControllers: other })).toEqual({ code: 1, stdout: '', message });
    expect(existsSync(data())).toBe(false);
  });

  it('rejects initial voters together with controller.quorum.voters, and formats without them (KAFKA-19489)', async () => {
    const config = configured(...CONTROLLER, STATIC);
    const message =
      'controller.quorum.voters already defines the voters; remove it, or omit --standalone and --initial-controllers';
    for (const given of [{ standalone: true }, { initialControllers: `1@one.example:19093:${ID_1}` }] as const) {
      expect(await format(config, given)).toEqual({ code: 2, stdout: '', message });
    }
    expect(existsSync(data())).toBe(false);
    expect(await format(config)).toMatchObject({ code: 0 });
    expect(existsSync(checkpoint())).toBe(false);
    expect(await info(config)).not.toHaveProperty('firstVoters');
  });

  const SCRAM = { addScram: ['SCRAM-SHA-256=[name=admin,password=secret]'] };

  it.each([
    [{ feature: ['group.version=0', 'kraft.version=0'] }, { name: 'group.version', featureLevel: 0 }],
    [{ releaseVersion: '4.4-IV0' }, { name: 'metadata.version', featureLevel: 31 }],
    [SCRAM, { type: 'UserScramCredentialRecord', user: 'admin' }],
  ])('stores %j for a static quorum, without voters', async (options, record) => {
    const config = configured(...CONTROLLER, STATIC);
    expect(await format(config, options)).toMatchObject({ code: 0 });
    const stored = readBootstrapCheckpoint(nodeDisk, metadataDir(data()));
    expect(stored?.records?.map((value) => decodeMetadataRecord(value))).toContainEqual(
      expect.objectContaining(record),
    );
    expect(await info(config)).not.toHaveProperty('firstVoters');
  });

  it('rejects kraft.version 1 for a static quorum', async () => {
    const { code, message } = await format(configured(...CONTROLLER, STATIC), { feature: ['kraft.version=1'] });
    expect({ code, message }).toEqual({ code: 2, message: expect.stringContaining('kraft.version=1') as string });
  });

  it.each([
    ['a broker of a static quorum', [...BROKER, 'controller.quorum.voters=2@two.example:19093'], {}],
    ['a broker of a dynamic quorum', [...BROKER, BOOTSTRAP_SERVERS], {}],
    ['a controller that joins a quorum', [...CONTROLLER, BOOTSTRAP_SERVERS], { initialControllers: false as const }],
  ])('warns that the initial metadata has no effect on %s', async (_, lines, options) => {
    const { result, text } = await capturing(process.stderr, () =>
      format(configured(...lines), { ...options, ...SCRAM, releaseVersion: '4.4-IV0' }),
    );
    expect(result.code).toBe(0);
    expect(text).toContain('no effect on node 1');
    expect(existsSync(checkpoint())).toBe(false);
  });

  it('rejects a broker as a voter', async () => {
    const config = configured(...BROKER, BOOTSTRAP_SERVERS);
    const message = 'node 1 is not a controller, so it cannot be a voter';
    expect(await format(config, { standalone: true })).toEqual({ code: 2, stdout: '', message });
    expect(await format(config)).toMatchObject({ code: 0 });
    expect(existsSync(checkpoint())).toBe(false);
  });

  it('requires a controller to specify whether it creates a quorum or joins one', async () => {
    const config = configured(...CONTROLLER, BOOTSTRAP_SERVERS);
    const unsaid = await format(config);
    expect(unsaid).toMatchObject({ code: 2, stdout: '' });
    expect(unsaid.message).toMatch(/--standalone .*--initial-controllers .*--no-initial-controllers/);
    expect(await format(config, { initialControllers: false })).toMatchObject({ code: 0 });
    expect(existsSync(checkpoint())).toBe(false);
  });

  it('rejects a formatted directory, or leaves it and its voters unchanged with --ignore-formatted', async () => {
    const config = configured(...CONTROLLER, BOOTSTRAP_SERVERS);
    await format(config, { standalone: true });
    const before = await info(config);
    const bytes = readFileSync(checkpoint());
    const message = `log directory ${data()} is already formatted for node.id 1`;
    expect(await format(config, { standalone: true })).toEqual({ code: 1, stdout: '', message });
    const initialControllers = `1@one.example:19093:${ID_1},2@two.example:19093:${ID_2}`;
    const ignored = await format(config, { initialControllers, ignoreFormatted: true });
    expect(JSON.parse(ignored.stdout)).toEqual([
      { logDirectory: data(), written: false, clusterId: CLUSTER, nodeId: 1, directoryId: before['directoryId'] },
    ]);
    expect(await info(config)).toEqual(before);
    expect(readFileSync(checkpoint())).toEqual(bytes);
  });

  it('rejects the directory of another cluster or node even with --ignore-formatted', async () => {
    const config = configured(...CONTROLLER, BOOTSTRAP_SERVERS);
    await format(config, { standalone: true });
    const ignoring = { standalone: true, ignoreFormatted: true } as const;
    expect(await format(config, { ...ignoring, clusterId: ID_3 })).toEqual({
      code: 1,
      stdout: '',
      message: `log directory ${data()} belongs to cluster ${CLUSTER}, but this node is configured for cluster ${ID_3}`,
    });
    expect(await format(config, { ...ignoring, set: ['node.id=5'] })).toEqual({
      code: 1,
      stdout: '',
      message: `log directory ${data()} belongs to node.id 1, but this node is configured as node.id 5`,
    });
  });

  it.each(['MkU3OEVBNTcwNTJENDM2Qk', 'my cluster', 'YWJj+/==', ' é\\:#\n'])(
    'accepts the cluster id %j, as Kafka does',
    async (clusterId) => {
      const config = configured(...CONTROLLER, BOOTSTRAP_SERVERS);
      expect(await format(config, { standalone: true, clusterId })).toMatchObject({ code: 0 });
      expect(readMetaProperties(nodeDisk, data())).toMatchObject({ clusterId });
    },
  );

  it.each([0, 4_097])('rejects a cluster id of %d characters', async (length) => {
    const config = configured(...CONTROLLER, BOOTSTRAP_SERVERS);
    const message = '--cluster-id must have 1 to 4096 characters; milena storage random-uuid generates an id';
    const clusterId = 'a'.repeat(length);
    expect(await format(config, { standalone: true, clusterId })).toEqual({ code: 2, stdout: '', message });
    expect(existsSync(data())).toBe(false);
  });
});
