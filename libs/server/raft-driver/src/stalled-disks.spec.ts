import { createRecordingLogger } from '@milena/platform/testing';
import { DriverCluster } from './testing/driver-cluster';

const VOTERS = [1, 2, 3];

async function startQuorum() {
  const logger = createRecordingLogger();
  const cluster = await DriverCluster.start({ voters: VOTERS, logger });
  await cluster.commit('before');
  await cluster.time.advance(3_000);
  const leader = await cluster.activeWithin(1);
  const { driver } = cluster.node(leader.nodeId);
  return {
    cluster,
    logger,
    leader,
    followers: VOTERS.filter((id) => id !== leader.nodeId),
    confirm: () => cluster.time.resolve(driver.confirmLeadership(leader.epoch)),
    /** Appends a record twice a second, as an idle controller does. */
    async appendFor(durationMs: number) {
      for (let passedMs = 0; passedMs < durationMs; passedMs += 500) {
        driver.append(leader.epoch, [Buffer.from('during')]);
        await cluster.time.advance(500);
      }
    },
  };
}

describe('while the disks of all voters are stalled', () => {
  it('the leader stays, confirms its leadership and commits nothing, and the voters are healthy', async () => {
    const { cluster, leader, confirm, appendFor } = await startQuorum();
    for (const id of VOTERS) cluster.disk(id).stall();
    await appendFor(10_000);
    const beganMs = cluster.time.nowMs();
    expect(await confirm()).toMatchObject({ ok: true });
    expect(cluster.time.nowMs() - beganMs).toBeLessThan(250);
    for (const id of VOTERS) {
      const { driver, listener } = cluster.node(id);
      expect({ isHealthy: driver.health(), values: listener.values }).toEqual({ isHealthy: true, values: ['before'] });
    }
    for (const id of VOTERS) cluster.disk(id).unstall();
    await cluster.commit('after');
    expect(cluster.active()).toEqual(leader);
  });

  it('the leader stays even if its disk is the first to stall and the last to recover', async () => {
    const { cluster, leader, followers, appendFor } = await startQuorum();
    cluster.disk(leader.nodeId).stall();
    await appendFor(1_000);
    for (const id of followers) cluster.disk(id).stall();
    await appendFor(10_000);
    for (const id of followers) cluster.disk(id).unstall();
    await appendFor(1_000);
    cluster.disk(leader.nodeId).unstall();
    await cluster.commit('after');
    expect(cluster.active()).toEqual(leader);
  });

  it('a leader that is cut off does not confirm its leadership', async () => {
    const { cluster, followers, confirm, appendFor } = await startQuorum();
    for (const id of VOTERS) cluster.disk(id).stall();
    await appendFor(1_000);
    for (const id of followers) cluster.kill(id);
    expect(await confirm()).toMatchObject({ error: { code: 'REQUEST_TIMED_OUT' } });
    expect(await confirm()).toMatchObject({ error: { code: 'NOT_CONTROLLER' } });
  });
});

describe('a leader whose disk is stalled', () => {
  it('resigns after the fetch timeout, and another voter takes over', async () => {
    const { cluster, logger, leader, confirm, appendFor } = await startQuorum();
    cluster.disk(leader.nodeId).stall();
    await appendFor(1_500);
    expect(cluster.active()).toEqual(leader);
    await appendFor(1_500);
    expect(cluster.active()?.epoch).toBe(leader.epoch + 1);
    expect(cluster.node(leader.nodeId).listener.events).toContain(`resigned ${leader.epoch}`);
    expect(await confirm()).toMatchObject({ error: { code: 'NOT_CONTROLLER' } });
    expect(JSON.stringify(logger.lines)).toContain('resigning because the disk of the metadata log has stalled');
  });

  it('stays if the working voters are no majority', async () => {
    const { cluster, leader, followers, confirm, appendFor } = await startQuorum();
    for (const id of [leader.nodeId, followers[0]!]) cluster.disk(id).stall();
    await appendFor(10_000);
    expect(await confirm()).toMatchObject({ ok: true });
  });
});

it('a follower whose disk is stalled is unhealthy while the others commit without it', async () => {
  const { cluster, leader, followers, appendFor } = await startQuorum();
  cluster.disk(followers[0]!).stall();
  await appendFor(4_000);
  expect(followers.map((id) => cluster.node(id).driver.health())).toEqual([false, true]);
  expect(cluster.active()).toEqual(leader);
});
