import { producerId, timestampMs } from '@milena/model';
import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import { encodeTransactionMarker } from '@milena/record-batch';
import { DEFAULT_LOG_CONFIG } from './log-config';
import { batch, DIR, idempotent, NOW, open, valueOf } from './testing/log-fixture';

const ID = producerId(1);
const filler = (bytes: number) => batch(1, { records: [{ value: Buffer.alloc(bytes) }] });

/** Returns the producer's state after a clean shutdown: its epoch and the sequences that it may retry. */
async function afterStop(segments: readonly (readonly Buffer[])[], meanwhile?: (disk: MemoryDisk) => void) {
  const disk = createMemoryDisk();
  const log = open(disk, { config: DEFAULT_LOG_CONFIG });
  for (const batches of segments) {
    for (const each of batches) valueOf(log.appendAsLeader(each, 0));
    log.roll();
  }
  await log.close();
  meanwhile?.(disk);
  const entry = open(disk, { config: DEFAULT_LOG_CONFIG, cleanShutdown: true }).producer(ID);
  return { epoch: entry?.epoch, sequences: entry?.batches.map(({ lastSequence }) => lastSequence) };
}

describe("a producer's batches before the snapshot", () => {
  const first = () => [idempotent(1, 0), idempotent(1, 1)];

  it('are restored from the last MiB only', async () => {
    const half = () => filler(600_000);
    expect((await afterStop([first(), [half()]])).sequences).toEqual([0, 1]);
    expect((await afterStop([first(), [half()], [half()]])).sequences).toEqual([1]);
    expect((await afterStop([[...first(), half(), half(), half()]])).sequences).toEqual([1]);
  });

  it('are not restored from an epoch that a marker has ended', async () => {
    const marker = encodeTransactionMarker({
      producerId: ID,
      producerEpoch: 1,
      coordinatorEpoch: 0,
      outcome: 'abort',
      timestamp: NOW,
    });
    expect(await afterStop([[...first(), marker]])).toEqual({ epoch: 1, sequences: [] });
  });

  it('do not replace its last batch when corruption hides that batch', async () => {
    const before = [...first(), filler(150_000), filler(150_000)];
    const rot = (disk: MemoryDisk) =>
      disk.flipBits(`${DIR}/00000000000000000000.log`, Buffer.concat(before).length + 16, 0x40);
    const behind = [idempotent(1, 2), filler(150_000), filler(150_000), batch(1, { timestamp: timestampMs(NOW + 1) })];
    expect((await afterStop([[...before, ...behind]], rot)).sequences).toEqual([2]);
  });
});
