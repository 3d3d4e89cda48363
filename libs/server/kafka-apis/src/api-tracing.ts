/**
 * When a request starts a trace. `rate-limited` means within `tracing.requests.per.second`. `with-records` means that
 * the same limit applies, `tracing.consumer.fetch.enable` must be set, and the response must contain records.
 */
export type ApiTracing = 'never' | 'with-records' | 'rate-limited' | 'always';

const NEVER = new Set([
  // Every new connection sends these.
  'ApiVersions',
  'SaslHandshake',
  'SaslAuthenticate',
  // Idle clients send these periodically.
  'Metadata',
  'DescribeCluster',
  'FindCoordinator',
  'Heartbeat',
  'ConsumerGroupHeartbeat',
  'ShareGroupHeartbeat',
  'StreamsGroupHeartbeat',
  'OffsetCommit',
  'ShareFetch',
  'GetTelemetrySubscriptions',
  'PushTelemetry',
  // The schema registry checks the configuration of its topic periodically.
  'DescribeConfigs',
  // These wait for the other members of the group. The trace `group rebalance` shows all members together.
  'JoinGroup',
  'SyncGroup',
]);

/** Changes by an administrator. DeleteRecords is not among them, because Kafka Streams sends it continuously. */
const ALWAYS = new Set([
  'CreateTopics',
  'DeleteTopics',
  'CreatePartitions',
  'AlterPartitionReassignments',
  'AlterReplicaLogDirs',
  'ElectLeaders',
  'AlterConfigs',
  'IncrementalAlterConfigs',
  'AlterClientQuotas',
  'DeleteGroups',
  'OffsetDelete',
  'AlterShareGroupOffsets',
  'DeleteShareGroupOffsets',
  'UpdateFeatures',
  'UnregisterBroker',
  'UnregisterController',
  'AddRaftVoter',
  'RemoveRaftVoter',
  'CreateAcls',
  'DeleteAcls',
  'AlterUserScramCredentials',
  'CreateDelegationToken',
  'RenewDelegationToken',
  'ExpireDelegationToken',
]);

/** Returns when requests of the Kafka API `name` are traced. The data path, transactions and reads are rate-limited. */
export function apiTracing(name: string): ApiTracing {
  if (name === 'Fetch') return 'with-records';
  if (NEVER.has(name)) return 'never';
  return ALWAYS.has(name) ? 'always' : 'rate-limited';
}
