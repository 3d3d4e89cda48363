import type { ConfigResource, MetadataRecord } from '@milena/metadata';
import { RECORD_SCOPES, topicOf, type HistorySubject, type TopicNameOf } from '@milena/metadata-history';
import type { Action } from '../security/denial-of';

const DESCRIBE_CLUSTER: Action = ['DESCRIBE', 'CLUSTER'];
/** What Kafka requires to fetch the metadata log, and so to read all of it. */
export const READ_LOG: Action = ['CLUSTER_ACTION', 'CLUSTER'];

/** The action that allows seeing a record. */
export function recordAction(record: MetadataRecord, nameOf: TopicNameOf): Action {
  if (record.type === 'ConfigRecord') return configAction({ type: record.resourceType, name: record.resourceName });
  const scope = RECORD_SCOPES[record.type];
  if (scope === 'internal') return READ_LOG;
  if (scope === 'config') return ['DESCRIBE_CONFIGS', 'CLUSTER'];
  const topic = topicOf(record, nameOf);
  if (topic !== undefined) return ['DESCRIBE', 'TOPIC', topic];
  return scope === 'cluster' ? DESCRIBE_CLUSTER : READ_LOG;
}

/** The action that allows selecting the records of a subject. */
export function subjectAction(subject: HistorySubject): Action {
  if (subject.kind === 'config') return configAction({ type: subject.resource, name: subject.name });
  if (subject.kind === 'znode') return READ_LOG;
  return subject.kind === 'broker' ? DESCRIBE_CLUSTER : ['DESCRIBE', 'TOPIC', subject.topic];
}

function configAction({ type, name }: ConfigResource): Action {
  return type === 'TOPIC' || type === 'GROUP' ? ['DESCRIBE_CONFIGS', type, name] : ['DESCRIBE_CONFIGS', 'CLUSTER'];
}
