export { MetadataFollower, type PublishedAt } from './metadata-follower';
export { ConditionWaiters } from './condition-waiters';
export { readyBrokers } from './ready-brokers';
