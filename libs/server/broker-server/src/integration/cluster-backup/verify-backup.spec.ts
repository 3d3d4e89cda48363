import { BackupFixture, WITH_KEY } from '../../testing/backup-fixture';
import { STORE_URL } from '../../testing/tiered-fixture';

const VERIFY = { verify: true, checksums: true };

/** A cluster whose newest point has every kind of object. */
async function backedUpCluster(): Promise<BackupFixture> {
  const config = { ...WITH_KEY, 'remote.log.backup.interval.ms': '3600000' };
  const cluster = await new BackupFixture(config, { remoteSegmentsPerPage: 2 }).startWithTopic([1]);
  await cluster.time.advance(6_000);
  await cluster.createPlainTopic('table', 70, { 'cleanup.policy': 'compact' });
  await cluster.append('table', [['k', 'a']]);
  await cluster.appendSchemas(['a', '1']);
  await cluster.writeSegments('a', 'b', 'c');
  await cluster.makePoint();
  return cluster;
}

describe('the verification of a backup', () => {
  let cluster: BackupFixture;
  beforeAll(async () => void (cluster = await backedUpCluster()));

  it('passes for an intact backup', async () => {
    expect(await cluster.restore(VERIFY)).toMatchObject({ error: undefined, losses: [], summary: { topicCount: 2 } });
  });

  const kinds = ['backup/points/', 'backup/schemas/', 'compacted/', '.manifest', '.page', '.index', '.log'];
  const cases = kinds.flatMap((kind) => (['lost', 'corrupt'] as const).map((damage) => [kind, damage] as const));
  it.each(cases)('fails if the newest object with %s is %s', async (kind, damage) => {
    const { objectService } = cluster;
    const url = `${STORE_URL}/${objectService.keys(STORE_URL).findLast((key) => key.includes(kind))}`;
    const intact = Buffer.from(objectService.objects.get(url)!);
    if (damage === 'lost') objectService.objects.delete(url);
    else objectService.corrupt(url);
    const { error, losses } = await cluster.restore(VERIFY);
    const withoutChecksums = await cluster.restore({ verify: true });
    objectService.objects.set(url, intact);
    expect({ code: error?.code, hasLoss: losses.length > 0 }).toEqual({ code: 'CORRUPT_MESSAGE', hasLoss: true });
    expect(withoutChecksums.error === undefined).toBe(kind === '.log' && damage === 'corrupt');
  });

  it.each(['lost', 'corrupt'])('fails if the metadata after the point is %s', async (damage) => {
    const own = await backedUpCluster();
    await own.createPlainTopic('later', 71);
    await own.backUp(1);
    for (const key of own.uploads('metadata')) {
      if (damage === 'lost') own.objectService.objects.delete(`${STORE_URL}/${key}`);
      else own.objectService.corrupt(`${STORE_URL}/${key}`);
    }
    expect((await own.restore(VERIFY)).error?.code).toBe('CORRUPT_MESSAGE');
  });

  it('makes the next point upload a compacted partition again whose backup is corrupt', async () => {
    const own = await backedUpCluster();
    own.objectService.corrupt(
      `${STORE_URL}/${own.objectService.keys(STORE_URL).find((key) => key.startsWith('compacted/'))}`,
    );
    expect((await own.restore(VERIFY)).losses).toEqual([expect.stringContaining('table-0')]);
    await own.makePoint();
    expect((await own.restore(VERIFY)).error).toBeUndefined();
  });
});
