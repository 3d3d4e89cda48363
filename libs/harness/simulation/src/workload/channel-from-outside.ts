import { createActiveControllerChannel, type ActiveControllerChannel } from '@milena/controller-client';
import type { Endpoint } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import type { World } from '../world';

/** Options of `channelFromOutside`. */
export interface ChannelFromOutsideOptions {
  readonly world: World;
  readonly random: SeededRandom;
  readonly controllers: readonly Endpoint[];
}

/** Creates a channel to the active controller from a host that never crashes and has no metadata. */
export function channelFromOutside({ world, random, controllers }: ChannelFromOutsideOptions): ActiveControllerChannel {
  const { clock, timers } = world.time;
  return createActiveControllerChannel({
    platform: { clock, timers, random, logger: world.logger },
    connector: world.outside,
    metadataLog: { leader: () => ({ leaderId: undefined, epoch: 0 }), highWatermark: () => undefined },
    bootstrap: controllers,
  });
}
