import type { MirrorTopicCutover } from '@milena/controller';
import { promotionObstacle, type LinkTopic, type PromotedPartition, type PromotionObstacle } from '@milena/mirror';
import { NO_OFFSET, offset, topicPartitionName } from '@milena/model';
import { readMirrorStatuses } from '../read-mirror-statuses';
import type { Round } from '../round/round';
import { describeSource, sourceTopicOf, type SourceTopic } from '../source/describe-source';
import { readSourceEnds } from '../source/read-source-ends';

/** The state of topics whose source is idle, and that are complete copies of it. */
export interface Readiness {
  readonly cutovers: readonly MirrorTopicCutover[];
  /** Two checks have the same number only if no partition has changed between them. */
  readonly changeCount: number;
}

/** Compares the topics of one promotion with their source, and remembers since when each partition has been idle. */
export class PromotionWatch {
  /** By topic id and partition. */
  readonly #seen = new Map<string, { readonly state: string; readonly sinceMs: number }>();
  #changeCount = 0;

  constructor(private readonly idleMs: number) {}

  async check(round: Round, topics: readonly LinkTopic[]): Promise<Readiness | PromotionObstacle> {
    const { client, platform } = round;
    const source = await describeSource(
      client,
      topics.map(({ name }) => name),
    );
    if (!source.ok) return { waitingFor: 'sync', message: `Cannot reach the source: ${source.error.message}` };
    const sourceTopics = new Map<string, SourceTopic>();
    for (const topic of topics) {
      const found = sourceTopicOf(source.value, topic);
      if (!found.ok) return { waitingFor: 'sync', message: found.error.message };
      const { length } = found.value.partitions;
      if (length !== topic.partitionCount)
        return {
          waitingFor: 'sync',
          message: `Topic '${topic.name}' has ${topic.partitionCount} partitions, and ${length} in the source cluster.`,
        };
      sourceTopics.set(topic.name, found.value);
    }
    const readAtMs = platform.clock.monotonicMs();
    const [ends, stableEnds, statusOf] = await Promise.all([
      readSourceEnds({ client, source: source.value }, sourceTopics, 'high-watermark'),
      readSourceEnds({ client, source: source.value }, sourceTopics, 'last-stable-offset'),
      readMirrorStatuses(round, topics),
    ]);
    const error = ends.error ?? stableEnds.error;
    if (error !== undefined) return { waitingFor: 'source-idle', message: error.message };
    const nowMs = platform.clock.monotonicMs();
    const partitions = topics.flatMap(({ id, name, mirror }) =>
      (ends.offsets.get(name) ?? []).map((endOffset, partition): PromotedPartition => {
        // A new leader of the source may have other records up to the same offset.
        const state = `${mirror.version} ${sourceTopics.get(name)?.partitions[partition]?.leaderEpoch} ${endOffset}`;
        const lastStableOffset = stableEnds.offsets.get(name)?.[partition] ?? -1;
        const status = statusOf(id, partition);
        return {
          name: topicPartitionName({ topic: name, partition }),
          stop: round.image().mirrorPartition(id, partition)?.stop,
          source: { endOffset, lastStableOffset, unchangedSinceMs: this.#since(`${id} ${partition}`, state, nowMs) },
          mirror: status && {
            ...status,
            confirmedAtMs: status.confirmedAgeMs < 0 ? -Infinity : readAtMs - status.confirmedAgeMs,
          },
        };
      }),
    );
    const obstacle = promotionObstacle(partitions, { idleMs: this.idleMs, readAtMs });
    if (obstacle !== undefined) return obstacle;
    const cutovers = topics.map(({ id, name }) => ({
      topicId: id,
      partitions: (ends.offsets.get(name) ?? []).map((end) => ({
        mirrorEndOffset: offset(end),
        sourceEndOffset: offset(end),
        mirrorStableOffset: NO_OFFSET,
      })),
    }));
    return { cutovers, changeCount: this.#changeCount };
  }

  #since(key: string, state: string, nowMs: number): number {
    const seen = this.#seen.get(key);
    if (seen?.state === state) return seen.sinceMs;
    this.#seen.set(key, { state, sinceMs: nowMs });
    this.#changeCount += 1;
    return nowMs;
  }
}
