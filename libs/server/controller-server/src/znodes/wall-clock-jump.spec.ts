import {
  clientPaths,
  create,
  createContainer,
  createTtl,
  FLAGS,
  ledBy101,
  remove,
  setData,
  TestClient,
} from '../testing/test-client';

const YEAR_MS = 365 * 24 * 3_600_000;
const CHECK_EVERY_SECOND = { 'zookeeper.znode.container.check.interval.ms': '1000' };

/** A cluster whose wall clock was a year ahead while a client created /early, and is correct again. */
async function afterJumpForwardAndBack() {
  const cluster = await ledBy101(CHECK_EVERY_SECOND);
  const client = await TestClient.of(cluster, 600_000);
  cluster.controllerTime.jump(YEAR_MS);
  await client.write(101, create('/early'));
  cluster.controllerTime.jump(-YEAR_MS);
  return { cluster, client };
}

describe('after the wall clock jumped forward and back', () => {
  it('ctime and mtime follow the corrected clock on every controller', async () => {
    const { cluster, client } = await afterJumpForwardAndBack();
    const beforeMs = cluster.time.clock.wallMs();
    expect(await client.write(101, create('/late'), setData('/early'))).toEqual([0, 0]);
    const { znodes } = cluster.controller(102).committedImage();
    for (const timeMs of [znodes.existing('/late').ctimeMs, znodes.existing('/early').mtimeMs]) {
      expect(timeMs).toBeGreaterThanOrEqual(beforeMs);
      expect(timeMs).toBeLessThanOrEqual(cluster.time.clock.wallMs());
    }
    expect(cluster.fatal).toEqual([]);
  });

  it('a new TTL znode expires on time', async () => {
    const { cluster, client } = await afterJumpForwardAndBack();
    await client.write(101, createTtl('/ttl', 5_000));
    await cluster.time.advance(4_500);
    expect(clientPaths(cluster)).toEqual(['/early', '/ttl']);
    await cluster.time.advance(2_000);
    expect(clientPaths(cluster)).toEqual(['/early']);
  });

  it('an empty container is deleted at the next check', async () => {
    const { cluster, client } = await afterJumpForwardAndBack();
    await client.write(101, createContainer('/locks'), create('/locks/x'), remove('/locks/x'));
    await cluster.time.advance(1_100);
    expect(clientPaths(cluster)).toEqual(['/early']);
  });
});

it.each([YEAR_MS, -YEAR_MS])('a wall clock jump of %d ms does not move the expiry of a session', async (byMs) => {
  const cluster = await ledBy101();
  const client = await TestClient.of(cluster, 4_000);
  await client.write(101, create('/lock', FLAGS.ephemeral));
  cluster.controllerTime.jump(byMs);
  await cluster.time.advance(3_900);
  expect(clientPaths(cluster)).toEqual(['/lock']);
  await cluster.time.advance(300);
  expect(clientPaths(cluster)).toEqual([]);
});
