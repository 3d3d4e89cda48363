import {
  createDelta,
  createSnapshotDelta,
  emptyImage,
  imageRecords,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { addOffset, offset } from '@milena/model';
import fc from 'fast-check';
import { BROKER_IDS, recordsOf } from '../testing/random-records';
import { registerBrokers, TestController } from '../testing/test-controller';
import { ZnodeStore } from '../testing/znode-store';
import type { ImageChange } from '../write/change-writes';
import { BrokerPushes } from './broker-pushes';
import { PushInbox, type PushedChange } from './push-inbox';
import type { PushRequest } from './push-request';

declare const FUZZ_RUNS: number;

const SEED = 20261222;
/** Small, so that changes need several requests. */
const RECORDS_MAX = 3;

/** A test broker that applies pushed changes as it would apply the metadata log. */
class TestBroker {
  readonly #id: number;
  readonly #inbox: PushInbox;
  readonly #sent: PushRequest[] = [];
  #pushes: BrokerPushes;
  image: MetadataImage = emptyImage;

  constructor(id: number) {
    this.#id = id;
    this.#inbox = new PushInbox(id);
    this.#pushes = this.#pushesOf(1);
  }

  /** Simulates a failover to a controller that does not know what the broker has received. */
  failOver(controllerEpoch: number): void {
    this.#pushes = this.#pushesOf(controllerEpoch);
  }

  /** Pushes a change. Each request is preceded by a replay of an old request from any controller. */
  push(change: ImageChange, luck: number): void {
    for (const request of this.#pushes.requests(change)) {
      const late = this.#sent[luck % this.#sent.length];
      const again = late && this.#inbox.take(late);
      if (again?.ok === true) expect(again.value).toBeUndefined();
      const taken = this.#inbox.take(request);
      if (!taken.ok) throw new Error(taken.error.message);
      if (taken.value !== undefined) this.#follow(taken.value);
      this.#sent.push(request);
    }
  }

  #pushesOf(controllerEpoch: number): BrokerPushes {
    const route = {
      controllerId: 1,
      controllerEpoch,
      brokerId: this.#id,
      brokerEpoch: offset(10 + this.#id),
    };
    return new BrokerPushes(route, { recordsMax: RECORDS_MAX });
  }

  #follow({ isSnapshot, records, last }: PushedChange): void {
    const delta = isSnapshot ? createSnapshotDelta(this.image, last) : createDelta(this.image);
    for (const [index, record] of records.entries()) {
      if (isSnapshot) delta.load(record);
      else delta.replay(record, addOffset(last.offset, index + 1 - records.length), last.epoch);
    }
    this.image = delta.apply();
  }
}

/** The records of an image that are pushed. Producer ids are excluded, because brokers request them. */
function contents(image: MetadataImage): readonly MetadataRecord[] {
  return [...imageRecords(image)].filter(({ type }) => type !== 'ProducerIdsRecord');
}

describe('brokers that receive pushed changes', () => {
  it("converge on the controller's image despite missed, late and stale requests", () => {
    const happening = fc.record({ kind: fc.nat(11), topic: fc.nat(3), partition: fc.nat(5), how: fc.nat(99) });
    const scenario = fc.array(fc.tuple(happening, fc.nat(9), fc.nat(99)), { minLength: 5, maxLength: 40, size: 'max' });
    fc.assert(
      fc.property(scenario, (happenings) => {
        const store = new ZnodeStore();
        registerBrokers(store);
        let controller = new TestController(store);
        const brokers = BROKER_IDS.map((id) => new TestBroker(id));
        for (const [serial, [each, chance, luck]] of happenings.entries()) {
          if (chance === 9) {
            controller = new TestController(store);
            for (const broker of brokers) broker.failOver(serial + 2);
          }
          const change = controller.write(recordsOf(controller.image, each, serial));
          const reported = contents(controller.image);
          for (const [index, broker] of brokers.entries()) {
            if (chance === index) continue;
            broker.push(change, luck);
            expect(contents(broker.image)).toEqual(reported);
          }
        }
      }),
      { seed: SEED, numRuns: Math.ceil(FUZZ_RUNS / 80) },
    );
  });
});

describe('a broker in a cluster with one topic', () => {
  function newCluster() {
    const store = new ZnodeStore();
    registerBrokers(store);
    const controller = new TestController(store);
    const broker = new TestBroker(1);
    const event = (kind: number, how = 0) => recordsOf(controller.image, { kind, topic: 0, partition: 0, how }, how);
    const commit = (records: readonly MetadataRecord[]) => broker.push(controller.write(records), 0);
    commit(event(1));
    return { controller, broker, event, commit, topicId: controller.image.topicByName('t0')?.id ?? '' };
  }

  it('gets the partitions that are added to it (KAFKA-15149)', () => {
    const { broker, event, commit, topicId } = newCluster();
    commit(event(2));
    expect(broker.image.partition(topicId, 1)?.leader).toBe(1);
  });

  it('learns of a new leader together with the registration of that broker (KAFKA-14656)', () => {
    const { controller, topicId } = newCluster();
    const route = { controllerId: 1, controllerEpoch: 1, brokerId: 1, brokerEpoch: offset(11) };
    const pushes = new BrokerPushes(route, { recordsMax: 1 });
    const inbox = new PushInbox(1);
    const applied = (change: ImageChange) =>
      [...pushes.requests(change)].map((request) => inbox.take(request)).map((taken) => taken.ok && taken.value);
    applied(controller.write([]));
    const [known] = [...imageRecords(controller.image)].filter((record) => record.type === 'RegisterBrokerRecord');
    const election = { type: 'PartitionChangeRecord', topicId, partitionId: 0, replicas: [1, 2, 9] } as const;
    const change = controller.write([
      { ...known!, brokerId: 9 },
      { ...election, isr: [9], leader: 9 },
    ]);
    expect(applied(change)).toMatchObject([undefined, { records: [{ brokerId: 9 }, { leader: 9 }] }]);
  });

  it('applies an ISR change that does not raise the leader epoch (KAFKA-15109)', () => {
    const { broker, commit, topicId } = newCluster();
    commit([{ type: 'PartitionChangeRecord', topicId, partitionId: 0, isr: [1, 2] }]);
    expect(broker.image.partition(topicId, 0)).toMatchObject({ isr: [1, 2], leaderEpoch: 0, partitionEpoch: 1 });
  });
});
