import {
  ClusterFixture,
  ReplicaServer,
  type ClusterFixtureOptions,
  type FixtureServerOptions,
} from '@milena/replica-manager/testing';
import { LogScrubber } from '../log-scrubber';

function createScrubbingServer(options: FixtureServerOptions): ReplicaServer & { readonly scrubber: LogScrubber } {
  const server = new ReplicaServer(options, () => ({
    apply: (delta, image) => scrubber.apply(delta, image),
    readFailed: (partition, at) => scrubber.readFailed(partition, at),
    close: () => scrubber.close(),
  }));
  const { principal, image, brokerEpoch } = server;
  const scrubber: LogScrubber = new LogScrubber({
    ...options,
    principal,
    image,
    brokerEpoch,
    replicas: server.replicas(),
  });
  return Object.assign(server, { scrubber });
}

/** Test fixture: a cluster of brokers that replicate and scrub. */
export class ScrubberFixture extends ClusterFixture<ReturnType<typeof createScrubbingServer>> {
  constructor(options?: ClusterFixtureOptions) {
    super(createScrubbingServer, options);
  }
}
