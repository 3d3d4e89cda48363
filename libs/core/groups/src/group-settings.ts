/** The broker configuration of the group coordinator. */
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

/** The name of a server-side assignor. */
export type AssignorName = 'uniform' | 'range';

/** The broker configuration for consumer groups (KIP-848). */
export interface ConsumerGroupSettings {
  /** `group.consumer.max.size` */
  readonly membersMax: number;
  /** `group.consumer.assignors`. Never empty; the first is the default for groups whose members request none. */
  readonly assignors: readonly AssignorName[];
  /** From `group.consumer.migration.policy`: whether a joining KIP-848 member upgrades a classic group. */
  readonly canUpgrade: boolean;
  /** From `group.consumer.migration.policy`: whether a group is downgraded when its last KIP-848 member leaves. */
  readonly canDowngrade: boolean;
  /**
   * `group.consumer.regex.refresh.interval.ms`: patterns are resolved again after this time even if nothing changed.
   */
  readonly patternRefreshMs: number;
}

/** The timing configuration of one consumer group: its group config, falling back to the broker's `group.*` keys. */
export interface ConsumerGroupTimes {
  /** `consumer.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `consumer.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `consumer.assignment.interval.ms`: minimum interval between target assignments. */
  readonly assignmentIntervalMs: number;
}

/** The configuration of one share group: its group config, falling back to the broker's `group.*` keys. */
export interface ShareGroupSettings {
  /** `group.share.max.size` */
  readonly membersMax: number;
  /** `share.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `share.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `share.assignment.interval.ms`: minimum interval between target assignments. */
  readonly assignmentIntervalMs: number;
}

/** The broker configuration for streams groups (KIP-1071). */
export interface StreamsGroupSettings {
  /** `group.streams.max.size` */
  readonly membersMax: number;
}

/** The configuration of one streams group: its group config, falling back to the broker's `group.*` keys. */
export interface StreamsGroupTimes {
  /** `streams.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `streams.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `streams.assignment.interval.ms`: minimum interval between target assignments. */
  readonly assignmentIntervalMs: number;
  /** `streams.initial.rebalance.delay.ms`: how long a new group waits for more members before the first assignment. */
  readonly initialRebalanceDelayMs: number;
  /** `streams.num.standby.replicas`: number of standby replicas of each stateful task. */
  readonly standbyReplicas: number;
  /** `streams.rack.aware.assignment.tags`: client tags that every member must have. */
  readonly requiredTags: readonly string[];
}
