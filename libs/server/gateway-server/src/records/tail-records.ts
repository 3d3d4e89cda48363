import { invalidField, type AdminRequest, type AdminStream, type AdminStreamCall } from '@milena/admin-api';
import { success, type Failure, type Result } from '@milena/model';
import type { RecordService } from '@milena/proto/admin/record';
import type { GatewayContext } from '../gateway-context';
import type { BatchScanner, CallerDecoder } from './batch-scanner';
import { nextBatches, readOptions, startOffset, type ReadOptions, type StartPosition } from './read-options';
import { recordFilter } from './record-filter';
import { RecordPage } from './record-page';
import type { RecordSerdes } from './record-serdes';
import { isTransient, isUnavailable, logRanges, PARTITIONS_PER_REQUEST, TopicLeaders } from './topic-leaders';

/** The pause after a round in which no partition had new records. A long poll of one leader would delay the others. */
const POLL_INTERVAL_MS = 250;

type TailRequest = AdminRequest<typeof RecordService, 'tailRecords'>;

/**
 * Serves TailRecords. It reads from one leader at a time, and only after the previous message has been sent, so a
 * stream holds one read or one message however busy its topic is.
 */
export async function* tailRecords(
  { context, scanner, serdes }: { context: GatewayContext; scanner: BatchScanner; serdes: RecordSerdes },
  request: TailRequest,
  call: AdminStreamCall,
): AdminStream<typeof RecordService, 'tailRecords'> {
  const options = readOptions(request, { newest: 0 });
  const filter = recordFilter(request.filter);
  if (!filter.ok) return yield filter;
  const leaders = await TopicLeaders.of(context, request.parent, call);
  if (!leaders.ok) return yield leaders;
  const starts = requestedStarts(request, leaders.value, options.start);
  if (!starts.ok) return yield starts;
  const decoder = await serdes.decoder(request, call);
  if (!decoder.ok) return yield decoder;
  const followsNew = request.partitionIndexes.length === 0;
  const tail = new Tail(starts.value, {
    ...options,
    leaders: leaders.value,
    scanner,
    decoder: decoder.value,
    followsNew,
  });
  for (let isFirst = true, isIdle = false; await call.sleep(isIdle ? POLL_INTERVAL_MS : 0); isFirst = false) {
    const resolved = await tail.resolveStarts();
    if (!resolved.ok) return yield resolved;
    if (isFirst || tail.hasNews) yield success(tail.takeNews());
    isIdle = true;
    for (const partitions of tail.round()) {
      const page = new RecordPage({}, filter.value);
      const hasRead = await tail.read(partitions, page);
      isIdle &&= hasRead.ok && !hasRead.value;
      if (tail.hasNews)
        yield success({ ...tail.takeNews(), records: page.records, skippedRecordCount: page.skippedRecords });
      if (!hasRead.ok) return yield hasRead;
      if (call.signal.aborted) return;
    }
  }
}

function requestedStarts(
  { partitionIndexes, startOffsets }: TailRequest,
  leaders: TopicLeaders,
  start: StartPosition,
): Result<Map<number, StartPosition>> {
  const partitions = leaders.select(partitionIndexes);
  if (!partitions.ok) return partitions;
  const starts = new Map(partitions.value.map((partition) => [partition, start]));
  for (const [key, offset] of Object.entries(startOffsets)) {
    if (!starts.has(Number(key))) return invalidField('start_offsets', `partition ${key} is not one of those to read`);
    if (offset < 0n) return invalidField('start_offsets', `the offset of partition ${key} must not be negative`);
    starts.set(Number(key), { offset: Number(offset) });
  }
  return success(starts);
}

interface TailOptions extends ReadOptions {
  readonly leaders: TopicLeaders;
  readonly scanner: BatchScanner;
  readonly decoder: CallerDecoder;
  /** Whether partitions that are added to the topic are read too. */
  readonly followsNew: boolean;
}

/** The positions of one stream. Each partition is either in `starts` or in `#next`. */
class Tail {
  /** The next offset by partition. The partition that has waited longest comes first. */
  readonly #next = new Map<number, number>();
  readonly #unavailable = new Set<number>();
  #moved: Record<number, bigint> = {};
  /** Whether an offset or the set of unavailable partitions has changed since `takeNews`. */
  hasNews = false;

  constructor(
    /** The positions that are not yet resolved to an offset within the log. */
    private readonly starts: Map<number, StartPosition>,
    private readonly options: TailOptions,
  ) {}

  takeNews(): { nextOffsets: Record<number, bigint>; unavailablePartitionIndexes: number[] } {
    const nextOffsets = this.#moved;
    this.#moved = {};
    this.hasNews = false;
    return { nextOffsets, unavailablePartitionIndexes: [...this.#unavailable].sort((left, right) => left - right) };
  }

  /** Looks up the start offsets that are still unknown. Fails if the topic has been deleted. */
  async resolveStarts(): Promise<Result<null>> {
    const { leaders, readCommitted, start, followsNew } = this.options;
    const topic = leaders.current();
    if (!topic.ok) return topic;
    for (let added = this.starts.size + this.#next.size; followsNew && added < topic.value.partitionCount; added++)
      this.starts.set(added, { offset: 0 });
    const ranges = await leaders.send([...this.starts.keys()], logRanges(readCommitted, start.timestamp));
    for (const [partition, range] of ranges) {
      if (!range.ok && !isTransient(range.error)) return range;
      this.#noteOutcome(partition, range.ok ? undefined : range.error);
      if (!range.ok) continue;
      this.#move(partition, startOffset(this.starts.get(partition) ?? start, range.value));
      this.starts.delete(partition);
    }
    return success(null);
  }

  /** Splits the partitions into groups that one request can read. */
  *round(): Generator<readonly number[]> {
    for (const led of this.options.leaders.byLeader(this.#next.keys()).values())
      for (let first = 0; first < led.length; first += PARTITIONS_PER_REQUEST)
        yield led.slice(first, first + PARTITIONS_PER_REQUEST);
  }

  /** Reads the next batches of one group of partitions into `page`. Returns whether there were any. */
  async read(partitions: readonly number[], page: RecordPage): Promise<Result<boolean>> {
    const { leaders, scanner, decoder, readCommitted } = this.options;
    const nextOf = (partition: number): number => this.#next.get(partition) ?? 0;
    let hasRead = false;
    for (const [partition, stored] of await leaders.send(partitions, nextBatches(readCommitted, nextOf))) {
      const from = nextOf(partition);
      if (!stored.ok && stored.error.code === 'OFFSET_OUT_OF_RANGE') {
        // Retention has overtaken the stream, or an unclean leader election has truncated the log.
        this.#next.delete(partition);
        this.starts.set(partition, { offset: from });
        continue;
      }
      if (!stored.ok && !isTransient(stored.error)) return stored;
      this.#noteOutcome(partition, stored.ok ? undefined : stored.error);
      if (!stored.ok || stored.value.batches.length === 0) continue;
      hasRead = true;
      const next = await scanner.scan(stored.value, {
        topic: leaders.topic.name,
        partition,
        from,
        upTo: Infinity,
        page,
        decoder,
      });
      if (!next.ok) return next;
      if (next.value > from) this.#move(partition, next.value);
    }
    return success(hasRead);
  }

  /** Sets a partition's next offset and moves it to the back, so that a busy partition cannot starve the others. */
  #move(partition: number, next: number): void {
    this.#next.delete(partition);
    this.#next.set(partition, next);
    this.#moved[partition] = BigInt(next);
    this.hasNews = true;
  }

  #noteOutcome(partition: number, error: Failure | undefined): void {
    const isMissing = error !== undefined && isUnavailable(error);
    this.hasNews ||= isMissing !== this.#unavailable.has(partition);
    if (isMissing) this.#unavailable.add(partition);
    else this.#unavailable.delete(partition);
  }
}
