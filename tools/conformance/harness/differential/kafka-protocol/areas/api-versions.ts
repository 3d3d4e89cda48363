import type { RecordingKafkaClient } from '../recording-kafka-client.ts';

const client = { ClientSoftwareName: 'differential', ClientSoftwareVersion: '1' };

export async function sendRequests(broker: RecordingKafkaClient) {
  for (const version of [0, 3, 4, 5]) {
    const response = await broker.request('ApiVersions', version, client);
    const { ApiKeys, SupportedFeatures, FinalizedFeatures, ...rest } = response;
    broker.record(`version ${version}`, rest);
    if (version !== 4) continue;
    broker.record('table', ApiKeys);
    broker.record('supported features', SupportedFeatures);
    broker.record('finalized features', FinalizedFeatures);
  }
  const versions = (title: string, version: number, more: object) =>
    broker.compareError(title, 'ApiVersions', version, { ...client, ...more });
  await versions('an empty client name', 3, { ClientSoftwareName: '' });
  await versions('a blank client version', 3, { ClientSoftwareVersion: ' ' });
  await versions('a name with signs', 3, { ClientSoftwareName: 'a_b' });
  const { ClusterID } = await broker.request('DescribeCluster', 0);
  await versions('the right broker', 5, { ClusterID, NodeID: 1 });
  await versions('another cluster', 5, { ClusterID: 'another', NodeID: 1 });
  await versions('another node', 5, { ClusterID, NodeID: 9 });
  await versions('a cluster without a node', 5, { ClusterID });
  await versions('a node without a cluster', 5, { NodeID: 1 });
  await versions('an empty cluster', 5, { ClusterID: '', NodeID: 1 });
  await versions('a node below -1', 5, { ClusterID: null, NodeID: -2 });
}
