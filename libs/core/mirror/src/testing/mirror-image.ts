import {
  INITIAL_MIRROR_PARTITION,
  createDelta,
  emptyImage,
  type MetadataImage,
  type MetadataRecord,
  type MirrorLink,
  type MirrorPartition,
  type MirrorTopic,
} from '@milena/metadata';
import { offset, ZERO_UUID } from '@milena/model';

const NOTHING = { include: [], exclude: [] };

/** An active link that selects nothing, and does not authenticate. */
export const LINK: MirrorLink = {
  name: 'prod',
  id: 'prod',
  version: 1,
  sourceClusterId: 'source',
  state: 'active',
  settings: {
    connection: { bootstrapServers: [], tls: undefined, sasl: undefined },
    topics: NOTHING,
    groups: NOTHING,
    mirrorsAcls: true,
    mirrorsQuotas: true,
    mirrorsSchemas: false,
    rateLimitBytesPerSecond: 0,
    startTimestampMs: 0,
    followsTruncation: false,
    compactsMirrors: false,
    replicationFactor: 0,
  },
};

/** Test fixture: builds the metadata of a cluster with mirrors. A topic has one partition, and its name is its id. */
export class MirrorImage {
  image: MetadataImage = emptyImage;
  #nextOffset = 0;

  /** Adds `LINK`, with changes. */
  link(changes: Partial<MirrorLink> = {}): this {
    return this.#replay({ type: 'MirrorLinkRecord', ...LINK, ...changes });
  }

  topic(name: string): this {
    return this.#replay({ type: 'TopicRecord', name, topicId: name }).#replay({
      type: 'PartitionRecord',
      topicId: name,
      partitionId: 0,
      replicas: [1],
      isr: [1],
      addingReplicas: [],
      removingReplicas: [],
      leader: 1,
      leaderEpoch: 0,
      partitionEpoch: 0,
      leaderRecoveryState: 'RECOVERED',
      directories: [ZERO_UUID],
    });
  }

  /** Adds a topic that is by default a read-only mirror of `LINK`. */
  mirror(name: string, changes: Partial<MirrorTopic> = {}): this {
    return this.topic(name).#replay({
      type: 'MirrorTopicRecord',
      topicId: name,
      linkId: LINK.id,
      sourceTopicId: name,
      version: 1,
      state: 'mirroring',
      createdAtMs: 0,
      changedAtMs: 0,
      failure: '',
      promotion: undefined,
      firstWritableEpoch: undefined,
      ...changes,
    });
  }

  /** Sets the mirror state of a topic's partition. */
  partition(name: string, changes: Partial<MirrorPartition>): this {
    return this.#replay({
      type: 'MirrorPartitionRecord',
      topicId: name,
      partitionId: 0,
      ...INITIAL_MIRROR_PARTITION,
      ...changes,
    });
  }

  #replay(record: MetadataRecord): this {
    const delta = createDelta(this.image);
    delta.replay(record, offset(this.#nextOffset), 0);
    this.#nextOffset += 1;
    this.image = delta.apply();
    return this;
  }
}
