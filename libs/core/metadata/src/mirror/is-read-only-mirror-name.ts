import type { MetadataImage } from '../metadata-image';
import { isReadOnlyMirror } from './mirror-topic';

/** Whether the topic with this name exists, and rejects writes because it is a mirror. */
export function isReadOnlyMirrorName(image: MetadataImage, name: string): boolean {
  const topic = image.topicByName(name);
  return topic !== undefined && isReadOnlyMirror(image.mirrorTopic(topic.id));
}
