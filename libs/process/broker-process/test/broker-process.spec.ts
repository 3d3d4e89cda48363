import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig, type NodeConfig } from '@milena/config';
import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createNodePlatform, reservePort } from '@milena/platform-node';
import { formatStorage } from '@milena/raft-driver';
import { checkGrpcHealth } from '@milena/rpc/testing';
import { createBrokerProcess } from '../src/index';
import type { BrokerProcess } from '../src/broker-process';

const CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
const HOST = '127.0.0.1';
const outputs = { logger: silentLogger, tracer: noTracer, meter: noMeter };

describe('a broker process that cannot reach any controller', () => {
  let dir: string;
  let ports: { client: number; peer: number };
  const running: BrokerProcess[] = [];
  const fatal: unknown[] = [];
  beforeEach(async () => {
    dir = mkdtempSync(join(tmpdir(), 'milena-broker-'));
    ports = { client: await reservePort(), peer: await reservePort() };
  });
  afterEach(async () => {
    for (const broker of running.splice(0)) await broker.stop();
    rmSync(dir, { recursive: true });
    expect(fatal.splice(0)).toEqual([]);
  });

  async function formatted(): Promise<NodeConfig> {
    const config = configOf();
    await formatStorage({
      platform: createNodePlatform(outputs),
      logDirs: config.dataDirs,
      metadataLogDir: config.metadataDir,
      clusterId: CLUSTER_ID,
      nodeId: config.nodeId,
      voters: { kind: 'none' },
    });
    return config;
  }

  function configOf(): NodeConfig {
    const texts = {
      'process.roles': 'broker',
      'node.id': '1',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.bootstrap.servers': `${HOST}:1`,
      listeners: `PLAINTEXT://${HOST}:${ports.client},INTERNAL://${HOST}:${ports.peer}`,
      'log.dirs': join(dir, 'data'),
    };
    const file = join(dir, 'server.properties');
    writeFileSync(
      file,
      Object.entries(texts)
        .map(([key, text]) => `${key}=${text}`)
        .join('\n'),
    );
    const loaded = loadConfig({ file, environment: {}, hostname: 'h' });
    if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
    return loaded.config;
  }

  function create(config: NodeConfig): BrokerProcess {
    const broker = createBrokerProcess({ config, outputs, onFatal: (error) => fatal.push(error) });
    running.push(broker);
    return broker;
  }

  async function untilListening(): Promise<void> {
    const deadline = performance.now() + 30_000;
    while ((await checkGrpcHealth(ports.peer)) === 'refused')
      if (performance.now() > deadline) throw new Error('it does not listen');
  }

  it('stays up without becoming ready, rejects clients, and closes its logs cleanly when stopped', async () => {
    const broker = create(await formatted());
    const started = broker.start();
    started.catch(() => undefined);
    await untilListening();
    expect(await checkGrpcHealth(ports.peer)).toBe('NOT_SERVING');
    const closed = await new Promise<boolean>((resolve) => {
      const socket = connect(ports.client, HOST, () =>
        socket.write(Buffer.from('0000000a00120000000000010000', 'hex')),
      );
      socket.on('data', () => resolve(false));
      socket.on('close', () => resolve(true));
    });
    expect(closed).toBe(true);
    await broker.stop();
    expect(existsSync(join(dir, 'data', '.kafka_cleanshutdown'))).toBe(true);
    expect(await checkGrpcHealth(ports.peer)).toBe('refused');
  });

  it('rejects a log directory that is not formatted or is in use', async () => {
    expect(() => create(configOf())).toThrow(`log directory ${dir}/data is not formatted`);
    const config = await formatted();
    await create(config).open();
    const expected = `log directory ${dir}/data is in use by process ${process.pid}`;
    await expect(create(config).start()).rejects.toThrow(expected);
  });
});
