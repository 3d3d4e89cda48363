import type { MetadataRecord } from '@milena/metadata';
import { NO_NODE, type Result } from '@milena/model';
import type { TraceContext, Tracer } from '@milena/platform';

/**
 * Shows what an appended batch does to brokers and partitions, in spans that last until the batch is committed: one per
 * broker that changes state, and one for all partitions. Returns the numbers of changed partitions by attribute name.
 */
export function traceChanges(
  tracer: Tracer,
  parent: TraceContext,
  records: readonly MetadataRecord[],
  committed: Promise<Result<unknown>>,
): Readonly<Record<string, number>> {
  const spans = records.flatMap(brokerChangeNames).map((name) => tracer.startSpan(name, { parent }));
  const changes = records.filter((record) => record.type === 'PartitionChangeRecord');
  const leaders = changes.filter(({ leader }) => leader !== undefined);
  const isrs = changes.filter(({ isr }) => isr !== undefined);
  const attributes = {
    'milena.partitions.leader_changed': leaders.length,
    'milena.partitions.isr_changed': isrs.length,
    'milena.partitions.offline': leaders.filter(({ leader }) => leader === NO_NODE).length,
  };
  if (leaders.length + isrs.length > 0) {
    spans.push(tracer.startSpan(leaders.length > 0 ? 'change leaders' : 'change ISRs', { parent, attributes }));
  }
  void committed.then((outcome) => spans.forEach((span) => span.end(outcome.ok ? undefined : outcome.error.code)));
  return attributes;
}

function brokerChangeNames(record: MetadataRecord): readonly string[] {
  if (record.type !== 'BrokerRegistrationChangeRecord') return [];
  const { brokerId, fenced, inControlledShutdown } = record;
  if (fenced !== undefined) return [`${fenced ? 'fence' : 'unfence'} broker ${brokerId}`];
  return inControlledShutdown === true ? [`shut down broker ${brokerId}`] : [];
}
