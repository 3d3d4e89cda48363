import { materializeBytes } from '@milena/bytes';
import { replicaFetchRpc } from '@milena/cluster-protocol';
import { NO_EPOCH, offset, ZERO_OFFSET } from '@milena/model';
import type { ChannelStream, PageCache } from '@milena/platform';
import { batchesOf } from '@milena/record-batch';
import { testUuid, TOPIC } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

const COMMITTED = 5;
const MAX_BYTES = 10_000_000;

const pageCache: PageCache = {
  pageBytes: 4096,
  has: () => true,
  peek: (file, target, position) => file.pread(target, position) === target.length,
  send: (_file, _socket, _position, length) => length,
};

/** A leader whose records have left the tail, and are trusted. Only the first `COMMITTED` are below its high watermark. */
async function leader({ sendsFileRanges = true } = {}) {
  let hasFileRange = false;
  const wrapStream = (stream: ChannelStream): ChannelStream => ({
    ...stream,
    sendsFileRanges,
    sendParts(parts) {
      hasFileRange = parts.some((part) => 'fileRange' in part && part.fileRange !== undefined);
      stream.send(Buffer.concat(parts.map((part) => (part instanceof Uint8Array ? part : materializeBytes(part)))));
    },
  });
  const config = { 'log.tail.ms': '1000', 'log.dir.write.buffer.bytes': '262144' };
  const fixture = new ReplicaFixture({ config, pageCache, executor: 'thread', wrapStream });
  await fixture.start(1, 2);
  fixture.createTopic([1, 2]);
  await fixture.time.advance(100);
  const produce = (acks: 1 | -1) => fixture.produced(1, ['.'.repeat(100_000)], { acks });
  for (let count = 0; count < COMMITTED; count += 1) await produce(-1);
  fixture.kill(2);
  for (let count = 0; count < COMMITTED; count += 1) await produce(1);
  await fixture.time.advance(3_000);
  const received: Buffer[] = [];
  const stream = fixture.network
    .join('follower')
    .connector.connect({ host: 'host1', port: 9094 }, 'replica')
    .openStream(replicaFetchRpc.method, {
      onMessage: (bytes) =>
        received.push(...replicaFetchRpc.decodeResponse(bytes).partitions.map((each) => each.records)),
      onClosed() {},
    });

  /** Fetches as broker 2. Returns the offsets that it gets, and whether they were read from the disk first. */
  return async (from: number) => {
    const offsets = { fetchOffset: offset(from), logStartOffset: ZERO_OFFSET, cleanOffset: ZERO_OFFSET };
    const epochs = { currentLeaderEpoch: NO_EPOCH, lastFetchedEpoch: NO_EPOCH };
    const partitions = [{ topicId: TOPIC.id, partition: 0, maxBytes: MAX_BYTES, ...offsets, ...epochs }];
    const requester = { clusterId: testUuid(9), replicaId: 2, brokerEpoch: offset(1_000_000) };
    const limits = { maxWaitMs: 500, minBytes: 1, maxBytes: MAX_BYTES };
    hasFileRange = false;
    stream.send(replicaFetchRpc.encodeRequest({ ...requester, ...limits, isIncremental: false, partitions }));
    await fixture.time.advance(50);
    const batches = [...batchesOf(Buffer.concat(received.splice(0)))];
    return { isVerified: !hasFileRange, offsets: batches.map(({ header }) => header.baseOffset) };
  };
}

describe('a follower that catches up', () => {
  it('gets only committed records from the page cache, because the others may be truncated', async () => {
    const fetch = await leader();
    expect(await fetch(1)).toEqual({ isVerified: false, offsets: [1, 2, 3, 4] });
    expect(await fetch(COMMITTED)).toEqual({ isVerified: true, offsets: [5, 6, 7, 8, 9] });
  });

  it('gets verified records if its stream takes no file ranges', async () => {
    const fetch = await leader({ sendsFileRanges: false });
    expect(await fetch(1)).toEqual({ isVerified: true, offsets: [1, 2, 3, 4, 5, 6, 7, 8, 9] });
  });

  it('gets verified records if it requests the same ones again, as it does after a wrong CRC', async () => {
    const fetch = await leader();
    const verified = [];
    for (const from of [1, 1, 2]) verified.push((await fetch(from)).isVerified);
    expect(verified).toEqual([false, true, false]);
  });
});
