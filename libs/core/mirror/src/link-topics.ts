import type { MetadataImage, MirrorTopic } from '@milena/metadata';
import type { Uuid } from '@milena/model';

/** A topic of this cluster that is, or was, a mirror. */
export interface LinkTopic {
  readonly id: Uuid;
  readonly name: string;
  readonly partitionCount: number;
  readonly mirror: MirrorTopic;
}

/** Returns the topics of a link, with those that have become writable. */
export function linkTopics(image: MetadataImage, linkId: Uuid): readonly LinkTopic[] {
  return image.mirrorTopicsOf(linkId).flatMap((mirror) => {
    const topic = image.topicById(mirror.topicId);
    return topic === undefined ? [] : { id: topic.id, name: topic.name, partitionCount: topic.partitionCount, mirror };
  });
}

/** Whether the records, partitions, configs and group offsets of a topic follow its source. */
export function followsSource({ mirror: { state } }: Pick<LinkTopic, 'mirror'>): boolean {
  return state === 'mirroring' || state === 'promoting';
}
