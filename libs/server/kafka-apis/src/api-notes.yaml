# What docs/reference/protocol-coverage.md says of an API beside its versions, which come from the code: `npm run generate` makes the
# table of it. An API that is served and has nothing to say needs no line; `partial: true` where something of it is missing.
served:
  Produce:
    notes: >-
      0-2 get UNSUPPORTED_VERSION per partition; they are advertised because librdkafka compresses nothing otherwise
      (KAFKA-18659). From v12 on writing adds the partition to the transaction, before it is verified (KIP-890). A transactional
      batch without a transactional id gets TRANSACTIONAL_ID_AUTHORIZATION_FAILED. zstd below v7 gets
      UNSUPPORTED_COMPRESSION_TYPE. With acks=0 an error closes the connection. Internal topics get INVALID_TOPIC_EXCEPTION,
      whoever asks
  Fetch:
    partial: true
    notes: >-
      Sessions (KIP-227) hold 100,000 partitions in all; only one that is unused for two minutes gives way to a new one. A
      replica id gets INVALID_REQUEST: replicas use gRPC. No preferred read replica. zstd below v10 gets
      UNSUPPORTED_COMPRESSION_TYPE
  ListOffsets:
    notes: -1, -2, -3; -4 equals -2, and -5 and -6 answer offset -1, because nothing is tiered
  Metadata:
    notes: Topics by id from v12; authorized operations are all set while there is no authorizer
  ApiVersions:
    notes: >-
      An unknown version is answered in v0 form with UNSUPPORTED_VERSION. New clusters finalize `transaction.version` 2, and
      `group.version`, `share.version` and `streams.version` 1; others after `milena features` raised them
  CreateTopics:
    notes: >-
      Passed on to the active controller; answered when the asked broker's own image has the topic. Without a controller
      NOT_CONTROLLER or REQUEST_TIMED_OUT. Internal topics get INVALID_REQUEST: brokers create them when they need them
  DeleteTopics:
    notes: likewise
  InitProducerId:
    notes: >-
      Kafka 4.4 keeps v6 (two-phase commit, KIP-939) to itself, too. At most 100,000 transactional ids per partition of
      `__transaction_state`
  DescribeCluster:
    notes: Endpoint type 2 (controllers) gets MISMATCHED_ENDPOINT_TYPE on a broker
  DescribeProducers:
    notes: What the asked broker's replica knows, leader or not
  DescribeTopicPartitions:
    notes: Pages of at most 2,000; with eligible leader replicas and the last known ELR (KIP-966)
  FindCoordinator:
    notes: Groups, transactional ids, and from v6 partitions that groups share
  JoinGroup:
    notes: >-
      The classic group protocol with static members (KIP-345), known member ids (KIP-394) and skipped assignments (KIP-814)
  OffsetCommit:
    notes: Topics by id from v10. A group that is gone is ILLEGAL_GENERATION below v9
  OffsetFetch:
    notes: Topics by id from v10
  DescribeGroups:
    notes: A group named twice is described once. Classic groups only, as in Kafka
  ConsumerGroupHeartbeat:
    notes: >-
      `group.protocol=consumer` (KIP-848). UNSUPPORTED_VERSION while `group.version` is 0, as in ZooKeeper mode
  ConsumerGroupDescribe:
    notes: likewise
  StreamsGroupHeartbeat:
    notes: >-
      `group.protocol=streams` (KIP-1071). UNSUPPORTED_VERSION while `streams.version` is 0, as in ZooKeeper mode. No warm-up tasks,
      rack-aware copies, regular expressions or changes of a topology, as in Kafka 4.4. At most 1,000 subtopologies and 10,000
      internal topics
  StreamsGroupDescribe:
    notes: likewise; no descriptions of topologies
  StreamsGroupTopologyDescriptionUpdate:
    notes: UNSUPPORTED_VERSION, as in Kafka without a plugin that keeps descriptions
  DescribeConfigs:
    partial: true
    notes: >-
      Topics, brokers, groups and subscriptions to client metrics, with synonyms, types and documentation; loggers get
      INVALID_REQUEST. A resource named twice is described once. [Where configurations differ](#configurations)
  IncrementalAlterConfigs:
    partial: true
    notes: The same resources
  AlterConfigs:
    partial: true
    notes: The same resources
  CreatePartitions:
    notes: >-
      Internal topics get INVALID_TOPIC_EXCEPTION: what they hold is placed by their number of partitions. While a partition of
      the topic is being reassigned: REASSIGNMENT_IN_PROGRESS
  ListConfigResources:
    notes: No loggers
  DeleteRecords:
    partial: true
    notes: >-
      Answered when the leader has deleted; followers do with their next fetch, so the low watermark is the leader's. Internal
      topics get INVALID_TOPIC_EXCEPTION, topics that are only compacted POLICY_VIOLATION
  AlterPartitionReassignments:
    notes: >-
      Replacing a reassignment drops what it was adding at once, so that a cancel always restores where the partition was at
      first. Cancelling is refused when only new replicas are in sync, unless unclean elections are allowed. At most 10,000
      partitions a request, else POLICY_VIOLATION. No throttles: their keys are kept and do nothing
  ListPartitionReassignments:
    notes: From the asked broker's own image
  ElectLeaders:
    notes: At most 10,000 elections a request, else POLICY_VIOLATION
  UpdateFeatures:
    notes: >-
      All updates or none in every version; kraft.version is raised in the quorum itself, with FEATURE_UPDATE_FAILED while a
      voter has not been heard
  UnregisterBroker:
    notes: >-
      Replicas stay assigned; a broker that is alive registers again; forgets a controller that votes no more, too, and refuses
      a voter (INVALID_REQUEST)
  UnregisterController:
    notes: Refuses a voter (INVALID_REQUEST)
  DescribeLogDirs:
    notes: No directory is ever cordoned
  AddPartitionsToTxn:
    notes: What older clients send before they write
  AddOffsetsToTxn:
    notes: likewise
  EndTxn:
    notes: From v5 on with a new producer epoch for the next transaction
  TxnOffsetCommit:
    notes: Topics by id from v6. GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH are ILLEGAL_GENERATION below v6
  WriteTxnMarkers:
    notes: For administrators that abort a hanging transaction; coordinators use gRPC
  DescribeTransactions:
    notes: An id that is named twice is described once
  ListTransactions:
    notes: Patterns (v2) are matched in linear time, and some ids at a time
  DescribeQuorum:
    notes: Asked of the leader; the listener of voters has the name of the controllers' listener
  AddRaftVoter:
    notes: Carried out by the leader; a voter has one endpoint, that of the controllers' listener
  RemoveRaftVoter:
    notes: Carried out by the leader, be it itself that goes
  SaslHandshake:
    notes: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, again on an open connection (KIP-368); no GSSAPI. See [authentication.md](../security/authentication.md)
  SaslAuthenticate:
    notes: likewise
  DescribeAcls:
    notes: SECURITY_DISABLED without `authorizer.class.name`. Changes need `acl.version` 1, CIDR hosts 2; at most 100,000 ACLs
  CreateAcls:
    notes: likewise
  DeleteAcls:
    notes: likewise
  CreateDelegationToken:
    notes: There are none. DELEGATION_TOKEN_AUTH_DISABLED, and DELEGATION_TOKEN_REQUEST_NOT_ALLOWED for who has not logged in
  RenewDelegationToken:
    notes: likewise
  ExpireDelegationToken:
    notes: likewise
  DescribeDelegationToken:
    notes: likewise
  DescribeUserScramCredentials:
    notes: From the asked broker's own image
  AlterUserScramCredentials:
    notes: >-
      Kept in the metadata log; the salted password ends at the asked broker. Needs
      `metadata.version` 29
  DescribeClientQuotas:
    notes: From the asked broker's own image
  AlterClientQuotas:
    notes: >-
      Quotas hold for each broker, `controller_mutation_rate` too: for the topics that are changed through it. An address is an IP
      address, not a name. Needs `metadata.version` 29
  GetTelemetrySubscriptions:
    notes: >-
      Metrics of clients (KIP-714) for the subscriptions that `kafka-client-metrics.sh` makes. Kafka advertises the API only with
      a plugin that receives them
  PushTelemetry:
    notes: >-
      What a client pushed last is shown as `milena_client_metric` at `/metrics` of the asked broker: gauges and sums, 20,000
      numbers of all clients together. A push opens to at most four times `telemetry.max.bytes`
  ShareGroupHeartbeat:
    notes: >-
      Share groups (KIP-932). UNSUPPORTED_VERSION while `share.version` is 0, as in ZooKeeper mode. New partitions come with the
      first heartbeat, not the second
  ShareGroupDescribe:
    notes: likewise
  ShareFetch:
    notes: From `share.version` 2 on, what nobody accepts is told of in a topic for dead letters (KIP-1191)
  ShareAcknowledge:
    notes: Accept, release, reject, and renew from v2 (KIP-1222)
  InitializeShareGroupState:
    notes: Brokers ask each other over gRPC; Kafka's API answers whoever asks the share coordinator
  ReadShareGroupState:
    notes: likewise
  WriteShareGroupState:
    notes: likewise
  DeleteShareGroupState:
    notes: likewise
  ReadShareGroupStateSummary:
    notes: likewise
  DescribeShareGroupOffsets:
    notes: The lag is counted from the end of the leader's log
missing:
