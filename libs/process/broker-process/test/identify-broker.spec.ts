import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig, type NodeConfig } from '@milena/config';
import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { formatStorage, UnusableLogDirectory } from '@milena/raft-driver';
import { identifyBroker } from '../src/index';

describe('a broker in ZooKeeper mode without an id', () => {
  let dir: string;
  beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'milena-identity-'))));
  afterEach(() => rmSync(dir, { recursive: true }));

  /** A configuration whose ZooKeeper is unreachable, so that any request to it would hang. */
  function configOf(more: string): NodeConfig {
    const file = join(dir, 'server.properties');
    writeFileSync(file, `zookeeper.connect=127.0.0.1:1\nlog.dirs=${dir}\n${more}`);
    const loaded = loadConfig({ file, environment: {}, hostname: 'h' });
    if (!loaded.ok) throw new Error(loaded.problems.join());
    return loaded.config;
  }

  it('uses the id in its meta.properties', async () => {
    await formatStorage({
      platform: createNodePlatform({ logger: silentLogger, tracer: noTracer, meter: noMeter }),
      logDirs: [dir],
      metadataLogDir: dir,
      clusterId: '5L6g3nShT-eMCtK--X86sw',
      nodeId: 1001,
      voters: { kind: 'none' },
    });
    const { nodeId, server } = await identifyBroker(configOf(''), silentLogger);
    expect([nodeId, server.number('node.id')]).toEqual([1001, 1001]);
  });

  it('fails on a corrupt meta.properties instead of generating a second id', async () => {
    writeFileSync(join(dir, 'meta.properties'), 'version=1\n');
    await expect(identifyBroker(configOf(''), silentLogger)).rejects.toThrow(UnusableLogDirectory);
  });

  it('keeps a configured id', async () => {
    const config = configOf('broker.id=3\n');
    expect(await identifyBroker(config, silentLogger)).toBe(config);
  });
});
