import type { MetadataImage, TopicImage } from '@milena/metadata';
import { partitionStateBody } from '../bodies/partition-state-body';
import { configBody } from '../bodies/settings-bodies';
import { topicBody } from '../bodies/topic-body';
import type { LogChange } from '../tree/log-change';
import { READ_ONLY_ACL } from '../protocol/acl';
import type { ZnodeHistory } from '../tree/znode';
import type { ProjectedZnode } from './projected-znode';
import type { TopicHistory, Versioned } from './topic-history';

/** A topic's image and change history. */
export interface ProjectedTopic {
  readonly topic: TopicImage;
  readonly history: TopicHistory;
}

/** Builds /brokers/topics/T. Like its descendants, the znode is built for a single read. */
export function topicZnode(projected: ProjectedTopic): ProjectedZnode {
  const { topic, history } = projected;
  const { created, assignment } = history;
  return {
    history: { ...parentHistory(created), ...assignment },
    acl: READ_ONLY_ACL,
    data: () => topicBody({ topicId: topic.id, assignment: [...topic.partitions()] }),
    childCount: 1,
    childNames: () => ['partitions'],
    child: (name) => (name === 'partitions' ? partitionsZnode(projected) : undefined),
    descendantCount: 1 + 2 * topic.partitionCount,
  };
}

/** Builds /config/topics/T. */
export function topicConfigZnode({ topic, history }: ProjectedTopic, image: MetadataImage): ProjectedZnode {
  return leaf(history.created, history.config, () => configBody(image.config({ type: 'TOPIC', name: topic.name })));
}

function partitionsZnode(projected: ProjectedTopic): ProjectedZnode {
  const { topic, history } = projected;
  const count = topic.partitionCount;
  return {
    history: { ...unchanged(history.created), cversion: count, pzxid: history.partitionsAdded },
    acl: READ_ONLY_ACL,
    data: () => undefined,
    childCount: count,
    childNames: () => Array.from({ length: count }, (_, index) => String(index)).sort(),
    child(name) {
      const index = /^(0|[1-9]\d{0,8})$/.test(name) ? Number(name) : -1;
      return partitionZnode(projected, index);
    },
    descendantCount: 2 * count,
  };
}

function partitionZnode(projected: ProjectedTopic, index: number): ProjectedZnode | undefined {
  const created = projected.history.partitionCreated[index];
  if (created === undefined) return undefined;
  return {
    history: parentHistory(created),
    acl: READ_ONLY_ACL,
    data: () => undefined,
    childCount: 1,
    childNames: () => ['state'],
    child: (name) => (name === 'state' ? stateZnode(projected, index, created) : undefined),
    descendantCount: 1,
  };
}

function stateZnode({ topic, history }: ProjectedTopic, index: number, created: LogChange): ProjectedZnode | undefined {
  const state = topic.partition(index);
  const modified = history.partitionModified[index];
  if (state === undefined || modified === undefined) return undefined;
  const { partitionEpoch: version } = state;
  return leaf(created, { modified, version }, () => partitionStateBody(state, modified.epoch));
}

function leaf(created: LogChange, { modified, version }: Versioned, data: () => Buffer): ProjectedZnode {
  return {
    history: { ...unchanged(created), modified, version },
    acl: READ_ONLY_ACL,
    data,
    childCount: 0,
    childNames: () => [],
    child: () => undefined,
    descendantCount: 0,
  };
}

function unchanged(created: LogChange): ZnodeHistory {
  return { created, modified: created, version: 0, cversion: 0, aversion: 0, pzxid: created.zxid, ephemeralOwner: 0n };
}

/** History of a znode that was created together with its only child. */
function parentHistory(created: LogChange): ZnodeHistory {
  return { ...unchanged(created), cversion: 1 };
}
