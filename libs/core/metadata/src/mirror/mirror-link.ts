import type { Endpoint, Uuid } from '@milena/model';
import { SCRAM_MECHANISMS } from '../scram-credential';
import type { MirrorPromotion } from './mirror-topic';

/**
 * How brokers connect to the source cluster of a link. `password` and `privateKeyPem` are secrets, which a link stores
 * encrypted (decision 103).
 */
export interface MirrorConnection {
  readonly bootstrapServers: readonly Endpoint[];
  /** Undefined for a listener without TLS. */
  readonly tls: MirrorTls | undefined;
  /** Undefined for a listener without SASL. */
  readonly sasl: MirrorSasl | undefined;
}

/** The TLS settings of a link. It holds PEM text and no paths, so that a request cannot make a broker read a file. */
export interface MirrorTls {
  /** The trusted CA certificates; empty for those of the runtime. */
  readonly caCertificatesPem: string;
  /** The client certificate chain; empty without mutual TLS. */
  readonly certificatePem: string;
  /** The key of the client certificate, without a passphrase; empty without mutual TLS. */
  readonly privateKeyPem: string;
  readonly verifiesHostname: boolean;
}

/** The SASL mechanisms with which a link can authenticate. */
export const MIRROR_SASL_MECHANISMS = ['PLAIN', ...SCRAM_MECHANISMS] as const;

/** The SASL credentials of a link. */
export interface MirrorSasl {
  readonly mechanism: (typeof MIRROR_SASL_MECHANISMS)[number];
  readonly username: string;
  readonly password: string;
}

/** Selects the names that an entry of `include` matches, and none of `exclude`. An entry is a name or an RE2 pattern. */
export interface NameSelector {
  readonly include: readonly string[];
  readonly exclude: readonly string[];
}

/** What an administrator configures for a link. */
export interface MirrorLinkSettings {
  readonly connection: MirrorConnection;
  readonly topics: NameSelector;
  readonly groups: NameSelector;
  readonly mirrorsAcls: boolean;
  readonly mirrorsQuotas: boolean;
  readonly mirrorsSchemas: boolean;
  /** The most that each broker fetches through the link, in bytes per second; 0 for no limit. */
  readonly rateLimitBytesPerSecond: number;
  /** An empty mirror partition begins at this record timestamp, in milliseconds since 1970; 0 for the log start. */
  readonly startTimestampMs: number;
  /** Whether a partition is truncated like its source, instead of being stopped. */
  readonly followsTruncation: boolean;
  /** Whether the log cleaner compacts mirror topics before their promotion. */
  readonly compactsMirrors: boolean;
  /** The replication factor of new mirror topics; 0 for that of the source topic, or as many as can be placed. */
  readonly replicationFactor: number;
}

/** The state of a link. Only an active or promoting link creates topics. `promoted` and `failed-over` are final. */
export type MirrorLinkState = 'active' | 'paused' | 'promoting' | 'promoted' | 'failed-over';

/** A source cluster whose topics this cluster mirrors (decision 88). */
export interface MirrorLink {
  readonly name: string;
  /** Tells a link from an earlier one with the same name. */
  readonly id: Uuid;
  /** Starts at 1 and grows with every change of the link, for compare-and-set. */
  readonly version: number;
  /** The id of the source cluster. It never changes, and every connection verifies it. */
  readonly sourceClusterId: string;
  readonly state: MirrorLinkState;
  readonly settings: MirrorLinkSettings;
  /** The promotion of the whole link, which all its read-only topics get. Set in `promoting` and `promoted`. */
  readonly promotion?: MirrorPromotion;
  /**
   * The source topics whose mirrors were deleted after they had become writable, oldest first. The link does not mirror
   * them again. Absent until the first one. The deletion of a topic adds to it, and does not change `version`.
   */
  readonly retiredSourceTopicIds?: readonly Uuid[];
}
