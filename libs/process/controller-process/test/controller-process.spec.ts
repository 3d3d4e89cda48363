import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { NodeConfig } from '@milena/config';
import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createNodePlatform, reservePort } from '@milena/platform-node';
import { formatStorage } from '@milena/raft-driver';
import { checkGrpcHealth } from '@milena/rpc/testing';
import { createControllerProcess } from '../src/index';
import { writtenConfig } from './written-config';
import type { ControllerProcess } from '../src/controller-process';

const CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
const HOST = '127.0.0.1';
const outputs = { logger: silentLogger, tracer: noTracer, meter: noMeter };

describe('a controller process', () => {
  let dir: string;
  let port: number;
  const running: ControllerProcess[] = [];
  const fatal: unknown[] = [];
  beforeEach(async () => {
    dir = mkdtempSync(join(tmpdir(), 'milena-controller-'));
    port = await reservePort();
  });
  afterEach(async () => {
    for (const controller of running.splice(0)) await controller.stop();
    rmSync(dir, { recursive: true });
    expect(fatal.splice(0)).toEqual([]);
  });

  function configOf(voters: string, more: Record<string, string> = {}): NodeConfig {
    return writtenConfig(dir, port, voters, more);
  }

  async function format(config: NodeConfig): Promise<void> {
    await formatStorage({
      platform: createNodePlatform(outputs),
      logDirs: config.dataDirs,
      metadataLogDir: config.metadataDir,
      clusterId: CLUSTER_ID,
      nodeId: config.nodeId,
      voters: { kind: 'none' },
    });
  }

  function create(config: NodeConfig): ControllerProcess {
    const controller = createControllerProcess({ config, outputs, onFatal: (error) => fatal.push(error) });
    running.push(controller);
    return controller;
  }

  async function until(wanted: string): Promise<void> {
    const deadline = performance.now() + 30_000;
    while ((await checkGrpcHealth(port)) !== wanted) {
      if (performance.now() > deadline) throw new Error(`health did not become ${wanted}`);
      await delay(10);
    }
  }

  it('becomes ready as soon as its quorum is available', async () => {
    const config = configOf(`101@${HOST}:${port}`);
    await format(config);
    await create(config).start();
    await until('SERVING');
  });

  it('stays up without becoming ready when there is no majority, and still stops', async () => {
    const config = configOf(`101@${HOST}:${port},102@${HOST}:1,103@${HOST}:2`);
    await format(config);
    const controller = create(config);
    await controller.start();
    expect(await checkGrpcHealth(port)).toBe('NOT_SERVING');
    await controller.stop();
    expect(await checkGrpcHealth(port)).toBe('refused');
  });

  it('names the port that is already in use', async () => {
    const config = configOf(`101@${HOST}:${port}`);
    await format(config);
    const squatter = createServer().listen(port, HOST);
    await expect(create(config).start()).rejects.toThrow(`${HOST}:${port}: the port is already in use`);
    squatter.close();
  });

  it('rejects a log directory that is not formatted, is in use, or belongs to another node', async () => {
    const config = configOf(`101@${HOST}:${port}`);
    const command = `run milena storage format --cluster-id <id> --config ${dir}/server.properties`;
    expect(() => create(config)).toThrow(`log directory ${dir}/data is not formatted; ${command}`);
    await format(config);
    await create(config).start();
    port = await reservePort();
    const twin = configOf(`101@${HOST}:${port}`);
    await expect(create(twin).start()).rejects.toThrow(`log directory ${dir}/data is in use by process ${process.pid}`);
    const other = configOf(`102@${HOST}:${port}`, { 'node.id': '102' });
    expect(() => create(other)).toThrow('belongs to node.id 101, but this node is configured as node.id 102');
  });
});
