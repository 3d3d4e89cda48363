# The notes column of the API table in docs/reference/protocol-coverage.md. `npm run generate` takes the versions from the code.
# An API without notes needs no entry. `partial: true` marks an API with a missing feature; its notes also appear in the README
# of milena-kafka. The table is sorted by API key, so a note must not refer to the entry above it.
served:
  Produce:
    notes: >-
      Versions 0-2 get UNSUPPORTED_VERSION per partition; they are advertised because librdkafka otherwise disables compression
      (KAFKA-18659). From v12 the broker adds the partition to the transaction; for earlier versions it verifies the partition
      (KIP-890). A transactional batch without a transactional id gets TRANSACTIONAL_ID_AUTHORIZATION_FAILED. zstd below v7 gets
      UNSUPPORTED_COMPRESSION_TYPE. With acks=0, an error closes the connection. Internal topics get INVALID_TOPIC_EXCEPTION for
      every client. acks=-10000 is Milena's own conditional append
  Fetch:
    partial: true
    notes: >-
      Fetch sessions (KIP-227) hold 100,000 partitions in total; a new session evicts only a session that has been idle for two
      minutes. A request with a replica id gets INVALID_REQUEST, because followers use gRPC. Only in-sync followers serve
      consumers, and only those with a rack or the current leader epoch (KIP-392); any follower serves the debugging replica id. zstd below
      v10 gets UNSUPPORTED_COMPRESSION_TYPE
  ListOffsets:
    notes: Supports the special timestamps -1 to -6. In a tiered topic, -3 also searches the remote log, which Kafka does not
  Metadata:
    notes: Topic ids from v12. Without an authorizer, the response lists all operations as authorized
  ApiVersions:
    notes: >-
      An unknown version gets a v0 response with UNSUPPORTED_VERSION. New clusters finalize `transaction.version` 2, and
      `group.version`, `share.version` and `streams.version` 1. Older clusters need `milena features upgrade`
  CreateTopics:
    notes: >-
      The broker forwards the request to the active controller, and responds when its own metadata image has the topic. Without a
      controller it returns NOT_CONTROLLER or REQUEST_TIMED_OUT. Internal topics get INVALID_REQUEST, because brokers create them
      on demand
  DeleteTopics:
    notes: Same notes as CreateTopics
  InitProducerId:
    notes: >-
      Kafka 4.4 does not advertise v6 (two-phase commit, KIP-939) either. At most 100,000 transactional ids per partition of
      `__transaction_state`
  DescribeCluster:
    notes: Endpoint type 2 (controllers) gets MISMATCHED_ENDPOINT_TYPE on a broker
  DescribeProducers:
    notes: Returns the producer state of the broker's own replica, whether leader or follower
  DescribeTopicPartitions:
    notes: At most 2,000 partitions per page. Includes the eligible leader replicas and the last known ELR (KIP-966)
  FindCoordinator:
    notes: Groups, transactional ids and, from v6, share partitions
  JoinGroup:
    notes: >-
      The classic group protocol, with static membership (KIP-345), required member ids (KIP-394) and skipped assignments (KIP-814)
  OffsetCommit:
    notes: Topic ids from v10. Below v9, a group that no longer exists gets ILLEGAL_GENERATION
  OffsetFetch:
    notes: Topic ids from v10
  DescribeGroups:
    notes: A group named twice is described once. Classic groups only, as in Kafka
  ConsumerGroupHeartbeat:
    notes: >-
      `group.protocol=consumer` (KIP-848). Returns UNSUPPORTED_VERSION while `group.version` is 0, as it is in ZooKeeper mode
  ConsumerGroupDescribe:
    notes: Same notes as ConsumerGroupHeartbeat
  StreamsGroupHeartbeat:
    notes: >-
      `group.protocol=streams` (KIP-1071). Returns UNSUPPORTED_VERSION while `streams.version` is 0, as it is in ZooKeeper mode. As
      in Kafka 4.4, there are no warm-up tasks, rack-aware standby tasks, regular expressions or topology updates. At most 1,000
      subtopologies and 10,000 internal topics
  StreamsGroupDescribe:
    notes: Same notes as StreamsGroupHeartbeat. No topology descriptions
  StreamsGroupTopologyDescriptionUpdate:
    notes: Returns UNSUPPORTED_VERSION, as Kafka does without a plugin that stores topology descriptions
  DescribeConfigs:
    partial: true
    notes: >-
      Supports topics, brokers, groups and client metrics subscriptions, with synonyms, types and documentation. The only broker
      logger is `root`. A resource named twice is described once. [Configuration differences](#configurations)
  IncrementalAlterConfigs:
    partial: true
    notes: Supports topics, brokers, groups and client metrics subscriptions. The only broker logger is `root`
  AlterConfigs:
    partial: true
    notes: Supports topics, brokers, groups and client metrics subscriptions. As in Kafka, it cannot change broker loggers
  CreatePartitions:
    notes: >-
      Internal topics get INVALID_TOPIC_EXCEPTION, because their partition count determines where each key is stored. During a
      reassignment, new partitions get the replication factor of its target
  DeleteRecords:
    notes: >-
      Internal topics get INVALID_TOPIC_EXCEPTION. Topics with only the `compact` cleanup policy get POLICY_VIOLATION
  AlterPartitionReassignments:
    notes: >-
      Replacing a reassignment immediately drops the replicas that it was adding, so a cancellation always restores the original
      assignment. A cancellation is rejected if the ISR contains only new replicas, unless unclean leader election is enabled. More
      than 10,000 partitions in a request get POLICY_VIOLATION
  ListPartitionReassignments:
    notes: Served from the broker's own metadata image
  ElectLeaders:
    notes: More than 10,000 elections in a request get POLICY_VIOLATION
  UpdateFeatures:
    notes: >-
      Updates are atomic in every version. The quorum itself upgrades `kraft.version`, and returns FEATURE_UPDATE_FAILED until
      every voter has contacted the leader
  UnregisterBroker:
    notes: >-
      The broker's replicas stay assigned, and a running broker registers again. Also unregisters a controller that is no longer a
      voter; a voter gets INVALID_REQUEST
  UnregisterController:
    notes: A voter gets INVALID_REQUEST
  DescribeLogDirs:
    notes: Reports cordoned log directories (KIP-1066)
  AddPartitionsToTxn:
    notes: Sent by clients older than KIP-890 before they produce
  AddOffsetsToTxn:
    notes: Sent by clients older than KIP-890 before they commit offsets
  EndTxn:
    notes: From v5, returns a new producer epoch for the next transaction
  TxnOffsetCommit:
    notes: Topic ids from v6. Below v6, GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH become ILLEGAL_GENERATION
  WriteTxnMarkers:
    notes: For administrators who abort a hanging transaction. Coordinators use gRPC
  DescribeTransactions:
    notes: A transactional id named twice is described once
  ListTransactions:
    notes: The broker matches patterns (v2) in linear time, against a few transactional ids at a time
  DescribeQuorum:
    notes: Forwarded to the quorum leader. Voter endpoints have the name of the controller listener
  AddRaftVoter:
    notes: Executed by the quorum leader. A voter has one endpoint, the controller listener
  RemoveRaftVoter:
    notes: Executed by the quorum leader, which can also remove itself
  SaslHandshake:
    notes: >-
      PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER, with re-authentication (KIP-368). No GSSAPI. See
      [authentication](../security/authentication.md)
  SaslAuthenticate:
    notes: Same notes as SaslHandshake
  DescribeAcls:
    notes: >-
      Returns SECURITY_DISABLED without `authorizer.class.name`. ACLs on the schema registry's subjects are not visible here. At
      most 100,000 ACLs
  CreateAcls:
    notes: Same notes as DescribeAcls
  DeleteAcls:
    notes: Same notes as DescribeAcls
  CreateDelegationToken:
    notes: >-
      Milena has no delegation tokens. Returns DELEGATION_TOKEN_AUTH_DISABLED, or DELEGATION_TOKEN_REQUEST_NOT_ALLOWED to an
      unauthenticated client
  RenewDelegationToken:
    notes: Same notes as CreateDelegationToken
  ExpireDelegationToken:
    notes: Same notes as CreateDelegationToken
  DescribeDelegationToken:
    notes: Same notes as CreateDelegationToken
  DescribeUserScramCredentials:
    notes: Served from the broker's own metadata image
  AlterUserScramCredentials:
    notes: >-
      Credentials are stored in the metadata log. The broker that receives the salted password does not forward it
  DescribeClientQuotas:
    notes: Served from the broker's own metadata image
  AlterClientQuotas:
    notes: >-
      Each broker enforces quotas separately, including `controller_mutation_rate` for the topic changes that it receives. An `ip`
      entity must be an IP address, not a host name
  GetTelemetrySubscriptions:
    notes: >-
      Client metrics (KIP-714), for subscriptions created with `kafka-client-metrics.sh`. Advertised only while a subscription
      exists, so clients that started before the first one may need a restart. Kafka advertises it only with a plugin
  PushTelemetry:
    notes: >-
      The receiving broker exports each client's latest gauges and sums as `milena_client_metric` at `/metrics`, up to 20,000 values
      for all clients together. A push may decompress to at most four times `telemetry.max.bytes`
  ShareGroupHeartbeat:
    notes: >-
      Share groups (KIP-932). Returns UNSUPPORTED_VERSION while `share.version` is 0, as it is in ZooKeeper mode. New partitions are
      assigned with the first heartbeat instead of the second
  ShareGroupDescribe:
    notes: Same notes as ShareGroupHeartbeat
  ShareFetch:
    notes: From `share.version` 2, records that no consumer accepts are reported in a dead-letter topic (KIP-1191)
  ShareAcknowledge:
    notes: Accept, release, reject and, from v2, renew (KIP-1222)
  InitializeShareGroupState:
    notes: The share coordinator serves this API to Kafka clients. Brokers use gRPC with each other
  ReadShareGroupState:
    notes: Same notes as InitializeShareGroupState
  WriteShareGroupState:
    notes: Same notes as InitializeShareGroupState
  DeleteShareGroupState:
    notes: Same notes as InitializeShareGroupState
  ReadShareGroupStateSummary:
    notes: Same notes as InitializeShareGroupState
  DescribeShareGroupOffsets:
    notes: The lag does not count records below the log start offset
missing:
