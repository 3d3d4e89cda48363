import { DEFAULT_LOG_CONFIG } from '@milena/log-store';
import { openQueuedLog } from '@milena/log-store/testing';
import { METADATA_PARTITION, offset, timestampMs, ZERO_OFFSET } from '@milena/model';
import { silentLogger } from '@milena/platform';
import { createMemoryDisk, createVirtualTime, type MemoryDisk } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import { metadataRecoveryRules } from './metadata-recovery-rules';

const DIR = '/data/__cluster_metadata-0';
/** The epoch of each batch. The first batch of an epoch is a control batch. */
const EPOCHS = [1, 1, 2, 2, 4, 9];

function open(disk: MemoryDisk) {
  return openQueuedLog({
    disk,
    clock: createVirtualTime().clock,
    timers: undefined,
    logger: silentLogger,
    dir: DIR,
    topicPartition: METADATA_PARTITION,
    config: DEFAULT_LOG_CONFIG,
    recoveryPoint: ZERO_OFFSET,
    cleanShutdown: false,
    recoveryRules: metadataRecoveryRules({ snapshots: [], mustKeep: ZERO_OFFSET }),
    onRecoveryPointLowered() {},
  });
}

it.each([
  ['base offset', 0, 64],
  ['leader epoch', 12, 32],
])('the metadata log ends before a batch with any flipped bit in its %s', async (_field, start, bits) => {
  for (const index of EPOCHS.keys()) {
    for (let bit = 0; bit < bits; bit += 1) {
      const disk = createMemoryDisk();
      const written = open(disk);
      const positions = EPOCHS.map((epoch, at) => {
        const position = written.sizeInBytes;
        const fields = { baseOffset: offset(at), partitionLeaderEpoch: epoch, timestamp: timestampMs(0) };
        const records = [{ key: Buffer.from([0, 0, 0, 2]), value: Buffer.alloc(1) }];
        written.appendAsFollower(encodeBatch({ ...fields, records, isControl: epoch !== EPOCHS[at - 1] }));
        return position;
      });
      expect(await written.flush()).toBe(EPOCHS.length);
      disk.crash('lose-unsynced');
      disk.flipBits(`${DIR}/${'0'.repeat(20)}.log`, positions[index]! + start + (bit >> 3), 1 << (bit % 8));
      const { logEndOffset, latestEpoch } = open(disk);
      expect([index, bit, logEndOffset, latestEpoch]).toEqual([index, bit, index, EPOCHS[index - 1] ?? -1]);
    }
  }
});
