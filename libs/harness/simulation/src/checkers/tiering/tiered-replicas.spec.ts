import { offset, timestampMs, uuidFromBytes } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import { createWorld } from '../../world';
import { PartitionHistory, TIERING } from './partition-history';
import { RetentionRules } from './retention-rules';
import { TieredReplicas } from './tiered-replicas';

const DIR = '/topic-0';
const SEGMENT = `${DIR}/00000000000000000000.log`;

/** An empty replica on a broker that never sends a message. Records with a timestamp below 900 have expired. */
function setUp() {
  const world = createWorld(1);
  const disk = createMemoryDisk({ clock: world.time.clock });
  const limits = { retentionMs: 100, retentionBytes: Infinity };
  const retention = new RetentionRules({ ...limits, latestWallMs: () => 1_000, nowMs: () => 0 });
  const history = new PartitionHistory(world, 'topic-0', retention);
  const log = {
    topicId: uuidFromBytes(Buffer.alloc(16, 1)),
    topicPartition: { topic: 'topic', partition: 0 },
    dir: DIR,
    failure: undefined,
    logStartOffset: offset(0),
    localLogStartOffset: offset(0),
    logEndOffset: offset(0),
    truncations: 0,
    epochAt: () => 0,
  };
  const broker = {
    nodeId: 1,
    host: 'broker-1',
    machine: { filesAt: () => disk },
    image: () => undefined,
    highWatermark: () => undefined,
    replicas: () => [log],
  };
  return { world, disk, log, replicas: new TieredReplicas({ world, brokers: [broker], historyOf: () => history }) };
}

describe('TieredReplicas', () => {
  it.each([
    ['accepts the deletion of an expired batch', 899, undefined],
    ['reports the deletion of a batch that has not expired', 900, TIERING.retention],
  ])('%s, on a broker that has sent no message since the append', (_name, timestamp, invariant) => {
    const { world, disk, log, replicas } = setUp();
    const records = [{ value: Buffer.from('value') }];
    const batch = encodeBatch({
      baseOffset: offset(0),
      partitionLeaderEpoch: 0,
      records,
      timestamp: timestampMs(timestamp),
    });
    disk.makeDirectory(DIR);
    const file = disk.open(SEGMENT, { create: true });
    file.pwrite(batch, 0);
    file.close();
    log.logEndOffset = offset(1);
    replicas.check();

    disk.rename(SEGMENT, `${SEGMENT}.deleted`);
    log.logStartOffset = offset(1);
    log.localLogStartOffset = offset(1);
    replicas.check();

    expect(world.violation?.invariant).toBe(invariant);
  });
});
