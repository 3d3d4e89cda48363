import { once } from 'node:events';
import { createServer as createHttpServer, get, type IncomingMessage } from 'node:http';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { hostname } from 'node:os';
import { nodeRpcs } from '@milena/cluster-protocol';
import { loadConfig, type NodeConfig } from '@milena/config';
import { reservePort } from '@milena/platform-node';
import { createServiceTelemetry, type Service } from '@milena/telemetry';
import { createMonitoredService, type ServiceParts } from '../src/index';

describe('createMonitoredService', () => {
  const running: Service[] = [];
  let taken: Server;
  let takenPort: number;
  let ready: boolean;
  beforeEach(async () => {
    ready = false;
    taken = createServer();
    await new Promise<void>((resolve) => taken.listen(0, '127.0.0.1', resolve));
    takenPort = (taken.address() as AddressInfo).port;
  });
  afterEach(async () => {
    for (const service of running.splice(0)) await service.stop(() => undefined);
    taken.close();
  });

  function configOf(port: number, role: string): NodeConfig {
    const overrides = [
      `process.roles=${role}`,
      'node.id=7',
      'controller.listener.names=CONTROLLER',
      'controller.quorum.bootstrap.servers=127.0.0.1:1',
      `monitor.listeners=HTTP://127.0.0.1:${port}`,
    ];
    const loaded = loadConfig({ environment: {}, hostname: 'h', overrides });
    if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
    return loaded.config;
  }

  function create(config: NodeConfig, events: string[] = [], seen: ServiceParts[] = []): Service {
    const telemetry = createServiceTelemetry({
      service: 'test',
      nodeName: 'test-7',
      nodeId: 7,
      pretty: false,
      tracesPerSecond: 1,
      environment: { MILENA_LOG_LEVEL: 'error' },
    });
    const service = createMonitoredService({
      config,
      telemetry,
      onFatal: (error) => {
        throw error;
      },
      create: (parts) => {
        seen.push(parts);
        return {
          whyNotInSync: undefined,
          checkRestart: undefined,
          start: () => Promise.resolve(void events.push('started')),
          stop: () => Promise.resolve(void events.push('stopped')),
          isReady: () => ready,
          whyNotReady: () => 'it waits for the test',
        };
      },
    });
    running.push(service);
    return service;
  }

  it('reports the readiness and metrics of the service it wraps', async () => {
    const port = await reservePort();
    const seen: ServiceParts[] = [];
    await create(configOf(port, 'zookeeper'), [], seen).start();
    seen[0]?.outputs.meter.counter('milena_test_total', 'A test.').add(1);
    const page = async (path: string) => (await fetch(`http://127.0.0.1:${port}${path}`)).text();
    expect(await page('/readyz')).toBe('it waits for the test\n');
    ready = true;
    expect(await page('/readyz')).toBe('ready\n');
    expect(await page('/metrics')).toContain('\nmilena_test_total 1\n');
  });

  it('gives the public listener of a service only the health checks, without the reason', async () => {
    const seen: ServiceParts[] = [];
    create(configOf(await reservePort(), 'gateway'), [], seen);
    const server = createHttpServer((request, response) => {
      if (seen[0]?.healthChecks(request, response) !== true) response.writeHead(404).end();
    });
    const port = await reservePort();
    await once(server.listen(port, '127.0.0.1'), 'listening');
    const paths = ['/healthz', '/readyz', '/readyz?isr=true', '/metrics', '/restart-check'];
    const responses = await Promise.all(paths.map((path) => fetch(`http://127.0.0.1:${port}${path}`)));
    const texts = await Promise.all(responses.map((response) => response.text()));
    server.close();
    expect(responses.map(({ status }) => status)).toEqual([200, 503, 503, 404, 404]);
    expect(texts.join()).not.toContain('it waits for the test');
  });

  it('reports through the node service whether it is in sync, and a host that other machines can reach', async () => {
    const seen: ServiceParts[] = [];
    await create(configOf(await reservePort(), 'zookeeper'), [], seen).start();
    const getNode = async () => {
      const call = { nodeId: 7, method: nodeRpcs.getNode.method, request: nodeRpcs.getNode.encodeRequest({}) };
      const result = await seen[0]!.nodeService.call(call);
      return result.ok && nodeRpcs.getNode.decodeResponse(result.value.response);
    };
    // The shim binds localhost.
    expect(await getNode()).toMatchObject({
      host: hostname(),
      inSync: false,
      notInSyncReason: 'it waits for the test',
    });
    ready = true;
    expect(await getNode()).toMatchObject({ inSync: true, notInSyncReason: '' });
  });

  it('rejects a request for metrics with a foreign Host', async () => {
    const port = await reservePort();
    await create(configOf(port, 'zookeeper')).start();
    const request = get({
      host: '127.0.0.1',
      port,
      path: '/metrics',
      headers: { host: 'attacker.example' },
      agent: false,
    });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    expect(response.resume().statusCode).toBe(403);
  });

  it('fails to start if the configured monitoring port is in use', async () => {
    const events: string[] = [];
    const expected = `monitor.listeners: 127.0.0.1:${takenPort} is in use by another process`;
    await expect(create(configOf(takenPort, 'zookeeper'), events).start()).rejects.toThrow(expected);
    expect(events).toEqual([]);
  });

  it('neither starts nor keeps listening if it is stopped while the monitoring endpoint opens', async () => {
    const port = await reservePort();
    const events: string[] = [];
    const service = create(configOf(port, 'zookeeper'), events);
    const starting = service.start();
    await service.stop(() => undefined);
    await starting;
    expect(events).toEqual(['stopped']);
    await expect(fetch(`http://127.0.0.1:${port}/healthz`)).rejects.toThrow();
  });

  it('starts without a monitoring endpoint if the default port is in use', async () => {
    const config = configOf(takenPort, 'zookeeper');
    config.server.isGiven = () => false;
    const events: string[] = [];
    await create(config, events).start();
    expect(events).toEqual(['started']);
  });
});
