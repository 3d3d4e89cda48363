import { serverConfigLayers, type BrokerConfig } from '@milena/broker-lifecycle';
import { layeredServerConfig, type ServerConfig } from '@milena/config-schema';
import type { MetadataImage } from '@milena/metadata';

/** Group config keys whose broker default is the same key prefixed with `group.`. */
type GroupKey =
  | `${'consumer' | 'share' | 'streams'}.${'session.timeout' | 'heartbeat.interval' | 'assignment.interval'}.ms`
  | `share.${'record.lock.duration.ms' | 'delivery.count.limit' | 'partition.max.record.locks'}`
  | `streams.${'initial.rebalance.delay.ms' | 'num.standby.replicas' | 'rack.aware.assignment.tags'}`;

/** Resolves group configs from this broker's current metadata. */
export class GroupConfigs {
  #server: { readonly image: MetadataImage; readonly config: ServerConfig } | undefined;

  constructor(
    private readonly config: BrokerConfig,
    private readonly image: () => MetadataImage,
  ) {}

  number(groupId: string, key: GroupKey): number {
    return Number(this.text(groupId, key));
  }

  /** Returns the group's own value, or else the value of the broker config `group.<key>`. */
  text(groupId: string, key: GroupKey): string {
    return this.own(groupId, key) ?? this.#layered().text(`group.${key}`) ?? '';
  }

  /** Returns the value set on the group itself, if any. */
  own(groupId: string, key: string): string | undefined {
    return this.image().configValue({ type: 'GROUP', name: groupId }, key)?.trim();
  }

  #layered(): ServerConfig {
    const image = this.image();
    if (this.#server?.image !== image) {
      this.#server = { image, config: layeredServerConfig(serverConfigLayers(image, this.config)) };
    }
    return this.#server.config;
  }
}
