import { failMirrorTopicsRpc } from '@milena/cluster-protocol';
import { MIRROR_REPORTS_MAX } from '@milena/controller';
import type { LinkTopic } from '@milena/mirror';
import { failure, success, ZERO_UUID, type Result } from '@milena/model';
import { describeSourceAt, sourceTopicOf, type SourceCluster } from '../source/describe-source';
import { changeMirrors } from './change-mirrors';
import type { Round } from './round';

/**
 * Sets the state of a mirror topic to `failed` when its source topic has been deleted or re-created. One broker can have
 * old metadata, so all brokers of the source must agree, and must do so again a sync interval later.
 */
export class LostTopics {
  /** When all brokers first agreed, by topic id and version. */
  #lostSinceMs: ReadonlyMap<string, number> = new Map();

  async check(round: Round, source: SourceCluster, topics: readonly LinkTopic[]): Promise<Result<void>> {
    const earlier = this.#lostSinceMs;
    this.#lostSinceMs = new Map();
    const suspects = topics.filter((topic) => !sourceTopicOf(source, topic).ok);
    if (suspects.length === 0) return success(undefined);
    // Only a request that names a topic tells a missing permission from a missing topic.
    const names = suspects.map(({ name }) => name);
    const responses = await Promise.all(
      [...source.brokers.values()].map((each) => describeSourceAt(round.client, each, names)),
    );
    const views: SourceCluster[] = [];
    for (const response of responses) {
      if (!response.ok)
        return failure(response.error.code, `Cannot check whether source topics exist: ${response.error.message}`);
      views.push(response.value);
    }
    const nowMs = round.platform.clock.monotonicMs();
    const lost = suspects.filter((topic) => views.every((view) => lacks(view, topic)));
    this.#lostSinceMs = new Map(lost.map((topic) => [keyOf(topic), earlier.get(keyOf(topic)) ?? nowMs]));
    const intervalMs = round.server().number('mirror.sync.interval.ms');
    const due = lost.filter((topic) => nowMs - (earlier.get(keyOf(topic)) ?? nowMs) >= intervalMs);
    if (due.length === 0) return success(undefined);
    const failed = due.slice(0, MIRROR_REPORTS_MAX).map(({ id, name, mirror }) => ({
      topicId: id,
      version: mirror.version,
      failure: `its source topic was ${views.some((view) => view.topics.get(name)?.ok) ? 're-created' : 'deleted'}`,
    }));
    const results = await changeMirrors(round, failMirrorTopicsRpc, { topics: failed });
    return results.ok ? success(undefined) : results;
  }
}

function lacks({ topics }: SourceCluster, { name, mirror }: LinkTopic): boolean {
  const topic = topics.get(name);
  if (topic?.ok !== true) return topic?.error.code === 'UNKNOWN_TOPIC_OR_PARTITION';
  return topic.value.id !== mirror.sourceTopicId && topic.value.id !== ZERO_UUID;
}

function keyOf({ id, mirror }: LinkTopic): string {
  return `${id} ${mirror.version}`;
}
