# Alert rules for Milena. They assume one Prometheus job per cluster, with `milena` in its name.
# runbook_url is relative to the root of Milena's repository; prefix it with the address of your copy.
groups:
  - name: milena
    rules:
      # last_over_time keeps the alert firing when no controller can be scraped.
      - alert: MilenaNoActiveController
        expr: |
          group by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d]))
          unless sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The cluster does not have exactly one active controller.'
          runbook_url: docs/operate/troubleshooting.md#no-active-controller

      - alert: MilenaOfflinePartitions
        expr: max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions have no leader.'
          runbook_url: docs/operate/troubleshooting.md#offline-partitions

      - alert: MilenaUnderMinIsr
        expr: kafka_server_replicamanager_underminisrpartitioncount > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions led by {{ $labels.instance }} reject acks=all writes.'
          runbook_url: docs/operate/troubleshooting.md#under-replicated-partitions

      - alert: MilenaUncleanLeaderElection
        expr: increase(kafka_controller_controllerstats_uncleanleaderelections_total[30m]) > 0
        labels: { severity: critical }
        annotations:
          summary: 'An unclean leader election may have lost records.'
          runbook_url: docs/operate/troubleshooting.md#offline-partitions

      - alert: MilenaDiskFull
        expr: milena_disk_full == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} rejects writes, because {{ $labels.logDirectory }} is full.'
          runbook_url: docs/operate/troubleshooting.md#a-disk-is-full-or-has-failed

      - alert: MilenaLogDirectoryOffline
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels: { severity: critical }
        annotations:
          summary: 'A log directory of {{ $labels.instance }} has failed.'
          runbook_url: docs/operate/troubleshooting.md#a-disk-is-full-or-has-failed

      - alert: MilenaLogDirectoryStalled
        expr: milena_disk_stalled == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Writes to {{ $labels.logDirectory }} of {{ $labels.instance }} are stalled.'
          runbook_url: docs/operate/troubleshooting.md#a-disk-is-full-or-has-failed

      - alert: MilenaCertificateExpiresSoon
        expr: milena_certificate_expiry_timestamp_seconds{store="keystore"} - time() < 3 * 86400
        labels: { severity: critical }
        annotations:
          summary: 'The certificate of listener {{ $labels.listener }} on {{ $labels.instance }} expires within 3 days, or has expired.'
          runbook_url: docs/operate/troubleshooting.md#a-certificate-expires

      - alert: MilenaNodeDown
        expr: up{job=~".*milena.*"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Prometheus cannot scrape {{ $labels.instance }}.'
          runbook_url: docs/operate/troubleshooting.md#a-node-is-down

      - alert: MilenaSupervisedBrokerDown
        expr: milena_supervised_broker_up == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Broker {{ $labels.node_id }} of the supervisor {{ $labels.instance }} is down or hangs.'
          runbook_url: docs/operate/troubleshooting.md#a-node-is-down

      - alert: MilenaBrokerFenced
        expr: max by (job) (kafka_controller_kafkacontroller_fencedbrokercount) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} brokers are down or cannot reach the controller.'
          runbook_url: docs/operate/troubleshooting.md#a-node-is-down

      - alert: MilenaFrequentControllerElections
        expr: max by (job) (changes(kafka_server_raftmetrics_current_epoch[15m])) > 5
        labels: { severity: warning }
        annotations:
          summary: 'The quorum changed its epoch {{ $value }} times in 15 minutes.'
          runbook_url: docs/operate/troubleshooting.md#frequent-controller-elections

      - alert: MilenaUnderReplicatedPartitions
        expr: kafka_server_replicamanager_underreplicatedpartitions > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions led by {{ $labels.instance }} have a replica outside the ISR.'
          runbook_url: docs/operate/troubleshooting.md#under-replicated-partitions

      - alert: MilenaDiskFillingUp
        expr: milena_disk_free_bytes / milena_disk_total_bytes < 0.2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.logDirectory }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} free space.'
          runbook_url: docs/operate/troubleshooting.md#a-disk-is-full-or-has-failed

      - alert: MilenaBrokerSaturated
        expr: avg_over_time(kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent[5m]) < 0.3
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'The event loop of {{ $labels.instance }} is idle only {{ $value | humanizePercentage }} of the time.'
          runbook_url: docs/operate/troubleshooting.md#high-latency

      # milena_build_info excludes other Node.js applications.
      - alert: MilenaEventLoopDelay
        expr: nodejs_eventloop_lag_p99_seconds > 0.25 and on (job, instance) milena_build_info
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The event loop of {{ $labels.instance }} is delayed by {{ $value | humanizeDuration }}.'
          runbook_url: docs/operate/troubleshooting.md#high-latency

      - alert: MilenaServerErrors
        expr: rate(kafka_network_requestmetrics_errors_total{error=~"UNKNOWN_SERVER_ERROR|KAFKA_STORAGE_ERROR|REQUEST_TIMED_OUT"}[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} responds to {{ $labels.request }} with {{ $labels.error }}.'
          runbook_url: docs/operate/troubleshooting.md#kafka-client-errors

      # `>= 0` drops the partitions whose lag is unknown (NaN), so that they do not hide the lag of the others.
      - alert: MilenaConsumerLag
        expr: sum by (job, consumergroup, topic) (kafka_consumergroup_lag >= 0) > 10000
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Group {{ $labels.consumergroup }} is {{ $value }} records behind on {{ $labels.topic }}.'
          runbook_url: docs/operate/troubleshooting.md#consumer-lag-grows

      # A single offset may be a transaction marker, which many consumers never commit.
      - alert: MilenaConsumerMissedRecords
        expr: |
          milena_consumergroup_missed_records > 1
          and milena_consumergroup_missed_records > min_over_time(milena_consumergroup_missed_records[1h])
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} records of {{ $labels.topic }} were deleted before group {{ $labels.consumergroup }} read them.'
          runbook_url: docs/operate/troubleshooting.md#consumer-lag-grows

      # The default transaction.max.timeout.ms plus five minutes.
      - alert: MilenaTransactionStuck
        expr: milena_transaction_oldest_age_seconds > 1200
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'A transaction coordinated by {{ $labels.instance }} has been open for {{ $value | humanizeDuration }}.'
          runbook_url: docs/operate/troubleshooting.md#a-transaction-stays-open

      # A CA that has already expired may be an unused entry of the truststore, so it does not alert.
      - alert: MilenaCertificateExpires
        expr: milena_certificate_expiry_timestamp_seconds - time() < 14 * 86400 > 0
        labels: { severity: warning }
        annotations:
          summary: 'A certificate in the {{ $labels.store }} of listener {{ $labels.listener }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.'
          runbook_url: docs/operate/troubleshooting.md#a-certificate-expires

      - alert: MilenaCorruptLog
        expr: milena_log_corrupt_ranges > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot repair {{ $value }} corrupt ranges in its logs.'
          runbook_url: docs/operate/troubleshooting.md#a-log-is-corrupt

      - alert: MilenaCompactionFailed
        expr: kafka_log_logcleanermanager_uncleanable_partitions_count > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot compact {{ $value }} partitions.'
          runbook_url: docs/operate/troubleshooting.md#compaction-has-failed

      - alert: MilenaConnectionsRejected
        expr: rate(milena_connections_rejected_total[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} rejects connections on {{ $labels.listener }} ({{ $labels.reason }}).'
          runbook_url: docs/operate/troubleshooting.md#connections-are-closed-without-an-error

      - alert: MilenaAuditBudgetExceeded
        expr: increase(milena_audit_budget_exceeded_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'A principal has used up its audit budget on {{ $labels.instance }}.'
          runbook_url: docs/operate/troubleshooting.md#an-audit-budget-is-used-up

      - alert: MilenaZnodesNearLimit
        expr: max by (job) (milena_zookeeper_tree_bytes / milena_zookeeper_tree_bytes_max) > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The znodes use {{ $value | humanizePercentage }} of zookeeper.tree.bytes.max.'
          runbook_url: docs/operate/troubleshooting.md#zookeeper-client-errors

      - alert: MilenaSchemaRegistryUnhealthy
        expr: milena_schema_registry_healthy == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The schema registry {{ $labels.instance }} cannot read its topic, or must not write to it.'
          runbook_url: docs/operate/troubleshooting.md#the-schema-registry-is-unhealthy

      - alert: MilenaObjectStoreUnavailable
        expr: milena_remote_store_available == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot use the object store, so tiered topics do not shrink on its disks.'
          runbook_url: docs/operate/troubleshooting.md#the-object-store-is-unavailable

      - alert: MilenaUploadsDelayed
        expr: max by (job, topic) (milena_remote_upload_wait_seconds) > 1200
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'A segment of topic {{ $labels.topic }} has waited {{ $value | humanizeDuration }} for its upload.'
          runbook_url: docs/operate/troubleshooting.md#uploads-are-delayed

      - alert: MilenaRemoteReadsFailing
        expr: rate(kafka_server_brokertopicmetrics_remotefetcherrors_total{topic!=""}[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} fails to read records of topic {{ $labels.topic }} from the object store.'
          runbook_url: docs/operate/troubleshooting.md#reads-from-the-object-store-fail

      - alert: MilenaRetentionPaused
        expr: max by (job) (milena_remote_retention_paused) == 1
        for: 4h
        labels: { severity: warning }
        annotations:
          summary: 'A restore or a take-over has paused retention, so tiered topics shrink neither on the disks nor in the object store.'
          runbook_url: docs/operate/troubleshooting.md#retention-is-paused

      - alert: MilenaUnexplainedObjects
        expr: sum by (job) (milena_remote_unexplained_bytes) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'The object store has {{ $value | humanize1024 }}B that no manifest refers to, and that may be the only copy of records.'
          runbook_url: docs/operate/troubleshooting.md#the-object-store-has-unexplained-objects

      - alert: MilenaRecoveryPointOverdue
        expr: max by (job) (milena_backup_recovery_point_overdue) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The backup has completed no recovery point for more than three intervals, so a restore would lose more work than planned.'
          runbook_url: docs/operate/troubleshooting.md#the-recovery-point-is-overdue

      - alert: MilenaMirrorLinkFailing
        expr: max by (job, link) (milena_mirror_link_sync_age_seconds) > 120
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Link {{ $labels.link }} has not synced with its source for {{ $value | humanizeDuration }}.'
          runbook_url: docs/operate/troubleshooting.md#a-mirror-is-behind-or-has-stopped

      - alert: MilenaMirrorLag
        expr: max by (job, link) (milena_mirror_lag_seconds) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'A topic of link {{ $labels.link }} is {{ $value | humanizeDuration }} behind its source.'
          runbook_url: docs/operate/troubleshooting.md#a-mirror-is-behind-or-has-stopped

      - alert: MilenaMirrorStopped
        expr: sum by (job, link, topic) (milena_mirror_stopped_partitions) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions of mirror topic {{ $labels.topic }} have stopped.'
          runbook_url: docs/operate/troubleshooting.md#a-mirror-is-behind-or-has-stopped

      - alert: MilenaMirrorTopicFailed
        expr: max by (job, link) (milena_mirror_topics{state="failed"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The source of link {{ $labels.link }} has deleted or re-created {{ $value }} topics.'
          runbook_url: docs/operate/troubleshooting.md#a-mirror-is-behind-or-has-stopped

      - alert: MilenaMirrorRecordsLost
        expr: sum by (job, link) (increase(milena_mirror_missed_offsets_total[1h]) + increase(milena_mirror_truncated_offsets_total[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Link {{ $labels.link }} has missed records, or deleted records that its source had lost.'
          runbook_url: docs/operate/troubleshooting.md#a-mirror-is-behind-or-has-stopped

      - alert: MilenaMirrorSourceWritten
        expr: max by (job, link) (milena_mirror_records_after_cutover) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The source of link {{ $labels.link }} has {{ $value }} records beyond the cutover.'
          runbook_url: docs/operate/troubleshooting.md#a-mirror-is-behind-or-has-stopped
