export { MetadataFollower, type PublishedAt } from './metadata-follower';
export {
  historyRecord,
  metadataAt,
  metadataHistory,
  type HistoryPoint,
  type HistoryRecord,
  type MetadataMoment,
} from './metadata-history';
export { why, type WhyLink, type WhySubject } from './why';
export { ConditionWaiters } from './condition-waiters';
export { readyBrokers } from './ready-brokers';
