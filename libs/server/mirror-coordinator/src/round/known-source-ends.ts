import type { Plain } from '@milena/cluster-protocol';
import { isReadOnlyMirror, type MetadataImage } from '@milena/metadata';
import type { LinkTopic } from '@milena/mirror';
import { NO_OFFSET, success, type Result, type Uuid } from '@milena/model';
import type { SourceTopicEnds } from '@milena/proto/broker/broker_mirror_coordinator';
import { sourceTopicOf, type SourceCluster, type SourceTopic } from '../source/describe-source';
import { readSourceEnds } from '../source/read-source-ends';
import type { Round, Warning } from './round';

/** The last known end offsets of the source topics of one link. They outlast the source, for a failover. */
export class KnownSourceEnds {
  #ends: ReadonlyMap<Uuid, readonly number[]> = new Map();

  list(): readonly Plain<SourceTopicEnds>[] {
    return [...this.#ends].map(([topicId, endOffsets]) => ({ topicId, endOffsets }));
  }

  /** Reads the end offsets, and reports the writable topics whose source has records beyond their cutover. */
  async update(round: Round, source: SourceCluster, topics: readonly LinkTopic[]): Promise<Result<void>> {
    const present = new Map<string, SourceTopic>();
    for (const topic of topics) {
      const found = sourceTopicOf(source, topic);
      if (found.ok) present.set(topic.name, found.value);
    }
    const { offsets, error } = await readSourceEnds({ client: round.client, source }, present, 'high-watermark');
    const ends = new Map<Uuid, readonly number[]>();
    for (const topic of topics) {
      const known = this.#ends.get(topic.id) ?? [];
      const ofTopic = offsets.get(topic.name)?.map((end, index) => (end < 0 ? (known[index] ?? -1) : end)) ?? known;
      ends.set(topic.id, ofTopic);
      const warning = isReadOnlyMirror(topic.mirror) ? undefined : writtenWarning(round.image(), topic, ofTopic);
      if (warning !== undefined) round.warn(warning);
    }
    this.#ends = ends;
    return error === undefined ? success(undefined) : { ok: false, error };
  }
}

function writtenWarning(image: MetadataImage, topic: LinkTopic, ends: readonly number[]): Warning | undefined {
  const { id, name, mirror } = topic;
  let offsetCount = 0;
  for (const [index, end] of ends.entries()) {
    const stored = image.mirrorPartition(id, index)?.cutover;
    // The mirror may have more records than the estimate.
    if (stored?.mirrorStableOffset === NO_OFFSET) continue;
    const cutover = stored?.mirrorEndOffset ?? 0;
    if (end > cutover) offsetCount = Math.min(offsetCount + end - cutover, Number.MAX_SAFE_INTEGER);
  }
  if (offsetCount === 0) return undefined;
  const event = mirror.state === 'promoted' ? 'promotion' : 'failover';
  const message = `Topic '${name}' of the source has ${offsetCount} offsets beyond its ${event}. Their records are not in this cluster. Move the producers that still write there.`;
  return { kind: 'source-written', topic: name, message, offsetCount };
}
