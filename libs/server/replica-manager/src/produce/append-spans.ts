import type { Tracer } from '@milena/platform';
import type { AppendOutcome, AppendRequest } from './append-request';
import type { PendingAppend } from './pending-append';
import type { AckWait } from './produce-purgatory';
import { partitionAttributes } from '../tracing/partition-attributes';
import type { TracedAppends } from '../tracing/traced-appends';

/** A trace shows the offsets and the replication of at most this many partitions of a produce request. */
const PARTITIONS_MAX = 10;

type Respond = (outcomes: readonly AppendOutcome[]) => void;

interface Appended {
  readonly appends: readonly PendingAppend[];
  readonly outcomes: readonly AppendOutcome[];
  readonly waits: readonly AckWait[];
}

interface WaitContext {
  readonly tracer: Tracer;
  readonly tracedAppends: TracedAppends;
}

/** Runs `append`, inside an `append` span if the request is traced. The span has one event per partition. */
export function spanOfAppend(
  tracer: Tracer,
  { trace, entries }: AppendRequest,
  append: () => AppendOutcome[],
): AppendOutcome[] {
  if (trace === undefined) return append();
  const startMs = tracer.nowMs();
  const outcomes = append();
  const shown = outcomes.slice(0, PARTITIONS_MAX);
  const [first] = shown;
  const attributes = {
    ...(first && partitionAttributes(first.topicPartition, first.baseOffset)),
    'milena.partitions': entries.length,
    'milena.bytes': entries.reduce((sum, { batches }) => sum + batches.length, 0),
  };
  const span = tracer.startSpan('append', { parent: trace, startMs, attributes });
  for (const { topicPartition, baseOffset, error } of shown)
    span.addEvent(error === 'NONE' ? 'appended' : error, partitionAttributes(topicPartition, baseOffset));
  span.end(firstError(outcomes));
  return outcomes;
}

/**
 * Starts the span `wait for replication` or `wait for sync`. Returns a wrapper of `respond` that ends the span. Call it
 * before the request enters the purgatory, so that the high watermark is recorded before the response.
 */
export function spanOfWait(
  { tracer, tracedAppends }: WaitContext,
  { trace, acks }: AppendRequest,
  { appends, outcomes, waits }: Appended,
  respond: Respond,
): Respond {
  if (trace === undefined) return respond;
  const span = tracer.startSpan(acks === -1 ? 'wait for replication' : 'wait for sync', { parent: trace });
  const parent = span.context;
  const watched = acks === -1 ? waits.slice(0, PARTITIONS_MAX) : [];
  let hasResponse = false;
  const traced = watched.flatMap(({ index, queue, endOffset }) => {
    const outcome = outcomes[index];
    const lookup = appends[index]?.lookup;
    if (parent === undefined || outcome === undefined || lookup?.found !== true) return [];
    const { partition } = lookup;
    const { topicPartition, baseOffset } = outcome;
    const settle = (_index: number, error: string | undefined): void => {
      if (error !== undefined) return;
      const attributes = {
        ...partitionAttributes(topicPartition, baseOffset),
        'milena.high_watermark': partition.highWatermark,
      };
      tracer.startSpan('advance high watermark', { parent, attributes }).end();
    };
    queue.add(
      endOffset,
      {
        get hasResponse() {
          return hasResponse;
        },
        settle,
      },
      index,
    );
    const batch = {
      traceparent: parent.traceparent,
      topicId: partition.topicId,
      partition: topicPartition.partition,
      baseOffset,
    };
    return [{ batch, appendedMs: tracer.nowMs() }];
  });
  const forget = tracedAppends.add(traced);
  return (settled) => {
    hasResponse = true;
    forget();
    span.end(firstError(settled));
    respond(settled);
  };
}

function firstError(outcomes: readonly AppendOutcome[]): string | undefined {
  return outcomes.find(({ error }) => error !== 'NONE')?.error;
}
