import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { decodeText } from '@milena/model/text';
import type { Logger } from '@milena/platform';
import { readCaFile } from '@milena/tls';
import type * as OpenTelemetry from '@opentelemetry/api';
import type * as Grpc from '@opentelemetry/exporter-trace-otlp-grpc';
import type * as HttpJson from '@opentelemetry/exporter-trace-otlp-http';
import type * as HttpProtobuf from '@opentelemetry/exporter-trace-otlp-proto';
import type * as Resources from '@opentelemetry/resources';
import type * as Sdk from '@opentelemetry/sdk-trace';
import type { OtelSampling, OtelVariables } from './otel-variables';
import type { OtlpVariables } from './otlp-variables';

/** `SpanKind.SERVER` of @opentelemetry/api, which is imported here for its types only. */
const SERVER_KIND = 1 as OpenTelemetry.SpanKind;

/** The node whose spans are exported, and the exporter's settings. */
export interface SpanExportOptions {
  readonly nodeName: string;
  readonly nodeId: number;
  readonly variables: OtelVariables;
  readonly otlp: OtlpVariables;
  readonly logger: Logger;
}

/** A private instance of the OpenTelemetry SDK, not shared with other code in the process. */
export interface SpanExport {
  readonly tracer: OpenTelemetry.Tracer;
  /** Flushes the remaining spans. The duration depends on the collector. */
  shutdown(): Promise<void>;
}

/**
 * Loads the OpenTelemetry SDK, which takes a tenth of a second, and starts to export in the background. Throws if a TLS
 * file is unusable.
 */
export function startSpanExport({ nodeName, nodeId, variables, otlp, logger }: SpanExportOptions): SpanExport {
  checkTlsFiles(otlp.tlsFiles);
  // The user, the password and the query may be secret.
  const url = otlp.url.replace(/[?#].*/, '').replace(/^(\w+:\/\/)?[^/]*@/, '$1');
  const load = createRequire(__filename);
  const sdk = load('@opentelemetry/sdk-trace') as typeof Sdk;
  const resources = load('@opentelemetry/resources') as typeof Resources;
  const exporter = reported(createExporter(load, otlp), url, logger);
  const identity = { 'service.namespace': 'milena', 'service.name': nodeName, 'service.instance.id': `${nodeId}` };
  const provider = new sdk.TracerProvider({
    // Later attributes win, so the operator can override the service name and instance id in the environment.
    resource: resources
      .defaultResource()
      .merge(resources.resourceFromAttributes(identity))
      .merge(resources.detectResources({ detectors: [resources.envDetector] })),
    sampler: createSampler(sdk, variables.sampling),
    spanLimits: variables.spanLimits,
    spanProcessors: [new sdk.BatchSpanProcessor({ exporter, ...variables.batching })],
  });
  logger.info('trace export enabled', { protocol: otlp.protocol, url });
  return { tracer: provider.getTracer('milena'), shutdown: () => provider.shutdown() };
}

/** The exporters would silently go on without a file that they cannot read, and trust the public CAs instead. */
export function checkTlsFiles(files: OtlpVariables['tlsFiles']): void {
  if ((files.CLIENT_KEY === undefined) !== (files.CLIENT_CERTIFICATE === undefined))
    throw new Error('OTEL_EXPORTER_OTLP_CLIENT_KEY and OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE must be set together');
  for (const [kind, { name, path }] of Object.entries(files)) {
    try {
      if (kind === 'CLIENT_KEY') decodeText(readFileSync(path), path);
      else readCaFile(path);
    } catch (cause) {
      throw new Error(`${name}: ${(cause as Error).message}`);
    }
  }
}

function createExporter(load: NodeJS.Require, otlp: OtlpVariables): Sdk.SpanExporter {
  const { protocol, url, timeoutMillis, compression } = otlp;
  // The exporters declare the names of the compressions as an enum, which they do not export.
  const config = {
    url,
    ...(timeoutMillis && { timeoutMillis }),
    ...(compression && { compression: compression as never }),
  };
  switch (protocol) {
    case 'grpc':
      return new (load('@opentelemetry/exporter-trace-otlp-grpc') as typeof Grpc).OTLPTraceExporter(config);
    case 'http/json':
      return new (load('@opentelemetry/exporter-trace-otlp-http') as typeof HttpJson).OTLPTraceExporter(config);
    case 'http/protobuf':
      return new (load('@opentelemetry/exporter-trace-otlp-proto') as typeof HttpProtobuf).OTLPTraceExporter(config);
  }
}

/** The ratio applies to requests only. Control-plane events are rare, so they are recorded unless the ratio is 0. */
function createSampler(sdk: typeof Sdk, { followsParent, ratio }: OtelSampling): Sdk.Sampler {
  if (ratio === 0 && !followsParent) return new sdk.AlwaysOffSampler();
  if (ratio === 1 && !followsParent) return new sdk.AlwaysOnSampler();
  const requests = new sdk.TraceIdRatioBasedSampler(ratio);
  const events = ratio === 0 ? requests : new sdk.AlwaysOnSampler();
  const root: Sdk.Sampler = {
    shouldSample: (context, traceId, _name, kind) =>
      (kind === SERVER_KIND ? requests : events).shouldSample(context, traceId),
    toString: () => `MilenaSampler{requests=${ratio}}`,
  };
  // A ratio sampler on children would cut the traces of events into pieces, so children always follow their parent.
  return new sdk.ParentBasedSampler({ root });
}

/** Wraps an exporter so that it logs once when exports start to fail, and once when they recover. */
function reported(exporter: Sdk.SpanExporter, url: string, logger: Logger): Sdk.SpanExporter {
  let isFailing = false;
  return {
    export: (spans, done) =>
      exporter.export(spans, (result) => {
        const hasFailed = result.code !== 0;
        if (hasFailed && !isFailing)
          logger.warn('failed to export traces; dropping spans until an export succeeds', {
            url,
            error: reasonOf(result.error),
          });
        if (!hasFailed && isFailing) logger.info('trace export recovered');
        isFailing = hasFailed;
        done(result);
      }),
    forceFlush: () => exporter.forceFlush?.() ?? Promise.resolve(),
    shutdown: () => exporter.shutdown(),
  };
}

/** The code is an HTTP status, or all that the error says if the collector has several addresses. */
function reasonOf(error: (Error & { readonly code?: string | number }) | undefined): string {
  const { message = '', code = '' } = error ?? {};
  return message.includes(`${code}`) ? message : `${code} ${message}`.trim();
}
