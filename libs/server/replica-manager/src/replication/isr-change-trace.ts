import type { AlterPartitionResponse } from '@milena/controller';
import type { Result } from '@milena/model';
import type { TraceContext, Tracer } from '@milena/platform';
import type { IsrProposal } from '@milena/replication';
import type { Partition } from '../partition/partition';
import { partitionAttributes } from '../tracing/partition-attributes';

const NAME = 'ISR change';
/** The most partitions of one request that get a span of their own. */
const PARTITION_SPANS_MAX = 10;

/** The trace of one AlterPartition request. */
export interface IsrChangeTrace {
  readonly context: TraceContext | undefined;
  /** Ends all spans. The root span fails if the request or any of its partitions failed. */
  readonly end: (response: Result<AlterPartitionResponse>) => void;
}

/**
 * Starts the trace `ISR change`; undefined if tracing is off or the rate limit is reached. The limit is needed because
 * a broker that returns may join thousands of ISRs one by one.
 */
export function startIsrChangeTrace(
  tracer: Tracer,
  brokerId: number,
  proposals: ReadonlyMap<Partition, IsrProposal>,
): IsrChangeTrace | undefined {
  if (!tracer.admits(NAME)) return undefined;
  const root = tracer.startSpan(NAME, {
    attributes: { 'milena.broker.id': brokerId, 'milena.partitions': proposals.size },
  });
  const shown = [...proposals].slice(0, PARTITION_SPANS_MAX).map(([{ topicId, topicPartition }, proposal]) => {
    const attributes = {
      ...partitionAttributes(topicPartition),
      'milena.leader.epoch': proposal.leaderEpoch,
      'milena.isr': proposal.newIsr.map((member) => member.brokerId).join(),
    };
    const span = tracer.startSpan(`${proposal.kind} ISR`, { parent: root.context, attributes });
    return { topicId, partition: topicPartition.partition, span };
  });

  function end(response: Result<AlterPartitionResponse>): void {
    const requestError = response.ok ? undefined : response.error.code;
    const rejected = (response.ok ? response.value.topics : []).flatMap(({ topicId, partitions }) =>
      partitions.flatMap(({ partition, result }) => (result.ok ? [] : [{ topicId, partition, ...result.error }])),
    );
    for (const { topicId, partition, span } of shown) {
      span.end(requestError ?? rejected.find((each) => each.topicId === topicId && each.partition === partition)?.code);
    }
    root.end(requestError ?? rejected[0]?.code);
  }

  return { context: root.context, end };
}
