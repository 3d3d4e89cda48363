// No acknowledged record is lost, duplicated or reordered, and no aborted record is read.
import { ACKS_1_TOPIC, CLIENTS, COMPACTED_TOPIC, ORDERS_TOPIC } from '../clients/workload.ts';
import { partitionOf, type History, type Entry } from '../history.ts';
import type { Period } from '../run-step.ts';
import { findingOf } from './finding.ts';

/** A fault also loses the records that were acknowledged just before it, and that no follower had fetched yet. */
const REPLICATION_LAG_MS = 2_000;

/** A record, as its producer or a consumer saw it. */
type Seen = Entry<'ack' | 'read'>;

const recordOf = ({ producer, sequence }: { producer?: string; sequence?: number }) => `${producer}/${sequence}`;
const describe = (entry: Seen) => `${recordOf(entry)} at offset ${entry.offset} of ${partitionOf(entry)}`;
/** Returns the last entry of each record. */
const distinct = (entries: Seen[]) => [
  ...new Map(entries.map((entry) => [`${entry.topic} ${recordOf(entry)}`, entry])).values(),
];

/**
 * Compares what clients saw of one partition with its final log. That log is the audit's reads, and below the log start
 * offset, where retention has deleted the evidence, the last record that was seen at each offset.
 */
function checkPartition(seen: Seen[], logStart: number) {
  const log = new Map<number, Seen>();
  for (const entry of seen)
    if (entry.offset < logStart || (entry.type === 'read' && entry.group === 'audit')) log.set(entry.offset, entry);
  const records = [...log.values()].filter(({ offset }) => offset >= 0).sort((a, b) => a.offset - b.offset);
  const present = new Set<string>();
  const lastSequences = new Map<string, number>();
  const duplicated = [];
  const reordered = [];
  for (const entry of records) {
    if (present.has(recordOf(entry))) duplicated.push(entry);
    else if (entry.sequence < (lastSequences.get(entry.producer) ?? -1)) reordered.push(entry);
    else lastSequences.set(entry.producer, entry.sequence);
    present.add(recordOf(entry));
  }
  // A response to a retried batch may have no offset. Only the audit can show that such a record is lost.
  const isRetained = (entry: Seen) =>
    entry.offset < 0
      ? logStart === Infinity || present.has(recordOf(entry))
      : recordOf(log.get(entry.offset) ?? {}) === recordOf(entry);
  return { lost: distinct(seen.filter((entry) => !isRetained(entry))), duplicated, reordered };
}

/** The last record of each key must be there, and a deleted key must not. Compaction may have removed all others. */
function checkCompacted(acks: Entry<'ack'>[], audited: Seen[]) {
  const ackOf = new Map(acks.map((ack) => [ack.sequence, ack]));
  const lastOfKeys = (entries: Seen[]) => new Map(entries.map(({ sequence }) => [ackOf.get(sequence)?.key, sequence]));
  const stored = lastOfKeys(audited.toSorted((a, b) => a.offset - b.offset));
  return [...lastOfKeys(acks.toSorted((a, b) => a.sequence - b.sequence))]
    .map(([, sequence]) => ackOf.get(sequence)!)
    .filter(({ key, sequence, isTombstone }) => stored.get(key) !== sequence && !(isTombstone && !stored.has(key)));
}

/**
 * The acknowledged records that a group has not received yet, as findings. The output of a pipeline must have all orders.
 */
export function checkDelivery(history: History) {
  const acks = Map.groupBy(history.of('ack'), ({ topic }) => topic);
  const reads = Map.groupBy(history.of('read'), ({ group, topic }) => `${group} ${topic}`);
  const subscriptions = new Map(
    CLIENTS.flatMap(({ group, topics = [] }) =>
      topics.map((topic) => [`${group} ${topic}`, { group, topic }] as const),
    ),
  );
  const audited = new Set((reads.get(`audit ${ACKS_1_TOPIC}`) ?? []).map(recordOf));
  return [...subscriptions].flatMap(([subscription, { group, topic }]) => {
    const received = new Set((reads.get(subscription) ?? []).map(recordOf));
    const isOutput = CLIENTS.some(({ kind, output }) => kind === 'pipeline' && output === topic);
    const missing = (acks.get(isOutput ? ORDERS_TOPIC : topic) ?? []).filter(
      (ack) => !received.has(recordOf(ack)) && (topic !== ACKS_1_TOPIC || audited.has(recordOf(ack))),
    );
    return findingOf(`acknowledged records never reached group ${group} in ${topic}`, missing, describe);
  });
}

/**
 * Checks the records. Before the final audit, only an offset that was used again shows a loss. Records with `acks=1` may be duplicated and reordered by retries, and be
 * lost in the periods that allow it.
 */
export function checkRecords(history: History, timeline: Period[]) {
  const logStarts = new Map(history.of('log-start').map((entry) => [partitionOf(entry), entry.offset]));
  const aborted = history.of('read').filter(({ producer }) => producer === 'aborted');
  const seen = [...history.of('ack'), ...history.of('read').filter(({ producer }) => producer !== 'aborted')];
  const { compacted = [], others = [] } = Object.groupBy(
    seen.sort((a, b) => a.at - b.at),
    ({ topic }) => (topic === COMPACTED_TOPIC ? 'compacted' : 'others'),
  );
  const acks = compacted.filter((entry) => entry.type === 'ack');
  const audited = compacted.filter((entry) => entry.type === 'read');
  // Without an audit, the running clients' view is all there is.
  const results = [...Map.groupBy([...others, ...audited], partitionOf)].map(([partition, entries]) =>
    checkPartition(entries, logStarts.get(partition) ?? Infinity),
  );
  const all = (problem: keyof ReturnType<typeof checkPartition>, isAcks1: boolean) =>
    results.flatMap((result) => result[problem]).filter(({ topic }) => (topic === ACKS_1_TOPIC) === isAcks1);
  // `distinct` keeps the last entry of a record, which is a read if a consumer has received it.
  const isExcused = (entry: Seen) =>
    entry.type === 'ack' &&
    timeline.some(
      ({ mayLoseAcks1In, from, until }) =>
        mayLoseAcks1In.includes(partitionOf(entry)) && entry.at > from - REPLICATION_LAG_MS && entry.at <= until,
    );
  const wrongKeys = logStarts.size === 0 ? [] : checkCompacted(acks, audited);
  const lost = all('lost', false);
  const lostAcks1 = all('lost', true);
  const duplicated = all('duplicated', false);
  return {
    counts: {
      acknowledged: history.of('ack').length,
      lost: lost.length + wrongKeys.length,
      lostAcks1: lostAcks1.length,
      duplicated: duplicated.length,
      duplicatedAcks1: all('duplicated', true).length,
    },
    findings: [
      ...findingOf('records that were acknowledged with acks=all are lost', lost, describe),
      ...findingOf(
        'records with acks=1 are lost where Apache Kafka loses none',
        lostAcks1.filter((entry) => !isExcused(entry)),
        describe,
      ),
      ...findingOf('records are duplicated', duplicated, describe),
      ...findingOf('records are out of order', all('reordered', false), describe),
      ...findingOf('records of aborted transactions were read', aborted, describe),
      ...findingOf('keys of the compacted topic do not have their last value', wrongKeys, describe),
      ...(logStarts.size === 0 ? [] : checkDelivery(history)),
    ],
  };
}
