# Run with `promtool test rules alerts.test.yaml`. Each test gives one alert two clusters: the alert must fire for the
# job milena-bad and stay quiet for the job milena-good. The conformance case requires such a test for every alert.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: MilenaNoActiveController
    interval: 1m
    input_series:
      - series: kafka_controller_kafkacontroller_activecontrollercount{job="milena-bad"}
        values: 0x60
      - series: kafka_controller_kafkacontroller_activecontrollercount{job="milena-good"}
        values: 1x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaNoActiveController",alertstate="firing"})
        eval_time: 30m
        exp_samples: &only-bad [{ labels: '{job="milena-bad"}', value: 1 }]

  - name: MilenaOfflinePartitions
    interval: 1m
    input_series:
      - series: kafka_controller_kafkacontroller_offlinepartitionscount{job="milena-bad"}
        values: 1x60
      - series: kafka_controller_kafkacontroller_offlinepartitionscount{job="milena-good"}
        values: 0x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaOfflinePartitions",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaUnderMinIsr
    interval: 1m
    input_series:
      - series: kafka_server_replicamanager_underminisrpartitioncount{job="milena-bad"}
        values: 1x60
      - series: kafka_server_replicamanager_underminisrpartitioncount{job="milena-good"}
        values: 0x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaUnderMinIsr",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaUncleanLeaderElection
    interval: 1m
    input_series:
      - series: kafka_controller_controllerstats_uncleanleaderelections_total{job="milena-bad"}
        values: 0x15 1x44
      - series: kafka_controller_controllerstats_uncleanleaderelections_total{job="milena-good"}
        values: 3x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaUncleanLeaderElection",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaDiskFull
    interval: 1m
    input_series:
      - series: milena_disk_full{job="milena-bad"}
        values: 1x60
      - series: milena_disk_full{job="milena-good"}
        values: 0x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaDiskFull",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaLogDirectoryOffline
    interval: 1m
    input_series:
      - series: kafka_log_logmanager_offlinelogdirectorycount{job="milena-bad"}
        values: 1x60
      - series: kafka_log_logmanager_offlinelogdirectorycount{job="milena-good"}
        values: 0x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaLogDirectoryOffline",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaLogDirectoryStalled
    interval: 1m
    input_series:
      - series: milena_disk_stalled{job="milena-bad"}
        values: 1x60
      - series: milena_disk_stalled{job="milena-good"}
        values: 0x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaLogDirectoryStalled",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaCertificateExpiresSoon
    interval: 1m
    input_series:
      - series: milena_certificate_expiry_timestamp_seconds{job="milena-bad",store="keystore"}
        values: 86400x60
      - series: milena_certificate_expiry_timestamp_seconds{job="milena-good",store="keystore"}
        values: 432000x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaCertificateExpiresSoon",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaNodeDown
    interval: 1m
    input_series:
      - series: up{job="milena-bad"}
        values: 0x60
      - series: up{job="milena-good"}
        values: 1x27 0x2 1x29
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaNodeDown",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaSupervisedBrokerDown
    interval: 1m
    input_series:
      - series: milena_supervised_broker_up{job="milena-bad",node_id="1"}
        values: 1x60
      - series: milena_supervised_broker_up{job="milena-bad",node_id="1001"}
        values: 0x60
      - series: milena_supervised_broker_up{job="milena-good",node_id="1"}
        values: 1x27 0x2 1x29
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaSupervisedBrokerDown",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaBrokerFenced
    interval: 1m
    input_series:
      - series: kafka_controller_kafkacontroller_fencedbrokercount{job="milena-bad"}
        values: 1x60
      - series: kafka_controller_kafkacontroller_fencedbrokercount{job="milena-good"}
        values: 0x25 1x6 0x27
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaBrokerFenced",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaFrequentControllerElections
    interval: 1m
    input_series:
      - series: kafka_server_raftmetrics_current_epoch{job="milena-bad"}
        values: 1+1x60
      - series: kafka_server_raftmetrics_current_epoch{job="milena-good"}
        values: 1x20 2 3 4x37
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaFrequentControllerElections",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaUnderReplicatedPartitions
    interval: 1m
    input_series:
      - series: kafka_server_replicamanager_underreplicatedpartitions{job="milena-bad"}
        values: 1x60
      - series: kafka_server_replicamanager_underreplicatedpartitions{job="milena-good"}
        values: 0x25 1x6 0x27
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaUnderReplicatedPartitions",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaDiskFillingUp
    interval: 1m
    input_series:
      - series: milena_disk_free_bytes{job="milena-bad"}
        values: 19x60
      - series: milena_disk_free_bytes{job="milena-good"}
        values: 21x60
      - series: milena_disk_total_bytes{job="milena-bad"}
        values: 100x60
      - series: milena_disk_total_bytes{job="milena-good"}
        values: 100x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaDiskFillingUp",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaBrokerSaturated
    interval: 1m
    input_series:
      - series: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent{job="milena-bad"}
        values: 0.2x60
      - series: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent{job="milena-good"}
        values: 0.4x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaBrokerSaturated",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaEventLoopDelay
    interval: 1m
    input_series:
      - series: nodejs_eventloop_lag_p99_seconds{job="milena-bad"}
        values: 0.5x60
      - series: nodejs_eventloop_lag_p99_seconds{job="milena-good"}
        values: 0.02x60
      - series: milena_build_info{job="milena-bad"}
        values: 1x60
      - series: milena_build_info{job="milena-good"}
        values: 1x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaEventLoopDelay",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaServerErrors
    interval: 1m
    input_series:
      - series: kafka_network_requestmetrics_errors_total{job="milena-bad",error="KAFKA_STORAGE_ERROR"}
        values: 0+5x60
      - series: kafka_network_requestmetrics_errors_total{job="milena-good",error="KAFKA_STORAGE_ERROR"}
        values: 9x60
      - series: kafka_network_requestmetrics_errors_total{job="milena-bad",error="NOT_LEADER_OR_FOLLOWER"}
        values: 0x60
      - series: kafka_network_requestmetrics_errors_total{job="milena-good",error="NOT_LEADER_OR_FOLLOWER"}
        values: 0+5x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaServerErrors",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaConsumerLag
    interval: 1m
    input_series:
      - series: kafka_consumergroup_lag{job="milena-bad",consumergroup="g",topic="t",partition="0"}
        values: 20000+1000x60
      - series: kafka_consumergroup_lag{job="milena-bad",consumergroup="g",topic="t",partition="1"}
        values: NaNx60
      - series: kafka_consumergroup_lag{job="milena-good",consumergroup="g",topic="t",partition="0"}
        values: 1000x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaConsumerLag",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaConsumerMissedRecords
    interval: 1m
    input_series:
      - series: milena_consumergroup_missed_records{job="milena-bad",consumergroup="g",topic="t"}
        values: 0x20 500x40
      - series: milena_consumergroup_missed_records{job="milena-good",consumergroup="g",topic="t"}
        values: 0x20 1x40
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaConsumerMissedRecords",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaTransactionStuck
    interval: 1m
    input_series:
      - series: milena_transaction_oldest_age_seconds{job="milena-bad"}
        values: 0+60x60
      - series: milena_transaction_oldest_age_seconds{job="milena-good"}
        values: 900x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaTransactionStuck",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaCertificateExpires
    interval: 1m
    input_series:
      - series: milena_certificate_expiry_timestamp_seconds{job="milena-bad",store="truststore"}
        values: 864000x60
      - series: milena_certificate_expiry_timestamp_seconds{job="milena-good",store="truststore"}
        values: 1728000x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaCertificateExpires",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaCorruptLog
    interval: 1m
    input_series:
      - series: milena_log_corrupt_ranges{job="milena-bad"}
        values: 1x60
      - series: milena_log_corrupt_ranges{job="milena-good"}
        values: 0x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaCorruptLog",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaCompactionFailed
    interval: 1m
    input_series:
      - series: kafka_log_logcleanermanager_uncleanable_partitions_count{job="milena-bad"}
        values: 1x60
      - series: kafka_log_logcleanermanager_uncleanable_partitions_count{job="milena-good"}
        values: 0x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaCompactionFailed",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaConnectionsRejected
    interval: 1m
    input_series:
      - series: milena_connections_rejected_total{job="milena-bad"}
        values: 0+1x60
      - series: milena_connections_rejected_total{job="milena-good"}
        values: 7x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaConnectionsRejected",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaAuditBudgetExceeded
    interval: 1m
    input_series:
      - series: milena_audit_budget_exceeded_total{job="milena-bad"}
        values: 0x25 1x34
      - series: milena_audit_budget_exceeded_total{job="milena-good"}
        values: 7x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaAuditBudgetExceeded",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaSchemaRegistryUnhealthy
    interval: 1m
    input_series:
      - series: milena_schema_registry_healthy{job="milena-bad"}
        values: 0x60
      - series: milena_schema_registry_healthy{job="milena-good"}
        values: 1x27 0x30
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaSchemaRegistryUnhealthy",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaZnodesNearLimit
    interval: 1m
    input_series:
      - series: milena_zookeeper_tree_bytes{job="milena-bad"}
        values: 81x60
      - series: milena_zookeeper_tree_bytes{job="milena-good"}
        values: 79x60
      - series: milena_zookeeper_tree_bytes_max{job="milena-bad"}
        values: 100x60
      - series: milena_zookeeper_tree_bytes_max{job="milena-good"}
        values: 100x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaZnodesNearLimit",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaObjectStoreUnavailable
    interval: 1m
    input_series:
      - series: milena_remote_store_available{job="milena-bad"}
        values: 0x60
      - series: milena_remote_store_available{job="milena-good"}
        values: 1x27 0x2 1x30
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaObjectStoreUnavailable",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaUploadsDelayed
    interval: 1m
    input_series:
      - series: milena_remote_upload_wait_seconds{job="milena-bad",topic="orders"}
        values: 0+60x60
      - series: milena_remote_upload_wait_seconds{job="milena-good",topic="orders"}
        values: 900x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaUploadsDelayed",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaRemoteReadsFailing
    interval: 1m
    input_series:
      - series: kafka_server_brokertopicmetrics_remotefetcherrors_total{job="milena-bad",topic="orders"}
        values: 0+5x60
      - series: kafka_server_brokertopicmetrics_remotefetcherrors_total{job="milena-good",topic="orders"}
        values: 0x25 1x35
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaRemoteReadsFailing",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaRetentionPaused
    interval: 1m
    input_series:
      - series: milena_remote_retention_paused{job="milena-bad"}
        values: 1x300
      - series: milena_remote_retention_paused{job="milena-good"}
        values: 0x120 1x180
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaRetentionPaused",alertstate="firing"})
        eval_time: 5h
        exp_samples: *only-bad

  - name: MilenaUnexplainedObjects
    interval: 1m
    input_series:
      - series: milena_remote_unexplained_bytes{job="milena-bad"}
        values: 1024x60
      - series: milena_remote_unexplained_bytes{job="milena-good"}
        values: 0x25 1024x35
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaUnexplainedObjects",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaRecoveryPointOverdue
    interval: 1m
    input_series:
      - series: milena_backup_recovery_point_overdue{job="milena-bad"}
        values: 1x60
      - series: milena_backup_recovery_point_overdue{job="milena-good"}
        values: 0x27 1x3 0x28
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaRecoveryPointOverdue",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaMirrorLinkFailing
    interval: 1m
    input_series:
      - series: milena_mirror_link_sync_age_seconds{job="milena-bad",link="prod"}
        values: 0+60x60
      - series: milena_mirror_link_sync_age_seconds{job="milena-good",link="prod"}
        values: 3x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaMirrorLinkFailing",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaMirrorLag
    interval: 1m
    input_series:
      - series: milena_mirror_lag_seconds{job="milena-bad",link="prod",topic="orders"}
        values: 0+60x60
      - series: milena_mirror_lag_seconds{job="milena-good",link="prod",topic="orders"}
        values: 0x28 90 0x31
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaMirrorLag",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaMirrorStopped
    interval: 1m
    input_series:
      - series: milena_mirror_stopped_partitions{job="milena-bad",link="prod",topic="orders"}
        values: 1x60
      - series: milena_mirror_stopped_partitions{job="milena-good",link="prod",topic="orders"}
        values: 0x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaMirrorStopped",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaMirrorTopicFailed
    interval: 1m
    input_series:
      - series: milena_mirror_topics{job="milena-bad",link="prod",state="failed"}
        values: 1x60
      - series: milena_mirror_topics{job="milena-good",link="prod",state="failed"}
        values: 0x60
      - series: milena_mirror_topics{job="milena-bad",link="prod",state="mirroring"}
        values: 0x60
      - series: milena_mirror_topics{job="milena-good",link="prod",state="mirroring"}
        values: 1x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaMirrorTopicFailed",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaMirrorRecordsLost
    interval: 1m
    input_series:
      - series: milena_mirror_missed_offsets_total{job="milena-bad",link="prod"}
        values: 0x20 7x40
      - series: milena_mirror_missed_offsets_total{job="milena-good",link="prod"}
        values: 7x60
      - series: milena_mirror_truncated_offsets_total{job="milena-bad",link="prod"}
        values: 0x60
      - series: milena_mirror_truncated_offsets_total{job="milena-good",link="prod"}
        values: 0x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaMirrorRecordsLost",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaMirrorSourceWritten
    interval: 1m
    input_series:
      - series: milena_mirror_records_after_cutover{job="milena-bad",link="prod"}
        values: 3x60
      - series: milena_mirror_records_after_cutover{job="milena-good",link="prod"}
        values: 0x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaMirrorSourceWritten",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaNoActiveController when no controller can be scraped
    interval: 1m
    input_series:
      - series: kafka_controller_kafkacontroller_activecontrollercount{job="milena-bad"}
        values: 1x5 stale
      - series: kafka_controller_kafkacontroller_activecontrollercount{job="milena-good"}
        values: 1x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaNoActiveController",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad

  - name: MilenaCertificateExpiresSoon after the expiry
    interval: 1m
    input_series:
      - series: milena_certificate_expiry_timestamp_seconds{job="milena-bad",store="keystore"}
        values: 60x60
      - series: milena_certificate_expiry_timestamp_seconds{job="milena-good",store="keystore"}
        values: 432000x60
      - series: milena_certificate_expiry_timestamp_seconds{job="milena-bad",store="truststore"}
        values: 432000x60
      - series: milena_certificate_expiry_timestamp_seconds{job="milena-good",store="truststore"}
        values: 60x60
    promql_expr_test:
      - expr: group by (job) (ALERTS{alertname="MilenaCertificateExpiresSoon",alertstate="firing"})
        eval_time: 30m
        exp_samples: *only-bad
