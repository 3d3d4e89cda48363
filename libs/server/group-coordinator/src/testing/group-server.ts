import { ReplicaServer, type FixtureServer, type FixtureServerOptions } from '@milena/replica-manager/testing';
import { GroupCoordinators } from '../group-coordinators';

/** A broker with a group coordinator. */
export interface GroupServer extends FixtureServer {
  readonly context: FixtureServer['context'] & { readonly groups: GroupCoordinators };
  stop(): Promise<void>;
}

/** Creates a broker that replicates and coordinates groups. */
export function createGroupServer(options: FixtureServerOptions): GroupServer {
  let groups!: GroupCoordinators;
  const server = new ReplicaServer(options, ({ image, waitForMetadata, replicas }) => {
    groups = new GroupCoordinators({
      ...options,
      image,
      waitForMetadata,
      replicas,
      logDirectoryPath: options.stateDir,
    });
    return groups;
  });
  return { context: { ...server.context, groups }, start: () => server.start(), stop: () => server.stop() };
}
