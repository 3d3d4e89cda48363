import type { SourceAccess } from '@milena/mirror-fetcher';
import { ClusterFixture, type ClusterFixtureOptions, type FixtureServerOptions } from '@milena/replica-manager/testing';
import { BrokerServer } from '../broker-server';
import { fakeCipher } from './fake-cipher';

/** Creates a complete broker for a `ClusterFixture`. */
export function createBrokerServer(options: FixtureServerOptions, sourceAccess?: SourceAccess): BrokerServer {
  const cipherOf = (secret: string | undefined) => (secret === undefined ? undefined : fakeCipher(secret));
  return new BrokerServer({
    ...options,
    backupCipher: cipherOf(options.config.server.string('remote.log.backup.encryption.key')),
    oldBackupCipher: cipherOf(options.config.server.string('remote.log.backup.encryption.old.key')),
    sourceAccess,
    requestHandler: () => () => Promise.resolve(undefined),
    registrar: undefined,
  });
}

/** Test fixture: a cluster of complete brokers. */
export class BrokerFixture extends ClusterFixture<BrokerServer> {
  constructor(options?: ClusterFixtureOptions) {
    super(createBrokerServer, options);
  }
}
