import { offset, producerId, timestampMs, ZERO_OFFSET } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { batchesOf, encodeBatch, encodeTransactionMarker, stampBatch } from '@milena/record-batch';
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

type Change = 'compaction' | 'truncation' | 'restart';

/** Shows the checker a replica whose log has each of the contents in turn, after a `change`. */
function isViolation(change: Change, contents: readonly Buffer[], { lastEpoch = 0 } = {}): boolean {
  const world = createWorld(1);
  const disk = createMemoryDisk();
  disk.makeDirectory('/t-0');
  const state = { dir: '/t-0', firstDirtyOffset: ZERO_OFFSET, logEndOffset: ZERO_OFFSET, truncations: 0 };
  let log = { ...state, epochAt: () => lastEpoch, producers: () => [] };
  const broker = { host: 'broker', machine: { filesAt: () => disk }, replica: () => log };
  const checker = new CommittedKeys(world, [broker], [{ topic: 't', partition: 0 }]);
  for (const [index, content] of contents.entries()) {
    disk.removeFile('/t-0/0.log');
    disk.open('/t-0/0.log', { create: true }).pwrite(content, 0);
    if (change === 'compaction') log.firstDirtyOffset = offset(index);
    else if (change === 'truncation') log.truncations = index;
    else log = { ...log };
    log.logEndOffset = [...batchesOf(content)].at(-1)?.header.nextOffset ?? ZERO_OFFSET;
    checker.check();
  }
  return world.violation !== undefined;
}

test.each<[Change, string, string, boolean]>([
  ['compaction', 'rcr', 'rcr', false],
  ['compaction', 'rcrc', '-crc', false],
  ['compaction', 'rar', '-ar', false],
  ['compaction', 'rcr', '-cr', true],
  ['compaction', 'rcra', '-cra', true],
  ['truncation', 'rcrc', '-cr', false],
  ['truncation', 'rcrr', '-cr', true],
  ['restart', 'rcrc', '-cr', false],
  ['restart', 'rcr', '-cr', true],
])('a %s from %s to %s is a violation: %s', (change, before, after, expected) => {
  expect(isViolation(change, [logOf(before), logOf(after)])).toBe(expected);
});

test('accepts a log in which another leader has replaced the commit marker', () => {
  expect(isViolation('truncation', [logOf('rc'), logOf('ra')], { lastEpoch: 1 })).toBe(false);
});

test('compares a log that had a corrupt batch with its last intact state', () => {
  const corrupt = logOf('rcr');
  corrupt.writeUInt8(corrupt.readUInt8(corrupt.length - 1) ^ 1, corrupt.length - 1);
  expect(isViolation('restart', [logOf('rcr'), corrupt, logOf('-cr')])).toBe(true);
});
