import type { MetadataImage } from '@milena/metadata';
import type { Uuid } from '@milena/model';

/** The topics and groups that a request refers to. */
export interface Names {
  readonly topics: Set<string>;
  readonly groups: Set<string>;
}

/** Matches the request fields that hold topic names, written as `parent.field` with the names of Kafka's schemas. */
const TOPIC = /^(\w*[tT]opics|topicData)\.name$|\.(topic|topicName|topicNames|subscribedTopicNames|resourceName)$/;
const GROUP = /\.(groupId|groupIds|groups|groupsNames|coordinatorKeys)$|^\.key$/;

/** Collects the topic and group names in a decoded request of any API. */
export function namesIn(request: object, image: MetadataImage): Names {
  const names: Names = { topics: new Set(), groups: new Set() };
  const visit = (value: unknown, parent: string, field: string): void => {
    if (Array.isArray(value)) return value.forEach((item) => visit(item, parent, field));
    // A version that identifies topics by id leaves their names empty.
    if (typeof value === 'string' && value !== '') {
      const topic = field === 'topicId' ? image.topicById(value as Uuid)?.name : undefined;
      if (topic !== undefined || TOPIC.test(`${parent}.${field}`)) names.topics.add(topic ?? value);
      else if (GROUP.test(`${parent}.${field}`)) names.groups.add(value);
    } else if (typeof value === 'object' && value !== null && !Buffer.isBuffer(value)) {
      for (const [name, inner] of Object.entries(value)) visit(inner, field, name);
    }
  };
  visit(request, '', '');
  return names;
}
