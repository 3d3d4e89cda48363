import { compileTopicSelector, isMirrorOf, ORIGIN_CONFIG } from '@milena/mirror';
import { success, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import type { SourceCluster } from '../source/describe-source';
import { readSourceConfigs } from '../source/read-source-configs';
import type { Round } from './round';

/** Reports the selected source topics that a promoted or failed-over link will never mirror. */
export async function reportLateTopics(round: Round, source: SourceCluster): Promise<Result<void>> {
  const { link, config, platform } = round;
  const image = round.image();
  const isSelected = compileTopicSelector(link.settings, config.server.string('schema.registry.topic'));
  const retired = new Set(image.mirrorLink(link.id)?.retiredSourceTopicIds);
  const slicer = new TimeSlicer(platform);
  const names: string[] = [];
  for (const [name, found] of source.topics) {
    if (slicer.isDue()) await slicer.pause();
    if (!found.ok || found.value.isInternal || retired.has(found.value.id)) continue;
    const mirror = image.mirrorTopic(image.topicByName(name)?.id ?? '');
    if (mirror?.sourceTopicId !== found.value.id && isSelected(name)) names.push(name);
  }
  const configsOf = await readSourceConfigs(round.client, names, [ORIGIN_CONFIG]);
  for (const name of names) {
    // No client writes to the source's mirror of a topic of this cluster.
    const configs = configsOf.ok ? configsOf.value(name) : configsOf;
    if (configs.ok && isMirrorOf(config.clusterId, configs.value)) continue;
    const message = `Topic '${name}' of the source is not mirrored, because the link is ${link.state}. Move the clients that still use it there.`;
    round.warn({ kind: 'topic-skipped', topic: name, message });
  }
  return success(undefined);
}
