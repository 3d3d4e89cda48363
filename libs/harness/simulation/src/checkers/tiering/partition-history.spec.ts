import { offset, producerId, timestampMs } from '@milena/model';
import { encodeBatch, encodeTransactionMarker, readBatchHeader } from '@milena/record-batch';
import { createWorld } from '../../world';
import { PartitionHistory, TIERING } from './partition-history';
import { RetentionRules } from './retention-rules';
import { checkFetch, checkLookup, type CheckedFetch } from './tiered-reads';
import type { TransactionOutcome } from '@milena/record-batch';
import { chainFrom } from '../batch-chain';
import type { WrittenBatch } from './written-batch';

interface Append {
  readonly epoch?: number;
  readonly timestamp?: number;
  readonly sequence?: number;
  readonly isTransactional?: boolean;
  readonly marker?: TransactionOutcome;
}

/** A partition with one record per batch, whose wall clock stands at 1,000. */
function setUp({ retentionMs = Infinity, retentionBytes = Infinity } = {}) {
  const world = createWorld(1);
  const nowMs = (): number => world.time.nowMs();
  const retention = new RetentionRules({ retentionMs, retentionBytes, latestWallMs: () => 1_000, nowMs });
  const history = new PartitionHistory(world, 'topic-0', retention);
  const append = (previous: WrittenBatch | undefined, how: Append = {}): WrittenBatch => {
    const { epoch = 0, timestamp = 1_000, sequence, isTransactional = false, marker } = how;
    const producer = { producerId: producerId(7), producerEpoch: 0, timestamp: timestampMs(timestamp) };
    const bytes =
      marker === undefined
        ? encodeBatch({
            baseOffset: offset(0),
            partitionLeaderEpoch: 0,
            records: [{ value: Buffer.from('value') }],
            timestamp: producer.timestamp,
            ...(sequence !== undefined && { ...producer, baseSequence: sequence, isTransactional }),
          })
        : encodeTransactionMarker({ ...producer, coordinatorEpoch: 0, outcome: marker });
    bytes.writeBigInt64BE(BigInt(previous?.header.nextOffset ?? 0), 0);
    bytes.writeInt32BE(epoch, 12);
    return history.appended({ header: readBatchHeader(bytes, 0), bytes }, previous, 0);
  };
  const commit = (last: WrittenBatch): void =>
    history.led(last.header.partitionLeaderEpoch, last, { highWatermark: last.header.nextOffset, logStart: 0 });
  const upload = (last: WrittenBatch): void => {
    history.uploaded(chainFrom(last, history.remoteEnd), 0);
    history.remoteEnd = last.header.nextOffset;
  };
  const fetch = (fetchOffset: number, batches: readonly WrittenBatch[], more: Partial<CheckedFetch> = {}): void => {
    const records = Buffer.concat(batches.map(({ bytes }) => bytes));
    const response = { error: 'NONE' as const, logStartOffset: 0, endOffset: 9, records, visibleOffsets: undefined };
    checkFetch(history, { epoch: 0, fetchOffset, sentMs: 1, ...response, ...more });
  };
  return { world, history, append, commit, upload, fetch, broken: () => world.violation?.invariant };
}

describe('the checkers of a tiered partition', () => {
  it('accept only committed batches in the remote log', () => {
    const { append, commit, upload, broken } = setUp();
    const first = append(undefined);
    const second = append(first);
    commit(first);
    upload(first);
    expect(broken()).toBeUndefined();
    upload(second);
    expect(broken()).toBe(TIERING.remoteLog);
  });

  it.each([
    { isUnclean: true, continues: 1, invariant: undefined },
    { isUnclean: true, continues: 0, invariant: TIERING.survival },
    { isUnclean: false, continues: 1, invariant: 'P1 committed records stay' },
  ])('let only an unclean leader lose batches, and no remote one: %o', ({ isUnclean, continues, invariant }) => {
    const { history, append, commit, upload, broken } = setUp();
    const first = append(undefined);
    const remoteLast = append(first);
    commit(append(remoteLast));
    upload(remoteLast);
    history.elected(1, isUnclean);
    append([first, remoteLast][continues], { epoch: 1 });
    expect(broken()).toBe(invariant);
  });

  it.each([
    { epoch: 0, invariant: undefined },
    { epoch: 2, invariant: 'P1 committed records stay' },
  ])('require a log that starts above the remote end only if it is not older: %o', ({ epoch, invariant }) => {
    const { history, append, commit, upload, broken } = setUp();
    const first = append(undefined);
    const otherLast = append(append(append(first), { epoch }), { epoch });
    history.elected(1, true);
    const remoteLast = append(first, { epoch: 1 });
    commit(remoteLast);
    upload(remoteLast);
    history.elected(3, true);
    history.led(3, otherLast, { highWatermark: 4, logStart: 3 });
    append(remoteLast, { epoch: 3 });
    expect(broken()).toBe(invariant);
  });

  it.each<[Append, string | undefined]>([
    [{ marker: 'abort' }, undefined],
    [{ marker: 'commit' }, TIERING.outcomes],
    [{ sequence: 1, isTransactional: true }, TIERING.outcomes],
  ])('require the lost marker of an uploaded transaction first: %o', (next, invariant) => {
    const { history, append, commit, upload, broken } = setUp();
    const begun = append(undefined, { sequence: 0, isTransactional: true });
    commit(append(begun, { marker: 'abort' }));
    upload(begun);
    history.elected(1, true);
    append(begun, { ...next, epoch: 1 });
    expect(broken()).toBe(invariant);
  });

  it.each([0, 1])('require no lost marker once the remote log is empty at offset %i', (remoteStart) => {
    const { history, append, commit, upload, broken } = setUp();
    const begun = append(undefined, { sequence: 0, isTransactional: true });
    commit(append(begun, { marker: 'abort' }));
    upload(begun);
    history.remoteStart = remoteStart;
    history.remoteEmptied();
    history.remoteEnd = remoteStart;
    history.elected(1, true);
    append(begun, { marker: 'commit', epoch: 1 });
    expect(broken()).toBeUndefined();
  });

  it('report a duplicate of a batch', () => {
    const { append, broken } = setUp();
    const second = append(append(undefined, { sequence: 0 }), { sequence: 1 });
    expect(broken()).toBeUndefined();
    append(second, { sequence: 1 });
    expect(broken()).toBe(TIERING.sequences);
  });

  it('allow a log start only past batches that are too old, not needed for the size, or requested to be deleted', async () => {
    const batchBytes = setUp().append(undefined).bytes.length;
    const byTime = setUp({ retentionMs: 100 });
    byTime.append(byTime.append(undefined, { timestamp: 899 }), { timestamp: 900 });
    const bySize = setUp({ retentionBytes: batchBytes + 1 });
    bySize.append(bySize.append(bySize.append(undefined)));
    const byRequest = setUp();
    const first = byRequest.append(undefined);
    byRequest.history.retention.deleteRequested(2)();
    await byRequest.world.time.advance(1);
    byRequest.append(first);
    for (const { history } of [byTime, bySize, byRequest]) {
      expect([1, 2].map((start) => history.isPossibleLogStart(start))).toEqual([true, false]);
    }
  });

  it('report a fetch that skips a batch, is out of range of a retained one, or shows an aborted one', () => {
    const check = (respond: (fetch: ReturnType<typeof setUp>['fetch'], batches: WrittenBatch[]) => void) => {
      const { append, fetch, broken } = setUp();
      respond(
        fetch,
        chainFrom(append(append(undefined, { sequence: 0, isTransactional: true }), { marker: 'abort' }), 0),
      );
      return broken();
    };
    expect(check((fetch, batches) => fetch(0, batches, { visibleOffsets: () => [] }))).toBeUndefined();
    expect(check((fetch, batches) => fetch(0, batches.slice(1)))).toBe(TIERING.reads);
    expect(check((fetch) => fetch(0, [], { error: 'OFFSET_OUT_OF_RANGE' }))).toBe(TIERING.reads);
    expect(check((fetch, batches) => fetch(0, batches, { visibleOffsets: () => [0] }))).toMatch(/^T5/);
  });

  it.each([
    [1, undefined],
    [0, TIERING.reads],
    [2, TIERING.reads],
    [-1, TIERING.reads],
  ])('require the first late enough record from a lookup by time: offset %i', (found, invariant) => {
    const { history, append, broken } = setUp();
    append(append(append(undefined, { timestamp: 10 }), { timestamp: 20 }), { timestamp: 30 });
    checkLookup(history, { epoch: 0, timestamp: 11, highWatermark: 3, offset: found });
    expect(broken()).toBe(invariant);
  });
});
