import type { BrokerConfig, BrokerPeers, ControllerCaller } from '@milena/broker-lifecycle';
import type { EffectiveServerConfig } from '@milena/config-schema';
import type { GroupCoordinators } from '@milena/group-coordinator';
import type { MetadataImage } from '@milena/metadata';
import type { SourceClients } from '@milena/mirror-fetcher';

/** The parts of a broker that the coordinator of a link uses. */
export interface CoordinatorContext extends ControllerCaller {
  readonly config: BrokerConfig;
  /** The principal of this broker's requests to the controller. */
  readonly principal: string;
  readonly image: () => MetadataImage;
  readonly server: () => EffectiveServerConfig;
  readonly groups: Pick<
    GroupCoordinators,
    'locate' | 'partitionFor' | 'committedGroups' | 'latestGroups' | 'awaitWrites' | 'commitWithoutMember'
  >;
  readonly sourceClients: Pick<SourceClients, 'use' | 'probe' | 'encrypt'>;
  readonly peers: Pick<BrokerPeers, 'call'>;
}
