import {
  alterClientQuotasRpc,
  announceZkBrokerRpc,
  checkMigrationRpc,
  createTopicsRpc,
  describeMigrationRpc,
  finalizeMigrationRpc,
} from '@milena/cluster-protocol';
import { decide } from '@milena/controller';
import { topicRequest } from '@milena/controller-server/testing';
import { offset } from '@milena/model';
import { callTo } from '@milena/zookeeper';
import { CONTROLLER_EPOCH_PATH, CONTROLLER_PATH, forcedRelease, MIGRATION_PATH } from '@milena/zookeeper-controller';
import { readMigrationZnodes } from '@milena/zookeeper-controller-server';
import { MigrationFixture } from './testing/migration-fixture';

const END = { principal: 'User:operator', validateOnly: false, timeoutMs: 5_000 };

let fixture: MigrationFixture;

afterEach(() => expect(fixture.brokers.fatal).toEqual([]));

const loadedTopics = () => [...fixture.controller().server.committedImage().topics()].map(({ name }) => name).sort();
const claims = async () => (await fixture.zookeeper(callTo.getData(CONTROLLER_EPOCH_PATH))).stat.version;
const untilElected = () =>
  fixture.brokers.until('a broker is elected', () => fixture.brokers.controller() !== undefined);

/** Commits batch by batch until the first batch of the load has been appended. It stays uncommitted. */
async function untilLoadAppended(): Promise<void> {
  const { quorum, brokers } = fixture;
  quorum.autoCommit = false;
  await brokers.until('the load is appended', () => {
    if (fixture.controller().server.latestImage().topicCount > 0) return true;
    quorum.commitAll();
    return false;
  });
}

describe('before the load', () => {
  beforeEach(async () => {
    fixture = await MigrationFixture.started();
  });

  it('names a broker that has not announced itself, and leaves ZooKeeper alone until it has', async () => {
    const { brokers } = fixture;
    const { quorum } = brokers;
    brokers.quorum = undefined;
    await brokers.start(3);
    fixture.quorum.elect(101);
    await fixture.pass(5_000);
    expect(await fixture.status()).toMatchObject({ phase: 'WAITING_FOR_BROKERS', waitingFor: [{ nodeId: 3 }] });
    expect(await fixture.call(checkMigrationRpc, {})).toEqual({ ok: true, value: [] });
    expect(await fixture.migrationZnode()).toBeUndefined();
    brokers.kill(3);
    brokers.quorum = quorum;
    await brokers.start(3);
    await fixture.untilHybrid();
    expect(await fixture.status()).toMatchObject({ phase: 'HYBRID', zkBrokers: [1, 2, 3] });
  });

  it('rejects an announcement from another cluster, and every call on a standby', async () => {
    fixture.quorum.elect(101);
    const announcement = { clusterId: 'other', brokerId: 1, brokerEpoch: offset(1) };
    expect(await fixture.call(announceZkBrokerRpc, announcement)).toMatchObject({
      error: { code: 'INCONSISTENT_CLUSTER_ID' },
    });
    expect(await fixture.call(describeMigrationRpc, {}, 102)).toBe('NOT_CONTROLLER');
  });

  it('starts although it became the leader before ZooKeeper was reachable (KAFKA-17506)', async () => {
    const { zookeeper } = fixture.controller(101);
    zookeeper.trouble(0, 'refuses');
    fixture.quorum.elect(101);
    await fixture.pass(60_000);
    expect((await fixture.status()).findings).toMatchObject([{ code: 'ZOOKEEPER_ACCESS' }]);
    zookeeper.trouble(0, 'none');
    await fixture.untilHybrid();
    expect(await fixture.status()).toMatchObject({ phase: 'HYBRID', findings: [] });
  });

  it('reports a blocker if the active controller loses the flag while brokers run in ZooKeeper mode', async () => {
    fixture.quorum.elect(101);
    await fixture.untilHybrid();
    fixture.restartWithoutFlag(102);
    fixture.quorum.elect(102);
    await fixture.pass(100);
    expect(await fixture.status()).toMatchObject({
      phase: 'HYBRID',
      findings: [{ severity: 'BLOCKER', message: expect.stringContaining('rejects all changes') }],
    });
  });

  it('replaces a /migration without data (KAFKA-19480)', async () => {
    await fixture.zookeeper(callTo.create(MIGRATION_PATH, undefined));
    fixture.quorum.elect(101);
    await fixture.untilHybrid();
    expect(await fixture.migrationZnode()).toMatchObject({ controllerId: 101 });
  });

  it('loads despite a /migration whose offset suggests that the copy is done (KAFKA-17146)', async () => {
    const left = { version: 0, kraft_controller_id: 7, kraft_controller_epoch: 9, kraft_metadata_offset: 500 };
    await fixture.zookeeper(callTo.create(MIGRATION_PATH, Buffer.from(JSON.stringify(left))));
    fixture.quorum.elect(101);
    await fixture.untilHybrid();
    expect(loadedTopics()).toEqual(['old']);
  });

  it('loads a topic despite its deletion marker if delete.topic.enable is false', async () => {
    await fixture.zookeeper(callTo.create('/admin/delete_topics/old', undefined));
    fixture.brokers.keys = { 'delete.topic.enable': 'false' };
    fixture.provision().elect(101);
    await fixture.untilHybrid();
    expect([loadedTopics(), await fixture.topicZnodes()]).toEqual([['old'], ['old']]);
  });

  it('repeats a load that a failover cut off, without waiting for a broker that has died since', async () => {
    fixture.quorum.elect(101);
    await untilLoadAppended();
    fixture.brokers.kill(2);
    fixture.quorum.autoCommit = true;
    fixture.quorum.elect(102, { keepTail: false });
    await fixture.untilHybrid();
    expect(loadedTopics()).toEqual(['old']);
  });

  it('does not claim while it cannot commit', async () => {
    fixture.quorum.elect(101);
    fixture.quorum.commitAll();
    fixture.quorum.autoCommit = false;
    await fixture.pass(20_000);
    expect(await fixture.migrationZnode()).toBeUndefined();
  });

  it('never writes its empty image when it is rolled back after the claim', async () => {
    fixture.quorum.elect(101);
    await untilLoadAppended();
    fixture.quorum.autoCommit = true;
    fixture.controller(102).zookeeper.trouble(0, 'refuses');
    fixture.quorum.elect(102, { keepTail: false });
    expect(await fixture.rollBack({ timeoutMs: 100 })).toBe('REQUEST_TIMED_OUT');
    fixture.controller(102).zookeeper.trouble(0, 'none');
    expect(await fixture.rollBack()).toMatchObject({ value: { phase: 'ROLLED_BACK', isComplete: true } });
    await untilElected();
    expect(await fixture.topicZnodes()).toEqual(['old']);
  });
});

describe('after the load', () => {
  beforeEach(async () => {
    fixture = await MigrationFixture.hybrid();
  });

  it('traces each phase, and reports the brokers in ZooKeeper mode', () => {
    const names = fixture.brokers.tracer.spans.map(({ name }) => name).filter((name) => name.startsWith('phase '));
    expect(names).toEqual(['WAITING_FOR_BROKERS', 'LOADING', 'HYBRID'].map((phase) => `phase ${phase}`));
    expect(fixture.gauge('migratingzkbrokercount')).toBe(2);
  });

  it('pushes a change only after ZooKeeper has it, and reports the lag meanwhile', async () => {
    fixture.controller().zookeeper.hold();
    await fixture.createTopic('new');
    await fixture.pass(500);
    expect(fixture.brokers.broker(1).server.context.image().topicByName('new')).toBeUndefined();
    expect(fixture.gauge('zkwritebehindlag')).toBeGreaterThanOrEqual(2);
    fixture.controller().zookeeper.release();
    await fixture.untilPushed('new');
    expect(await fixture.topicZnodes()).toEqual(['new', 'old']);
  });

  it('writes nothing while only no-op records are committed', async () => {
    await fixture.pass(5_000);
    const before = await fixture.migrationZnode();
    await fixture.pass(5_000);
    expect(await fixture.migrationZnode()).toEqual(before);
  });

  it('goes on after a write whose response was lost (KAFKA-16563)', async () => {
    const { zookeeper } = fixture.controller();
    zookeeper.trouble(0, 'is silent');
    await fixture.createTopic('first');
    await fixture.pass(30_000);
    await fixture.createTopic('second');
    zookeeper.trouble(0, 'none');
    await fixture.untilPushed('second');
    expect(await fixture.topicZnodes()).toEqual(['first', 'old', 'second']);
  });

  it('claims although its predecessor advanced /migration after it was read (KAFKA-16171)', async () => {
    const { quorum } = fixture;
    const former = fixture.controller().zookeeper;
    former.hold();
    await fixture.createTopic('late');
    quorum.autoCommit = false;
    quorum.elect(102);
    await fixture.pass(200);
    former.release();
    await fixture.pass(200);
    expect(await fixture.topicZnodes()).toEqual(['late', 'old']);
    const before = await claims();
    quorum.autoCommit = true;
    quorum.commitAll();
    await fixture.createTopic('next');
    await fixture.untilPushed('next');
    expect(await claims()).toBe(before + 1);
  });

  it('is not disturbed by a write of its predecessor that arrives after the claim (KAFKA-16667)', async () => {
    const former = fixture.controller().zookeeper;
    former.hold();
    await fixture.createTopic('late');
    fixture.quorum.elect(102);
    await fixture.untilPushed('late');
    const before = await claims();
    former.release();
    await fixture.pass(5_000);
    expect(await fixture.migrationZnode()).toMatchObject({ controllerId: 102 });
    expect(await claims()).toBe(before);
  });

  it('rejects a change that no znode can hold', async () => {
    const { server } = fixture.controller();
    const config = { resourceType: 'TOPIC', resourceName: 'old', name: 'large', value: 'x'.repeat(1 << 20) } as const;
    const submitted = server.submit(() => decide([{ type: 'ConfigRecord', ...config }], null), { operation: 'spec' });
    expect(await fixture.brokers.time.resolve(submitted)).toMatchObject({ error: { code: 'MESSAGE_TOO_LARGE' } });
  });

  it('claims again when /controller is deleted', async () => {
    await fixture.zookeeper(callTo.delete(CONTROLLER_PATH));
    await fixture.pass(3_000);
    expect(await fixture.zookeeper(callTo.exists(CONTROLLER_PATH))).toMatchObject({ ephemeralOwner: 0n });
    expect(fixture.brokers.controller()).toBeUndefined();
  });

  it('stops acting as a controller after a rollback by force, also after a failover', async () => {
    await fixture.zookeeper(callTo.delete(MIGRATION_PATH));
    await fixture.zookeeper(callTo.delete(CONTROLLER_PATH));
    await untilElected();
    for (const id of [101, 102]) {
      if (id === 102) fixture.quorum.elect(id);
      await fixture.pass(3_000);
      expect(await fixture.createTopic('stale')).toBe('NOT_CONTROLLER');
      expect((await fixture.status()).findings[0]?.message).toContain('rolled back by force');
    }
    expect(await fixture.migrationZnode()).toBeUndefined();
  });

  it.each([
    ['the controller that was active', 101],
    ['a controller that becomes active', 102],
  ])('acknowledges no change after a rollback by force on %s, before it has read ZooKeeper', async (_, id) => {
    fixture.controller(id).zookeeper.trouble(0, 'is silent');
    await fixture.zookeeper(callTo.delete(MIGRATION_PATH));
    await fixture.zookeeper(callTo.delete(CONTROLLER_PATH));
    if (id === 102) fixture.quorum.elect(id);
    expect(await fixture.createTopic('stale')).toBe('REQUEST_TIMED_OUT');
    // TOPIC_ALREADY_EXISTS would be an acknowledgement too.
    expect(await fixture.createTopic('stale')).toBe('REQUEST_TIMED_OUT');
  });

  it('acknowledges a change as soon as ZooKeeper has it', async () => {
    const { zookeeper } = fixture.controller();
    const { clock, timers } = fixture.brokers.time;
    const beganMs = clock.monotonicMs();
    zookeeper.hold();
    timers.after(300, () => zookeeper.release());
    expect(await fixture.createTopic('new')).toMatchObject({ topics: [{ result: { ok: true } }] });
    expect(Math.floor((clock.monotonicMs() - beganMs) / 100)).toBe(3);
  });

  it('does not finalize while a broker is in ZooKeeper mode, and changes nothing in a dry run', async () => {
    expect(await fixture.call(finalizeMigrationRpc, END)).toMatchObject({ error: { code: 'INVALID_REQUEST' } });
    expect(await fixture.rollBack({ validateOnly: true })).toMatchObject({ value: { phase: 'HYBRID' } });
  });

  it('writes every committed change before a rollback ends, even across a failover', async () => {
    fixture.controller().zookeeper.trouble(0, 'refuses');
    await fixture.createTopic('unwritten');
    expect(await fixture.rollBack({ timeoutMs: 100 })).toBe('REQUEST_TIMED_OUT');
    fixture.quorum.elect(102);
    expect(await fixture.rollBack()).toMatchObject({ value: { isComplete: true, writeBehindLag: 0 } });
    expect(await fixture.topicZnodes()).toEqual(['old', 'unwritten']);
    await fixture.untilPushed('unwritten');
  });

  it('copies everything again in a second attempt (KAFKA-17146)', async () => {
    const { brokers } = fixture;
    await fixture.rollBack();
    await untilElected();
    await brokers.call(brokers.controller()?.id ?? -1, createTopicsRpc, topicRequest('between', 2));
    fixture.quorum.depose();
    fixture.provision().elect(102);
    await fixture.untilHybrid();
    expect(loadedTopics()).toEqual(['between', 'old']);
  });
});

describe('the finalization', () => {
  beforeEach(async () => {
    fixture = await MigrationFixture.dualWrite();
  });

  const finalize = () => fixture.call(finalizeMigrationRpc, END);
  const state = () => fixture.controller().server.latestImage().zkMigration.state;
  const setQuota = () => {
    const entries = [{ entity: { user: 'alice' }, alterations: [{ key: 'producer_byte_rate', value: 1 }] }];
    return fixture.call(alterClientQuotasRpc, { ...END, entries });
  };

  /** Does what `milena migrate rollback --force` does. Resolves to whether the rollback is allowed. */
  async function rollBackByForce(): Promise<boolean> {
    const znodes = await fixture.brokers.time.resolve(readMigrationZnodes(fixture.brokers.operator()));
    const release = forcedRelease(znodes!);
    if (release.ok) await fixture.zookeeper(callTo.transaction(release.value.multi!));
    return release.ok;
  }

  it('rules out a rollback by force, and ends the need for ZooKeeper', async () => {
    expect(await finalize()).toMatchObject({ value: { phase: 'FINALIZED' } });
    expect(await rollBackByForce()).toBe(false);
    fixture.controller(102).zookeeper.trouble(0, 'refuses');
    fixture.quorum.elect(102);
    expect(await setQuota()).toEqual(expect.any(Object));
    expect(await finalize()).toMatchObject({ value: { phase: 'FINALIZED' } });
  });

  it.each([101, 102])('fails on controller %i, which has not yet seen a rollback by force', async (id) => {
    const { zookeeper } = fixture.controller(id);
    zookeeper.trouble(0, 'is silent');
    expect(await rollBackByForce()).toBe(true);
    if (id === 102) fixture.quorum.elect(id);
    expect([await finalize(), await setQuota()]).toEqual(['REQUEST_TIMED_OUT', 'REQUEST_TIMED_OUT']);
    zookeeper.trouble(0, 'none');
    await fixture.pass(30_000);
    expect([await setQuota(), state()]).toEqual(['NOT_CONTROLLER', 'MIGRATION']);
  });

  it('fails if a rollback by force overtakes it on the way to ZooKeeper', async () => {
    const { zookeeper } = fixture.controller();
    zookeeper.hold();
    await finalize();
    expect(await rollBackByForce()).toBe(true);
    zookeeper.release();
    await fixture.pass(3_000);
    expect([await setQuota(), state()]).toEqual(['NOT_CONTROLLER', 'MIGRATION']);
  });

  it('is not done by a controller that restarts without the flag after a rollback by force', async () => {
    expect(await rollBackByForce()).toBe(true);
    fixture.restartWithoutFlag(102);
    fixture.quorum.elect(102);
    await fixture.pass(3_000);
    expect([await finalize(), await setQuota(), state()]).toEqual(['REQUEST_TIMED_OUT', 'NOT_CONTROLLER', 'MIGRATION']);
  });

  it('is taken back in ZooKeeper if a failover loses its record', async () => {
    const { quorum, brokers } = fixture;
    const { zookeeper } = fixture.controller();
    zookeeper.hold();
    await finalize();
    quorum.autoCommit = false;
    zookeeper.release();
    await brokers.until('the finalization is appended', () => state() === 'POST_MIGRATION');
    expect(await fixture.migrationZnode()).toMatchObject({ isFinalized: true });
    quorum.autoCommit = true;
    quorum.elect(102, { keepTail: false });
    expect(await setQuota()).toEqual(expect.any(Object));
    expect(await fixture.migrationZnode()).toMatchObject({ controllerId: 102, isFinalized: false });
    expect(await finalize()).toMatchObject({ value: { phase: 'FINALIZED' } });
  });

  it('does not begin after its caller has given up', async () => {
    const { zookeeper } = fixture.controller(102);
    zookeeper.trouble(0, 'refuses');
    fixture.quorum.elect(102);
    expect(await finalize()).toBe('REQUEST_TIMED_OUT');
    zookeeper.trouble(0, 'none');
    await fixture.pass(30_000);
    expect(await fixture.status()).toMatchObject({ phase: 'DUAL_WRITE', findings: [] });
  });
});
