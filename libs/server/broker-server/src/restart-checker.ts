import { BrokerPeers, type BrokerConfig } from '@milena/broker-lifecycle';
import { brokerAdminRpcs, readIndexRpc } from '@milena/cluster-protocol';
import { inconclusiveRestartCheck, type RestartCheck } from '@milena/controller';
import { runRestartCheck, type QuorumLeaderChannel } from '@milena/controller-client';
import type { MetadataFollower } from '@milena/metadata-follower';
import { errorInfo } from '@milena/model';
import type { Connector, Platform } from '@milena/platform';
import type { MetadataLog } from '@milena/raft-driver';

/** Timeout of each step: the responses of the brokers, the read index, and catching up with it. */
const STEP_TIMEOUT_MS = 2_000;

export interface RestartCheckerOptions {
  readonly platform: Platform;
  readonly config: BrokerConfig;
  readonly connector: Connector;
  readonly metadataLog: Pick<MetadataLog, 'leader' | 'quorumLink'>;
  readonly follower: Pick<MetadataFollower, 'image' | 'waitForEnd'>;
  readonly quorum: QuorumLeaderChannel;
  /** Whether this broker is registered, unfenced and in contact with the controller. */
  readonly isReady: () => boolean;
}

/** Checks whether the node of this broker may stop. */
export class RestartChecker {
  readonly #peers: BrokerPeers;

  constructor(private readonly options: RestartCheckerOptions) {
    const { connector, config, follower } = options;
    this.#peers = new BrokerPeers({ connector, config, image: () => follower.image }, 'restart check');
  }

  /** `supervisedIds` are the node ids of all brokers of the supervisor, which stop together with this one. */
  async check(supervisedIds: readonly number[] = []): Promise<RestartCheck> {
    const { platform, config, follower, metadataLog } = this.options;
    const quorum = metadataLog.quorumLink?.isActive() === false ? undefined : this.options.quorum;
    const check = await runRestartCheck({
      selection: { nodeIds: [config.nodeId] },
      supervisedIds,
      platform,
      quorum,
      fetchTimeoutMs: config.server.number('controller.quorum.fetch.timeout.ms'),
      image: follower.image,
      queryBroker: (id) =>
        this.#peers.call(id, brokerAdminRpcs.getReplicationConfig, {}, { timeoutMs: STEP_TIMEOUT_MS }),
      currentImage: async (ready) => {
        const whyStale = quorum === undefined ? this.#whyNoController(ready) : await this.#catchUp(quorum);
        return whyStale ?? follower.image;
      },
    });
    return check.ok ? check.value : inconclusiveRestartCheck([config.nodeId], check.error.message);
  }

  close(): void {
    this.#peers.close();
  }

  /** Waits until the image has everything that is committed. Resolves to the reason if that fails. */
  async #catchUp(quorum: QuorumLeaderChannel): Promise<string | undefined> {
    const { config, follower, metadataLog } = this.options;
    const request = { type: 'readIndex', clusterId: config.clusterId, timeoutMs: STEP_TIMEOUT_MS } as const;
    const response = await quorum.send(readIndexRpc, request, { kind: 'read', timeoutMs: STEP_TIMEOUT_MS });
    if (!response.ok) return response.error.message;
    const { error, readIndex } = response.value;
    if (error !== 'NONE' || readIndex === undefined) return errorInfo(error).text;
    const end = metadataLog.quorumLink?.fromController(readIndex) ?? readIndex;
    if (await follower.waitForEnd(end, STEP_TIMEOUT_MS)) return undefined;
    return `broker ${config.nodeId} has not caught up with the metadata log`;
  }

  /** ZooKeeper mode has no read index. The image counts as current while the controller that pushes it is alive. */
  #whyNoController(ready: ReadonlyMap<number, unknown>): string | undefined {
    const { config, metadataLog, isReady } = this.options;
    const { leaderId } = metadataLog.leader();
    if (isReady() && leaderId !== undefined && ready.has(leaderId)) return undefined;
    return `broker ${config.nodeId} is not in contact with an active controller`;
  }
}
