import type { SupportedWord, SessionTimeouts, WatchLimits } from '@milena/zookeeper';

/** Settings of a ZooKeeper shim. Times are in milliseconds. */
export interface ZookeeperSettings {
  /** Reported version, in the form `3.8.4-<revision>, built on <date>`. */
  readonly version: string;
  /** ZooKeeper's tickTime: a session expires within one tick after its timeout. It also determines when read-only mode begins. */
  readonly tickMs: number;
  readonly sessionTimeouts: SessionTimeouts;
  /** How long reads are still served after the quorum is lost. */
  readonly staleReadsMs: number;
  readonly watchLimits: WatchLimits;
  /** Name of the inter-broker listener, which is hidden from clients. */
  readonly hiddenListener: string;
  /** Where Kafka's metadata is mounted: a path, or `none`. */
  readonly kafkaChroot: string;
  /** The value of `super.users`: principals that pass every ACL check, separated by semicolons. */
  readonly superUsers: string;
  /** Whether this shim has `authorizer.class.name`. */
  readonly hasAuthorizer: boolean;
  /** The value of `allow.everyone.if.no.acl.found`. */
  readonly allowsWithoutAcl: boolean;
  /** The four-letter words that the shim executes. */
  readonly enabledWords: readonly SupportedWord[];
  /** The values that `conf` reports, under ZooKeeper's names. */
  readonly configuration: Readonly<Record<string, string | number>>;
  /** The values that `envi` reports, under ZooKeeper's names. */
  readonly environment: Readonly<Record<string, string>>;
}

/** SHA-1 hash function, used for the identities of the digest ACL scheme. */
export type Sha1 = (bytes: Buffer) => Buffer;
