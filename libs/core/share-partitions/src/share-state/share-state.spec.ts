import { decodeShareStateRecord, encodeShareStateRecord, snapshotKeyOf } from './share-state-record-codec';
import type { StateBatch } from './share-state';
import type { ShareStateRecord } from './share-state-record';
import {
  deleteShareState,
  initializeShareState,
  readShareState,
  snapshotsOf,
  writeShareState,
  type ShareStateDecision,
} from './share-state-decisions';
import { ShareStatesImage } from './share-states-image';
import { stateBatchesFromWire } from './state-batches-wire';

const key = { groupId: 'g', topicId: 'WOmmHte4RBKPWAIU6kiJMg', partition: 0 };
const moment = { wallMs: 1_798_109_665_378, updatesPerSnapshot: 3 };
const progress = { startOffset: 0, deliveryCompleteCount: 7 };

/**
 * Applies share state decisions in sequence, passing their records through the codec. `records` collects all of them.
 */
class ShareStateFixture {
  image = ShareStatesImage.empty;
  readonly records: ShareStateRecord[] = [];

  decide<T>(decide: (image: ShareStatesImage) => ShareStateDecision<T>): T {
    const { records, response } = decide(this.image);
    const decoded = records.map((record) => decodeShareStateRecord(encodeShareStateRecord(record)));
    this.records.push(...decoded);
    this.image = this.image.replay(decoded);
    return response;
  }

  initialize(stateEpoch: number, startOffset: number) {
    return this.decide((image) => initializeShareState(image, key, { stateEpoch, startOffset }, moment));
  }

  write(state: 'available' | 'acknowledged', firstOffset: number, lastOffset: number, leaderEpoch = 0) {
    const batches = [{ firstOffset, lastOffset, state, deliveryCount: 1 }];
    const write = { ...progress, stateEpoch: 2, leaderEpoch, batches };
    return this.decide((image) => writeShareState(image, key, write, moment));
  }
}

describe('persisted share state', () => {
  it('is serialized as in Kafka 4.4', () => {
    const retained = new ShareStateFixture();
    retained.initialize(2, -1);
    retained.write('acknowledged', 0, 6);
    const [first, second] = retained.records.map(encodeShareStateRecord);
    // The sizes that kafka-dump-log shows for a Kafka broker's records: 25 and 40 bytes, then 25 and 46.
    expect([first?.key.length, first?.value?.length]).toEqual([25, 40]);
    expect([second?.key.length, second?.value?.length]).toEqual([25, 46]);
  });

  it('has updates that the key of their snapshot supersedes', () => {
    const retained = new ShareStateFixture();
    retained.initialize(2, 0);
    retained.write('acknowledged', 0, 0);
    const keys = retained.records.map((record) => encodeShareStateRecord(record).key);
    expect(keys.map(snapshotKeyOf)).toEqual([keys[0], keys[0]]);
  });

  it('is merged with the state batches of each write', () => {
    const retained = new ShareStateFixture();
    retained.initialize(2, 0);
    retained.write('available', 0, 9);
    retained.write('acknowledged', 3, 4);
    expect(retained.image.find(key)?.batches).toEqual([
      { firstOffset: 0, lastOffset: 2, state: 'available', deliveryCount: 1 },
      { firstOffset: 3, lastOffset: 4, state: 'acknowledged', deliveryCount: 1 },
      { firstOffset: 5, lastOffset: 9, state: 'available', deliveryCount: 1 },
    ]);
    const inAnyOrder = [...retained.records].sort((left, right) => (left.type < right.type ? -1 : 1));
    const last = new Map(inAnyOrder.map((record) => [record.type, record])).values();
    expect(ShareStatesImage.empty.replay(last).find(key)?.batches).toEqual(retained.image.find(key)?.batches);
  });

  it("is merged with each update on replay, because Kafka's updates have only the changes", () => {
    const retained = new ShareStateFixture();
    retained.initialize(2, 0);
    const acknowledged = (at: number): StateBatch => ({
      firstOffset: at,
      lastOffset: at,
      state: 'acknowledged',
      deliveryCount: 1,
    });
    const update = (startOffset: number, leaderEpoch: number, at: number): ShareStateRecord => ({
      type: 'ShareUpdate',
      key,
      value: { snapshotEpoch: 0, deliveryCompleteCount: 2, startOffset, leaderEpoch, batches: [acknowledged(at)] },
    });
    expect(retained.image.replay([update(0, 3, 1), update(2, 3, 4), update(-1, -1, 6)]).find(key)).toMatchObject({
      startOffset: 2,
      leaderEpoch: 3,
      batches: [acknowledged(4), acknowledged(6)],
    });
  });

  it('has a record as available that Kafka was still copying to the dead-letter topic', () => {
    const archiving = { firstOffset: 0, lastOffset: 0, deliveryState: 3, deliveryCount: 1 };
    expect(stateBatchesFromWire([archiving])).toMatchObject([{ state: 'available' }]);
  });

  it('is not set back by a delayed write of the same leader', () => {
    const retained = new ShareStateFixture();
    retained.initialize(2, 0);
    const write = (deliveryCompleteCount: number, ...batches: StateBatch[]) => {
      const request = { startOffset: 0, stateEpoch: 2, leaderEpoch: 0, deliveryCompleteCount, batches };
      retained.decide((image) => writeShareState(image, key, request, moment));
    };
    const newer: StateBatch[] = [
      { firstOffset: 0, lastOffset: 2, state: 'available', deliveryCount: 3 },
      { firstOffset: 3, lastOffset: 4, state: 'acknowledged', deliveryCount: 1 },
      { firstOffset: 5, lastOffset: 5, state: 'archived', deliveryCount: 2 },
    ];
    write(3, ...newer);
    write(0, { firstOffset: 0, lastOffset: 7, state: 'available', deliveryCount: 2 });
    expect(retained.image.find(key)?.batches).toEqual([
      ...newer,
      { firstOffset: 6, lastOffset: 7, state: 'available', deliveryCount: 2 },
    ]);
  });

  it('is snapshotted after the configured number of updates, and earlier updates are then ignored', () => {
    const retained = new ShareStateFixture();
    retained.initialize(2, 0);
    for (let offset = 0; offset < 3; offset += 1) retained.write('acknowledged', offset, offset);
    expect(retained.records.map(({ type }) => type)).toEqual([
      'ShareSnapshot',
      'ShareUpdate',
      'ShareUpdate',
      'ShareSnapshot',
    ]);
    const [old] = retained.records.slice(1);
    expect(retained.image.replay(old === undefined ? [] : [old]).find(key)).toEqual(retained.image.find(key));
    const { updates: _, ...state } = ShareStatesImage.empty.replay(snapshotsOf(retained.image, 0)).find(key) ?? {};
    expect(state).toMatchObject({ snapshotEpoch: 2, stateEpoch: 2, batches: retained.image.find(key)?.batches });
  });

  it('fences older leader epochs and older state epochs', () => {
    const retained = new ShareStateFixture();
    retained.initialize(2, 0);
    expect(retained.decide((image) => readShareState(image, key, { leaderEpoch: 4 }, moment)).ok).toBe(true);
    expect(retained.write('acknowledged', 0, 0, 3)).toMatchObject({ error: { code: 'FENCED_LEADER_EPOCH' } });
    expect(retained.initialize(1, 5)).toMatchObject({ error: { code: 'FENCED_STATE_EPOCH' } });
    retained.initialize(3, 5);
    expect(retained.write('acknowledged', 0, 0, 4)).toMatchObject({ error: { code: 'FENCED_STATE_EPOCH' } });
    expect(retained.image.find(key)).toMatchObject({ startOffset: 5, stateEpoch: 3, leaderEpoch: 4 });
  });

  it('is not reset by a repeated initialization', () => {
    const retained = new ShareStateFixture();
    retained.initialize(2, -1);
    retained.write('acknowledged', 0, 6);
    expect(retained.initialize(2, -1).ok).toBe(true);
    expect(retained.image.find(key)?.batches).toHaveLength(1);
  });

  it('is deleted without a tombstone for its updates, which Kafka does not expect', () => {
    const retained = new ShareStateFixture();
    retained.initialize(2, 0);
    retained.write('acknowledged', 0, 0);
    const before = [...retained.records];
    retained.decide((image) => deleteShareState(image, key));
    expect([retained.image.size, retained.records.length - before.length]).toEqual([0, 1]);
    expect(retained.write('acknowledged', 0, 0)).toMatchObject({ error: { code: 'INVALID_REQUEST' } });
  });
});
