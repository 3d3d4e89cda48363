import { resourceId, type AdminCall } from '@milena/admin-api';
import type { MetadataImage, MirrorLink } from '@milena/metadata';
import { linkTopics, type LinkTopic } from '@milena/mirror';
import { failure, success, type Result } from '@milena/model';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import type { GatewayContext } from '../gateway-context';
import { aboutTopic } from '../topics/topic-message';

/** The link that a request names, and the topics that it is about, in one metadata image. */
export interface LinkScope {
  readonly image: MetadataImage;
  readonly link: MirrorLink;
  /** Sorted by name, without duplicates. */
  readonly topics: readonly LinkTopic[];
}

interface ScopeFields {
  /** The resource name of the link. */
  readonly name: string;
  /** The resource names of topics; none for all topics of the link. */
  readonly topics?: readonly string[];
  readonly readConsistency?: ReadConsistency;
}

/** Reads the metadata, and looks up what a request names. Fails if the link, or a topic of the link, does not exist. */
export async function readScope(
  context: GatewayContext,
  { name, topics: named = [], readConsistency = ReadConsistency.LINEARIZABLE }: ScopeFields,
  call: AdminCall,
): Promise<Result<LinkScope>> {
  const metadata = await context.read({ readConsistency }, call);
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const link = image.mirrorLinkByName(resourceId(name));
  if (link === undefined)
    return failure('RESOURCE_NOT_FOUND', `mirror link '${resourceId(name)}' does not exist`, {
      about: { mirrorLink: name },
    });
  const all = topicsOfLink(image, link);
  if (named.length === 0) return success({ image, link, topics: all });
  const wanted = new Set(named.map(resourceId));
  const topics = all.filter((topic) => wanted.delete(topic.name));
  const [missing] = wanted;
  if (missing === undefined) return success({ image, link, topics });
  return failure('RESOURCE_NOT_FOUND', `link '${link.name}' has no mirror topic '${missing}'`, aboutTopic(missing));
}

/** Returns the topics of a link, sorted by name. It includes those that have become writable. */
export function topicsOfLink(image: MetadataImage, link: MirrorLink): readonly LinkTopic[] {
  return linkTopics(image, link.id).toSorted((left, right) => (left.name < right.name ? -1 : 1));
}

/** Returns the partition indexes of a topic. */
export function indexesOf({ partitionCount }: LinkTopic): readonly number[] {
  return Array.from({ length: partitionCount }, (_, index) => index);
}
