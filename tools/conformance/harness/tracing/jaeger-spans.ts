// Converts the two formats in which Jaeger returns traces to spans.

/** The tags of a span, or the fields of one of its events. */
export type SpanTags = Record<string, string | number | boolean>;

/** A span of a trace. */
export interface Span {
  id: string;
  parent: string | undefined;
  traceId: string;
  /** The node, such as `broker-3`. */
  service: string;
  role: string;
  /** The id of the node. */
  instance: SpanTags[string] | undefined;
  operation: string;
  startMs: number;
  durationMs: number;
  tags: SpanTags;
  events: SpanTags[];
}

interface KeyValue {
  key: string;
  value: SpanTags[string];
}

/** A trace as the API of Jaeger's UI returns it. Times are in microseconds. */
export interface JaegerTrace {
  traceID: string;
  spans: {
    spanID: string;
    traceID: string;
    references: { refType: string; spanID: string }[];
    operationName: string;
    processID: string;
    startTime: number;
    duration: number;
    tags: KeyValue[];
    logs: { fields: KeyValue[] }[];
  }[];
  processes: Record<string, { serviceName: string; tags: KeyValue[] }>;
}

type OtlpAttributes = {
  key: string;
  value: { stringValue?: string; boolValue?: boolean; intValue?: string; doubleValue?: number };
}[];

interface OtlpSpan {
  traceId: string;
  spanId: string;
  parentSpanId?: string;
  name: string;
  kind?: number;
  startTimeUnixNano: string;
  endTimeUnixNano: string;
  attributes?: OtlpAttributes;
  events?: { name: string; attributes?: OtlpAttributes }[];
  status?: { code?: number };
}

/** Any number of traces in OTLP/JSON, as Jaeger's API v3 returns them. */
export interface OtlpTraces {
  resourceSpans?: { resource: { attributes?: OtlpAttributes }; scopeSpans: { spans?: OtlpSpan[] }[] }[];
}

const OTLP_KINDS = ['internal', 'internal', 'server', 'client', 'producer', 'consumer'];
const OTLP_STATUS_ERROR = 2;

/** The role in a service name: `broker` for `broker-3`. */
export const roleOf = (service: string) => service.replace(/-\d+$/, '');
const byKey = (pairs: readonly KeyValue[]) => Object.fromEntries(pairs.map(({ key, value }) => [key, value]));

/** The spans of a trace, in start order. */
export function spansOfJaegerTrace(trace: JaegerTrace): Span[] {
  const inOrder = trace.spans.toSorted((left, right) => left.startTime - right.startTime);
  return inOrder.map(({ spanID, traceID, references, operationName, processID, ...span }) => {
    const { serviceName, tags } = trace.processes[processID]!;
    return {
      id: spanID,
      parent: references.find(({ refType }) => refType === 'CHILD_OF')?.spanID,
      traceId: traceID,
      service: serviceName,
      role: roleOf(serviceName),
      instance: tags.find(({ key }) => key === 'service.instance.id')?.value,
      operation: operationName,
      startMs: span.startTime / 1000,
      durationMs: span.duration / 1000,
      tags: byKey(span.tags),
      events: span.logs.map(({ fields }) => byKey(fields)),
    };
  });
}

const tagsOf = (attributes: OtlpAttributes = []): SpanTags =>
  Object.fromEntries(
    attributes.map(({ key, value }) => [
      key,
      value.stringValue ?? value.boolValue ?? Number(value.intValue ?? value.doubleValue),
    ]),
  );

/** Adds the tags with which Jaeger's own format shows the kind, the status and the names of events. */
function spanOfOtlp(span: OtlpSpan, resource: SpanTags): Span {
  const service = `${resource['service.name']}`;
  const startNs = BigInt(span.startTimeUnixNano);
  return {
    id: span.spanId,
    parent: span.parentSpanId || undefined,
    traceId: span.traceId,
    service,
    role: roleOf(service),
    instance: resource['service.instance.id'],
    operation: span.name,
    startMs: Number(startNs / 1000n) / 1000,
    durationMs: Number(BigInt(span.endTimeUnixNano) - startNs) / 1e6,
    tags: {
      ...tagsOf(span.attributes),
      'span.kind': OTLP_KINDS[span.kind ?? 0]!,
      ...(span.status?.code === OTLP_STATUS_ERROR && { error: true }),
    },
    events: (span.events ?? []).map(({ name, attributes }) => ({ event: name, ...tagsOf(attributes) })),
  };
}

/** The spans of each trace, in start order. */
export function tracesOfOtlp({ resourceSpans = [] }: OtlpTraces): Span[][] {
  const all = resourceSpans.flatMap(({ resource, scopeSpans }) =>
    scopeSpans.flatMap(({ spans = [] }) => spans.map((span) => spanOfOtlp(span, tagsOf(resource.attributes)))),
  );
  const inOrder = all.toSorted((left, right) => left.startMs - right.startMs);
  return [...Map.groupBy(inOrder, ({ traceId }) => traceId).values()];
}
