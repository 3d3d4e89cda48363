import fc from 'fast-check';
import { offset } from '@milena/model';
import { LeaderEpochCache, truncationOffset } from '@milena/replication';
import { MirroredTopic, sourceBatch } from '../testing/mirrored-topic';
import { replicaOn } from '../testing/transactional-writes';

const BROKERS = [1, 2, 3];

/** The log of a source partition: batches of one record. */
class Source {
  batches: { at: number; epoch: number }[] = [];
  readonly epochs = new LeaderEpochCache([{ epoch: 0, startOffset: offset(0) }]);
  start = 0;
  end = 0;

  /** Compaction has removed `gap` offsets before the new batch. */
  write(gap: number): void {
    this.batches.push({ at: this.end + gap, epoch: this.epochs.latestEpoch });
    this.end += gap + 1;
  }

  /** Elects a leader that lacks the last `lost` batches. */
  elect(lost: number): void {
    const epoch = this.epochs.latestEpoch + 1;
    this.batches = this.batches.slice(0, Math.max(0, this.batches.length - lost));
    this.end = Math.max(this.start, (this.batches.at(-1)?.at ?? -1) + 1);
    this.epochs.assign(epoch, offset(this.end));
  }

  deleteAll(): void {
    this.batches = [];
    this.start = this.end;
  }
}

/** Does what the mirror fetcher and the controller do for one fetch of at most `count` batches. */
async function fetchOnce(topic: MirroredTopic, source: Source, count: number): Promise<void> {
  const { mirror } = topic;
  if (mirror.blocker !== undefined) return;
  const { logEndOffset, lastEpoch } = mirror;
  const end = source.epochs.endOffsetFor(lastEpoch, offset(source.end));
  if (lastEpoch >= 0 && (end.epoch !== lastEpoch || end.endOffset < logEndOffset))
    return topic.truncate(truncationOffset(mirror, end));
  if (logEndOffset < source.start) return expect(mirror.restartAt(offset(source.start)).ok).toBe(true);
  const batches = source.batches.filter(({ at }) => at >= logEndOffset).slice(0, count);
  const appended = mirror.append(Buffer.concat(batches.map(({ at, epoch }) => sourceBatch(at, epoch))));
  expect(mirror.followLogStart(offset(source.start)).ok).toBe(true);
  if (!appended.ok) throw new Error(appended.error.message);
  if (appended.value.obstacle === undefined) return;
  expect(appended.value.obstacle.kind).toBe('higher-epoch');
  await topic.elect(topic.partition.leader);
}

const STEPS = {
  write: (_topic, source, size) => [0, size].forEach((gap) => source.write(gap)),
  electAtSource: (_topic, source, size) => source.elect(size),
  deleteAtSource: (_topic, source) => source.deleteAll(),
  fetch: (topic, source, size) => fetchOnce(topic, source, 1 + size),
  replicate: (topic) => topic.settle(),
  elect: (topic, _source, size) => topic.elect(topic.partition.isr[size] ?? topic.partition.leader),
  /** The leader restarts after the next one has fetched, and so learns of that leader late. */
  async crashLeader(topic, source, size) {
    const { leader, isr } = topic.partition;
    const others = isr.filter((id) => id !== leader);
    if (others[0] === undefined) return;
    topic.kill(leader, size === 0 ? 'power' : 'process');
    await topic.elect(others[0], others);
    await fetchOnce(topic, source, 3);
    await topic.start(leader);
  },
} satisfies Record<string, (topic: MirroredTopic, source: Source, size: number) => Promise<void> | void>;

const NAMES = [...Object.keys(STEPS), 'write', 'fetch', 'fetch', 'fetch'] as (keyof typeof STEPS)[];

it('all replicas of a mirror end up with the log of a source that truncates, deletes and leaves gaps', async () => {
  const steps = fc.array(fc.tuple(fc.constantFrom(...NAMES), fc.nat(2)), { minLength: 15, maxLength: 40 });
  const converges = fc.asyncProperty(steps, async (script) => {
    const topic = await MirroredTopic.on(BROKERS, { leaderEpoch: 0 });
    const source = new Source();
    for (const [name, size] of script) await STEPS[name](topic, source, size);
    source.write(0);
    const expected = source.batches.map(({ at, epoch }) => `${at}@${epoch}`);
    const isDone = (): boolean =>
      topic.mirror.lastEpoch === source.epochs.latestEpoch &&
      BROKERS.every((id) => replicaOn(topic, id).log.logEndOffset === source.end) &&
      topic.mirror.logStartOffset === source.start;
    for (let round = 0; round < 50 && !isDone(); round += 1) {
      await fetchOnce(topic, source, Infinity);
      await topic.settle();
    }
    expect(BROKERS.map((id) => topic.batchesOn(id))).toEqual(BROKERS.map(() => expected));
    expect(topic.mirror.highWatermark).toBe(source.end);
    expect(BROKERS.flatMap((id) => topic.broker(id).fatal)).toEqual([]);
  });
  await fc.assert(converges, { numRuns: 20 });
}, 60_000);
