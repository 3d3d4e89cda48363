import { unlessMalformed } from '@milena/bytes';
import { describeQuorumRpc } from '@milena/cluster-protocol';
import { endpointText, isClusterId, type Endpoint } from '@milena/model';
import { callAndClose, Waiters, type Channel, type Connector, type Platform } from '@milena/platform';

const REQUEST_TIMEOUT_MS = 2_000;
/** Backoff after every controller has been tried without success. */
const RETRY_BACKOFF_MS = 250;

/** A request for the cluster id that is retried until a controller responds. */
export interface ClusterIdRequest {
  /** Resolves to the cluster id, or to undefined if the request was cancelled. Never rejects. */
  readonly response: Promise<string | undefined>;
  cancelRequest(): void;
}

export interface ClusterIdRequestOptions {
  readonly platform: Pick<Platform, 'timers' | 'logger'>;
  readonly connector: Connector;
  /** The controllers to query. Any controller can respond, not only the leader. */
  readonly bootstrap: readonly Endpoint[];
}

/**
 * Requests the cluster id from each controller in turn. Retries indefinitely, because the quorum may start long after
 * this node.
 */
export function requestClusterId(options: ClusterIdRequestOptions): ClusterIdRequest {
  const { platform, connector, bootstrap } = options;
  let isWithdrawn = false;
  let channel: Channel | undefined;
  const backoff = new Waiters();

  async function send(endpoint: Endpoint): Promise<string | undefined> {
    channel = connector.connect(endpoint, 'cluster id');
    // Controllers accept a request that has no cluster id.
    const request = describeQuorumRpc.encodeRequest({ type: 'describeQuorum' });
    const outcome = await callAndClose(channel, describeQuorumRpc.method, request, { timeoutMs: REQUEST_TIMEOUT_MS });
    return outcome.ok ? clusterIdIn(outcome.value) : undefined;
  }

  async function retryUntilResponse(): Promise<string | undefined> {
    const controllers = bootstrap.map(endpointText);
    platform.logger.info('requesting the cluster id from the quorum', { controllers });
    for (;;) {
      for (const endpoint of bootstrap) {
        const clusterId = isWithdrawn ? undefined : await send(endpoint);
        if (isWithdrawn || clusterId !== undefined) return isWithdrawn ? undefined : clusterId;
      }
      await backoff.wait(platform.timers, RETRY_BACKOFF_MS);
    }
  }

  return {
    response: retryUntilResponse(),
    cancelRequest() {
      isWithdrawn = true;
      channel?.close();
      backoff.wake();
    },
  };
}

function clusterIdIn(bytes: Uint8Array): string | undefined {
  const response = unlessMalformed(() => describeQuorumRpc.decodeResponse(bytes));
  return response !== undefined && isClusterId(response.clusterId) ? response.clusterId : undefined;
}
