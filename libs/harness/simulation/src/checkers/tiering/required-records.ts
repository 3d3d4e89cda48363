import type { MetadataImage } from '@milena/metadata';
import { hasRemoteRecords } from '@milena/model';
import { configured } from '../../configured';
import type { OperatedCluster } from '../../nodes/operated-cluster';
import { isEnabled } from './tiering-checkers';

/** The invariant that `RequiredRecords` checks. */
export const NO_LOSS = 'TO1 only what an operator has deleted is lost';
/** The topics of the `tiering-operator` profile, with one partition each. */
export const TOPICS = ['first', 'second'] as const;
/** Every batch has one record, and at least this size. */
export const BATCH_BYTES_MIN = 68;
/** A broker applies a committed config within this time. */
const APPLY_MS = 200;

/** An acknowledged record. */
export interface RequiredRecord {
  readonly offset: number;
  readonly value: string;
  readonly timestamp: number;
}

/** What one topic must have. */
interface TopicRecords {
  /** In ascending order. */
  records: readonly RequiredRecord[];
  /** The offset before which this cluster's commits have dropped segments; Infinity once it has deleted the topic. */
  droppedBefore: number;
  /** The offset from which a replica had the records after tiering was turned off; see `holdLocalRecords`. */
  heldFrom: number;
  /** The images of the last `APPLY_MS`, any of which a broker may still act on. */
  images: readonly { readonly image: MetadataImage; readonly untilMs: number }[];
}

/**
 * The acknowledged records that one cluster must have (TO1). Only the cluster's own retention configs and its operator's
 * commands release a record. A default in the brokers' config files does not: the topics were created with a long one.
 */
export class RequiredRecords {
  readonly #topics = new Map<string, TopicRecords>();
  #image: MetadataImage;

  /** A copy of a cluster, or a restored one, begins with the records of `source`. */
  constructor(
    private readonly cluster: OperatedCluster,
    source?: RequiredRecords,
  ) {
    this.#image = cluster.image;
    for (const topic of TOPICS)
      this.#topics.set(topic, { records: source?.of(topic) ?? [], droppedBefore: 0, heldFrom: Infinity, images: [] });
    // A copy replays the metadata log of its original first.
    const replayedOffset = source?.cluster.id === cluster.id ? source.cluster.image.provenance.offset : -1;
    cluster.truth.watch((_records, after) => {
      const before = this.#image;
      this.#image = after;
      if (after.provenance.offset > replayedOffset) for (const topic of TOPICS) this.#committed(topic, before, after);
    });
  }

  of(topic: string): readonly RequiredRecord[] {
    return this.#topic(topic).records;
  }

  /** The offset before which this cluster may have deleted the objects that it had when it was copied, or later. */
  droppedBefore(topic: string): number {
    return this.#topic(topic).droppedBefore;
  }

  acknowledged(topic: string, record: RequiredRecord): void {
    this.#topic(topic).records = [...this.of(topic), record];
  }

  /** Begins to count `droppedBefore` again, because the cluster is copied. */
  copied(): void {
    for (const records of this.#topics.values()) records.droppedBefore = 0;
  }

  /** Requires what any in-sync replica now has on its disk, even after that replica is moved, while tiering stays off. */
  holdLocalRecords(topic: string): void {
    if (!isEnabled(this.#image, topic)) this.#topic(topic).heldFrom = Math.min(...this.#localStarts(topic));
  }

  /** Releases the records that `isReleased` selects. */
  release(topic: string, isReleased: (record: RequiredRecord) => boolean): void {
    this.#topic(topic).records = this.of(topic).filter((record) => !isReleased(record));
  }

  /** Releases what the configs of a topic allow its brokers to delete by now. */
  applyConfigs(topic: string): void {
    const { brokers, world } = this.cluster;
    const state = this.#topic(topic);
    state.images = state.images.filter(({ untilMs }) => untilMs >= world.time.nowMs());
    const end = Math.max(...brokers.map((broker) => broker.replica({ topic, partition: 0 })?.logEndOffset ?? 0));
    for (const image of [...state.images.map((each) => each.image), this.#image]) {
      if (image.topicByName(topic) === undefined) continue;
      if (isEnabled(image, topic) && image.remoteStorage?.isRetentionPaused === true) continue;
      const limit = (key: string): number =>
        Number(configured(image, topic, key)?.replace(/^-1$/, 'Infinity') ?? Infinity);
      const beforeMs = world.time.clock.wallMs() - limit('retention.ms');
      const before = end - limit('retention.bytes') / BATCH_BYTES_MIN;
      this.release(topic, ({ offset, timestamp }) => timestamp < beforeMs || offset < before);
    }
  }

  /** Checks that the log start offset `start` passes no required record. */
  #checkStart(topic: string, start: number, whose: string): void {
    const [first] = this.of(topic);
    if (first === undefined || first.offset >= start) return;
    this.cluster.report(NO_LOSS, `${whose} of ${topic} is ${start}, but offset ${first.offset} must be retained`);
  }

  #committed(topic: string, before: MetadataImage, after: MetadataImage): void {
    const state = this.#topic(topic);
    const topicId = before.topicByName(topic)?.id;
    if (topicId === undefined) return;
    if (after.topicById(topicId) === undefined) {
      this.#topics.set(topic, { records: [], droppedBefore: Infinity, heldFrom: Infinity, images: [] });
      return;
    }
    state.images = [...state.images, { image: before, untilMs: this.cluster.world.time.nowMs() + APPLY_MS }];
    this.applyConfigs(topic);
    if (isEnabled(after, topic)) state.heldFrom = Infinity;
    const was = before.remoteLog(topicId, 0);
    const is = after.remoteLog(topicId, 0);
    if (is === undefined || is === was) return;
    const starts = this.#localStarts(topic);
    const isOff = [after, ...state.images.map(({ image }) => image)].some((image) => !isEnabled(image, topic));
    // Turning tiering off deletes the records that no in-sync replica has on its disk.
    if (isOff && hasRemoteRecords(was))
      this.release(topic, ({ offset }) => offset < Math.min(state.heldFrom, ...starts));
    this.#checkStart(topic, is.startOffset, 'the committed start offset');
    if (isOff && !hasRemoteRecords(is))
      this.#checkStart(topic, Math.max(...starts), 'without a remote log, a local start');
    const dropped = hasRemoteRecords(is) ? is.startOffset : Math.max(is.startOffset, was?.endOffset ?? 0);
    state.droppedBefore = Math.max(state.droppedBefore, dropped);
  }

  /** The first offset on the disk of each in-sync replica; 0 if its broker is down. */
  #localStarts(topic: string): readonly number[] {
    const isr = this.#image.topicByName(topic)?.partition(0)?.isr ?? [];
    return isr.map((id) => this.cluster.brokers[id - 1]?.replica({ topic, partition: 0 })?.localLogStartOffset ?? 0);
  }

  #topic(topic: string): TopicRecords {
    return this.#topics.get(topic) as TopicRecords;
  }
}
