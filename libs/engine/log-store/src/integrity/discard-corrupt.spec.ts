import { producerId } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { batchesOf, encodeTransactionMarker, readTransactionMarker } from '@milena/record-batch';
import { at, batch, contents, DIR, fill, logName, NOW, open, readNow, SMALL, valueOf } from '../testing/log-fixture';
import type { CopySource } from './fetch-copy';

const BATCH_BYTES = batch(2).length;
const EPOCH_BYTES = [12, 13, 14, 15];
const pause = (): Promise<boolean> => Promise.resolve(true);

class Replica {
  readonly disk = createMemoryDisk();
  readonly log = open(this.disk, { config: { ...SMALL, segmentBytes: 10_000 } });
  readonly source: CopySource = async (from, upTo) => valueOf(await this.log.integrity.readCopy(from, upTo));

  /** Five batches of two records, of which those at these indexes are corrupt. */
  static withCorrupt(...indexes: readonly number[]): Replica {
    const replica = new Replica();
    fill(replica.log, 5);
    for (const index of indexes) replica.flip(index * BATCH_BYTES + 70);
    return replica;
  }

  flip(position: number, mask = 1): void {
    this.disk.flipBits(`${DIR}/${logName(0)}`, position, mask);
  }

  /** Returns the lost offsets. */
  async discard(sources: readonly CopySource[] = [], validateOnly = false): Promise<readonly string[]> {
    const ranges = valueOf(await this.log.integrity.discardCorrupt(at(0), { sources, validateOnly, pause }));
    return ranges.flatMap(({ lost }) => lost.map(({ from, upTo }) => `${from}..${upTo}`));
  }

  async corruptRangeCount(): Promise<number> {
    return valueOf(await this.log.integrity.scan(at(0), pause)).corruptRanges.length;
  }
}

describe('discarding corrupt records', () => {
  it.each(EPOCH_BYTES)('loses nothing if only byte %i, of the leader epoch, is corrupt', async (byte) => {
    const replica = Replica.withCorrupt();
    replica.flip(BATCH_BYTES + byte);
    expect(await replica.discard()).toEqual([]);
    expect(contents(replica.log)).toEqual(contents(Replica.withCorrupt().log));
  });

  it.each([0, 2, 4])('loses only batch %i, whichever other byte is corrupt', async (index) => {
    const expected = ['0..1@0', '2..3@0', '4..5@0', '6..7@0', '8..9@0'];
    expected[index] = `${2 * index + 1}..${2 * index + 1}@0`;
    for (let byte = 0; byte < BATCH_BYTES; byte += 1) {
      if (EPOCH_BYTES.includes(byte)) continue;
      const replica = Replica.withCorrupt();
      replica.flip(index * BATCH_BYTES + byte);
      expect(await replica.discard()).toEqual([`${2 * index}..${2 * index + 2}`]);
      expect(await replica.corruptRangeCount()).toBe(0);
      expect(replica.disk.list(DIR).filter((name) => name.endsWith('.quarantined'))).toHaveLength(1);
      await replica.log.abandon();
      expect(contents(open(replica.disk))).toEqual(expected);
    }
  });

  it('retains the batch after the gap in a recovery, when a truncation has made it the last one', async () => {
    const replica = Replica.withCorrupt(1);
    await replica.discard();
    replica.log.truncateTo(at(4));
    await replica.log.abandon();
    expect(contents(open(replica.disk))).toEqual(['0..1@0', '3..3@0']);
  });

  it('changes nothing in a dry run', async () => {
    const replica = Replica.withCorrupt(1);
    const files = replica.disk.list(DIR);
    expect(await replica.discard([], true)).toEqual(['2..4']);
    expect([replica.disk.list(DIR), await replica.corruptRangeCount()]).toEqual([files, 1]);
  });

  it('loses only what no replica has, and leaves the replicas equal', async () => {
    const first = Replica.withCorrupt(1, 2, 3);
    const second = Replica.withCorrupt(2);
    expect(await first.discard([second.source])).toEqual(['4..6']);
    expect(await second.discard([first.source])).toEqual([]);
    for (const { log } of [first, second])
      expect(contents(log)).toEqual(['0..1@0', '2..3@0', '5..5@0', '6..7@0', '8..9@0']);
  });

  it('fails if another replica does not respond', async () => {
    const replica = Replica.withCorrupt(1);
    await expect(replica.discard([() => Promise.resolve(undefined)])).rejects.toThrow('did not respond');
    expect(await replica.corruptRangeCount()).toBe(1);
  });

  it.each([
    ['abort', 70, ['abort', 'commit']],
    ['commit', 70, ['commit', 'commit']],
    // The corrupt header now names producer 0, and must not decide the transaction of producer 1.
    ['abort', 50, ['abort', 'commit']],
  ] as const)('writes a lost %s marker again after a flip in byte %i', async (outcome, byte, expected) => {
    const replica = new Replica();
    const producer = { producerId: producerId(1), producerEpoch: 0 };
    for (const [sequence, each] of [outcome, 'commit' as const].entries()) {
      valueOf(
        replica.log.appendAsLeader(batch(2, { ...producer, baseSequence: 2 * sequence, isTransactional: true }), 0),
      );
      const marker = encodeTransactionMarker({ ...producer, outcome: each, coordinatorEpoch: 0, timestamp: NOW });
      valueOf(replica.log.appendAsLeader(marker, 0));
    }
    replica.flip(BATCH_BYTES + byte);
    expect(await replica.discard()).toEqual(['2..3']);
    const { records } = valueOf(
      readNow(replica.log, { from: at(0), upTo: at(6), maxBytes: 10_000, minOneBatch: true }),
    );
    const markers = [...batchesOf(records)].filter(({ header }) => header.isControl && header.producerId === 1);
    expect(markers.map(({ bytes }) => readTransactionMarker(bytes)?.outcome)).toEqual(expected);
  });

  it('does not commit an open transaction whose corrupt batch looks like a marker', async () => {
    const replica = new Replica();
    const transactional = { producerId: producerId(1), producerEpoch: 0, isTransactional: true };
    for (const baseSequence of [0, 2])
      valueOf(replica.log.appendAsLeader(batch(2, { ...transactional, baseSequence }), 0));
    // The control bit of the attributes.
    replica.flip(BATCH_BYTES + 22, 0x20);
    await replica.discard();
    expect(contents(replica.log)).toEqual(['0..1@0', '2..3@0']);
    await replica.log.abandon();
    expect(open(replica.disk).lastStableOffset(at(4))).toBe(0);
  });
});
