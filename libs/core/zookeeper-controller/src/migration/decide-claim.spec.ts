import { offset } from '@milena/model';
import { controllerBody, readProducerIdBlockBody, type MultiRequest } from '@milena/zookeeper';
import { ZnodeStore } from '../testing/znode-store';
import { controllerClaim } from '../write/controller-claim';
import { intoMultis } from '../write/multis';
import { deletion } from '../write/write-group';
import { openZnodes } from '../znode-acl';
import { decideClaim, holdsClaim, type KraftClaimant, type MigrationClaim } from './decide-claim';
import { progressWrite } from './dual-writes';
import { migrationIn } from './migration-znodes';
import { finalizationMulti, forcedRelease, releaseMulti } from './release';

const FIRST: KraftClaimant = {
  state: 'PRE_MIGRATION',
  migrationId: 'first',
  controllerId: 100,
  kraftEpoch: 5,
  timestampMs: 7,
  acl: openZnodes,
};
const KAFKA_MIGRATION = Buffer.from(
  '{"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":9,"kraft_metadata_offset":80,"kraft_metadata_epoch":9}',
);

const decide = (store: ZnodeStore, claimant: Partial<KraftClaimant> = {}) =>
  decideClaim(store.migrationZnodes(), { ...FIRST, ...claimant });
const textAt = (store: ZnodeStore, path: string) => store.found().find(path)?.data?.toString();
const remove = (store: ZnodeStore, path: string) => store.multi({ operation: 'multi', steps: [deletion(path)] });

/** A cluster whose controller is broker 1, in controller epoch 1. */
function newCluster(): ZnodeStore {
  const store = new ZnodeStore();
  store.multi(controllerClaim({ epoch: 0, version: 0 }, { brokerId: 1, timestampMs: 0, acl: openZnodes }));
  return store;
}

function prepare(store: ZnodeStore, claimant: Partial<KraftClaimant> = {}) {
  const decision = decide(store, claimant);
  if (decision.kind !== 'CLAIM') throw new Error(decision.reason);
  return decision;
}

function claim(store: ZnodeStore, claimant: Partial<KraftClaimant> = {}): MigrationClaim {
  const decision = prepare(store, claimant);
  expect(store.multi(decision.multi)).toBeUndefined();
  return decision.claim;
}

function advance(store: ZnodeStore, held: MigrationClaim, to: number) {
  const multis = intoMultis([progressWrite(held, { offset: offset(to), epoch: 5 })], held.version);
  return store.multi((multis.ok ? multis.value[0] : undefined) as MultiRequest);
}

function force(store: ZnodeStore) {
  const release = forcedRelease(store.migrationZnodes());
  if (release.ok && release.value.multi !== undefined) expect(store.multi(release.value.multi)).toBeUndefined();
  return release;
}

describe('the claim of a KRaft controller', () => {
  it("replaces the broker's /controller with a persistent znode, and writes Kafka's formats", () => {
    const store = newCluster();
    expect(prepare(store).multi.steps).toContainEqual(expect.objectContaining({ path: '/controller', flags: 0 }));
    expect(claim(store)).toMatchObject({ epoch: 2, version: 2, context: { controllerEpoch: 2 } });
    expect(['/controller_epoch', '/controller', '/migration'].map((path) => textAt(store, path))).toEqual([
      '2',
      '{"version":2,"brokerid":100,"timestamp":"7","kraftControllerEpoch":5}',
      '{"version":0,"kraft_controller_id":100,"kraft_controller_epoch":5,"kraft_metadata_offset":-1,"kraft_metadata_epoch":-1,"migration_id":"first"}',
    ]);
  });

  it('succeeds although the previous controller writes /migration late, and fences it (KAFKA-16171)', () => {
    const store = newCluster();
    const old = claim(store);
    const next = prepare(store, { state: 'MIGRATION', kraftEpoch: 6 });
    expect(advance(store, old, 10)).toBeUndefined();
    expect(store.multi(next.multi)).toBeUndefined();
    expect(advance(store, old, 11)).toBe('BadVersion');
    expect(advance(store, next.claim, 12)).toBeUndefined();
    expect([old, next.claim].map((each) => holdsClaim(store.migrationZnodes(), each))).toEqual([false, true]);
  });

  it('of a deposed leader fails, whether it read before or after its successor claimed (KAFKA-16667)', () => {
    const store = newCluster();
    const stale = prepare(store);
    claim(store, { kraftEpoch: 6 });
    expect(store.multi(stale.multi)).toBe('BadVersion');
    remove(store, '/controller');
    expect(decide(store).kind).toBe('SUPERSEDED');
  });

  it('is repeated in the same Raft epoch after /controller was deleted, and retains the offset', () => {
    const store = newCluster();
    const held = claim(store);
    advance(store, held, 10);
    remove(store, '/controller');
    expect(holdsClaim(store.migrationZnodes(), held)).toBe(false);
    expect(claim(store, { state: 'MIGRATION' })).toMatchObject({ epoch: 3, body: { metadataOffset: 10 } });
  });

  it.each([undefined, Buffer.alloc(0), Buffer.from('{'), KAFKA_MIGRATION])(
    'replaces a /migration that is empty, corrupt or left by Apache Kafka (KAFKA-19480): %#',
    (data) => {
      const store = newCluster();
      store.put('/migration', data, 50);
      claim(store);
      expect(migrationIn(store.migrationZnodes())).toMatchObject({ migrationId: 'first', metadataOffset: -1 });
    },
  );

  it("is blocked while Apache Kafka's quorum holds /controller", () => {
    const store = newCluster();
    store.put('/migration', KAFKA_MIGRATION, 50);
    store.put('/controller', controllerBody({ leaderId: 3000, timestampMs: 0, kraftEpoch: 1 }), 50);
    expect(decide(store)).toEqual({ kind: 'BLOCKED', reason: expect.stringContaining('another KRaft quorum') });
  });

  it('is blocked by the /migration of another attempt, until that is rolled back (KAFKA-17146)', () => {
    const store = newCluster();
    advance(store, claim(store), 10);
    remove(store, '/controller');
    const second = { migrationId: 'second', kraftEpoch: 1 };
    expect(decide(store, second)).toEqual({ kind: 'BLOCKED', reason: expect.stringContaining('migrate rollback') });
    force(store);
    expect(claim(store, second).body.metadataOffset).toBe(-1);
  });

  it('marks a finalized migration, which then cannot be rolled back or repeated', () => {
    const store = newCluster();
    claim(store);
    claim(store, { state: 'POST_MIGRATION' });
    expect(decide(store, { state: 'POST_MIGRATION' }).kind).toBe('DONE');
    expect(decide(store, { state: 'MIGRATION', kraftEpoch: 4 }).kind).toBe('SUPERSEDED');
    expect(decide(store, { migrationId: 'second' }).kind).toBe('BLOCKED');
    expect(force(store).ok).toBe(false);
  });
});

describe('a rollback', () => {
  it('is finished by the next leader, and leaves no znode behind (Strimzi 11262)', () => {
    const store = newCluster();
    const old = claim(store);
    const next = claim(store, { state: 'ROLLED_BACK', kraftEpoch: 6 });
    expect(store.multi(releaseMulti(old))).toBe('BadVersion');
    expect(store.multi(releaseMulti(next))).toBeUndefined();
    expect(['/controller', '/migration'].filter((path) => store.found().has(path))).toEqual([]);
    expect(decide(store, { state: 'ROLLED_BACK', kraftEpoch: 6 }).kind).toBe('DONE');
  });

  it('by force fences the quorum for good, and skips the producer ids that it may have allocated', () => {
    const store = newCluster();
    const held = claim(store);
    advance(store, held, 10);
    expect(force(store)).toMatchObject({ value: { metadataOffset: 10 } });
    expect(advance(store, held, 11)).toBe('BadVersion');
    expect(readProducerIdBlockBody(store.found().find('/latest_producer_id_block')?.data)?.next).toBe(1e9);
    expect(decide(store, { state: 'MIGRATION', kraftEpoch: 9 }).kind).toBe('ABANDONED');
    claim(store, { migrationId: 'second' });
    expect(decide(store, { state: 'MIGRATION', kraftEpoch: 9 }).kind).toBe('ABANDONED');
    expect(decide(store, { state: 'ROLLED_BACK', kraftEpoch: 9 }).kind).toBe('DONE');
  });

  it('by force fails if a finalization has marked /migration since it was read', () => {
    const store = newCluster();
    const held = claim(store);
    const release = forcedRelease(store.migrationZnodes());
    expect(store.multi(finalizationMulti(held, { offset: offset(10), epoch: 5 }))).toBeUndefined();
    expect(release.ok && store.multi(release.value.multi!)).toBe('BadVersion');
  });

  it("by force never deletes a broker's /controller", () => {
    const store = newCluster();
    expect(force(store)).toEqual({ ok: true, value: {} });
    store.put('/migration', undefined, 50);
    force(store);
    expect(['/controller', '/migration'].filter((path) => store.found().has(path))).toEqual(['/controller']);
  });
});
