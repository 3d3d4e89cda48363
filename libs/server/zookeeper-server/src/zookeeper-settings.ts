import type { AnsweredWord, SessionTimeouts, WatchLimits } from '@milena/zookeeper';

/** What a shim is told; times are milliseconds. */
export interface ZookeeperSettings {
  /** As in `3.8.4-<revision>, built on <date>`. */
  readonly version: string;
  /** ZooKeeper's tickTime: a session expires within one tick after its timeout. It also determines when read-only mode begins. */
  readonly tickMs: number;
  readonly sessionTimeouts: SessionTimeouts;
  /** How long reads are answered after the quorum was lost. */
  readonly staleReadsMs: number;
  readonly watchLimits: WatchLimits;
  /** Name of the listener that brokers use among themselves, which no client is shown. */
  readonly hiddenListener: string;
  /** Where Kafka's metadata is mounted: a path, or `none`. */
  readonly kafkaChroot: string;
  /** The value of `super.users`: principals that pass every ACL check, separated by semicolons. */
  readonly superUsers: string;
  /** The four-letter words that the shim executes. */
  readonly enabledWords: readonly AnsweredWord[];
  /** What `conf` answers, by ZooKeeper's names. */
  readonly configuration: Readonly<Record<string, string | number>>;
  /** What `envi` answers, by ZooKeeper's names. */
  readonly environment: Readonly<Record<string, string>>;
}

/** SHA-1, by which ZooKeeper's access control lists name who knows a password. */
export type Sha1 = (bytes: Buffer) => Buffer;
