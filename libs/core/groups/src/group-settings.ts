/** What Kafka's keys say about groups. */
export interface GroupSettings {
  /** `group.initial.rebalance.delay.ms` */
  readonly initialRebalanceDelayMs: number;
  /** `group.min.session.timeout.ms` */
  readonly sessionTimeoutMinMs: number;
  /** `group.max.session.timeout.ms` */
  readonly sessionTimeoutMaxMs: number;
  /** `group.max.size` */
  readonly membersMax: number;
  /** `offset.metadata.max.bytes`; counted in UTF-16 code units, as Kafka counts it. */
  readonly offsetMetadataMax: number;
  /** `offsets.retention.minutes` */
  readonly offsetsRetentionMs: number;
  /** `offsets.retention.check.interval.ms` */
  readonly retentionCheckMs: number;
  readonly consumerGroups: ConsumerGroupSettings;
  readonly streamsGroups: StreamsGroupSettings;
}

/** How partitions are shared by the coordinator. */
export type AssignorName = 'uniform' | 'range';

/** What Kafka's keys say about groups of the KIP-848 protocol. */
export interface ConsumerGroupSettings {
  /** `group.consumer.max.size` */
  readonly membersMax: number;
  /** `group.consumer.assignors`; not empty, the first one is for groups whose members name none. */
  readonly assignors: readonly AssignorName[];
  /** `group.consumer.migration.policy`: whether a member of the new protocol turns a classic group into one of it. */
  readonly canUpgrade: boolean;
  /** The same: whether a group becomes a classic one when its last member of the new protocol goes. */
  readonly canDowngrade: boolean;
  /** `group.consumer.regex.refresh.interval.ms`: what a pattern means is looked up again after this time, whatever happened. */
  readonly patternRefreshMs: number;
}

/** Times of one group of the KIP-848 protocol: its own configuration, or the brokers' `group.` keys. */
export interface ConsumerGroupTimes {
  /** `consumer.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `consumer.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `consumer.assignment.interval.ms`: partitions are shared no more often. */
  readonly assignmentIntervalMs: number;
}

/** What is configured for one share group: its own keys, or the brokers' `group.` keys. */
export interface ShareGroupSettings {
  /** `group.share.max.size` */
  readonly membersMax: number;
  /** `share.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `share.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `share.assignment.interval.ms`: partitions are given out no more often. */
  readonly assignmentIntervalMs: number;
}

/** What Kafka's keys say about groups of Kafka Streams. */
export interface StreamsGroupSettings {
  /** `group.streams.max.size` */
  readonly membersMax: number;
}

/** One group of Kafka Streams: its own configuration, or the brokers' `group.` keys. */
export interface StreamsGroupTimes {
  /** `streams.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `streams.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `streams.assignment.interval.ms`: tasks are shared no more often. */
  readonly assignmentIntervalMs: number;
  /** `streams.initial.rebalance.delay.ms`: how long the first member waits for others before tasks are shared. */
  readonly initialRebalanceDelayMs: number;
  /** `streams.num.standby.replicas`: copies of each store beside the one in use. */
  readonly standbyReplicas: number;
  /** `streams.rack.aware.assignment.tags`: tags that members have to have. */
  readonly requiredTags: readonly string[];
}
