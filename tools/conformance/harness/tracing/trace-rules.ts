// The rules that make every trace readable as Jaeger opens it (decision 61).
import type { Span } from './jaeger-spans.ts';

type Row = Pick<Span, 'id' | 'parent' | 'service' | 'operation' | 'tags'>;

/** Spans that do work of their own, and have one child for each replica, member or watch, of which there may be one. */
const MAY_HAVE_ONE_CHILD = new Set(['append records', 'join phase', 'reconcile members', 'apply']);

/** Jaeger's name column on a screen of 1366 px: the space for text at the root, and the indent of each level. */
const COLUMN_PX = 294;
const INDENT_PX = 24;
/** The average width of a character in the service and in the operation. */
const SERVICE_CHARACTER_PX = 6.4;
const OPERATION_CHARACTER_PX = 5.6;

/** Returns a description of each violation: a second root, a span that only wraps one child, or a row that is cut off. */
export function violatedRules(spans: readonly Row[]) {
  const parentOf = (span: Row) => spans.find(({ id }) => id === span.parent);
  const depthOf = (span: Row): number => (parentOf(span) === undefined ? 0 : 1 + depthOf(parentOf(span)!));
  const roots = spans.filter((span) => parentOf(span) === undefined);
  // The two sides of an RPC or a Kafka request are not wrappers: the difference between them is the time in the network.
  const isWrapper = (span: Row) =>
    !roots.includes(span) &&
    span.tags['rpc.method'] === undefined &&
    !spans.some(({ parent, operation }) => parent === span.id && operation.startsWith('kafka ')) &&
    !MAY_HAVE_ONE_CHILD.has(span.operation) &&
    spans.filter(({ parent }) => parent === span.id).length === 1;
  const isCutOff = (span: Row) =>
    span.service.length * SERVICE_CHARACTER_PX + span.operation.length * OPERATION_CHARACTER_PX >
    COLUMN_PX - depthOf(span) * INDENT_PX;
  const row = ({ service, operation }: Row) => `"${service} ${operation}"`;
  return [
    ...roots.slice(1).map((span) => `${row(span)} is another root`),
    ...spans.filter(isWrapper).map((span) => `${row(span)} only wraps one child`),
    ...spans.filter(isCutOff).map((span) => `${row(span)} does not fit into Jaeger's name column`),
  ];
}
