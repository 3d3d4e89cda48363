// The content of the Grafana dashboards.

export interface Dashboard {
  title: string;
  /** Each variable offers the values of a metric's label. */
  variables: { name: string; metric: string; label: string }[];
  /** The single numbers in the top row. */
  stats: [title: string, query: string][];
  graphs: [title: string, grafanaUnit: string, queryByLegend: Record<string, string>][];
}

const JOB = 'job=~"$job"';
const TOPIC = 'topic=~"$topic"';
const GROUP = 'consumergroup=~"$group"';

/** A selector of `metric` in the chosen Prometheus jobs. */
const select = (metric: string, ...matchers: string[]) => `${metric}{${[JOB, ...matchers].join(',')}}`;
const rate = (metric: string, ...matchers: string[]) => `rate(${select(metric, ...matchers)}[$__rate_interval])`;
const replicas = (name: string) => select(`kafka_server_replicamanager_${name}`);
const controller = (name: string) => select(`kafka_controller_kafkacontroller_${name}`);
const raft = (name: string, ...matchers: string[]) => select(`kafka_server_raftmetrics_${name}`, ...matchers);
const traffic = (name: string, matcher: string) => rate(`kafka_server_brokertopicmetrics_${name}_total`, matcher);
/** The series without a topic label is the total of a broker. */
const brokerTraffic = (name: string) => ({ '{{instance}} {{node_id}}': traffic(name, 'topic=""') });
const topicTraffic = (name: string) => ({
  '{{topic}}': `topk(20, sum by (topic) (${traffic(name, `topic!="",${TOPIC}`)}))`,
});
/** The brokers of a supervisor share one instance, and only they have the label node_id. */
const perNode = (query: string) => ({ '{{instance}} {{node_id}}': query });
const perTopic = (metric: string, how = 'sum') => ({
  '{{topic}}': `topk(20, ${how} by (topic) (${select(metric, TOPIC)}))`,
});
const phases = (request: string) =>
  Object.fromEntries(
    ['total', 'local', 'remote', 'throttle'].map((phase) => [
      phase,
      `max(${select(`kafka_network_requestmetrics_${phase}timems`, `request="${request}"`, 'quantile="0.99"')})`,
    ]),
  );

const committed = select('kafka_consumergroup_current_offset', GROUP, TOPIC);
// `max` removes the duplicate series that exist for one scrape after a coordinator has moved.
const lag = `max by (job, consumergroup, topic, partition) (${select('kafka_consumergroup_lag', GROUP, TOPIC)})`;

const topicVariable = { name: 'topic', metric: 'kafka_topic_partitions', label: 'topic' };

const cluster: Dashboard = {
  title: 'Cluster',
  variables: [],
  stats: [
    ['Active brokers', `max(${controller('activebrokercount')})`],
    ['Active controllers', `sum(${controller('activecontrollercount')})`],
    ['Partitions', `max(${controller('globalpartitioncount')})`],
    ['Offline partitions', `max(${controller('offlinepartitionscount')})`],
    ['Under min ISR', `sum(${replicas('underminisrpartitioncount')})`],
    ['Under-replicated', `sum(${replicas('underreplicatedpartitions')})`],
  ],
  graphs: [
    ['Bytes in', 'Bps', brokerTraffic('bytesin')],
    ['Bytes out', 'Bps', brokerTraffic('bytesout')],
    ['Records in', 'cps', brokerTraffic('messagesin')],
    ['Replication bytes in', 'Bps', brokerTraffic('replicationbytesin')],
    ['Replication bytes out', 'Bps', brokerTraffic('replicationbytesout')],
    ['Largest follower lag, in records', 'short', perNode(select('kafka_server_replicafetchermanager_maxlag'))],
    [
      'Requests',
      'reqps',
      { '{{request}}': `sum by (request) (${rate('kafka_network_requestmetrics_requests_total')})` },
    ],
    [
      'Request errors',
      'cps',
      {
        '{{request}} {{error}}': `sum by (request, error) (${rate('kafka_network_requestmetrics_errors_total', 'error!="NONE"')})`,
      },
    ],
    ['Quota violations', 'cps', { '{{quota}}': `sum by (quota) (${rate('milena_quota_violations_total')})` }],
    ['Produce time by phase, p99 of the slowest broker', 'ms', phases('Produce')],
    ['Fetch time by phase, p99 of the slowest broker', 'ms', phases('Fetch')],
    ['Partition leaders', 'short', perNode(replicas('leadercount'))],
    [
      'Completed transactions',
      'cps',
      { '{{outcome}}': `sum by (outcome) (${rate('milena_transactions_completed_total')})` },
    ],
    ['Open transactions', 'short', { '{{state}}': `sum by (state) (${select('milena_transactions_open')})` }],
    ['Oldest open transaction', 's', perNode(select('milena_transaction_oldest_age_seconds'))],
    [
      'Event loop idle',
      'percentunit',
      perNode(select('kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent')),
    ],
    ['Event loop delay, p99 (20 ms when idle)', 's', perNode(select('nodejs_eventloop_lag_p99_seconds'))],
    ['Resident memory', 'bytes', perNode(select('process_resident_memory_bytes'))],
    [
      'Free disk space',
      'percentunit',
      {
        '{{instance}} {{node_id}} {{logDirectory}}': `${select('milena_disk_free_bytes')} / ${select('milena_disk_total_bytes')}`,
      },
    ],
    [
      'Client connections',
      'short',
      perNode(`sum by (instance, node_id) (${select('kafka_server_socket_server_metrics_connection_count')})`),
    ],
    [
      'Time until a certificate expires',
      's',
      {
        '{{instance}} {{node_id}} {{store}}': `min by (instance, node_id, store) (${select('milena_certificate_expiry_timestamp_seconds')}) - time()`,
      },
    ],
  ],
};

const quorum: Dashboard = {
  title: 'Quorum',
  variables: [],
  stats: [
    [
      'Leader',
      `max(${raft('current_leader')} and on (job, instance) ${raft('current_state', 'current_state="leader"')})`,
    ],
    ['Epoch', `max(${raft('current_epoch')})`],
    ['Voters', `max(${raft('number_of_voters')})`],
    ['Fenced brokers', `max(${controller('fencedbrokercount')})`],
  ],
  graphs: [
    ['Nodes by state', 'short', { '{{current_state}}': `sum by (current_state) (${raft('current_state')})` }],
    ['Epoch', 'none', perNode(raft('current_epoch'))],
    [
      'Metadata lag, in records',
      'short',
      perNode(
        `clamp_min(max by (job) (${raft('high_watermark')}) - on (job) group_right () ${raft('log_end_offset')}, 0)`,
      ),
    ],
    ['Metadata records appended', 'cps', { appended: `sum(${raft('append_records_rate')})` }],
    [
      'Commit latency',
      'ms',
      { average: `max(${raft('commit_latency_avg')})`, maximum: `max(${raft('commit_latency_max')})` },
    ],
    ['Election latency', 'ms', { maximum: `max(${raft('election_latency_max')})` }],
    [
      'Partitions without their preferred leader',
      'short',
      { partitions: `max(${controller('preferredreplicaimbalancecount')})` },
    ],
    [
      'Unclean leader elections',
      'short',
      perNode(select('kafka_controller_controllerstats_uncleanleaderelections_total')),
    ],
    ['Nodes by version', 'short', { '{{version}}': `sum by (version) (${select('milena_build_info')})` }],
  ],
};

const topics: Dashboard = {
  title: 'Topics',
  variables: [topicVariable],
  stats: [
    ['Topics', `count(${select('kafka_topic_partitions', TOPIC)})`],
    ['Partitions', `sum(${select('kafka_topic_partitions', TOPIC)})`],
    ['Under min ISR', `sum(${select('kafka_cluster_partition_underminisr', TOPIC)})`],
  ],
  graphs: [
    ['Records in, top 20', 'cps', topicTraffic('messagesin')],
    ['Bytes in, top 20', 'Bps', topicTraffic('bytesin')],
    ['Bytes out, top 20', 'Bps', topicTraffic('bytesout')],
    ['Failed produce requests, top 20', 'reqps', topicTraffic('failedproducerequests')],
    ['Failed fetch requests, top 20', 'reqps', topicTraffic('failedfetchrequests')],
    ['Size of all replicas, top 20', 'bytes', perTopic('kafka_log_log_size')],
    ['Under-replicated partitions, top 20', 'short', perTopic('kafka_cluster_partition_underreplicated')],
    ['Largest follower lag, top 20', 'short', perTopic('kafka_server_fetcherlagmetrics_consumerlag', 'max')],
    ['Records behind open transactions, top 20', 'short', perTopic('kafka_cluster_partition_laststableoffsetlag')],
  ],
};

const consumerLag: Dashboard = {
  title: 'Consumer lag',
  variables: [{ name: 'group', metric: 'kafka_consumergroup_members', label: 'consumergroup' }, topicVariable],
  stats: [
    ['Groups', `count(${select('kafka_consumergroup_members', GROUP)})`],
    ['Members', `sum(${select('kafka_consumergroup_members', GROUP)})`],
    ['Lag, in records', `sum(${lag})`],
  ],
  graphs: [
    [
      'Lag by group, top 20',
      'short',
      { '{{consumergroup}} {{topic}}': `topk(20, sum by (consumergroup, topic) (${lag}))` },
    ],
    ['Lag by partition, top 20', 'short', { '{{consumergroup}} {{topic}}-{{partition}}': `topk(20, ${lag})` }],
    [
      'Records consumed, top 20',
      'cps',
      {
        '{{consumergroup}} {{topic}}': `topk(20, sum by (consumergroup, topic) (clamp_min(deriv(${committed}[$__rate_interval]), 0)))`,
      },
    ],
    ['Records produced, top 20', 'cps', topicTraffic('messagesin')],
    ['Members, top 20', 'short', { '{{consumergroup}}': `topk(20, ${select('kafka_consumergroup_members', GROUP)})` }],
    [
      'Rebalances of all groups',
      'cps',
      { rebalances: `sum(${rate('kafka_server_group_coordinator_metrics_group_completed_rebalance_count_total')})` },
    ],
  ],
};

const registry = (name: string) => `milena_schema_registry_${name}`;
const operations = (part: string) => `sum by (operation) (${rate(registry(`operation_duration_seconds_${part}`))})`;

const schemaRegistry: Dashboard = {
  title: 'Schema registry',
  variables: [],
  stats: [
    ['Healthy instances', `sum(${select(registry('healthy'))})`],
    ['Subjects', `max(${select(registry('subjects'))})`],
    ['Schemas', `max(${select(registry('schemas'))})`],
  ],
  graphs: [
    ['Operations', 'reqps', { '{{operation}}': operations('count') }],
    ['Average duration', 's', { '{{operation}}': `${operations('sum')} / ${operations('count')}` }],
    ['Errors', 'cps', { '{{error_code}}': `sum by (error_code) (${rate(registry('errors_total'))})` }],
    ['Appends to the schemas topic', 'cps', { '{{outcome}}': `sum by (outcome) (${rate(registry('appends_total'))})` }],
    ['Applied offset', 'none', perNode(select(registry('applied_offset')))],
  ],
};

const remote = (name: string, matcher: string) => select(`kafka_server_brokertopicmetrics_${name}`, matcher);
const remoteByTopic = (name: string) => ({
  '{{topic}}': `topk(20, sum by (topic) (${remote(name, `topic!="",${TOPIC}`)}))`,
});
const storeRequests = rate('milena_remote_store_requests_total');

const tieredStorage: Dashboard = {
  title: 'Tiered storage',
  variables: [{ name: 'topic', metric: 'milena_remote_upload_wait_seconds', label: 'topic' }],
  stats: [
    ['Brokers that cannot use the store', `sum(1 - ${select('milena_remote_store_available')})`],
    ['Retention is paused', `max(${select('milena_remote_retention_paused')})`],
    ['Unexplained bytes', `sum(${select('milena_remote_unexplained_bytes')})`],
    ['Remote segments', `sum(${remote('remotelogmetadatacount', 'topic=""')})`],
    ['Segments to upload', `sum(${remote('remotecopylagsegments', 'topic=""')})`],
    ['Unprotected topics', `max(${select('milena_backup_unprotected_topics')})`],
  ],
  graphs: [
    ['Upload lag, top 20', 'bytes', remoteByTopic('remotecopylagbytes')],
    ['Longest wait for an upload, top 20', 's', perTopic('milena_remote_upload_wait_seconds', 'max')],
    ['Size in the object store, top 20', 'bytes', remoteByTopic('remotelogsizebytes')],
    ['Bytes uploaded', 'Bps', brokerTraffic('remotecopybytes')],
    ['Bytes downloaded for consumers', 'Bps', brokerTraffic('remotefetchbytes')],
    ['Expired but not deleted, top 20', 'bytes', remoteByTopic('remotedeletelagbytes')],
    [
      'Requests to the store',
      'reqps',
      {
        '{{operation}} {{outcome}}': `sum by (operation, outcome) (${storeRequests})`,
        repeated: `sum(${rate('milena_remote_store_retries_total')})`,
      },
    ],
    [
      'Errors',
      'cps',
      Object.fromEntries(
        ['copy', 'fetch', 'delete'].map((work) => [work, `sum(${traffic(`remote${work}errors`, 'topic=""')})`]),
      ),
    ],
    [
      'Age of the newest recovery point',
      's',
      { age: `time() - max(${select('milena_backup_recovery_point_timestamp_seconds')})` },
    ],
    ['Read caches', 'bytes', { '{{instance}} {{node_id}} {{cache}}': select('milena_remote_read_cache_bytes') }],
  ],
};

const LINK = 'link=~"$link"';
const mirror = (name: string, ...matchers: string[]) => select(`milena_mirror_${name}`, LINK, ...matchers);
const mirrorRate = (name: string) => `sum by (link) (${rate(`milena_mirror_${name}_total`, LINK)})`;
const mirrorByTopic = (name: string, how: string) => ({ '{{topic}}': `topk(20, ${how} by (topic) (${mirror(name)}))` });

const mirrorTopics: Dashboard = {
  title: 'Mirror topics',
  variables: [{ name: 'link', metric: 'milena_mirror_topics', label: 'link' }],
  stats: [
    ['Highest lag, in seconds', `max(${mirror('lag_seconds')})`],
    ['Lag, in records', `sum(${mirror('lag_records')})`],
    ['Stopped partitions', `sum(${mirror('stopped_partitions')})`],
    ['Failed topics', `sum(${mirror('topics', 'state="failed"')})`],
    ['Conflicting topics', `sum(${mirror('conflicting_topics')})`],
    ['Records beyond the cutover', `sum(${mirror('records_after_cutover')})`],
  ],
  graphs: [
    ['Lag in time, top 20', 's', mirrorByTopic('lag_seconds', 'max')],
    ['Lag in records, top 20', 'short', mirrorByTopic('lag_records', 'sum')],
    ['Bytes fetched', 'Bps', { '{{link}}': mirrorRate('fetched_bytes') }],
    ['Wait for the rate limit, in seconds per second', 'short', { '{{link}}': mirrorRate('throttled_seconds') }],
    ['Topics by state', 'short', { '{{state}}': `sum by (state) (${mirror('topics')})` }],
    ['Time since the last sync', 's', { '{{link}}': `max by (link) (${mirror('link_sync_age_seconds')})` }],
    ['Errors', 'cps', { '{{link}} fetch': mirrorRate('fetch_errors'), '{{link}} sync': mirrorRate('sync_errors') }],
    [
      'Lost offsets',
      'cps',
      { '{{link}} missed': mirrorRate('missed_offsets'), '{{link}} truncated': mirrorRate('truncated_offsets') },
    ],
  ],
};

/** The dashboards by file name. */
export const DASHBOARDS = {
  cluster,
  quorum,
  topics,
  'consumer-lag': consumerLag,
  'schema-registry': schemaRegistry,
  'tiered-storage': tieredStorage,
  'mirror-topics': mirrorTopics,
};
