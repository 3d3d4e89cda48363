import type { MetadataImage } from './metadata-image';

/** The config with which a schema registry marks its topic (decision 104). */
export const SCHEMAS_PROTECTED_KEY = 'schema.registry.topic.protected';

/** Whether a schema registry has marked a topic as its own. */
export function isProtectedSchemasTopic(image: MetadataImage, name: string): boolean {
  return image.configValue({ type: 'TOPIC', name }, SCHEMAS_PROTECTED_KEY)?.trim().toLowerCase() === 'true';
}
