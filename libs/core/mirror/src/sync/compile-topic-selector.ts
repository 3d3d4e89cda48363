import { isInternalTopic, type MirrorLinkSettings } from '@milena/metadata';
import { METADATA_PARTITION } from '@milena/model';
import { compileExclusion, compileSelector } from '../compile-selector';

/** Topics that describe the source cluster itself, although Kafka does not flag them as internal. */
const CLUSTER_TOPICS = [METADATA_PARTITION.topic, '__remote_log_metadata'];

/**
 * Returns a function that tests whether a link mirrors a source topic. It never selects one of Kafka's internal topics.
 * A pattern does not select the topic of the schema registry, because a mirror of it makes the registry read-only.
 */
export function compileTopicSelector(
  { topics, mirrorsSchemas }: Pick<MirrorLinkSettings, 'topics' | 'mirrorsSchemas'>,
  schemasTopic: string,
): (name: string) => boolean {
  const isSelected = compileSelector(topics);
  return (name) => {
    if (name === schemasTopic) return mirrorsSchemas || topics.include.includes(name);
    return !isInternalTopic(name) && !CLUSTER_TOPICS.includes(name) && isSelected(name);
  };
}

/**
 * Returns a function that tests whether the promotion of a whole link leaves a mirror topic read-only, because the
 * topic has been excluded since. A pattern does not exclude the topic of the schema registry.
 */
export function compileLeftOut(
  settings: Pick<MirrorLinkSettings, 'topics' | 'mirrorsSchemas'>,
  schemasTopic: string,
): (name: string) => boolean {
  const isExcluded = compileExclusion(settings.topics);
  const isSelected = compileTopicSelector(settings, schemasTopic);
  return (name) => isExcluded(name) && !isSelected(name);
}
