import { brokerName, type AdminCall, type AdminResponse } from '@milena/admin-api';
import { brokerAdminRpcs, type Plain, type Rpc } from '@milena/cluster-protocol';
import { isTieredTopic, type MetadataImage } from '@milena/metadata';
import { success } from '@milena/model';
import type { ClusterService } from '@milena/proto/admin/cluster';
import type { GetRemoteStorageResponse } from '@milena/proto/broker/remote_storage';
import type { GatewayContext } from '../gateway-context';
import { timestampMessage } from '../timestamp';

/** What one broker has just reported about tiered storage. */
export type StorageReport = Plain<GetRemoteStorageResponse> & { readonly brokerId: number };

/** Returns the state of tiered storage. It needs no quorum. */
export async function getTieredStorage(
  context: GatewayContext,
  call: AdminCall,
): AdminResponse<typeof ClusterService, 'getTieredStorage'> {
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const reports = await queryStorage(context, image, call);
  const responded = new Set(reports.map(({ brokerId }) => brokerId));
  let remoteBytes = 0;
  for (const { state } of image.remoteLogs()) remoteBytes += state.sizeBytes;
  return success({
    brokers: reports.map(({ brokerId, url, state, failure, leaderCount, uploadLagBytes, deletionError }) => ({
      brokerId,
      url,
      state,
      ...(failure && { errorMessage: failure.message, firstErrorTime: timestampMessage(failure.sinceMs) }),
      leaderCount,
      uploadLagBytes: BigInt(uploadLagBytes),
      deletionErrorMessage: deletionError,
    })),
    unreachable: image
      .brokers()
      .filter(({ id, hasRemoteStorage }) => hasRemoteStorage === true && !responded.has(id))
      .map(({ id }) => brokerName(id)),
    topicCount: [...image.topics()].filter(({ name }) => isTieredTopic(image, name)).length,
    remoteBytes: BigInt(remoteBytes),
    deletedTopicCount: image.remoteTombstones.size,
    unexplainedBytes: BigInt(reports.reduce((sum, each) => sum + each.unexplainedBytes + each.unknownBytes, 0)),
    retentionPaused: image.remoteStorage?.isRetentionPaused === true,
  });
}

/** Queries every unfenced broker that has tiered storage for its summary. */
export function queryStorage(
  context: GatewayContext,
  image: MetadataImage,
  call: AdminCall,
): Promise<readonly StorageReport[]> {
  const uploadDelayMs = context.server.number('admin.health.upload.delay.ms');
  return queryTieredBrokers(
    context,
    image,
    { rpc: brokerAdminRpcs.getRemoteStorage, request: { uploadDelayMs } },
    call,
  );
}

/** Calls every unfenced broker that has tiered storage. A broker that does not respond is omitted. */
export async function queryTieredBrokers<Request, Response>(
  context: GatewayContext,
  image: MetadataImage,
  { rpc, request }: { readonly rpc: Rpc<Request, Response>; readonly request: Request },
  call: AdminCall,
): Promise<readonly (Response & { readonly brokerId: number })[]> {
  const brokers = image.brokers().filter(({ fenced, hasRemoteStorage }) => !fenced && hasRemoteStorage === true);
  const responses = await Promise.all(
    brokers.map(async ({ id: brokerId }) => {
      const response = await context.callBroker(brokerId, rpc, request, call);
      return response.ok ? [{ ...response.value, brokerId }] : [];
    }),
  );
  return responses.flat();
}
