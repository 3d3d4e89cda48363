import { serverConfigLayers, type BrokerConfig } from '@milena/broker-lifecycle';
import { layeredServerConfig, type ServerConfig } from '@milena/config-schema';
import type { MetadataImage } from '@milena/metadata';

/** Keys of groups for which brokers have one that begins with `group.`. */
type GroupKey =
  | `${'consumer' | 'share' | 'streams'}.${'session.timeout' | 'heartbeat.interval' | 'assignment.interval'}.ms`
  | `share.${'record.lock.duration.ms' | 'delivery.count.limit' | 'partition.max.record.locks'}`
  | `streams.${'initial.rebalance.delay.ms' | 'num.standby.replicas' | 'rack.aware.assignment.tags'}`;

/** What is configured for groups, as this broker's metadata has it now. */
export class GroupConfigs {
  #server: { readonly image: MetadataImage; readonly config: ServerConfig } | undefined;

  constructor(
    private readonly config: BrokerConfig,
    private readonly image: () => MetadataImage,
  ) {}

  number(groupId: string, key: GroupKey): number {
    return Number(this.text(groupId, key));
  }

  /** The group's own value, else what is set for all brokers, else this broker's. */
  text(groupId: string, key: GroupKey): string {
    return this.own(groupId, key) ?? this.#layered().text(`group.${key}`) ?? '';
  }

  /** What was set for the group itself. */
  own(groupId: string, key: string): string | undefined {
    return this.image().configValue({ type: 'GROUP', name: groupId }, key);
  }

  #layered(): ServerConfig {
    const image = this.image();
    if (this.#server?.image !== image) {
      this.#server = { image, config: layeredServerConfig(serverConfigLayers(image, this.config)) };
    }
    return this.#server.config;
  }
}
