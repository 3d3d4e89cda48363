import type { MetricLabels } from '@milena/platform';
import { protobufFields } from './protobuf-fields';

/** One data point that a client pushed. */
export interface PushedSample {
  /** The metric name that the client sent, e.g. `org.apache.kafka.producer.connection.creation.rate`. */
  readonly metric: string;
  readonly labels: MetricLabels;
  readonly value: number;
}

/** Longer strings are truncated, because they become Prometheus labels. */
const TEXT_CHARS_MAX = 200;
/** Maximum number of attributes per data point; further ones are dropped. */
const LABELS_MAX = 10;

/** Protobuf field numbers of the parts of OpenTelemetry's MetricsData that are read. */
const RESOURCE_METRICS = 1;
const SCOPE_METRICS = 2;
const METRICS = 2;
const METRIC = { name: 1, gauge: 5, sum: 7 } as const;
const DATA_POINTS = 1;
const POINT = { double: 4, integer: 6, attribute: 7 } as const;
const ATTRIBUTE = { key: 1, value: 2, text: 1 } as const;

/**
 * Reads at most `samplesMax` data points from OpenTelemetry's MetricsData. Reads only gauges and sums, which are all
 * that Kafka clients send. Throws `MalformedInput` if the bytes are not such a message.
 */
export function readMetricsData(data: Buffer, samplesMax: number): readonly PushedSample[] {
  const samples: PushedSample[] = [];
  for (const resource of messages(data, RESOURCE_METRICS)) {
    for (const scope of messages(resource, SCOPE_METRICS)) {
      for (const metric of messages(scope, METRICS)) {
        for (const sample of samplesOf(metric)) {
          if (samples.length >= samplesMax) return samples;
          samples.push(sample);
        }
      }
    }
  }
  return samples;
}

function* messages(message: Buffer, wanted: number): Iterable<Buffer> {
  for (const { number, bytes } of protobufFields(message)) if (number === wanted) yield bytes;
}

function* samplesOf(message: Buffer): Iterable<PushedSample> {
  let metric = '';
  const points: Buffer[] = [];
  for (const { number, bytes } of protobufFields(message)) {
    if (number === METRIC.name) metric = textOf(bytes);
    if (number === METRIC.gauge || number === METRIC.sum) points.push(...messages(bytes, DATA_POINTS));
  }
  for (const point of points) yield { metric, ...pointOf(point) };
}

function pointOf(message: Buffer): Omit<PushedSample, 'metric'> {
  let value = 0;
  const labels: Record<string, string> = {};
  for (const { number, bytes } of protobufFields(message)) {
    if (number === POINT.double && bytes.length === 8) value = bytes.readDoubleLE();
    if (number === POINT.integer && bytes.length === 8) value = Number(bytes.readBigInt64LE());
    if (number === POINT.attribute && Object.keys(labels).length < LABELS_MAX) Object.assign(labels, labelOf(bytes));
  }
  return { labels, value };
}

/**
 * Converts an attribute to a label. Drops it if its value is not a string or its name cannot become a Prometheus label
 * name.
 */
function labelOf(message: Buffer): MetricLabels {
  let name = '';
  let text: string | undefined;
  for (const { number, bytes } of protobufFields(message)) {
    if (number === ATTRIBUTE.key) name = textOf(bytes).replaceAll(/\W/g, '_');
    if (number === ATTRIBUTE.value) for (const value of messages(bytes, ATTRIBUTE.text)) text = textOf(value);
  }
  return text === undefined || !/^[a-z]/i.test(name) ? {} : { [name]: text };
}

function textOf(bytes: Buffer): string {
  return bytes.toString('utf8', 0, TEXT_CHARS_MAX * 4).slice(0, TEXT_CHARS_MAX);
}
