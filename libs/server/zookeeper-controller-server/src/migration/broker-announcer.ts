import { callController } from '@milena/broker-lifecycle';
import { announceZkBrokerRpc } from '@milena/cluster-protocol';
import { createActiveControllerChannel, type ActiveControllerChannel } from '@milena/controller-client';
import type { Endpoint, Uuid } from '@milena/model';
import { BackgroundTask, type Connector, type Platform } from '@milena/platform';

const INTERVAL_MS = 1_000;
const CALL_TIMEOUT_MS = 2_000;

export interface BrokerAnnouncerOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'logger' | 'meter'>;
  readonly connector: Connector;
  /** The controllers of the KRaft quorum. */
  readonly quorum: readonly Endpoint[];
  readonly clusterId: Uuid;
  readonly nodeId: number;
  /** The zxid of the broker's znode; undefined while it has none. */
  readonly brokerEpoch: () => number | undefined;
}

/**
 * Sends AnnounceZkBroker to the active KRaft controller once a second. The quorum takes over the cluster only after
 * every broker has shown in this way that it can reach the quorum.
 */
export class BrokerAnnouncer {
  readonly #channel: ActiveControllerChannel;
  readonly #task: BackgroundTask;
  /** Error code of the previous announcement, so that only a change is logged. */
  #lastOutcome: string | undefined;

  constructor(private readonly options: BrokerAnnouncerOptions) {
    const metadataLog = { leader: () => ({ leaderId: undefined, epoch: 0 }), highWatermark: () => undefined };
    this.#channel = createActiveControllerChannel({ ...options, metadataLog, bootstrap: options.quorum });
    this.#task = new BackgroundTask(options.platform, {
      name: 'zookeeper-broker-announcement',
      intervalMs: INTERVAL_MS,
      run: () => this.#send(),
    });
  }

  /** Announces the broker now, and then periodically until `close`. */
  announce(): Promise<void> {
    return this.#task.runNow();
  }

  close(): void {
    this.#task.close();
    this.#channel.close();
  }

  async #send(): Promise<void> {
    const brokerEpoch = this.options.brokerEpoch();
    if (brokerEpoch === undefined) return;
    const { platform, clusterId, nodeId } = this.options;
    const request = { clusterId, brokerId: nodeId, brokerEpoch };
    const response = await callController(this.#channel, announceZkBrokerRpc, request, CALL_TIMEOUT_MS);
    const outcome = response.ok ? 'NONE' : response.error.code;
    if (!response.ok) this.#task.fail(response.error.message);
    if (this.#task.isClosed || outcome === this.#lastOutcome) return;
    this.#lastOutcome = outcome;
    if (response.ok) platform.logger.info('announced the broker to the KRaft controller');
    else platform.logger.warn('failed to announce the broker to the KRaft controller; retrying', { ...response.error });
  }
}
