import { checkPointContents, type RestoredRecord } from './check-point-contents';
import { WriteHistory, type Write } from './write-history';

const INPUT = { topic: 'input', partition: 0 };

/** A history in which every step takes a millisecond. */
function createHistory() {
  let nowMs = 0;
  const history = new WriteHistory(() => (nowMs += 1));
  const write = (topic: string, value: string | null, more: Partial<Pick<Write, 'state' | 'job'>> = {}) => {
    const offset = history.writesTo({ topic, partition: 0 }).length;
    const sent = history.sends({ topic, partition: 0, key: 'k', value, state: 'in doubt', ...more });
    sent.offset = offset;
    if (more.state === undefined) history.committed(sent);
    return { offset, key: 'k', value };
  };
  const commit = (offset: number): void => {
    history.sendsOffset('job', offset);
    history.offsetCommitted('job', offset);
  };
  /** Returns the ids of the invariants that a point violates. The topic `state` is compacted. */
  const check = (
    topics: Readonly<Record<string, readonly RestoredRecord[]>>,
    { atMs = Infinity, offset = undefined as number | undefined, inputStart = 0 } = {},
  ): string[] => {
    const violated: string[] = [];
    const offsets = new Map(offset === undefined ? [] : [['job', offset]]);
    const restore = ({ topic }: { readonly topic: string }) => {
      const startOffset = topic === INPUT.topic ? inputStart : 0;
      return { isCompacted: topic === 'state', startOffset, records: topics[topic] ?? [] };
    };
    const point = { takenMs: atMs, begunMs: atMs, input: INPUT, offsets, restore };
    checkPointContents(history, point, (invariant) => violated.push(invariant.slice(0, 3)));
    return violated;
  };
  return { history, write, commit, check };
}

describe('checkPointContents', () => {
  it('requires the records that were acknowledged before the point began, and no later ones', () => {
    const { write, check } = createHistory();
    const first = write('output', 'a');
    write('output', 'b');
    expect(check({ output: [first] }, { atMs: 3 })).toEqual([]);
    expect(check({ output: [first] })).toEqual(['RP1']);
  });

  it('requires the records from before an offset that was committed after the point began', () => {
    const { write, commit, check } = createHistory();
    const output = write('output', 'a');
    commit(1);
    expect(check({ output: [output] }, { atMs: 0, offset: 1 })).toEqual([]);
    expect(check({}, { atMs: 0, offset: 1 })).toEqual(['RP1']);
  });

  it('rejects an offset that is outdated, or was never committed', () => {
    const { commit, check } = createHistory();
    commit(1);
    commit(2);
    expect([1, 2, 3].map((offset) => check({}, { offset }))).toEqual([['RP3'], [], ['RP3']]);
  });

  it('requires the outputs of inputs that were deleted after the offsets were taken', () => {
    const { history, write, commit, check } = createHistory();
    write('input', 'in');
    const output = write('output', 'out', { job: { group: 'job', position: 1 } });
    commit(1);
    history.deletes(INPUT, 1);
    expect(check({ output: [output] }, { atMs: 3, inputStart: 1 })).toEqual([]);
    expect(check({}, { atMs: 3, inputStart: 1 })).toEqual(['RP4']);
  });

  it('accepts the required value of a key or a later one, but not its absence', () => {
    const { write, check } = createHistory();
    const records = ['old', 'required', 'later'].map((value) => write('state', value));
    expect(records.map((record) => check({ state: [record] }, { atMs: 5 }))).toEqual([['RP2'], [], []]);
    expect(check({}, { atMs: 5 })).toEqual(['RP2']);
  });

  it('rejects a deleted value, whether or not its tombstone is still there', () => {
    const { write, check } = createHistory();
    const value = write('state', 'a');
    const tombstone = write('state', null);
    expect([[value, tombstone], [], [value]].map((state) => check({ state }))).toEqual([[], [], ['RP2']]);
  });

  it.each(['open', 'aborted'] as const)('rejects the value of an %s transaction', (state) => {
    const { write, check } = createHistory();
    expect(check({ state: [write('state', 'a', { state })] })).toEqual(['RP2']);
  });
});
