import { OtelReader } from './otel-reader';
import { otlpVariableOf, otlpVariables, type OtlpVariables } from './otlp-variables';

/** Which traces are recorded. */
export interface OtelSampling {
  /** Whether a caller's sampling decision takes precedence over a `ratio` of 0 or 1. It always does over other ratios. */
  readonly followsParent: boolean;
  /** Fraction of requests that is traced when no parent decides, from 0 to 1. */
  readonly ratio: number;
}

/** The tracing settings from the OTEL_* variables. */
export interface OtelVariables {
  /** Undefined if the endpoint is invalid, or set only in a configuration file. */
  readonly exporter: OtlpVariables | undefined;
  readonly sampling: OtelSampling;
  /** The options of the SDK's batch span processor that are set. */
  readonly batching: Readonly<Record<string, number>>;
  /** The SDK's span limits that are set. */
  readonly spanLimits: Readonly<Record<string, number>>;
  /** Warnings about invalid or unsupported values, which are ignored. */
  readonly problems: readonly string[];
}

const SAMPLERS = ['always_on', 'always_off', 'traceidratio'].flatMap((name) => [name, `parentbased_${name}`]);
const CONFIG_FILES = ['OTEL_CONFIG_FILE', 'OTEL_EXPERIMENTAL_CONFIG_FILE'];
const DEFAULT_QUEUE_SIZE = 2_048;

/**
 * Reads the environment variables of the OpenTelemetry specification. Returns undefined if none of them enables
 * tracing, or if one disables it.
 */
export function otelVariables(environment: Readonly<Record<string, string | undefined>>): OtelVariables | undefined {
  const reader = new OtelReader(environment);
  const { problems } = reader;
  const isRequested = (otlpVariableOf(reader, 'ENDPOINT') ?? reader.text('OTEL_TRACES_EXPORTER')) !== undefined;
  const files = CONFIG_FILES.filter((name) => reader.text(name) !== undefined);
  if (!isRequested && files.length === 0) return undefined;
  if (reader.isTrue('OTEL_SDK_DISABLED')) return undefined;
  if (reader.someOf('OTEL_TRACES_EXPORTER', ['otlp', 'none']).includes('none')) return undefined;
  for (const name of files) problems.push(`${name} is not supported; use the other OTEL_* variables`);
  reader.someOf('OTEL_PROPAGATORS', ['tracecontext', 'baggage']);
  reader.checkPairs('OTEL_RESOURCE_ATTRIBUTES', /^[^=]+=[^=]*$/, 'all entries are ignored');
  return {
    exporter: isRequested ? otlpVariables(reader) : undefined,
    sampling: sampling(reader),
    batching: batching(reader),
    spanLimits: spanLimits(reader),
    problems,
  };
}

function sampling(reader: OtelReader): OtelSampling {
  const name = reader.oneOf('OTEL_TRACES_SAMPLER', SAMPLERS) ?? 'parentbased_always_on';
  const followsParent = name.startsWith('parentbased_');
  if (!name.endsWith('traceidratio')) return { followsParent, ratio: name.endsWith('always_on') ? 1 : 0 };
  const argument = reader.text('OTEL_TRACES_SAMPLER_ARG');
  const ratio = Number(argument ?? '1');
  if (ratio >= 0 && ratio <= 1) return { followsParent, ratio };
  reader.problems.push(`OTEL_TRACES_SAMPLER_ARG: ${argument} is not a number from 0 to 1; every trace is recorded`);
  return { followsParent, ratio: 1 };
}

function batching(reader: OtelReader): OtelVariables['batching'] {
  const maxQueueSize = reader.integer('OTEL_BSP_MAX_QUEUE_SIZE', { min: 1 });
  const batchSizes = { min: 1, max: maxQueueSize ?? DEFAULT_QUEUE_SIZE };
  return withoutUnset({
    maxQueueSize,
    maxExportBatchSize: reader.integer('OTEL_BSP_MAX_EXPORT_BATCH_SIZE', batchSizes),
    scheduledDelayMillis: reader.integer('OTEL_BSP_SCHEDULE_DELAY'),
    exportTimeoutMillis: reader.timeoutMs('OTEL_BSP_EXPORT_TIMEOUT'),
  });
}

function spanLimits(reader: OtelReader): OtelVariables['spanLimits'] {
  const length = reader.integer('OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT');
  const count = reader.integer('OTEL_ATTRIBUTE_COUNT_LIMIT');
  return withoutUnset({
    attributeValueLengthLimit: reader.integer('OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT') ?? length,
    attributeCountLimit: reader.integer('OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT') ?? count,
    attributePerEventCountLimit: reader.integer('OTEL_EVENT_ATTRIBUTE_COUNT_LIMIT') ?? count,
    attributePerLinkCountLimit: reader.integer('OTEL_LINK_ATTRIBUTE_COUNT_LIMIT') ?? count,
    eventCountLimit: reader.integer('OTEL_SPAN_EVENT_COUNT_LIMIT'),
    linkCountLimit: reader.integer('OTEL_SPAN_LINK_COUNT_LIMIT'),
  });
}

function withoutUnset(options: Readonly<Record<string, number | undefined>>): Record<string, number> {
  return Object.fromEntries(
    Object.entries(options).filter((entry): entry is [string, number] => entry[1] !== undefined),
  );
}
