import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { success } from '@milena/model';
import { createGrpcServer } from '@milena/rpc';
import { BARE_SERVER } from '@milena/rpc/testing';
import { noMeter } from '@milena/platform';
import { createRecordingLogger } from '@milena/platform/testing';
import { createTracing } from '@milena/telemetry';
import { buildSync } from 'esbuild';

const ROOT = join(__dirname, '..', '..', '..', '..');
const EXPORT = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';

describe('spans exported to a collector', () => {
  // The exporters read the process's own environment.
  afterEach(() => {
    for (const name of Object.keys(process.env)) if (name.startsWith('OTEL_')) delete process.env[name];
  });

  function tracing(environment: Readonly<Record<string, string>>) {
    Object.assign(process.env, environment);
    const logger = createRecordingLogger();
    const { lines } = logger;
    return {
      lines,
      ...createTracing({
        nodeName: 'broker-3',
        nodeId: 3,
        environment: process.env,
        tracesPerSecond: 1,
        logger,
        meter: noMeter,
      }),
    };
  }

  /** Creates a span and its child in a separate process, because jest cannot load the HTTP exporters' modules. */
  async function runTracingProgram(environment: Readonly<Record<string, string>>): Promise<void> {
    mkdirSync(join(ROOT, 'dist'), { recursive: true });
    const dir = mkdtempSync(join(ROOT, 'dist', 'trace-export-'));
    const contents = `
      import { createTracing } from '@milena/telemetry';
      import { noMeter, silentLogger } from '@milena/platform';
      const options = { nodeName: 'broker-3', nodeId: 3, environment: process.env, tracesPerSecond: 1, logger: silentLogger, meter: noMeter };
      const { tracer, stop } = createTracing(options);
      const parent = tracer.startSpan('parent');
      tracer.startSpan('child', { parent: parent.context }).end('NOT_CONTROLLER');
      parent.end();
      void stop();`;
    const outfile = join(dir, 'program.js');
    const conditions = ['@milena/source'];
    const stdin = { contents, resolveDir: __dirname, loader: 'ts' } as const;
    buildSync({ stdin, outfile, bundle: true, platform: 'node', external: ['pino'], conditions });
    const child = spawn(process.execPath, [outfile], { env: environment, stdio: 'inherit' });
    expect(await once(child, 'close')).toEqual([0, null]);
    rmSync(dir, { recursive: true });
  }

  it('are sent over gRPC when the process exits', async () => {
    const server = createGrpcServer({ ...BARE_SERVER, host: '127.0.0.1', port: 0 });
    const received: string[] = [];
    server.unary(EXPORT, (bytes) => {
      received.push(Buffer.from(bytes).toString('latin1'));
      return Promise.resolve(success(new Uint8Array()));
    });
    const { port } = await server.start();
    const { tracer, stop } = tracing({
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${port}`,
      OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc',
      OTEL_RESOURCE_ATTRIBUTES: 'deployment.environment=test',
    });
    expect(tracer.isOn).toBe(true);
    tracer.startSpan('wait for replication').end();
    await stop();
    await server.stop();
    expect(received).toEqual([expect.stringMatching(/broker-3[\s\S]*wait for replication/)]);
    expect(received[0]).toContain('deployment.environment');
  });

  it.each([{ OTEL_SERVICE_NAME: 'mine' }, { OTEL_RESOURCE_ATTRIBUTES: 'service.name=mine' }])(
    'are sent over HTTP with the configured headers and the service name of %j',
    async (naming) => {
      const requests: { readonly request: IncomingMessage; readonly body: string }[] = [];
      const server = createServer((request, response) => {
        const chunks: Buffer[] = [];
        request.on('data', (chunk: Buffer) => chunks.push(chunk));
        request.on('end', () => {
          requests.push({ request, body: Buffer.concat(chunks).toString('latin1') });
          response.writeHead(200).end();
        });
      });
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      await runTracingProgram({
        OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `http://127.0.0.1:${(server.address() as AddressInfo).port}/here`,
        OTEL_EXPORTER_OTLP_HEADERS: 'authorization=secret',
        OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT: '0',
        ...naming,
      });
      server.close();
      expect(requests).toHaveLength(1);
      expect(requests[0]?.request).toMatchObject({ url: '/here', method: 'POST' });
      expect(requests[0]?.request.headers).toMatchObject({
        authorization: 'secret',
        'content-type': 'application/x-protobuf',
      });
      expect(requests[0]?.body).toMatch(/mine[\s\S]*child/);
      expect(requests[0]?.body).not.toMatch(/broker-3|error\.type/);
    },
  );

  it('do not hold up the stop if the collector never responds', async () => {
    const silent = createServer().listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const { tracer, stop } = tracing({
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(silent.address() as AddressInfo).port}`,
      // Without these timeouts, only the stop's own limit ends the wait.
      OTEL_EXPORTER_OTLP_TIMEOUT: '0',
      OTEL_BSP_EXPORT_TIMEOUT: '0',
    });
    tracer.startSpan('lost').end();
    await expect(stop()).resolves.toBeUndefined();
    silent.close().closeAllConnections();
  });

  it('are dropped with one warning if the collector is unreachable', async () => {
    const { tracer, stop, lines } = tracing({ OTEL_EXPORTER_OTLP_ENDPOINT: 'http://127.0.0.1:1' });
    for (let count = 0; count < 5_000; count++) tracer.startSpan('lost').end();
    await stop();
    expect(lines.filter(({ message }) => message.startsWith('failed to export traces')).length).toBeLessThanOrEqual(1);
  });

  it('are reported with the URL, without its secrets, and the status if the collector rejects them', async () => {
    const server = createGrpcServer({ ...BARE_SERVER, host: '127.0.0.1', port: 0 });
    const { port } = await server.start();
    const { tracer, stop, lines } = tracing({
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://ann:secret@127.0.0.1:${port}?key=secret`,
      OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc',
    });
    tracer.startSpan('lost').end();
    await stop();
    await server.stop();
    const warning = JSON.stringify(lines.find(({ message }) => message.startsWith('failed to export traces')));
    expect(warning).toMatch(`"url":"http://127.0.0.1:${port}"`);
    expect(warning).toMatch('UNIMPLEMENTED');
  });

  it.each([
    [{ OTEL_EXPORTER_OTLP_ENDPOINT: '127.0.0.1:1' }, /OTEL_EXPORTER_OTLP_ENDPOINT must be/],
    [{ OTEL_EXPORTER_OTLP_CERTIFICATE: join(ROOT, 'missing.pem') }, /OTEL_EXPORTER_OTLP_CERTIFICATE: .*missing.pem/],
    [{ OTEL_EXPORTER_OTLP_TRACES_CERTIFICATE: __filename }, /TRACES_CERTIFICATE: .*contains no PEM certificate/],
    [{ OTEL_EXPORTER_OTLP_CLIENT_KEY: __filename }, /CLIENT_KEY and .*CLIENT_CERTIFICATE must be set together/],
  ])('are not sent anywhere with %j', (environment, warning) => {
    const { tracer, lines } = tracing({ OTEL_EXPORTER_OTLP_ENDPOINT: 'https://127.0.0.1:1', ...environment });
    expect(tracer.isOn).toBe(false);
    expect(JSON.stringify(lines)).toMatch(warning);
  });

  it.each([
    ['parentbased_always_on', '00'],
    ['always_on', '01'],
  ])('have, with the sampler %s and a caller that does not sample, the flags %s', async (sampler, flags) => {
    const { tracer, stop } = tracing({
      OTEL_EXPORTER_OTLP_ENDPOINT: 'http://127.0.0.1:1',
      OTEL_TRACES_SAMPLER: sampler,
    });
    const parent = { traceparent: '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-00' };
    expect(tracer.startSpan('call', { parent }).context?.traceparent.slice(-2)).toBe(flags);
    await stop();
  });

  it('are not created for traces that the sampler drops', async () => {
    const { tracer, stop } = tracing({
      OTEL_EXPORTER_OTLP_ENDPOINT: 'http://127.0.0.1:1',
      OTEL_TRACES_SAMPLER: 'always_off',
    });
    expect(tracer.startSpan('unsampled').context?.traceparent).toMatch(/-00$/);
    await stop();
  });
});
