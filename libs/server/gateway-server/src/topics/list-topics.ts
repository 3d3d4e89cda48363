import { create } from '@bufbuild/protobuf';
import {
  brokerName,
  enumField,
  listQuery,
  topicName,
  type AdminCall,
  type AdminRequest,
  type AdminResponse,
  type ListFields,
} from '@milena/admin-api';
import type { Plain } from '@milena/cluster-protocol';
import { isInternalTopic, isTieredTopic, reportedReplicationFactor, type MetadataImage } from '@milena/metadata';
import { success, type Failure } from '@milena/model';
import { ThroughputSchema } from '@milena/proto/admin/throughput';
import { Topic_HealthSchema, type TopicService } from '@milena/proto/admin/topic';
import type { ThroughputSample } from '@milena/proto/broker/broker_state';
import { queryThroughput, sumThroughput } from '../cluster/throughput';
import type { GatewayContext } from '../gateway-context';
import { highestLags } from '../groups/list-groups';
import { UNKNOWN_LAG } from '../groups/offset-lag';
import { denialOf } from '../security/denial-of';
import { healthOfTopics, type HealthFields } from './topic-health';
import { topicMessage } from './topic-message';
import { NAMED_TOPICS_MAX, withSizes, type SizedTopic } from './topic-sizes';

type MeasuredTopic = SizedTopic &
  Partial<HealthFields> & {
    readonly isTiered: boolean;
    readonly throughput?: Plain<ThroughputSample>;
    readonly lag?: number | undefined;
  };

const RATE_FIELDS: ListFields<MeasuredTopic> = {
  bytes_in_per_second: { type: 'number', of: ({ throughput }) => throughput?.bytesInPerSecond },
  bytes_out_per_second: { type: 'number', of: ({ throughput }) => throughput?.bytesOutPerSecond },
  records_in_per_second: { type: 'number', of: ({ throughput }) => throughput?.recordsInPerSecond },
};
const FIELDS: ListFields<MeasuredTopic> = {
  name: { type: 'string', of: ({ topic }) => topicName(topic.name) },
  partition_count: { type: 'number', of: ({ topic }) => topic.partitionCount },
  replication_factor: { type: 'number', of: ({ topic }) => reportedReplicationFactor(topic.partition(0)) },
  internal: { type: 'boolean', of: ({ topic }) => isInternalTopic(topic.name) },
  tiered: { type: 'boolean', of: ({ isTiered }) => isTiered },
  size_bytes: { type: 'number', of: ({ sizeBytes }) => sizeBytes },
  disk_bytes: { type: 'number', of: ({ diskBytes }) => diskBytes },
  remote_bytes: { type: 'number', of: ({ remoteBytes }) => remoteBytes },
  lag: { type: 'number', of: ({ lag }) => lag },
  health: enumField(Topic_HealthSchema, ({ health = 0 }) => health),
  ...RATE_FIELDS,
};

/**
 * Lists the topics that the caller may describe. Sizes, rates, lag and health are queried for all topics only if they select
 * the page.
 */
export async function listTopics(
  context: GatewayContext,
  request: AdminRequest<typeof TopicService, 'listTopics'>,
  call: AdminCall,
): AdminResponse<typeof TopicService, 'listTopics'> {
  const { includeInternal, includeSizes, includeThroughput, includeLag, includeHealth } = request;
  const listing = `topics?include_internal=${includeInternal}`;
  const query = listQuery(request, { listing, fields: FIELDS, key: ({ topic }) => [topic.name] });
  if (!query.ok) return query;
  const selectsBySize = ['size_bytes', 'disk_bytes', 'remote_bytes'].some((field) => query.value.uses(field));
  const selectsByLag = query.value.uses('lag');
  // Kafka reports sizes only in DescribeLogDirs, and the lag lists all groups. A filter or an order needs them too.
  const describesCluster = includeSizes || selectsBySize || includeLag || selectsByLag;
  const denial = describesCluster && denialOf(call, 'read the sizes or the lag of topics', ['DESCRIBE', 'CLUSTER']);
  if (denial) return denial;
  const metadata = await context.read(request, call);
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const visible = [...image.topics()]
    .filter(({ name }) => (includeInternal || !isInternalTopic(name)) && call.access.may('DESCRIBE', 'TOPIC', name))
    .map((topic) => ({ topic, isTiered: isTieredTopic(image, topic.name) }));
  const selectsByRate = Object.keys(RATE_FIELDS).some((field) => query.value.uses(field));
  const selectsByHealth = query.value.uses('health');
  const all = await measure(
    context,
    image,
    visible,
    { sizes: selectsBySize, rates: selectsByRate, lag: selectsByLag, health: selectsByHealth },
    call,
  );
  if (all.lagError !== undefined) return { ok: false, error: all.lagError };
  const { items, nextPageToken, totalSize } = query.value.page(all.topics);
  const remaining = {
    sizes: includeSizes && !selectsBySize,
    rates: includeThroughput && !selectsByRate,
    lag: includeLag && !selectsByLag,
    health: includeHealth && !selectsByHealth,
  };
  const page = await measure(context, image, items, remaining, call);
  const topics = page.topics.map(
    ({ topic, sizeBytes, diskBytes, remoteBytes, throughput, lag, health = 0, affectedPartitionCount = 0 }) => ({
      ...topicMessage(image, topic, call.access),
      health,
      affectedPartitionCount,
      ...(sizeBytes === undefined ? {} : { sizeBytes: BigInt(sizeBytes) }),
      ...(diskBytes === undefined ? {} : { diskBytes: BigInt(diskBytes) }),
      ...(remoteBytes === undefined ? {} : { remoteBytes: BigInt(remoteBytes) }),
      ...(lag === undefined || lag === UNKNOWN_LAG ? {} : { lag: BigInt(lag) }),
      ...(throughput && { throughput: create(ThroughputSchema, throughput) }),
    }),
  );
  const unreachable = [...new Set([...all.unreachable, ...page.unreachable])];
  return success({ topics, nextPageToken, totalSize, unreachable });
}

/** Adds the wanted measures to `topics`. They are queried in parallel, so the timeouts of a hung broker overlap. */
async function measure(
  context: GatewayContext,
  image: MetadataImage,
  topics: readonly MeasuredTopic[],
  wanted: Readonly<Record<'sizes' | 'rates' | 'lag' | 'health', boolean>>,
  call: AdminCall,
): Promise<{
  readonly topics: readonly MeasuredTopic[];
  readonly unreachable: readonly string[];
  readonly lagError?: Failure;
}> {
  if (!Object.values(wanted).includes(true)) return { topics, unreachable: [] };
  const names = topics.length > NAMED_TOPICS_MAX ? 'all' : topics.map(({ topic }) => topic.name);
  const [sized, rates, lagged, health] = await Promise.all([
    wanted.sizes ? withSizes(context, image, topics, call) : undefined,
    wanted.rates ? queryThroughput(context, image.brokers(), names, call) : undefined,
    wanted.lag ? highestLags(context, image, new Set(topics.map(({ topic }) => topic.name)), call) : undefined,
    wanted.health ? healthOfTopics(context, image, topics, call) : undefined,
  ]);
  const { lags, unreachable = [] } = lagged?.ok === true ? lagged.value : {};
  const silent = new Set(rates?.unreachable);
  const hasRates = ({ topic }: MeasuredTopic): boolean =>
    silent.size === 0 || ![...topic.partitions()].some(({ leader }) => silent.has(brokerName(leader)));
  const samples = rates?.brokers.map((broker) => new Map(broker.topics.map(({ topic, sample }) => [topic, sample])));
  return {
    topics: topics.map((each, index) => ({
      ...each,
      ...sized?.topics[index],
      ...health?.[index],
      ...(lags && { lag: lags.get(each.topic.name) }),
      ...(samples &&
        hasRates(each) && { throughput: sumThroughput(samples.map((byTopic) => byTopic.get(each.topic.name))) }),
    })),
    unreachable: [...(sized?.unreachable ?? []), ...(rates?.unreachable ?? []), ...unreachable],
    ...(lagged?.ok === false && { lagError: lagged.error }),
  };
}
