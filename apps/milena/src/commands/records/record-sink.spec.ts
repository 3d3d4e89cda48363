import { Writable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ConsumedRecord } from './record-format';
import { RecordSink } from './record-sink';

/** Writes two records of `bytes` bytes to an output whose reader is blocked, and then stops. */
async function stopWhileBlocked(bytes: number, finishTimeoutMs: number) {
  const writes: (() => void)[] = [];
  const output = new Writable({ write: (_chunk, _encoding, done) => void writes.push(done) });
  const print = () => Buffer.alloc(bytes);
  const sink = new RecordSink({
    output,
    pipe: undefined,
    print,
    countMax: Infinity,
    finishTimeoutMs,
    onFull: () => undefined,
  });
  const stopped = new AbortController();
  const committed: (number | undefined)[] = [];
  const records = [{ offset: 7 }, { offset: 8 }] as unknown as ConsumedRecord[];
  void sink.write(records, stopped.signal, (next) => void committed.push(next?.offset));
  await nextTurn();
  stopped.abort();
  return { sink, writes, committed };
}

it('finishes a large record if the reader resumes, and begins no other', async () => {
  const { sink, writes, committed } = await stopWhileBlocked(5_000, 60_000);
  const finishing = sink.finish().then((cut) => ({ cut, committed: [...committed] }));
  await nextTurn();
  writes[0]?.();
  expect(await finishing).toEqual({ cut: undefined, committed: [8] });
  expect(writes).toHaveLength(1);
});

it('reports a large record that the reader does not take, and does not commit it', async () => {
  const { sink, committed } = await stopWhileBlocked(5_000, 10);
  expect(await sink.finish()).toMatchObject({ offset: 7 });
  expect(committed).toEqual([]);
});

it('does not wait for small records, which a pipe takes entirely or not at all', async () => {
  const { sink, committed } = await stopWhileBlocked(100, 600_000);
  expect(await sink.finish()).toBeUndefined();
  expect(committed).toEqual([]);
});
