import { offset, producerId, timestampMs, ZERO_OFFSET } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { encodeBatch, encodeTransactionMarker, stampBatch } from '@milena/record-batch';
import { createWorld } from '../world';
import { CommittedKeys } from './committed-keys';

const PRODUCER = { producerId: producerId(7), producerEpoch: 0, timestamp: timestampMs(0) };

/** Encodes a log of one key: `r` is a transactional record, `c` a commit marker, `a` an abort marker, `-` a gap. */
function logOf(text: string): Buffer {
  const batches = [...text].flatMap((letter, at) => {
    if (letter === '-') return [];
    const place = { baseOffset: offset(at), partitionLeaderEpoch: 0 };
    const records = [{ key: Buffer.from('key'), value: Buffer.from('value') }];
    const batch =
      letter === 'r'
        ? encodeBatch({ ...PRODUCER, ...place, baseSequence: at, isTransactional: true, records })
        : encodeTransactionMarker({ ...PRODUCER, coordinatorEpoch: 0, outcome: letter === 'c' ? 'commit' : 'abort' });
    stampBatch(batch, place);
    return [batch];
  });
  return Buffer.concat(batches);
}

test.each([
  ['rcr', 'rcr', false],
  ['rcrc', '-crc', false],
  ['rar', '-ar', false],
  ['rcr', '-cr', true],
  ['rcra', '-cra', true],
])('compacting %s to %s is a violation: %s', (before, after, isViolation) => {
  const world = createWorld(1);
  const disk = createMemoryDisk();
  disk.makeDirectory('/t-0');
  const log = { dir: '/t-0', firstDirtyOffset: ZERO_OFFSET, truncations: 0 };
  const broker = { host: 'broker', machine: { disk }, replica: () => log };
  const checker = new CommittedKeys(world, [broker], [{ topic: 't', partition: 0 }]);
  for (const [index, text] of [before, after].entries()) {
    disk.removeFile('/t-0/0.log');
    disk.open('/t-0/0.log', { create: true }).pwrite(logOf(text), 0);
    log.firstDirtyOffset = offset(index);
    checker.check();
  }
  expect(world.violation !== undefined).toBe(isViolation);
});
