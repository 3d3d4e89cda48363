import { producerId, timestampMs } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { DEFAULT_LOG_CONFIG } from '../base/log-config';
import { at, batch, NOW, open, valueOf } from '../testing/log-fixture';

const BATCHES_PER_APPEND = 10_000;
const BATCHES = 13 * BATCHES_PER_APPEND;
const EXPIRED = timestampMs(NOW - 2 * DEFAULT_LOG_CONFIG.producerIdExpirationMs);

/** The only batch of a producer. All producers but the first have expired. */
const batchOf = (id: number) =>
  batch(1, {
    baseOffset: at(id),
    partitionLeaderEpoch: 0,
    producerId: producerId(id),
    producerEpoch: 0,
    baseSequence: 0,
    timestamp: id === 0 ? NOW : EXPIRED,
  });

it('a follower that catches up and a replay do not accumulate expired producers, and keep the others', async () => {
  const disk = createMemoryDisk();
  const follower = open(disk, { config: DEFAULT_LOG_CONFIG });
  for (let first = 0; first < BATCHES; first += BATCHES_PER_APPEND) {
    const batches = Array.from({ length: BATCHES_PER_APPEND }, (_, index) => batchOf(first + index));
    valueOf(follower.appendAsFollower(Buffer.concat(batches)));
  }
  await follower.flush();
  for (const log of [follower, open(disk, { config: DEFAULT_LOG_CONFIG })]) {
    expect(log.logEndOffset).toBe(BATCHES);
    expect(log.producerCount).toBeLessThan(BATCHES / 2);
    expect(log.producer(producerId(0))).toBeDefined();
  }
}, 120_000);
