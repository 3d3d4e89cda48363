import type { SyncedMirrorTopic } from '@milena/controller';
import { planConfigs, type LinkTopic } from '@milena/mirror';
import { inBatches, success, type Result, type Uuid } from '@milena/model';
import { describeSource, sourceTopicOf, type SourceCluster } from '../source/describe-source';
import { readSourceConfigs, TOPICS_PER_REQUEST } from '../source/read-source-configs';
import { writeTopics } from './change-mirrors';
import type { Round, Warning } from './round';

/** A topic has about 35 configs, which rarely change. So the topics of a large link take turns. */
const TOPICS_PER_ROUND = 1_000;

/** Makes the configs of the mirror topics of one link follow the source. */
export class ConfigSync {
  /** The warnings of the last sync of each topic, with the topic that has waited longest first. */
  readonly #synced = new Map<Uuid, readonly Warning[]>();

  /** Syncs the new ones of a link's topics, and those whose turn it is. It reports the warnings of all. */
  async syncSome(round: Round, source: SourceCluster, topics: readonly LinkTopic[]): Promise<Result<void>> {
    const byId = new Map(topics.filter((each) => sourceTopicOf(source, each).ok).map((each) => [each.id, each]));
    for (const id of this.#synced.keys()) if (!byId.has(id)) this.#synced.delete(id);
    const due = [...this.#synced.keys()].slice(0, TOPICS_PER_ROUND).flatMap((id) => byId.get(id) ?? []);
    const synced = await this.#sync(round, [...[...byId.values()].filter(({ id }) => !this.#synced.has(id)), ...due]);
    this.#report(round, topics);
    return synced;
  }

  /** Syncs all of these topics. */
  async syncAll(round: Round, topics: readonly LinkTopic[]): Promise<Result<void>> {
    const synced = await this.#sync(round, topics);
    this.#report(round, topics);
    return synced;
  }

  #report(round: Round, topics: readonly LinkTopic[]): void {
    for (const { id } of topics) for (const warning of this.#synced.get(id) ?? []) round.warn(warning);
  }

  async #sync(round: Round, topics: readonly LinkTopic[]): Promise<Result<void>> {
    for (const batch of inBatches(topics, TOPICS_PER_REQUEST, () => 1)) {
      const warnings = new Map(batch.map(({ name }): [string, Warning[]] => [name, []]));
      const synced = await syncBatch(round, batch, (topic, reason, blocksPromotion) => {
        const message = `${blocksPromotion ? 'The configs' : 'A config'} of topic '${topic}' cannot be mirrored: ${reason}`;
        warnings.get(topic)?.push({ kind: 'config-skipped', topic, message, blocksPromotion });
      });
      if (!synced.ok) return synced;
      for (const { id, name } of batch) {
        this.#synced.delete(id);
        this.#synced.set(id, warnings.get(name) ?? []);
      }
    }
    return success(undefined);
  }
}

async function syncBatch(
  round: Round,
  topics: readonly LinkTopic[],
  skip: (topic: string, reason: string, isEveryConfig: boolean) => void,
): Promise<Result<void>> {
  const configsOf = await readSourceConfigs(
    round.client,
    topics.map(({ name }) => name),
    null,
  );
  if (!configsOf.ok) return configsOf;
  const changed: (readonly [LinkTopic, SyncedMirrorTopic['configs']])[] = [];
  for (const topic of topics) {
    const { name } = topic;
    const result = configsOf.value(name);
    if (!result.ok) {
      skip(name, result.error.message, true);
      continue;
    }
    const { changes, skipped } = planConfigs(result.value, round.image().config({ type: 'TOPIC', name }));
    for (const reason of skipped) skip(name, reason, false);
    if (changes.size > 0) changed.push([topic, [...changes].map(([key, value]) => ({ name: key, value }))]);
  }
  if (changed.length === 0) return success(undefined);
  // DescribeConfigs names its topics. The retention of a re-created topic must not apply to the records of the old one.
  const after = await describeSource(
    round.client,
    changed.map(([{ name }]) => name),
  );
  if (!after.ok) return after;
  const confirmed = changed.flatMap(([topic, configs]): SyncedMirrorTopic[] => {
    const { name, partitionCount, mirror } = topic;
    const found = sourceTopicOf(after.value, topic);
    if (!found.ok) skip(name, found.error.message, true);
    if (!found.ok) return [];
    const { id: sourceTopicId, replicationFactor } = found.value;
    return [{ name, sourceTopicId, version: mirror.version, partitionCount, replicationFactor, configs }];
  });
  return writeTopics(round, confirmed, (name, reason) => skip(name, reason, true));
}
