import type { MetadataImage } from '@milena/metadata';
import { failure, success } from '@milena/model';
import { pause, silentLogger, type ObjectStore } from '@milena/platform';
import { createMemoryObjectService, createSeededRandom, createVirtualTime } from '@milena/platform/testing';
import { markerKey, newObjectName, objectKey, parseMarkerKey } from '@milena/remote-log';
import { TOPIC } from '@milena/replica-manager/testing';
import { HeartbeatWatch, heartbeatPrefix } from './heartbeat-watch';
import { StoreHistory } from './store-history';

const URL = 's3://bucket';
const PARTITION = { topicId: TOPIC.id, partition: 0 };
const OWNER_TAG = 'aaaaaaaa';
const COMMITTED = { version: 4 };

/** A cluster of one broker, whose only remote log is at the version `COMMITTED`. */
const image = {
  remoteStorage: { storageId: TOPIC.id, ownerTag: OWNER_TAG, heartbeat: '', previousHeartbeat: '' },
  broker: () => undefined,
  brokers: () => [],
  remoteLog: () => COMMITTED,
  remoteLogs: () => [{ ...PARTITION, state: COMMITTED }],
} as unknown as MetadataImage;

it('marks each uncommitted segment at startup, because the original of this cluster may have committed it', async () => {
  const time = createVirtualTime();
  const random = createSeededRandom(1);
  const service = createMemoryObjectService(time.timers);
  const nameAt = (version: number) => newObjectName({ version, leaderEpoch: 1, ownerTag: OWNER_TAG }, random);
  const committed = nameAt(4);
  const marked = nameAt(5);
  const unmarked = nameAt(5);
  const indexes = [committed, marked, unmarked].map((name) => objectKey(PARTITION, name, 'index'));
  const marker = markerKey(PARTITION, { name: marked, ownerTag: OWNER_TAG, sinceMs: 7 });
  for (const key of [...indexes, marker]) service.objects.set(`${URL}/${key}`, Buffer.of(1));

  const platform = { clock: time.clock, timers: time.timers, random, logger: silentLogger };
  const shared = { platform, store: service.open(URL), intervalMs: 1000, signal: new AbortController().signal };
  const history = new StoreHistory({
    ...shared,
    nodeId: 1,
    incarnationId: TOPIC.id,
    image: () => image,
    watch: new HeartbeatWatch(shared),
    controller: { updateStorage: async () => failure('NOT_CONTROLLER', 'No controller is active.') },
  });
  await time.resolve(history.verify());

  const names = service.keys(URL).flatMap((key) => parseMarkerKey(key)?.name ?? []);
  expect(names.sort()).toEqual([marked, unmarked].sort());
});

it('stays diverged after the deletion of the topic whose uploads it lacks', async () => {
  const time = createVirtualTime();
  const random = createSeededRandom(1);
  const service = createMemoryObjectService(time.timers);
  const name = newObjectName({ version: COMMITTED.version + 2, leaderEpoch: 1, ownerTag: OWNER_TAG }, random);
  service.objects.set(`${URL}/${objectKey(PARTITION, name, 'index')}`, Buffer.of(1));
  let current = image;

  const platform = { clock: time.clock, timers: time.timers, random, logger: silentLogger };
  const shared = { platform, store: service.open(URL), intervalMs: 1000, signal: new AbortController().signal };
  const history = new StoreHistory({
    ...shared,
    nodeId: 1,
    incarnationId: TOPIC.id,
    image: () => current,
    watch: new HeartbeatWatch(shared),
    controller: { updateStorage: async () => failure('NOT_CONTROLLER', 'No controller is active.') },
  });
  expect(await time.resolve(history.verify())).toMatchObject({ ownership: 'diverged' });
  current = { ...image, remoteLog: () => undefined, remoteLogs: () => [] } as unknown as MetadataImage;
  expect(await time.resolve(history.verify())).toMatchObject({ ownership: 'diverged' });
});

it('takes the store over if the controller has lost the heartbeat that this broker still has', async () => {
  const time = createVirtualTime();
  const service = createMemoryObjectService(time.timers);
  const heartbeat = '000000000005-aaaaaaaabbbbbbbb-1000';
  service.objects.set(`${URL}/${heartbeatPrefix(TOPIC.id)}${heartbeat}`, Buffer.of());
  const applied = { ...image, remoteStorage: { ...image.remoteStorage, heartbeat, generation: 0 } } as MetadataImage;
  const generations: unknown[] = [];

  const platform = { clock: time.clock, timers: time.timers, random: createSeededRandom(1), logger: silentLogger };
  const shared = { platform, store: service.open(URL), intervalMs: 1000, signal: new AbortController().signal };
  const history = new StoreHistory({
    ...shared,
    nodeId: 1,
    incarnationId: TOPIC.id,
    image: () => applied,
    watch: new HeartbeatWatch(shared),
    controller: {
      async updateStorage({ replacedHeartbeat, generation }) {
        if (replacedHeartbeat === '') generations.push(generation);
        return success({ ...image.remoteStorage!, ownerTag: '' });
      },
    },
  });
  for (let checks = 0; checks < 5 && generations.length === 0; checks += 1) {
    await time.resolve(history.verify());
    await time.advance(1000);
  }
  expect(generations).toEqual([1]);
});

it('does not list the delete markers that old heartbeats leave in a versioned bucket', async () => {
  const time = createVirtualTime();
  const service = createMemoryObjectService(time.timers);
  const bucket = service.open(URL);
  const markers: string[] = [];
  let skippedMax = 0;
  const store: ObjectStore = Object.assign(service.open(URL), {
    delete(keys, signal) {
      markers.push(...keys);
      return bucket.delete(keys, signal);
    },
    list(prefix, after, signal) {
      const skipped = markers.filter((key) => key.startsWith(prefix) && key > (after ?? ''));
      skippedMax = Math.max(skippedMax, skipped.length);
      return bucket.list(prefix, after, signal);
    },
  } satisfies Partial<ObjectStore>);
  const platform = { clock: time.clock, timers: time.timers, random: createSeededRandom(1), logger: silentLogger };
  const shared = { platform, store, intervalMs: 1000, signal: new AbortController().signal };
  let state = image.remoteStorage!;
  const history = new StoreHistory({
    ...shared,
    nodeId: 1,
    incarnationId: TOPIC.id,
    image: () => image,
    watch: new HeartbeatWatch(shared),
    controller: {
      async updateStorage({ heartbeat }) {
        if (heartbeat !== undefined) state = { ...state, heartbeat, previousHeartbeat: state.heartbeat };
        return success(state);
      },
    },
  });
  const ofRestore = new HeartbeatWatch(shared);
  for (let interval = 0; interval < 20; interval += 1) {
    await time.resolve(history.verify());
    expect(await time.resolve(ofRestore.listNewest(TOPIC.id))).toMatchObject({ value: { length: interval ? 2 : 1 } });
    await time.resolve(pause(time.timers, shared.intervalMs, shared.signal));
  }

  const heartbeats = service.keys(URL).filter((key) => key.startsWith(heartbeatPrefix(TOPIC.id))).length;
  expect({ heartbeats, markers: markers.length, skippedMax }).toEqual({ heartbeats: 2, markers: 18, skippedMax: 0 });
});
