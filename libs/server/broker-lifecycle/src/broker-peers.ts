import { MalformedInput } from '@milena/bytes';
import type { Rpc } from '@milena/cluster-protocol';
import { createChannelCache, type ChannelCache } from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import type { CallOptions, Connector } from '@milena/platform';
import type { BrokerConfig } from './broker-config';

const CONNECTIONS_MAX = 256;

export interface BrokerPeersOptions {
  readonly connector: Connector;
  readonly config: BrokerConfig;
  readonly image: () => MetadataImage;
}

/**
 * RPC client for other brokers. Each purpose has its own connections, so that bulk data does not delay transaction
 * markers.
 */
export class BrokerPeers {
  readonly #channels: ChannelCache;

  constructor(
    private readonly options: BrokerPeersOptions,
    purpose:
      'transactions' | 'share groups' | 'restart check' | 'repair' | 'backup' | 'mirror' | 'handover' | 'group lag',
  ) {
    const { connector } = options;
    this.#channels = createChannelCache({ connector, purpose, maxConnections: CONNECTIONS_MAX });
  }

  /**
   * Calls a broker. Returns NETWORK_EXCEPTION if there is no valid response; the request may still have been executed.
   */
  async call<Request, Response>(
    nodeId: number,
    rpc: Rpc<Request, Response>,
    request: Request,
    callOptions: CallOptions,
  ): Promise<Result<Response>> {
    const { config, image } = this.options;
    const listener = image()
      .broker(nodeId)
      ?.listeners.find(({ name }) => name === config.interBrokerListenerName);
    if (listener === undefined)
      return failure('NETWORK_EXCEPTION', `Broker ${nodeId} has no registered inter-broker listener.`);
    const { host, port } = listener;
    const outcome = await this.#channels.unary({ host, port }, rpc.method, rpc.encodeRequest(request), callOptions);
    if (!outcome.ok) return failure('NETWORK_EXCEPTION', outcome.error.message);
    try {
      return success(rpc.decodeResponse(outcome.value));
    } catch (error) {
      if (error instanceof MalformedInput) return failure('NETWORK_EXCEPTION', error.message);
      throw error;
    }
  }

  close(): void {
    this.#channels.close();
  }
}
