import { replicaOn } from '@milena/replica-manager/testing';
import { STORE_URL, TieredFixture } from '../../testing/tiered-fixture';

const SETTLE_MS = 15_000;
/** After this time, the next sweep of a quiet partition is minutes away. */
const QUIET_MS = 200_000;

/** The offsets 0 and 1 are only in the object store, and 2 is on disk. */
async function withRemoteRecords(brokers: readonly number[]): Promise<TieredFixture> {
  const tiered = await new TieredFixture().startWithTopic(brokers, { 'local.retention.bytes': '1' });
  await tiered.writeSegments('a', 'b');
  await tiered.produced(1, ['c']);
  await tiered.time.advance(SETTLE_MS);
  expect(replicaOn(tiered, 1).log.localLogStartOffset).toBe(2);
  return tiered;
}

const lastUrl = (tiered: TieredFixture, kind: string): string => `${STORE_URL}/${tiered.topicKeys(kind).at(-1)}`;

async function readError(tiered: TieredFixture, at: number): Promise<string> {
  const { leader } = tiered.partition;
  await tiered.fetched(leader, at);
  await tiered.time.advance(100);
  return (await tiered.fetched(leader, at)).error;
}

describe('a lost manifest', () => {
  it.each(['missing', 'corrupt'])('is written again by its leader when a read finds it %s', async (loss) => {
    const tiered = await withRemoteRecords([1]);
    await tiered.time.advance(QUIET_MS);
    const { objects } = tiered.objectService;
    const url = lastUrl(tiered, 'manifest');
    const intact = objects.get(url);
    if (loss === 'missing') objects.delete(url);
    else objects.set(url, Buffer.from('noise'));
    await tiered.fetched(1, 0);
    await tiered.time.advance(2_000);
    expect([objects.get(url), await readError(tiered, 0)]).toEqual([intact, 'NONE']);
  });

  it('is written again by the next sweep if nothing reads the partition', async () => {
    const tiered = await withRemoteRecords([1]);
    const keys = tiered.topicKeys();
    tiered.objectService.objects.delete(lastUrl(tiered, 'manifest'));
    await tiered.time.advance(QUIET_MS);
    expect(tiered.topicKeys()).toEqual(keys);
  });

  it('stops a later leader, which deletes no object, and uploads again once the remote records are given up', async () => {
    const tiered = await withRemoteRecords([1, 2]);
    tiered.objectService.objects.delete(lastUrl(tiered, 'manifest'));
    const keys = tiered.topicKeys();
    tiered.changePartition({ leader: 2 });
    await tiered.time.advance(1_000);
    await tiered.writeSegments('d');
    await tiered.time.advance(SETTLE_MS);
    expect([tiered.status?.reason, tiered.topicKeys()]).toEqual(['remote-corruption', keys]);
    tiered.deleteRecords(2, 2);
    await tiered.time.advance(SETTLE_MS);
    expect(tiered.remoteLog).toMatchObject({ startOffset: 2, endOffset: 4 });
  });
});

describe('a lost last index', () => {
  it('keeps an empty follower waiting until the next upload, as its error says', async () => {
    const tiered = await withRemoteRecords([1, 2]);
    tiered.objectService.objects.delete(lastUrl(tiered, 'index'));
    tiered.kill(2);
    tiered.changePartition({ isr: [1] });
    tiered.replaceDisk(2);
    await tiered.start(2);
    await tiered.time.advance(SETTLE_MS);
    expect(replicaOn(tiered, 2).tiering.recoveryStatus?.lastError).toMatch(/\.index.*next upload/);
    await tiered.writeSegments('d');
    await tiered.time.advance(SETTLE_MS);
    expect(replicaOn(tiered, 2).log.logEndOffset).toBe(4);
  });
});

it('an uploaded segment that is deleted from the only replica is read from the store', async () => {
  const tiered = await new TieredFixture().startWithTopic([1], {});
  await tiered.writeSegments('a', 'b');
  await tiered.time.advance(QUIET_MS);
  const { dir, localLogStartOffset } = replicaOn(tiered, 1).log;
  tiered.kill(1);
  tiered.disk(1).removeFile(`${dir}/${'0'.repeat(20)}.log`);
  await tiered.start(1);
  await tiered.time.advance(SETTLE_MS);
  const { log } = replicaOn(tiered, 1);
  expect([localLogStartOffset, log.localLogStartOffset, log.integrity.corruptRanges()]).toEqual([0, 1, []]);
  expect(await readError(tiered, 0)).toBe('NONE');
});

describe('a leader without the records that follow the remote log', () => {
  /** Broker 1 leads without offset 2. An object has that offset, as after the loss of exactly one commit. */
  async function withGap(isr = [1]): Promise<{ tiered: TieredFixture; uncommittedKey: string }> {
    const tiered = await withRemoteRecords([1, 2]);
    tiered.objectService.inject({ operation: 'put', fault: 'unavailable' });
    replicaOn(tiered, 1).log.roll();
    await tiered.writeSegments('d');
    await tiered.time.resolve(replicaOn(tiered, 1).log.flush());
    const { dir } = replicaOn(tiered, 1).log;
    tiered.kill(1);
    // With its marker, the segment would be repaired.
    for (const name of tiered.disk(1).list(dir))
      if (/^(0+|segment-)2\./.test(name)) tiered.disk(1).removeFile(`${dir}/${name}`);
    tiered.objectService.clearFaults();
    const uncommittedKey = tiered.plant({ version: (tiered.remoteLog?.version ?? 0) + 1, leaderEpoch: 0 });
    await tiered.start(1);
    if (isr.length === 1) tiered.kill(2);
    tiered.changePartition({ leader: 1, isr });
    await tiered.time.advance(SETTLE_MS);
    return { tiered, uncommittedKey };
  }

  it('neither skips the gap nor deletes an object that may hold its records', async () => {
    const { tiered, uncommittedKey } = await withGap();
    expect(tiered.status).toMatchObject({ reason: 'local-corruption', state: { endOffset: 2 }, localStartOffset: 3 });
    expect([await readError(tiered, 0), await readError(tiered, 2)]).toEqual(['NONE', 'KAFKA_STORAGE_ERROR']);
    expect(tiered.topicKeys()).toContain(uncommittedKey);
  });

  it('hands the leadership to a replica that has the records', async () => {
    const { tiered } = await withGap([1, 2]);
    expect(tiered.partition.leader).toBe(2);
    await tiered.writeSegments('e');
    await tiered.time.advance(SETTLE_MS);
    expect(tiered.remoteLog).toMatchObject({ startOffset: 0, endOffset: 5 });
    expect(tiered.topicKeys()).toEqual(await tiered.committedKeys());
  });

  it('uploads again after the records before its first local one are deleted', async () => {
    const { tiered } = await withGap();
    tiered.deleteRecords(1, 3);
    await tiered.time.advance(SETTLE_MS);
    expect(tiered.remoteLog).toMatchObject({ startOffset: 3, endOffset: 4 });
    expect(tiered.topicKeys()).toEqual(await tiered.committedKeys());
  });
});
