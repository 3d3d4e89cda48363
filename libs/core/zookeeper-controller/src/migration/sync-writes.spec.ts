import type { Acl, MetadataImage, MetadataRecord } from '@milena/metadata';
import { isSameImage } from '@milena/metadata/testing';
import { producerId, uuidFromBytes, ZERO_OFFSET } from '@milena/model';
import { producerIdBlockBody } from '@milena/zookeeper';
import fc from 'fast-check';
import { CLUSTER_SUBTREES, PERSISTENT_PATHS, PRODUCER_IDS_PATH } from '../kafka-paths';
import { loadCluster } from '../load/load-cluster';
import { recordsOf, type RandomClusterEvent } from '../testing/random-records';
import {
  CONTEXT,
  imageOf,
  registerBrokers,
  TestController,
  withoutDeletedTopics,
  writeGroups,
} from '../testing/test-controller';
import { ZnodeStore } from '../testing/znode-store';
import { recoveryWrites } from '../write/recovery-writes';
import { deletion, update } from '../write/write-group';
import { dualWrites } from './dual-writes';
import { syncWrites } from './sync-writes';

declare const FUZZ_RUNS: number;

const SEED = 20261227;
const happening = fc.record({ kind: fc.nat(11), topic: fc.nat(3), partition: fc.nat(5), how: fc.nat(99) });
const happenings = (maxLength: number) => fc.array(happening, { maxLength, size: 'max' });
const GENERATED_ID = uuidFromBytes(Buffer.alloc(16, 9));
const STATE = '/brokers/topics/t0/partitions/0/state';
const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));

function newStore(): ZnodeStore {
  const store = new ZnodeStore();
  registerBrokers(store);
  return store;
}

/** The committed metadata of a quorum, and a ZooKeeper that gets only the writes that a test requests. */
class Migration {
  readonly store = newStore();
  readonly quorum = new TestController(newStore());
  #serial = 0;

  commit(event: Partial<RandomClusterEvent>) {
    const records = recordsOf(this.quorum.image, { kind: 1, topic: 0, partition: 0, how: 0, ...event }, this.#serial++);
    return this.quorum.write(records.filter(({ type }) => type !== 'FeatureLevelRecord'));
  }

  writes() {
    return [...syncWrites(this.quorum.image, this.store.found(), CONTEXT)];
  }

  sync(multisMax = Infinity): void {
    writeGroups(this.store, this.writes(), multisMax);
  }

  /** The image that a ZooKeeper-mode controller would load after a rollback. */
  loaded(): MetadataImage {
    const loaded = loadCluster(this.store.found(), () => GENERATED_ID);
    expect(loaded.leftOut).toEqual([]);
    return imageOf(loaded, this.quorum.image.provenance);
  }

  /** Synchronizes, and asserts that ZooKeeper then holds exactly the image, with nothing left to write. */
  expectSynced(): void {
    this.sync();
    expect(isSameImage(this.loaded(), withoutDeletedTopics(this.quorum.image))).toBe(true);
    expect(this.writes()).toEqual([]);
    const unfinished = [...recoveryWrites(this.quorum.image, this.store.found(), CONTEXT)].flat();
    expect(unfinished.map(({ path }) => path)).toEqual(['/feature']);
  }

  textAt(path: string): string | undefined {
    return this.store.found().find(path)?.data?.toString();
  }
}

function withTopic(): Migration {
  const migration = new Migration();
  migration.commit({ how: 2 });
  migration.sync();
  return migration;
}

/** Asserts that whatever ZooKeeper held and the quorum still has is not lost, and that no counter went back. */
function expectNothingLost(before: MetadataImage, after: MetadataImage, committed: MetadataImage): void {
  expect(after.nextProducerId).toBeGreaterThanOrEqual(before.nextProducerId);
  for (const key of before.acls.keys()) if (committed.acls.has(key)) expect(after.acls.has(key)).toBe(true);
  for (const topic of before.topics()) {
    if (committed.topicById(topic.id) === undefined) continue;
    for (const [index, { leaderEpoch, partitionEpoch }] of [...topic.partitions()].entries()) {
      expect(after.partition(topic.id, index)?.leaderEpoch).toBeGreaterThanOrEqual(leaderEpoch);
      expect(after.partition(topic.id, index)?.partitionEpoch).toBeGreaterThanOrEqual(partitionEpoch);
    }
  }
}

describe('syncWrites', () => {
  it('takes any earlier or half-written state to any later image, with a crash after any multi', () => {
    const round = fc.record({ missed: happenings(8), multisMax: fc.nat(12), next: happening, nextMax: fc.nat(3) });
    fc.assert(
      fc.property(fc.array(round, { minLength: 2, maxLength: 8, size: 'max' }), (rounds) => {
        const migration = new Migration();
        for (const { missed, multisMax, next, nextMax } of rounds) {
          const before = migration.loaded();
          for (const event of missed) migration.commit(event);
          migration.sync(multisMax);
          expectNothingLost(before, migration.loaded(), migration.quorum.image);
          if (migration.writes().length === 0)
            writeGroups(migration.store, dualWrites(migration.commit(next), CONTEXT), nextMax);
        }
        migration.expectSynced();
      }),
      { seed: SEED, numRuns: Math.ceil(FUZZ_RUNS / 50) },
    );
  });

  it('repairs znodes that a tool has corrupted, rewritten or deleted', () => {
    const corruption = fc.tuple(fc.nat(), fc.constantFrom('corrupt', 'rewrite', 'delete'));
    fc.assert(
      fc.property(happenings(20), fc.array(corruption, { minLength: 1, maxLength: 6 }), (events, corruptions) => {
        const migration = withTopic();
        for (const event of events) migration.commit(event);
        migration.sync();
        for (const [pick, how] of corruptions) {
          const found = migration.store.found();
          const paths = CLUSTER_SUBTREES.flatMap((root) => [...found.subtree(root)]).filter(
            (path) => !PERSISTENT_PATHS.includes(path) && !path.startsWith('/brokers/ids'),
          );
          const path = paths[pick % paths.length];
          if (path === undefined) continue;
          const data = how === 'corrupt' ? Buffer.from('{') : (found.find(path)?.data ?? Buffer.alloc(0));
          writeGroups(migration.store, [
            how === 'delete' ? [...found.subtree(path)].map(deletion) : [update(path, data)],
          ]);
        }
        migration.expectSynced();
      }),
      { seed: SEED, numRuns: Math.ceil(FUZZ_RUNS / 50) },
    );
  });

  it('catches up on more partition epochs than fit into one multi', () => {
    const migration = withTopic();
    const topicId = migration.quorum.image.topicByName('t0')?.id ?? GENERATED_ID;
    const change = { type: 'PartitionChangeRecord', topicId, partitionId: 0 } as const;
    for (let round = 0; round < 5; round++) migration.quorum.write(Array<MetadataRecord>(499).fill(change));
    migration.expectSynced();
    expect(migration.store.found().find(STATE)?.stat.version).toBe(2495);
  });

  it('after the copy, writes only the generated id of a topic that Apache Kafka left without one', () => {
    const store = new ZnodeStore();
    store.put('/brokers/topics/t0', json({ version: 1, partitions: { 0: [1, 2] } }), 50);
    store.put('/config/topics/t0', json({ config: { b: '1', a: '2' }, version: 1 }), 50);
    for (const path of ['partitions', 'partitions/0']) store.put(`/brokers/topics/t0/${path}`, undefined, 50);
    store.put(STATE, json({ leader: 1, leader_epoch: 4, isr: [1, 3], controller_epoch: 9, version: 1 }), 50);
    const image = imageOf(loadCluster(store.found(), () => GENERATED_ID));
    const writes = [...syncWrites(image, store.found(), CONTEXT)];
    expect(writes.flat().map(({ path }) => path)).toEqual(['/brokers/topics/t0']);
    writeGroups(store, writes);
    expect(store.found().find('/brokers/topics/t0')?.data?.toString()).toContain(GENERATED_ID);
  });

  it('undoes what a legacy tool wrote past the controller (KAFKA-16539)', () => {
    const migration = withTopic();
    migration.store.put('/admin/delete_topics/t0', undefined, 50);
    migration.store.put('/brokers/topics/other', json({ version: 1, partitions: { 0: [1] } }), 50);
    migration.store.put('/brokers/topics/t0/partitions/7', undefined, 50);
    migration.store.put('/config/brokers/1', json({ version: 1, config: { a: '1' } }), 50);
    expect(migration.writes().flat()).not.toContainEqual(deletion(STATE));
    migration.expectSynced();
    expect(migration.store.found().children('/brokers/topics/t0/partitions')).toEqual(['0', '1', '2']);
  });

  it('writes the next producer id first, and never lowers it (KAFKA-15552)', () => {
    const migration = withTopic();
    migration.commit({ topic: 1 });
    const nextProducerId = producerId(2000);
    migration.quorum.write([{ type: 'ProducerIdsRecord', brokerId: 1, brokerEpoch: ZERO_OFFSET, nextProducerId }]);
    writeGroups(migration.store, migration.writes().slice(0, 1));
    expect(migration.loaded().nextProducerId).toBe(2000);
    const ahead = producerIdBlockBody({ brokerId: 1, first: nextProducerId, next: producerId(3000) });
    migration.store.put(PRODUCER_IDS_PATH, ahead, 50);
    migration.sync();
    expect(migration.loaded().nextProducerId).toBe(3000);
  });

  it('writes the SCRAM credential of a user without quotas, with a notification (KAFKA-14970, KAFKA-16428)', () => {
    const migration = new Migration();
    const keys = { salt: Buffer.of(1), storedKey: Buffer.of(2), serverKey: Buffer.of(3), iterations: 4096 };
    migration.quorum.write([{ type: 'UserScramCredentialRecord', user: 'a', mechanism: 'SCRAM-SHA-256', ...keys }]);
    migration.expectSynced();
    expect(migration.textAt('/config/users/a')).toContain('SCRAM-SHA-256');
    expect(migration.textAt('/config/changes/config_change_0')).toBe('{"version":2,"entity_path":"users/a"}');
  });

  it('writes new and deleted ACLs of an image for which no delta was written (KAFKA-15009)', () => {
    const migration = new Migration();
    const old: Acl = {
      resourceType: 'TOPIC',
      resourceName: 'old',
      patternType: 'LITERAL',
      principal: 'User:a',
      host: '*',
      operation: 'READ',
      permissionType: 'DENY',
    };
    migration.quorum.write([{ type: 'AccessControlEntryRecord', ...old }]);
    migration.sync();
    migration.quorum.write([
      { type: 'RemoveAccessControlEntryRecord', ...old },
      { type: 'AccessControlEntryRecord', ...old, resourceName: 'new' },
    ]);
    migration.expectSynced();
    const found = migration.store.found();
    expect(found.children('/kafka-acl/Topic')).toEqual(['new']);
    const notified = found.children('/kafka-acl-changes').map((name) => migration.textAt(`/kafka-acl-changes/${name}`));
    expect(notified).toEqual(['TOPIC:old', 'TOPIC:new', 'TOPIC:old']);
  });

  it('completes a half-written topic whose assignment has changed since (KAFKA-15003)', () => {
    const migration = new Migration();
    writeGroups(migration.store, [...dualWrites(migration.commit({ how: 2 }), CONTEXT)].slice(0, 2));
    migration.commit({ kind: 4, partition: 2 });
    migration.commit({ kind: 2 });
    migration.expectSynced();
    expect(migration.textAt('/brokers/topics/t0')).toContain('"adding_replicas":{"2":[4]}');
  });

  it('replaces a topic that was deleted and re-created under its name, with fewer partitions (KAFKA-16180)', () => {
    const migration = withTopic();
    migration.commit({ kind: 5, how: 2 });
    migration.sync();
    migration.commit({ kind: 1, how: 3 });
    migration.expectSynced();
    expect(migration.store.found().children('/brokers/topics/t0/partitions')).toEqual(['0']);
  });
});

describe('dualWrites', () => {
  it('leaves out feature levels', () => {
    const change = new Migration().quorum.write([{ type: 'FeatureLevelRecord', name: 'acl.version', featureLevel: 2 }]);
    expect([...dualWrites(change, CONTEXT)]).toEqual([]);
  });
});
