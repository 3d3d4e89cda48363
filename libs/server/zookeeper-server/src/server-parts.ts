import type { Platform } from '@milena/platform';
import type { ClientTree, WatchRegistry } from '@milena/zookeeper';
import type { AttachedClient } from './attached-client';
import type { CallController } from './call-controller';
import type { AskLeaderPosition } from './leader-position';
import type { RequestStatistics } from './request-statistics';
import type { SaslLogins } from './sasl-login';
import type { ServedClients } from './served-clients';
import type { SessionRenewal } from './session-renewal';
import type { ZnodeWriter } from './znode-writer';
import type { Sha1, ZookeeperSettings } from './zookeeper-settings';

/** What all clients of one port of a server share. */
export interface ServerParts {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'logger'>;
  readonly settings: ZookeeperSettings;
  readonly sha1: Sha1;
  /** Undefined where the port has no SASL. */
  readonly logins: SaslLogins | undefined;
  readonly watches: WatchRegistry<AttachedClient>;
  readonly clients: ServedClients;
  readonly renewal: SessionRenewal;
  readonly statistics: RequestStatistics;
  readonly callController: CallController;
  readonly writer: ZnodeWriter;
  readonly askLeaderPosition: AskLeaderPosition;
  /** How a client that does or does not take a read-only server is served now. */
  service(acceptsReadOnly: boolean): 'none' | 'full' | 'read-only';
  /** The tree; there is one whenever `service` is not 'none', and from then on. */
  tree(): ClientTree;
  /** Whether the log may hold znodes and sessions; without them clients read. */
  takesZnodes(): boolean;
  waitForZxid: (zxid: number, timeoutMs: number) => Promise<boolean>;
}
