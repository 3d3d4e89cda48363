import { imageRecords, quotaEntityKey, type MetadataImage } from '@milena/metadata';
import fc from 'fast-check';
import { isSameImage } from '@milena/metadata/testing';
import { loadCluster } from '../load/load-cluster';
import { recordsOf } from '../testing/random-records';
import { imageOf, registerBrokers, TestController, withoutDeletedTopics } from '../testing/test-controller';
import { ZnodeStore } from '../testing/znode-store';
import { recoveryWrites } from './recovery-writes';
import { openZnodes } from '../znode-acl';

declare const FUZZ_RUNS: number;

const SEED = 20261221;
const happening = fc.record({ kind: fc.nat(11), topic: fc.nat(3), partition: fc.nat(5), how: fc.nat(99) });
const noTopicId = () => {
  throw new Error('every topic has an id');
};

function newCluster(): ZnodeStore {
  const store = new ZnodeStore();
  registerBrokers(store);
  return store;
}

/** Asserts that the znodes contain exactly the controller's metadata. */
function expectSame({ image }: TestController, store: ZnodeStore): void {
  const loaded = loadCluster(store.found(), noTopicId);
  expect(loaded.leftOut).toEqual([]);
  expect(isSameImage(imageOf(loaded, image.provenance), withoutDeletedTopics(image))).toBe(true);
  expect([...recoveryWrites(image, store.found(), { controllerId: 1, controllerEpoch: 1, acl: openZnodes })]).toEqual(
    [],
  );
}

/**
 * Flattens an image into comparable items. Topics are keyed by id, so a re-created topic differs. Assignment and
 * leadership are separate items, because they are separate znodes.
 */
function itemsOf(image: MetadataImage): ReadonlyMap<string, string> {
  const items = new Map([['next producer id', String(image.nextProducerId)]]);
  for (const record of imageRecords(image)) {
    if (record.type === 'PartitionRecord') {
      const { topicId, partitionId, leader, isr, leaderEpoch, partitionEpoch, leaderRecoveryState, ...rest } = record;
      const leadership = { leader, isr, leaderEpoch, partitionEpoch, leaderRecoveryState };
      items.set(`${topicId}-${partitionId} assignment`, JSON.stringify(rest));
      items.set(`${topicId}-${partitionId} leadership`, JSON.stringify(leadership));
    } else if (record.type === 'ConfigRecord') {
      const { resourceType, resourceName, name, value } = record;
      const resource = resourceType === 'TOPIC' ? image.topicByName(resourceName)?.id : resourceName;
      items.set(`${resourceType} ${resource} ${name}`, String(value));
    } else if (record.type === 'TopicRecord') items.set(record.topicId, record.name);
    else if (record.type === 'FeatureLevelRecord') items.set(record.name, String(record.featureLevel));
    else if (record.type === 'AccessControlEntryRecord')
      items.set(JSON.stringify(Object.entries(record).sort()), 'exists');
    else if (record.type === 'ClientQuotaRecord')
      items.set(quotaEntityKey(record.entity) + record.key, String(record.value));
    else if (record.type === 'UserScramCredentialRecord')
      items.set(record.mechanism + record.user, String(record.iterations));
  }
  return items;
}

/** Asserts that each item has either its old or its new value. */
function expectBetween(before: MetadataImage, after: MetadataImage, found: MetadataImage): void {
  const old = itemsOf(before);
  const planned = itemsOf(after);
  const actual = itemsOf(found);
  for (const item of new Set([...old.keys(), ...planned.keys(), ...actual.keys()])) {
    expect([old.get(item), planned.get(item)]).toContain(actual.get(item));
  }
}

describe('a cluster in ZooKeeper', () => {
  it('loads as it was written, after any sequence of changes', () => {
    fc.assert(
      fc.property(fc.array(happening, { minLength: 5, maxLength: 40, size: 'max' }), (happenings) => {
        const store = newCluster();
        const controller = new TestController(store);
        for (const [serial, each] of happenings.entries()) {
          controller.write(recordsOf(controller.image, each, serial));
        }
        expectSame(controller, store);
      }),
      { seed: SEED, numRuns: Math.ceil(FUZZ_RUNS / 50) },
    );
  });

  it('is recovered by the next controller after a crash between any two multis', () => {
    const scenario = fc.array(fc.tuple(happening, fc.nat(9)), { minLength: 5, maxLength: 30, size: 'max' });
    fc.assert(
      fc.property(scenario, (happenings) => {
        const store = newCluster();
        let controller = new TestController(store);
        for (const [serial, [each, multisMax]] of happenings.entries()) {
          const before = controller.image;
          const { image: after } = controller.write(recordsOf(before, each, serial), multisMax);
          controller = new TestController(store);
          expectBetween(before, after, controller.image);
          expectSame(controller, store);
        }
      }),
      { seed: SEED, numRuns: Math.ceil(FUZZ_RUNS / 50) },
    );
  });
});
