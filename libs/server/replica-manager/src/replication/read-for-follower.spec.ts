import { materializeBytes } from '@milena/bytes';
import { NO_EPOCH, offset, ZERO_OFFSET } from '@milena/model';
import type { PageCache } from '@milena/platform';
import { batchesOf } from '@milena/record-batch';
import { TOPIC } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';
import { replicaOn } from '../testing/transactional-writes';
import { CatchUpReads } from './catch-up-reads';
import { readForFollower } from './read-for-follower';

const COMMITTED = 5;
const MAX_BYTES = 10_000_000;

const pageCache: PageCache = {
  pageBytes: 4096,
  has: () => true,
  peek: (file, target, position) => file.pread(target, position) === target.length,
  send: (_file, _socket, _position, length) => length,
};

/** A leader whose records have left the tail, and are trusted. Only the first `COMMITTED` are below its high watermark. */
async function leader() {
  const config = { 'log.tail.ms': '1000', 'log.dir.write.buffer.bytes': '262144' };
  const fixture = new ReplicaFixture({ config, pageCache, executor: 'thread' });
  await fixture.start(1, 2);
  fixture.createTopic([1, 2]);
  await fixture.time.advance(100);
  const produce = (acks: 1 | -1) => fixture.produced(1, ['.'.repeat(100_000)], { acks });
  for (let count = 0; count < COMMITTED; count += 1) await produce(-1);
  fixture.network.pause('host2');
  for (let count = 0; count < COMMITTED; count += 1) await produce(1);
  await fixture.time.advance(3_000);
  const partition = replicaOn(fixture, 1);
  const catchUp = new CatchUpReads(() => undefined);

  /** Returns the offsets that the follower gets, and whether they were read from the disk first. */
  async function fetch(from: number, { sendsFileRanges = true } = {}) {
    const offsets = { fetchOffset: offset(from), logStartOffset: ZERO_OFFSET, cleanOffset: ZERO_OFFSET };
    const epochs = { currentLeaderEpoch: NO_EPOCH, lastFetchedEpoch: NO_EPOCH };
    const position = { topicId: TOPIC.id, partition: 0, maxBytes: MAX_BYTES, ...offsets, ...epochs };
    const budget = { bytes: MAX_BYTES, minOneBatch: true, allocate: Buffer.alloc, defersLargeBatch: true };
    const read = () => readForFollower(partition, position, { ...budget, sendsFileRanges }, catchUp).records;
    const isVerified = read().length === 0;
    await fixture.time.advance(10);
    const batches = [...batchesOf(materializeBytes(read()))];
    catchUp.sent(partition, position);
    return { isVerified, offsets: batches.map(({ header }) => header.baseOffset) };
  }
  return fetch;
}

describe('a follower that catches up', () => {
  it('gets only committed records from the page cache, because the others may be truncated', async () => {
    const fetch = await leader();
    expect(await fetch(1)).toEqual({ isVerified: false, offsets: [1, 2, 3, 4] });
    expect(await fetch(COMMITTED)).toEqual({ isVerified: true, offsets: [5, 6, 7, 8, 9] });
  });

  it('gets verified records if its stream takes no file ranges', async () => {
    const fetch = await leader();
    expect(await fetch(1, { sendsFileRanges: false })).toMatchObject({ isVerified: true });
  });

  it('gets verified records if it requests the same ones again, as it does after a wrong CRC', async () => {
    const fetch = await leader();
    const verified = [];
    for (const from of [1, 1, 2]) verified.push((await fetch(from)).isVerified);
    expect(verified).toEqual([false, true, false]);
  });
});
