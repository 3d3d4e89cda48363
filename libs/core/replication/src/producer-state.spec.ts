import { NO_EPOCH, NO_OFFSET, offset, producerId, timestampMs, type ErrorName } from '@milena/model';
import { encodeBatch, readBatchHeader, type BatchHeader } from '@milena/record-batch';
import { describeProducer } from './describe-producer';
import { addSequence, MIRROR_COORDINATOR_EPOCH, ProducerState } from './producer-state';

const TS = timestampMs(1767225600000);
const MAX = 0x7fffffff;

interface Produced {
  readonly sequence: number;
  readonly records?: number;
  readonly epoch?: number;
  readonly id?: number;
  readonly base?: number;
  readonly leaderEpoch?: number;
}

function header({ sequence, records = 1, epoch = 0, id = 1, base = 0, leaderEpoch = 0 }: Produced): BatchHeader {
  return readBatchHeader(
    encodeBatch({
      baseOffset: offset(base),
      partitionLeaderEpoch: leaderEpoch,
      records: Array.from({ length: records }, () => ({ value: null })),
      timestamp: TS,
      producerId: producerId(id),
      producerEpoch: epoch,
      baseSequence: sequence,
    }),
  );
}

const transactional = (produced: Produced): BatchHeader => ({ ...header(produced), isTransactional: true });

/** Appends batches as a leader would, and returns the outcome of each. */
function produce(state: ProducerState, ...batches: readonly Produced[]): (ErrorName | 'append' | 'duplicate')[] {
  return batches.map((produced) => {
    const batch = header(produced);
    const verdict = state.check(batch);
    if (!verdict.ok) return verdict.error.code;
    if (verdict.value.kind === 'append') state.update(batch);
    return verdict.value.kind;
  });
}

describe('producer state', () => {
  it('accepts any first sequence from an unknown producer, then only the next one', () => {
    const state = new ProducerState();
    const batches = [{ sequence: 40, records: 3 }, { sequence: 43 }, { sequence: 45 }, { sequence: 42 }];
    expect(produce(state, ...batches)).toEqual([
      'append',
      'append',
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
    ]);
  });

  it('requires sequence 0 from an unknown producer if none of its batches can have been forgotten', () => {
    const state = new ProducerState();
    const check = (sequence: number) => state.check(header({ sequence }), true);
    expect(check(1)).toMatchObject({ error: { code: 'OUT_OF_ORDER_SEQUENCE_NUMBER' } });
    expect(check(0)).toMatchObject({ value: { kind: 'append' } });
    produce(state, { sequence: 0 });
    expect(check(1)).toMatchObject({ value: { kind: 'append' } });
  });

  it.each<[string, (state: ProducerState) => unknown, boolean]>([
    ['an expiry that finds no idle producer', (state) => state.expire(TS, 1), false],
    ['an expiry', (state) => state.expire(timestampMs(TS + 1), 1), true],
    ['a restore', (state) => state.restore([]), true],
  ])('reports whether it may have forgotten a producer after %s', (_name, change, mayHaveDropped) => {
    const state = new ProducerState();
    produce(state, { sequence: 0, id: 1 });
    change(state);
    expect(state.mayHaveDropped).toBe(mayHaveDropped);
  });

  it('returns the original offsets for a duplicate of the last five batches, and an error for an older one', () => {
    const state = new ProducerState();
    const sent = [0, 1, 2, 3, 4, 5].map((index) => ({ sequence: index * 2, records: 2, base: 100 + index * 10 }));
    produce(state, ...sent);
    for (const { sequence, base } of sent.slice(1)) {
      expect(state.check(header({ sequence, records: 2 }))).toEqual({
        ok: true,
        value: { kind: 'duplicate', firstOffset: base, lastOffset: base + 1, timestamp: TS },
      });
    }
    expect(produce(state, { sequence: 0, records: 2 })).toEqual(['OUT_OF_ORDER_SEQUENCE_NUMBER']);
  });

  it('recognizes duplicates of batches that have no leader epoch', () => {
    const sent = [0, 1].map((sequence) => ({ sequence, base: sequence, leaderEpoch: NO_EPOCH }));
    expect(produce(new ProducerState(), ...sent, ...sent)).toEqual(['append', 'append', 'duplicate', 'duplicate']);
  });

  describe('after a change of leader', () => {
    /** Batches of one record with the sequences `from` to `to`, each at the offset of its sequence. */
    const batches = (from: number, to: number, leaderEpoch: number): Produced[] =>
      Array.from({ length: to - from + 1 }, (_, at) => ({ sequence: from + at, base: from + at, leaderEpoch }));
    const recognized = (state: ProducerState, to: number) =>
      batches(0, to, 0).flatMap((batch) => (state.check(header(batch)).ok ? [batch.sequence] : []));

    it('recognizes the five batches that may still be in flight to the former leader', () => {
      const state = new ProducerState();
      produce(state, ...batches(0, 9, 0), ...batches(10, 99, 1));
      expect(recognized(state, 99)).toEqual([5, 6, 7, 8, 9, 95, 96, 97, 98, 99]);
      expect(state.check(header({ sequence: 7 }))).toMatchObject({ value: { kind: 'duplicate', firstOffset: 7 } });
    });

    it('retains ten batches however often the leader changes', () => {
      const state = new ProducerState();
      for (let epoch = 0; epoch < 10; epoch += 1) produce(state, ...batches(epoch * 7, epoch * 7 + 6, epoch));
      expect(recognized(state, 69)).toEqual([58, 59, 60, 61, 62, 65, 66, 67, 68, 69]);
    });

    it.each([
      [2 ** 30 - 1, [0, 1]],
      [2 ** 30, [1]],
    ])('with the newest batch %d offsets after the first, recognizes the sequences %j', (base, sequences) => {
      const state = new ProducerState();
      produce(state, { sequence: 0 }, { sequence: 1, base, leaderEpoch: 1 });
      expect(recognized(state, 1)).toEqual(sequences);
    });

    it('does not take a new batch for one of the former leader when the sequences have wrapped', () => {
      const state = new ProducerState();
      produce(state, ...batches(0, 4, 0), ...batches(5, 9, 1));
      state.update(header({ sequence: MAX, base: MAX, leaderEpoch: 1 }));
      const [first, second] = batches(0, 1, 1).map((batch) => ({ ...batch, base: MAX + 1 + batch.sequence }));
      expect(produce(state, second!, first!, first!)).toEqual(['OUT_OF_ORDER_SEQUENCE_NUMBER', 'append', 'duplicate']);
    });
  });

  it('treats a batch that only overlaps an earlier one as out of order, not as a duplicate', () => {
    const state = new ProducerState();
    produce(state, { sequence: 0, records: 4 });
    expect(produce(state, { sequence: 0, records: 2 }, { sequence: 2, records: 2 })).toEqual([
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
    ]);
  });

  it('wraps to 0 after the largest sequence, also inside a batch', () => {
    expect(addSequence(MAX, 1)).toBe(0);
    expect(addSequence(MAX - 1, 4)).toBe(2);
    const state = new ProducerState();
    const wrapped = { sequence: MAX - 1, records: 4, base: 7 };
    expect(produce(state, wrapped, wrapped, { sequence: 2 }, { sequence: 2 })).toEqual([
      'append',
      'duplicate',
      'append',
      'duplicate',
    ]);
    expect(produce(new ProducerState(), { sequence: MAX }, { sequence: 0 })).toEqual(['append', 'append']);
  });

  it('fences an old epoch and requires a new one to start at sequence 0', () => {
    const state = new ProducerState();
    const batches = [
      { sequence: 0, epoch: 3 },
      { sequence: 1, epoch: 2 },
      { sequence: 1, epoch: 4 },
      { sequence: 0, epoch: 4 },
      { sequence: 0, epoch: 4 },
      { sequence: 1, epoch: 3 },
    ];
    expect(produce(state, ...batches)).toEqual([
      'append',
      'INVALID_PRODUCER_EPOCH',
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
      'append',
      'duplicate',
      'INVALID_PRODUCER_EPOCH',
    ]);
  });

  it('accepts batches without a producer id', () => {
    const state = new ProducerState();
    const plain = readBatchHeader(
      encodeBatch({ baseOffset: offset(0), partitionLeaderEpoch: 0, records: [{ value: null }], timestamp: TS }),
    );
    state.update(plain);
    expect([state.check(plain), state.size]).toEqual([{ ok: true, value: { kind: 'append' } }, 0]);
  });

  it('expires idle producers, except those with an open transaction', () => {
    const state = new ProducerState();
    produce(state, { sequence: 0, id: 1 }, { sequence: 0, id: 2 });
    const open = { ...state.entry(producerId(2))!, currentTxnFirstOffset: offset(0) };
    state.restore([state.entry(producerId(1))!, open]);
    expect(state.expire(timestampMs(TS + 999), 1000)).toBe(0);
    expect(state.expire(timestampMs(TS + 1000), 1000)).toBe(1);
    expect([...state.entries()].map((entry) => entry.producerId)).toEqual([2]);
  });

  it('restores producers from a snapshot', () => {
    const state = new ProducerState();
    const batch = { lastSequence: 9, lastOffset: offset(50), offsetDelta: 4, timestamp: TS };
    const common = { epoch: 1, lastTimestamp: TS, coordinatorEpoch: -1, currentTxnFirstOffset: NO_OFFSET };
    state.restore([{ producerId: producerId(1), batches: [batch], ...common }]);
    expect(produce(state, { sequence: 5, records: 5, epoch: 1 }, { sequence: 10, epoch: 1 })).toEqual([
      'duplicate',
      'append',
    ]);
    state.restore([{ producerId: producerId(1), batches: [], ...common }]);
    expect(produce(state, { sequence: 1, epoch: 1 }, { sequence: 0, epoch: 1 })).toEqual([
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
      'append',
    ]);
  });
});

describe('producer state with transactions', () => {
  it('does not validate transaction markers', () => {
    const state = new ProducerState();
    produce(state, { sequence: 0, epoch: 3 });
    expect(state.check({ ...header({ sequence: -1 }), isControl: true })).toMatchObject({ value: { kind: 'append' } });
  });

  it('accepts batches without a sequence, as coordinators write them, and keeps the sequence across them', () => {
    const sent = [{ sequence: 0 }, { sequence: -1 }, { sequence: -1 }, { sequence: 1 }];
    expect(produce(new ProducerState(), ...sent)).toEqual(['append', 'append', 'append', 'append']);
  });

  it('finds the oldest open transaction in a snapshot, regardless of which producer wrote last', () => {
    const state = new ProducerState();
    const restored = new ProducerState();
    for (const [base, id] of [1, 2, 1].entries()) state.update(transactional({ sequence: base, id, base: 10 + base }));
    restored.restore(state.entries());
    expect(restored.transactions.firstUndecided).toBe(10);
  });
});

describe('producer state of a former mirror', () => {
  const MIRRORED = 4;
  const LOCAL = 5;

  /** Returns a state in which producer 1 has an open transaction with epoch 3, at offsets 10 and 11. */
  function withTransaction(leaderEpoch: number): ProducerState {
    const state = new ProducerState({ firstLocalEpoch: LOCAL });
    state.update(transactional({ sequence: 0, records: 2, epoch: 3, base: 10, leaderEpoch }));
    return state;
  }

  function abort(state: ProducerState, leaderEpoch: number, coordinatorEpoch: number): void {
    const marker = { ...transactional({ sequence: -1, epoch: 3, base: 12, leaderEpoch }), isControl: true };
    state.endTransaction(marker, { outcome: 'abort', coordinatorEpoch });
  }

  it.each([
    ['the source', MIRRORED, 7],
    ['the leader after the promotion', LOCAL, MIRROR_COORDINATOR_EPOCH],
  ])(
    'lets a local producer use the id of a mirrored transaction once %s has ended it',
    (_name, leaderEpoch, coordinatorEpoch) => {
      const state = withTransaction(MIRRORED);
      const local = { sequence: 0, epoch: 0, leaderEpoch: LOCAL };
      expect(produce(state, local)).toEqual(['KAFKA_STORAGE_ERROR']);
      abort(state, leaderEpoch, coordinatorEpoch);
      expect(produce(state, local)).toEqual(['append']);
    },
  );

  it('advances the last stable offset past a mirrored transaction only when all its records are deleted', () => {
    const state = withTransaction(MIRRORED);
    const stable = [0, 10, 11, 12].map((start) => state.lastStableOffset(offset(20), offset(start)));
    expect(stable).toEqual([10, 10, 11, 20]);
  });

  it('holds back the last stable offset for a local transaction whose records are deleted, as Kafka does', () => {
    expect(withTransaction(LOCAL).lastStableOffset(offset(20), offset(12))).toBe(12);
  });

  it('describes a mirrored transaction without a coordinator epoch, and a local producer with that of its marker', () => {
    const local = withTransaction(LOCAL);
    abort(local, LOCAL, 7);
    expect([...withTransaction(MIRRORED).entries(), ...local.entries()].map(describeProducer)).toMatchObject([
      { coordinatorEpoch: -1, currentTxnStartOffset: 10 },
      { coordinatorEpoch: 7, currentTxnStartOffset: -1 },
    ]);
  });
});

it('uses the largest sequence before wrapping', () => {
  expect(addSequence(MAX - 1, 1)).toBe(MAX);
});
