import { ClusterFixture, type ClusterFixtureOptions } from './cluster-fixture';
import { ReplicaServer } from './replica-server';

/** Test fixture: a cluster of brokers that only replicate. */
export class ReplicaFixture extends ClusterFixture<ReplicaServer> {
  constructor(options?: ClusterFixtureOptions) {
    super((serverOptions) => new ReplicaServer(serverOptions), options);
  }
}
