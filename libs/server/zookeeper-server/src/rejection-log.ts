import { RateLimitedWarning, type Platform } from '@milena/platform';

/** The rejections that an operator can prevent, each with its reason and the config keys or feature that cause it. */
const REJECTIONS = {
  kafkaPath: ["the path is reserved for Kafka's read-only metadata", 'zookeeper.kafka.chroot'],
  quota: ['the write exceeds a size limit or a quota', 'zookeeper.tree.bytes.max, zookeeper.enforce.quota'],
  znodesDisabled: ['the feature for znodes is not enabled in this cluster', 'znodes.version'],
  watches: ['too many watches', 'zookeeper.watch.bytes.per.connection.max, zookeeper.watch.bytes.max'],
  word: ['the four-letter word is not enabled', 'zookeeper.4lw.commands.whitelist'],
  saslRequired: ['the client has not authenticated with SASL', 'zookeeper.session.require.client.sasl.auth'],
  saslDisabled: ['the client uses SASL, but the listener does not', 'listener.security.protocol.map'],
  packetSize: ['the request is too large', 'zookeeper.jute.maxbuffer'],
  connections: ['too many connections', 'zookeeper.max.cnxns'],
  connectionsPerIp: ['too many connections from one IP address', 'zookeeper.max.client.cnxns'],
} as const;

const INTERVAL_MS = 60_000;

/** What a log line may show of a rejected client. Znode data and credentials must never be added. */
interface RejectedClient {
  /** The client's address. */
  readonly client: string;
  readonly path?: string;
  readonly word?: string;
}

/**
 * Logs the rejections that follow from the configuration, because ZooKeeper's protocol gives the client only an error
 * code or a closed connection. Each kind has its own rate limit, so that a frequent one does not hide the others.
 */
export class RejectionLog {
  readonly #warnings = new Map<keyof typeof REJECTIONS, RateLimitedWarning>();

  constructor(private readonly platform: Pick<Platform, 'clock' | 'logger'>) {}

  log(kind: keyof typeof REJECTIONS, rejected: RejectedClient): void {
    const { clock, logger } = this.platform;
    const warning =
      this.#warnings.get(kind) ??
      new RateLimitedWarning({
        logger,
        monotonicMs: () => clock.monotonicMs(),
        message: 'rejected a ZooKeeper client because of the configuration',
        linesMax: 1,
        intervalMs: INTERVAL_MS,
      });
    this.#warnings.set(kind, warning);
    const [reason, config] = REJECTIONS[kind];
    warning.log(() => ({ reason, config, ...rejected }));
  }
}
