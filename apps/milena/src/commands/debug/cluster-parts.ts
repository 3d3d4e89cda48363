import { messageJson, type GatewayClient } from '@milena/cli-runtime/gateway';
import { BrokerSchema, BrokerService } from '@milena/proto/admin/broker';
import { ClusterService } from '@milena/proto/admin/cluster';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import { MetadataLogRecordSchema, MetadataService, type MetadataLogRecord } from '@milena/proto/admin/metadata';
import { QuorumService } from '@milena/proto/admin/quorum';
import { TopicSchema, TopicService } from '@milena/proto/admin/topic';
import { jsonPart, listPart, type BundlePart } from './bundle-part';

/** Stale reads also work without a quorum, when a bundle is needed most. */
const STALE = { readConsistency: ReadConsistency.STALE };
/** The records about znodes, their sessions and SCRAM users. Even their names are not needed to debug a cluster. */
const OMITTED_RECORDS = /Znode|ZookeeperSession|Scram/;

/** The parts of a debug bundle that describe the cluster as a whole. */
export function clusterParts(gateway: GatewayClient): readonly BundlePart[] {
  const cluster = gateway.client(ClusterService);
  const metadata = gateway.client(MetadataService);
  const { getCluster, getClusterHealth } = ClusterService.method;
  const shown = (records: readonly MetadataLogRecord[]) =>
    records.filter(({ type }) => !OMITTED_RECORDS.test(type)).map((each) => messageJson(MetadataLogRecordSchema, each));
  return [
    jsonPart('health.json', async () => messageJson(getClusterHealth.output, await cluster.getClusterHealth({}))),
    jsonPart('cluster.json', async () => messageJson(getCluster.output, await cluster.getCluster(STALE))),
    jsonPart('quorum.json', async () =>
      messageJson(QuorumService.method.getQuorum.output, await gateway.client(QuorumService).getQuorum({})),
    ),
    listPart('brokers.ndjson', async (page) => {
      const { brokers, nextPageToken } = await gateway.client(BrokerService).listBrokers({ ...STALE, ...page });
      return { items: brokers.map((each) => messageJson(BrokerSchema, each)), nextPageToken };
    }),
    listPart('topics.ndjson', async (page) => {
      const { topics, nextPageToken } = await gateway
        .client(TopicService)
        .listTopics({ ...STALE, ...page, includeInternal: true });
      return { items: topics.map((each) => messageJson(TopicSchema, each)), nextPageToken };
    }),
    listPart('metadata-state.ndjson', async (page) => {
      const { records, nextPageToken } = await metadata.listMetadataState(page);
      return { items: shown(records), nextPageToken };
    }),
    listPart('metadata-log.ndjson', async (page) => {
      const { records } = await metadata.listMetadataRecords({ newestFirst: true, ...page });
      return { items: shown(records), nextPageToken: '' };
    }),
  ];
}
