import { ClusterFixture, type ClusterFixtureOptions, type FixtureServerOptions } from '@milena/replica-manager/testing';
import { BrokerServer } from '../broker-server';

/** Creates a complete broker for a `ClusterFixture`. */
export function createBrokerServer(options: FixtureServerOptions): BrokerServer {
  return new BrokerServer({ ...options, requestHandler: () => () => Promise.resolve(undefined), registrar: undefined });
}

/** Test fixture: a cluster of complete brokers. */
export class BrokerFixture extends ClusterFixture<BrokerServer> {
  constructor(options?: ClusterFixtureOptions) {
    super(createBrokerServer, options);
  }
}
