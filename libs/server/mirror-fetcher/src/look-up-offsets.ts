import { byTopic, LOG_ENDS, responseResult, type BrokerConnection } from '@milena/kafka-client';
import { listOffsets, metadata, type ResponseOf } from '@milena/kafka-protocol';
import { failure, offset, OFFSET_MAX, success, type Endpoint, type Offset, type Result } from '@milena/model';
import { outOfRangeAction } from '@milena/replication';
import { appendFetched } from './apply-fetched';
import type { LinkContext } from './link-context';
import type { MirroredPartition, SourceLeader } from './mirrored-partition';
import { reportToController, reportTruncation } from './report-to-controller';
import { metadataRequest, SourceMetadata } from './source-metadata';

const CONSUMER_REPLICA_ID = -1;
const BLOCKED_LOOKUP_INTERVAL_MS = 1_000;

interface Lookup {
  readonly topic: string;
  readonly mirrored: MirroredPartition;
  readonly source: SourceLeader;
  readonly reason: MirroredPartition['lookup'] | 'blocked';
  /** The timestamp whose first offset is listed, or `LOG_ENDS.start`. */
  readonly timestamp: number;
}

/** The offsets from the log start, or from the start timestamp, to the high watermark. */
interface SourceRange {
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
}

/** Lists the source's offsets for partitions of one source broker that have a `lookup` or cannot append, and acts on them. */
export async function lookUpOffsets(
  link: LinkContext,
  endpoint: Endpoint,
  partitions: readonly MirroredPartition[],
): Promise<void> {
  const lookups = partitions.flatMap((mirrored): Lookup[] => {
    const { topic, source, leader } = mirrored;
    const reason = leader.blocker === undefined ? mirrored.lookup : 'blocked';
    const timestamp = timestampFor(reason, link, mirrored);
    mirrored.heldUntilMs = Infinity;
    return source === undefined ? [] : [{ topic, mirrored, source, reason, timestamp }];
  });
  const { timeoutMs } = link.context.settings;
  const listed = await link.withBroker(endpoint, 'mirror-offsets', (connection) =>
    listRanges(connection, lookups, timeoutMs),
  );
  for (const lookup of lookups) {
    if (lookup.mirrored.source !== lookup.source) continue;
    const range = listed.ok ? listed.value(lookup) : listed;
    if (!range.ok) link.fail(lookup.mirrored, range.error);
    else if (lookup.reason === 'blocked') followWhileBlocked(link, lookup.mirrored, range.value);
    else if (lookup.reason === 'out-of-range') continueInRange(link, lookup.mirrored, range.value);
    else if (lookup.reason === 'compacted-tail') appendTail(link, lookup, range.value.logStartOffset);
    else skipTo(link, lookup.mirrored, range.value.logStartOffset);
  }
}

function timestampFor(reason: Lookup['reason'], { link }: LinkContext, { leader }: MirroredPartition): number {
  if (reason === 'compacted-tail') return Math.min(leader.maxTimestamp + 1, Number.MAX_SAFE_INTEGER);
  return reason === 'start-timestamp' ? link.settings.startTimestampMs : LOG_ENDS.start;
}

async function listRanges(connection: BrokerConnection, lookups: readonly Lookup[], timeoutMs: number) {
  const list = async (timestampOf: (lookup: Lookup) => number) => {
    const topics = byTopic(lookups, (lookup) => ({
      partitionIndex: lookup.mirrored.partition,
      currentLeaderEpoch: lookup.source.epoch,
      timestamp: timestampOf(lookup),
    }));
    const body = { replicaId: CONSUMER_REPLICA_ID, topics, timeoutMs };
    const response = await connection.request(listOffsets, body, { timeoutMs });
    const parts = new Map<string, ResponseOf<typeof listOffsets>['topics'][number]['partitions'][number]>(
      (response.ok ? response.value.topics : []).flatMap(({ name, partitions }) =>
        partitions.map((part) => [`${name}-${part.partitionIndex}`, part] as const),
      ),
    );
    return ({ name }: MirroredPartition) => {
      const part = parts.get(name);
      if (part !== undefined) return responseResult(part);
      return response.ok ? failure('UNKNOWN_SERVER_ERROR', `the ListOffsets response lacks ${name}`) : response;
    };
  };
  // The end comes first: if no record has the timestamp, a later end would skip the records that arrive in between.
  const endOf = await list(() => LOG_ENDS.end);
  const startOf = await list(({ timestamp }) => timestamp);
  // ListOffsets names topics, so it may have described a re-created one.
  const response = await connection.request(metadata, metadataRequest(lookups.map(({ mirrored }) => mirrored)));
  if (!response.ok) return response;
  const topics = new SourceMetadata(response.value);
  return success(({ mirrored, timestamp }: Lookup): Result<SourceRange> => {
    const topic = topics.topicOf(mirrored);
    if (!topic.ok) return topic;
    const end = endOf(mirrored);
    if (!end.ok) return end;
    const start = startOf(mirrored);
    if (!start.ok) return start;
    const last = end.value.offset;
    const first = start.value.offset === -1 && timestamp !== LOG_ENDS.start ? last : start.value.offset;
    if (Math.min(first, last) < 0 || Math.max(first, last) > OFFSET_MAX)
      return failure('UNKNOWN_SERVER_ERROR', `the source reported the invalid offsets ${first} and ${last}`);
    return success({ logStartOffset: offset(first), logEndOffset: offset(Math.max(first, last)) });
  });
}

/** A mirror has no retention of its own, so a full disk would otherwise stay full. The lag must keep growing too. */
function followWhileBlocked(link: LinkContext, mirrored: MirroredPartition, range: SourceRange): void {
  const followed = mirrored.leader.followLogStart(range.logStartOffset);
  if (!followed.ok) return link.fail(mirrored, followed.error);
  mirrored.sourceStartOffset = range.logStartOffset;
  mirrored.sourceEndOffset = range.logEndOffset;
  mirrored.isConfirmed = false;
  mirrored.heldUntilMs = link.context.platform.clock.monotonicMs() + BLOCKED_LOOKUP_INTERVAL_MS;
}

/**
 * Ends the log where the source's ends. A fetch is also empty while the source waits for its remote storage, so
 * `newerOffset`, where the source's time index has the first record that is newer than the mirror's, must not be in the tail.
 */
function appendTail(link: LinkContext, { mirrored, source }: Lookup, newerOffset: Offset): void {
  const { tail } = mirrored;
  mirrored.tail = undefined;
  mirrored.lookup = undefined;
  mirrored.heldUntilMs = 0;
  if (tail?.position.offset !== mirrored.leader.logEndOffset) return;
  const { position, endOffset, batch, retentionMs } = tail;
  if (newerOffset >= position.offset && newerOffset < endOffset) return;
  mirrored.sourceEndOffset = Math.max(mirrored.sourceEndOffset, endOffset);
  const appended = appendFetched(link, { mirrored, source, position }, batch, () => retentionMs);
  if (!appended.ok) link.fail(mirrored, appended.error);
}

/** Handles OFFSET_OUT_OF_RANGE. Whatever the mirror loses or skips is in the metadata log before it happens. */
function continueInRange(link: LinkContext, mirrored: MirroredPartition, range: SourceRange): void {
  const { logEndOffset } = mirrored.leader;
  const action = outOfRangeAction(mirrored.leader, range);
  if (action.kind === 'truncate-to') return reportTruncation(link, mirrored, action.offset, range.logStartOffset);
  if (action.kind === 'continue') {
    const message = `the source rejects a fetch from offset ${logEndOffset}, although it has the offsets ${range.logStartOffset} to ${range.logEndOffset}`;
    return link.fail(mirrored, { code: 'OFFSET_OUT_OF_RANGE', message });
  }
  skipTo(link, mirrored, action.offset);
}

/**
 * Has the controller record where the log continues, which `MirrorFetchers` and every later leader then apply. A restart
 * raises the high watermark without any follower, so only the metadata log can make it outlast this leader.
 */
function skipTo(link: LinkContext, mirrored: MirroredPartition, endOffset: Offset): void {
  const { logEndOffset } = mirrored.leader;
  if (endOffset <= logEndOffset) {
    mirrored.hasStart = true;
    mirrored.lookup = undefined;
    mirrored.heldUntilMs = 0;
    return;
  }
  // A log that has never had a record misses nothing.
  const startOffset = logEndOffset === 0 ? endOffset : logEndOffset;
  void reportToController(link, mirrored, { kind: 'missed', startOffset, endOffset }).then(() => undefined);
}
