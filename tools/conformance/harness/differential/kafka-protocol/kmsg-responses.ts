// The JSON that raw-client prints: the structs of franz-go's kmsg, with only the fields that the tools read.

/** A topic id or another UUID, as its 16 bytes. */
export type KmsgUuid = number[];

/** A list that has an entry for each entry of the request, and therefore at least one. */
type PerRequested<Entry> = [Entry, ...Entry[]];

/** The outcome of a request for one resource. */
export interface KmsgResult {
  ErrorCode: number;
  ErrorMessage: string | null;
}

interface ByPartition<Fields = unknown> {
  Topics: PerRequested<{ Topic: string; Partitions: PerRequested<KmsgResult & Fields> }>;
}

interface Producer {
  ProducerID: number;
  ProducerEpoch: number;
}

/** The offsets that a share consumer has acquired, both inclusive. */
export interface AcquiredRecords {
  FirstOffset: number;
  LastOffset: number;
  DeliveryCount: number;
}

/** An ACL or a resource with ACLs. */
export interface AclResource {
  ResourceType: number;
  ResourcePatternType: number;
  ResourceName: string;
}

interface ShareMember {
  MemberEpoch: number;
  Assignment: { TopicPartitions: unknown[] | null } | null;
}

interface DescribedAssignment<Field extends string> {
  Groups: PerRequested<{ Members: { Assignment: Record<Field, { Partitions: number[] }[]> }[] }>;
}

interface FieldsByApi {
  AlterConfigs: { Resources: PerRequested<KmsgResult> };
  ApiVersions: { ApiKeys: unknown[]; SupportedFeatures: unknown; FinalizedFeatures: unknown };
  ConsumerGroupDescribe: DescribedAssignment<'TopicPartitions'>;
  ConsumerGroupHeartbeat: { MemberEpoch: number; Assignment: { Topics: unknown[] | null } | null };
  CreateACLs: { Results: PerRequested<KmsgResult> };
  CreateTopics: { Topics: PerRequested<KmsgResult & { TopicID: KmsgUuid; Configs?: unknown }> };
  DeleteACLs: { Results: PerRequested<{ MatchingACLs: AclResource[] | null }> };
  DeleteRecords: ByPartition<{ LowWatermark: number }>;
  DescribeACLs: { Resources: (AclResource & { ACLs: { Principal: string }[] })[] | null };
  DescribeClientQuotas: {
    Entries: { Entity: { Type: string; Name: string | null }[]; Values: { Key: string; Value: number }[] }[] | null;
  };
  DescribeCluster: { ClusterID: string };
  DescribeConfigs: { Resources: PerRequested<{ Configs: { Name: string; Value: string | null }[] }> };
  DescribeLogDirs: { Dirs: PerRequested<{ Dir: string; Topics: { Topic: string }[] }> };
  DescribeQuorum: ByPartition;
  DescribeShareGroupOffsets: { Groups: PerRequested<ByPartition<{ Lag: number }>> };
  DescribeTransactions: { TransactionStates: PerRequested<KmsgResult & { State: string }> };
  DescribeUserSCRAMCredentials: { Results: { User: string }[] | null };
  EndTxn: Producer;
  Fetch: { SessionID: number } & ByPartition<{
    HighWatermark: number;
    LastStableOffset: number;
    LogStartOffset: number;
    PreferredReadReplica: number;
    /** In base64. */
    RecordBatches: string | null;
  }>;
  FindCoordinator: { Coordinators: PerRequested<KmsgResult & { NodeID: number }> };
  GetTelemetrySubscriptions: { ClientInstanceID: KmsgUuid; SubscriptionID: number; RequestedMetrics: string[] | null };
  IncrementalAlterConfigs: { Resources: PerRequested<KmsgResult> };
  InitProducerID: Producer;
  JoinGroup: { MemberID: string; Generation: number };
  ListGroups: { Groups: { Group: string; GroupType: string }[] | null };
  ListOffsets: ByPartition<{ Offset: number; LeaderEpoch: number }>;
  Metadata: {
    Topics: PerRequested<
      KmsgResult & {
        Topic: string;
        AuthorizedOperations: number;
        Partitions: (KmsgResult & { Partition: number; Leader: number; ISR: number[]; Replicas: number[] })[];
      }
    >;
  };
  OffsetCommit: ByPartition;
  OffsetFetch: ByPartition<{ Offset: number; Metadata: string | null }>;
  Produce: ByPartition<{ BaseOffset: number }>;
  ReadShareGroupStateSummary: ByPartition;
  SASLAuthenticate: { SASLAuthBytes: string | null };
  ShareFetch: ByPartition<{ Records: string; AcquiredRecords: AcquiredRecords[] | null }>;
  ShareGroupDescribe: { Groups: PerRequested<{ Members: ShareMember[] | null }> };
  ShareGroupHeartbeat: ShareMember;
  StreamsGroupDescribe: DescribedAssignment<'ActiveTasks'>;
  StreamsGroupHeartbeat: { MemberEpoch: number; ActiveTasks: unknown[] | null };
  SyncGroup: { MemberAssignment: string | null };
}

/**
 * The response of an API, by kmsg's name for it. If no response came, only `failure` is set: code that does not check
 * `failure` then throws or compares undefined. An API without a top-level error code has no `ErrorCode`.
 */
export type KmsgResponse<Api extends string = string> = {
  failure?: 'closed' | 'timeout';
  ErrorCode: number;
} & (Api extends keyof FieldsByApi ? FieldsByApi[Api] : unknown);
