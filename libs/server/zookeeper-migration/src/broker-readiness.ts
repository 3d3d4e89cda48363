import { brokerAdminRpcs, type ZkBrokerAnnouncement } from '@milena/cluster-protocol';
import type { RegisterBrokerRecord } from '@milena/metadata';
import { LruCache } from '@milena/model';
import { callAndClose } from '@milena/platform';
import type { MigrationFacts } from '@milena/zookeeper-controller';
import type { MigrationDriverOptions } from './migration-driver-options';

/** How long an announcement counts. Brokers repeat theirs about once a second. */
const ANNOUNCEMENT_MS = 5_000;
/** Maximum number of announcements in memory. */
const ANNOUNCEMENTS_MAX = 10_000;
const PROBE_TIMEOUT_MS = 2_000;

/** Finds out which brokers in ZooKeeper mode can reach this controller, and which of them this controller can reach. */
export class BrokerReadiness {
  /** The latest announcement of each broker, oldest first. */
  readonly #announcements = new LruCache<number, { readonly brokerEpoch: number; readonly receivedMs: number }>(
    ANNOUNCEMENTS_MAX,
  );

  constructor(private readonly options: MigrationDriverOptions) {}

  /** Records an announcement. Returns whether that incarnation of the broker did not count as announced before. */
  announce(announcement: ZkBrokerAnnouncement): boolean {
    const { brokerId, brokerEpoch } = announcement;
    const isNew = !this.#isAnnounced(announcement);
    this.#announcements.set(brokerId, { brokerEpoch, receivedMs: this.options.platform.clock.monotonicMs() });
    return isNew;
  }

  /** Returns which of the live brokers have announced their current incarnation, and which of those fail a probe. */
  async examine(
    liveBrokers: readonly RegisterBrokerRecord[],
  ): Promise<Pick<MigrationFacts, 'announcedBrokerIds' | 'unreachableBrokerIds'>> {
    const announced = liveBrokers.filter((broker) => this.#isAnnounced(broker));
    const announcedBrokerIds = announced.map(({ brokerId }) => brokerId);
    const responded = await Promise.all(announced.map((broker) => this.#responds(broker)));
    return { announcedBrokerIds, unreachableBrokerIds: announcedBrokerIds.filter((_, index) => !responded[index]) };
  }

  #isAnnounced({ brokerId, brokerEpoch }: Pick<RegisterBrokerRecord, 'brokerId' | 'brokerEpoch'>): boolean {
    const latest = this.#announcements.peek(brokerId);
    if (latest === undefined || latest.brokerEpoch !== brokerEpoch) return false;
    return this.options.platform.clock.monotonicMs() - latest.receivedMs <= ANNOUNCEMENT_MS;
  }

  /** Sends an empty request, which passes through the same listener, TLS handshake and role check as a push. */
  async #responds(broker: RegisterBrokerRecord): Promise<boolean> {
    const { server, connector, platform } = this.options;
    const listener = broker.listeners.find(({ name }) => name === server.string('inter.broker.listener.name'));
    if (listener === undefined) return false;
    const channel = connector.connect({ host: listener.host, port: listener.port }, 'control');
    const rpc = brokerAdminRpcs.describeReplicaLogs;
    const request = rpc.encodeRequest({ partitions: [] });
    const outcome = await callAndClose(channel, rpc.method, request, { timeoutMs: PROBE_TIMEOUT_MS });
    if (!outcome.ok)
      platform.logger.warn('failed to reach a broker in ZooKeeper mode; the migration waits for it', {
        broker: broker.brokerId,
        reason: outcome.error.message,
      });
    return outcome.ok;
  }
}
