import type { BrokerConfig, BrokerPeers, ControllerCaller } from '@milena/broker-lifecycle';
import type { MetadataImage } from '@milena/metadata';

/** The parts of a broker that the coordinator of a link uses. */
export interface CoordinatorContext extends ControllerCaller {
  readonly config: BrokerConfig;
  /** The principal of this broker's requests to the controller. */
  readonly principal: string;
  readonly image: () => MetadataImage;
  readonly peers: Pick<BrokerPeers, 'call'>;
}
