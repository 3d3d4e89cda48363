import type { MetadataImage } from '@milena/metadata';
import { failure, shellWord } from '@milena/model';

/**
 * The error for the first record of the schema registry's topic while a link is to replace that topic with a mirror:
 * POLICY_VIOLATION. A local schema would get an id that the source has given to another one. Undefined if no link is.
 */
export function reservedTopicError(image: MetadataImage, schemasTopic: string): ReturnType<typeof failure> | undefined {
  const topicId = image.topicByName(schemasTopic)?.id;
  if (topicId === undefined || image.mirrorTopic(topicId) !== undefined) return undefined;
  const link = image.mirrorLinks.find(
    ({ settings, state }) => settings.mirrorsSchemas && state !== 'promoted' && state !== 'failed-over',
  );
  if (link === undefined) return undefined;
  return failure(
    'POLICY_VIOLATION',
    `Topic '${schemasTopic}' is reserved for the schemas of mirror link '${link.name}'. Register schemas in the source ` +
      `cluster, or run 'milena mirror update ${shellWord(link.name)} --no-schemas'.`,
  );
}
