import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig, type NodeConfig } from '@milena/config';
import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { formatStorage, readMetaProperties } from '@milena/raft-driver';
import { closeLogs, openLogs } from '../src/open-logs';

const CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
const platform = createNodePlatform({ logger: silentLogger, tracer: noTracer, meter: noMeter });

describe('the log directories of a broker', () => {
  let data: string;
  beforeEach(() => (data = mkdtempSync(join(tmpdir(), 'milena-directories-'))));
  afterEach(() => rmSync(data, { recursive: true }));

  const dir = (name: string): string => join(data, name);

  /** The configuration of a broker whose first log directory is formatted. */
  async function configOf(...names: readonly string[]): Promise<NodeConfig> {
    const overrides = [
      ...['process.roles=broker', 'node.id=3', 'controller.listener.names=CONTROLLER'],
      ...['controller.quorum.bootstrap.servers=127.0.0.1:1', `log.dirs=${names.map(dir).join(',')}`],
    ];
    const loaded = loadConfig({ environment: {}, hostname: 'h', overrides });
    if (!loaded.ok) throw new Error(loaded.problems.join());
    const [logDir = ''] = loaded.config.dataDirs;
    const formatting = { platform, logDirs: [logDir], metadataLogDir: logDir, clusterId: CLUSTER_ID };
    await formatStorage({ ...formatting, nodeId: 3, voters: { kind: 'none' }, ignoreFormatted: true });
    return loaded.config;
  }

  it('are formatted when they are new, and keep their ids', async () => {
    const config = await configOf('a', 'b');
    const first = await openLogs(platform, config);
    expect(first.logDirectories.map(({ isNew }) => isNew)).toEqual([false, true]);
    await closeLogs(first);
    const again = await openLogs(platform, config);
    expect(again.logDirectories.map(({ id }) => id)).toEqual(first.logDirectories.map(({ id }) => id));
    expect(again.logDirectories.map(({ isNew }) => isNew)).toEqual([false, false]);
    expect(readMetaProperties(platform.disk, dir('b'))).toMatchObject({ clusterId: CLUSTER_ID, nodeId: 3 });
    await closeLogs(again);
  });

  it('go offline on a disk error, except the one with the metadata log', async () => {
    const config = await configOf('a', 'b');
    writeFileSync(dir('b'), 'in place of a directory');
    const opened = await openLogs(platform, config);
    expect(opened.logDirectories.map(({ logs }) => logs.path)).toEqual([dir('a')]);
    expect(opened.unopenedDirectories).toEqual([dir('b')]);
    await closeLogs(opened);
  });

  it('fail to open if another broker uses one, and the others are unlocked again', async () => {
    const config = await configOf('a', 'b');
    const other = await openLogs(platform, await configOf('b'));
    await expect(openLogs(platform, config)).rejects.toThrow(`log directory ${dir('b')} is in use`);
    await closeLogs(other);
    await closeLogs(await openLogs(platform, config));
  });

  it('fail to open if one is a copy of another', async () => {
    const config = await configOf('a', 'b');
    cpSync(dir('a'), dir('b'), { recursive: true });
    await expect(openLogs(platform, config)).rejects.toThrow('have the same directory.id');
  });
});
