import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reservePort } from '@milena/platform-node';
import { buildBundles, bundle, run, Running } from './dev-process';
import { until } from './until';

jest.setTimeout(60_000);

const CLUSTER = '5L6g3nShT-eMCtK--X86sw';
const DIRECTORY = 'JEXY6aqzQY-32P5TStzaFg';

describe('a controller formatted from the command line', () => {
  let dir: string;
  let config: string;
  let address: string;
  beforeAll(buildBundles);
  beforeEach(async () => {
    dir = mkdtempSync(join(tmpdir(), 'milena-formatted-'));
    config = join(dir, 'server.properties');
    const port = await reservePort();
    address = `127.0.0.1:${port}`;
    const lines = [
      'node.id=1',
      'process.roles=controller',
      'controller.listener.names=CONTROLLER',
      `listeners=CONTROLLER://${address}`,
      `log.dirs=${dir}/data`,
    ];
    writeFileSync(config, lines.join('\n'));
  });
  afterEach(() => rmSync(dir, { recursive: true, force: true }));

  const bootstrapServers = () => ['--set', `controller.quorum.bootstrap.servers=${address}`];
  const format = (...args: readonly string[]) =>
    run('milena', 'storage', 'format', '--config', config, '--cluster-id', CLUSTER, ...bootstrapServers(), ...args);

  it.each([
    ['--standalone', () => ['--standalone']],
    ['--initial-controllers', () => ['--initial-controllers', `1@${address}:${DIRECTORY}`]],
  ])('leads the quorum after %s made it a voter', async (option, args) => {
    const formatted = await format(...args(), '-o', 'json');
    expect(formatted).toMatchObject({ code: 0, stderr: '' });
    const [{ directoryId }] = JSON.parse(formatted.stdout) as [{ readonly directoryId: string }];
    if (option === '--initial-controllers') expect(directoryId).toBe(DIRECTORY);

    const controller = Running.start([
      process.execPath,
      bundle('milena'),
      'server',
      '--config',
      config,
      ...bootstrapServers(),
    ]);
    const describe = ['quorum', 'describe', '--bootstrap-controller', address, '-o', 'json'];
    await until(async () => (await run('milena', ...describe)).code === 0);
    expect(JSON.parse((await run('milena', ...describe)).stdout)).toMatchObject({
      clusterId: CLUSTER,
      leaderId: 1,
      voters: [{ id: 1, directoryId, endpoint: address }],
    });
    expect(await controller.stop()).toBe(0);
  });

  it('fails to start if static voters are also configured (KAFKA-19489)', async () => {
    await format('--standalone');
    const server = await run('milena', 'server', '--config', config, '--set', `controller.quorum.voters=1@${address}`);
    expect(server).toMatchObject({ code: 1, stdout: '' });
    expect(server.stderr).toContain(
      `${dir}/data/__cluster_metadata-0 was formatted with voters, so controller.quorum.voters must not be set`,
    );
  });

  it.each([
    [['--initial-controllers', `1@one.example:9093:${DIRECTORY}`], "'--initial-controllers <voters>'"],
    [['--no-initial-controllers'], "'--no-initial-controllers'"],
  ])('is not formatted with --standalone combined with %j', async (args, named) => {
    expect(await format('--standalone', ...args)).toEqual({
      code: 2,
      stdout: '',
      stderr: `milena: option '--standalone' cannot be used with option ${named}; see --help for usage\n`,
    });
    expect(existsSync(join(dir, 'data'))).toBe(false);
  });

  it('reports in one line that it is already formatted', async () => {
    await format('--standalone');
    const stderr = `milena: log directory ${dir}/data is already formatted for node.id 1\n`;
    expect(await format('--standalone')).toEqual({ code: 1, stdout: '', stderr });
    expect(await format('--standalone', '--ignore-formatted')).toMatchObject({ code: 0, stderr: '' });
  });
});
