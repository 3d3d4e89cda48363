import { adminMethods, type AdminCall, type AdminMethod, type AdminResponse } from '@milena/admin-api';
import type { MetadataImage } from '@milena/metadata';
import { success } from '@milena/model';
import { ClusterService } from '@milena/proto/admin/cluster';
import { metadataOffsetField } from '../metadata-offset-field';
import { getFeature, listFeatures, updateFeature } from './features';
import { getRestartCheck } from './restart-check';
import { getThroughput } from './throughput';
import type { GatewayContext } from '../gateway-context';
import { checkHealth } from '../health/check-health';
import { createHealthWatch } from '../health/watch-health';
import type { ReadFields } from '../read-metadata';
import { getTieredStorage } from '../tiering/tiered-storage';
import { timestampMessage } from '../timestamp';

/**
 * The handlers of ClusterService. Health is computed from the gateway's own image, even if no controller is reachable.
 */
export function clusterService(context: GatewayContext): readonly AdminMethod[] {
  const watchHealth = createHealthWatch(context);
  return adminMethods(ClusterService, {
    getCluster: (request, call) => getCluster(context, request, call),
    getClusterHealth: async (_request, call) => success({ health: await checkHealth(context, call) }),
    watchClusterHealth: (_request, call) => watchHealth(call),
    getRestartCheck: (request, call) => getRestartCheck(context, request, call),
    getThroughput: (request, call) => getThroughput(context, request, call),
    getTieredStorage: (_request, call) => getTieredStorage(context, call),
    listFeatures: (request, call) => listFeatures(context, request, call),
    getFeature: (request, call) => getFeature(context, request, call),
    updateFeature: (request, call) => updateFeature(context, request, call),
  });
}

async function getCluster(
  context: GatewayContext,
  request: ReadFields,
  call: AdminCall,
): AdminResponse<typeof ClusterService, 'getCluster'> {
  const metadata = await context.read(request, call);
  if (!metadata.ok) return metadata;
  const { clusterId, image, timeMs } = metadata.value;
  const { leaderId, epoch } = context.leader();
  const cluster = {
    clusterId,
    ...(leaderId === undefined ? {} : { activeControllerId: leaderId }),
    controllerEpoch: epoch,
    brokerCount: image.brokers().length,
    topicCount: image.topicCount,
    partitionCount: partitionCount(image),
    ...metadataOffsetField(image.provenance.offset),
    ...(timeMs === undefined ? {} : { metadataTime: timestampMessage(timeMs) }),
    features: Object.fromEntries(image.features()),
  };
  return success({ cluster });
}

function partitionCount(image: MetadataImage): number {
  let count = 0;
  for (const topic of image.topics()) count += topic.partitionCount;
  return count;
}
