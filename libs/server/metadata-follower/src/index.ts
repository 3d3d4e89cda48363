export { MetadataFollower, type PublishedAt } from './metadata-follower';
export { ConditionWaiters } from './condition-waiters';
