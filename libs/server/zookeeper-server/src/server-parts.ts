import type { Platform } from '@milena/platform';
import type { ClientTree, WatchRegistry } from '@milena/zookeeper';
import type { AttachedClient } from './attached-client';
import type { CallController } from './call-controller';
import type { FetchReadIndex } from './fetch-read-index';
import type { KafkaAuthorization } from './kafka-authorization';
import type { RejectionLog } from './rejection-log';
import type { RequestStatistics } from './request-statistics';
import type { SaslAuthentication } from './sasl-authentication';
import type { ServedClients } from './served-clients';
import type { SessionRenewal } from './session-renewal';
import type { ZnodeWriter } from './writes/znode-writer';
import type { Sha1, ZookeeperSettings } from './zookeeper-settings';

/** The server components shared by all clients of one port. */
export interface ServerParts {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'logger' | 'tracer'>;
  readonly settings: ZookeeperSettings;
  readonly sha1: Sha1;
  /** SASL settings of the port; undefined if it has no SASL. */
  readonly logins: SaslAuthentication | undefined;
  readonly watches: WatchRegistry<AttachedClient>;
  readonly authorization: KafkaAuthorization;
  readonly clients: ServedClients;
  readonly renewal: SessionRenewal;
  readonly statistics: RequestStatistics;
  readonly rejections: RejectionLog;
  readonly callController: CallController;
  readonly writer: ZnodeWriter;
  readonly fetchReadIndex: FetchReadIndex;
  /** Returns the level of service available now to a client that does or does not accept a read-only server. */
  service(acceptsReadOnly: boolean): 'none' | 'full' | 'read-only';
  /** Returns the tree. It exists from the first time that `service` is not 'none'. */
  tree(): ClientTree;
  /** Returns a promise while the tree is ahead of the watch events that were sent. Requests must wait until it has none. */
  sendingEvents(): Promise<void> | undefined;
  /** Whether the log can hold znodes and sessions (feature `znodes.version`). If not, clients can only read. */
  takesZnodes(): boolean;
  waitForZxid: (zxid: number, timeoutMs: number) => Promise<boolean>;
}
