import {
  createDelta,
  createSnapshotDelta,
  emptyImage,
  imageRecords,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { addOffset, offset, uuidFromBytes } from '@milena/model';
import { brokerBody } from '@milena/zookeeper';
import { BROKERS_PATH } from '../kafka-paths';
import { loadCluster, type LoadedCluster } from '../load/load-cluster';
import { changeWrites, type ImageChange } from '../write/change-writes';
import { recoveryWrites } from '../write/recovery-writes';
import { intoMultis } from '../write/multis';
import type { WriteContext, WriteGroup } from '../write/write-group';
import { BROKER_IDS } from './random-records';
import type { ZnodeStore } from './znode-store';
import { openZnodes } from '../znode-acl';

export const CONTEXT: WriteContext = { controllerId: 1, controllerEpoch: 1, acl: openZnodes };
/** Small limits, so that even small changes need several multi requests. */
const LIMITS = { bytes: 700, bytesMax: 200_000 };
const FIRST_OFFSET = offset(100);

/** Registers the live brokers. */
export function registerBrokers(store: ZnodeStore): void {
  for (const id of BROKER_IDS) {
    const listener = { name: 'PLAINTEXT', host: `b${id}`, port: 9092, securityProtocol: 'PLAINTEXT' as const };
    store.put(`${BROKERS_PATH}/${id}`, brokerBody({ listeners: [listener], features: [] }, 0), 10 + id);
  }
}

/** A synchronous test controller that loads, changes and writes metadata as the real one does. */
export class TestController {
  readonly #store: ZnodeStore;
  #image: MetadataImage;

  /** Loads the store and completes the previous controller's unfinished changes. */
  constructor(store: ZnodeStore) {
    this.#store = store;
    const found = store.found();
    this.#image = imageOf(loadCluster(found, () => uuidFromBytes(Buffer.alloc(16, 7))));
    writeGroups(store, recoveryWrites(this.#image, found, CONTEXT));
  }

  get image(): MetadataImage {
    return this.#image;
  }

  /** Writes a change. `multisMax` limits it to the first multi requests, to simulate a controller crash. */
  write(records: readonly MetadataRecord[], multisMax = Infinity): ImageChange {
    const delta = createDelta(this.#image);
    const next = addOffset(this.#image.provenance.offset, 1);
    for (const [index, record] of records.entries()) delta.replay(record, addOffset(next, index), 1);
    this.#image = delta.apply();
    const change = { delta, image: this.#image };
    writeGroups(this.#store, changeWrites(change, CONTEXT), multisMax);
    return change;
  }
}

/** Writes the groups in small multis. `multisMax` limits it to the first ones, to simulate a crash. */
export function writeGroups(store: ZnodeStore, groups: Iterable<WriteGroup>, multisMax = Infinity): void {
  const multis = intoMultis(groups, 0, LIMITS);
  if (!multis.ok) throw new Error(multis.error.message);
  for (const multi of multis.value.slice(0, multisMax)) {
    const error = store.multi(multi);
    if (error !== undefined) throw new Error(`${error} for ${JSON.stringify(multi.steps.map(({ path }) => path))}`);
  }
}

/** Builds the metadata image of a loaded cluster, at the given offset and epoch. */
export function imageOf({ records }: LoadedCluster, place = { offset: FIRST_OFFSET, epoch: 1 }): MetadataImage {
  const delta = createSnapshotDelta(emptyImage, place);
  for (const record of records) delta.load(record);
  return delta.apply();
}

/** The image without the names of deleted topics, which ZooKeeper does not store. */
export function withoutDeletedTopics(image: MetadataImage): MetadataImage {
  const delta = createSnapshotDelta(emptyImage, image.provenance);
  for (const record of imageRecords(image)) {
    if (record.type !== 'ProducerIdsRecord') delta.load(record);
    else {
      const { deletedTopics: _, ...stored } = record;
      delta.load(stored);
    }
  }
  return delta.apply();
}
