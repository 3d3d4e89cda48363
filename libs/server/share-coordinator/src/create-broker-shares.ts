import { BrokerPeers } from '@milena/broker-lifecycle';
import { GroupConfigs } from '@milena/coordinator-runtime';
import { observers, type BrokerModule, type BrokerReplicas } from '@milena/replica-manager';
import type { ShareGroupCoordinator } from './share-group-coordinator';
import type { BrokerShares } from './broker-shares';
import { ShareStates, type ShareStatesOptions } from './share-states';
import { DeadLetters } from './dead-letters/dead-letters';
import { appendDeadLetters } from './dead-letters/append-dead-letters';
import { ShareFetches } from './share-fetches';
import { ShareGroupOffsets } from './share-group-offsets';
import { ShareGroupService } from './share-group-service';
import { ShareMembers } from './share-members';
import { ShareSessions, type ShareSession } from './share-sessions';
import { SharePartitionManager } from './share-partition-manager';

/** The dependencies of a broker's share group services. */
export interface BrokerSharesOptions extends Omit<ShareStatesOptions, 'replicas'> {
  readonly groups: ShareGroupCoordinator;
  readonly replicas: () => Pick<BrokerReplicas, 'append' | 'appendForBroker' | 'listOffsets'>;
}

/** Creates the share group services of a broker. */
export function createBrokerShares(options: BrokerSharesOptions): BrokerShares & BrokerModule {
  const { platform, config, image, groups, controllerChannel, replicas } = options;
  const states = new ShareStates(options);
  const peers = new BrokerPeers(options, 'share groups');
  const configs = new GroupConfigs(config, image);
  const letters = new DeadLetters({
    platform,
    config,
    image,
    controllerChannel,
    waitForMetadata: (offset, timeoutMs) => options.waitForMetadata(offset, timeoutMs),
    configs,
    peers,
    writeHere: (batch, timeoutMs) => appendDeadLetters(replicas(), batch, timeoutMs),
  });
  const partitions = new SharePartitionManager({
    platform,
    image,
    replicas,
    configs,
    states: states.anywhere,
    onGivenUp: (...given) => letters.write(...given),
  });
  const sessionsMax = config.server.number('group.share.max.share.sessions');
  const onLost = (session: ShareSession): void => members.release(session);
  const sessions = new ShareSessions(platform.clock, sessionsMax, onLost);
  const fetches = new ShareFetches(platform, partitions);
  const members = new ShareMembers({ configs, sessions, partitions, fetches });
  return {
    groups: new ShareGroupService(groups, states.anywhere),
    offsets: new ShareGroupOffsets({ image, groups, states: states.anywhere, peers }),
    members,
    states,
    observer: observers([states.observer, partitions]),
    closesAfterReplicas: true,
    start: () => states.start(),
    apply: (delta) => states.apply(delta),
    close() {
      partitions.close();
      peers.close();
      return states.stop();
    },
  };
}
