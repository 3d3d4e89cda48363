import type { NodeConfig } from '@milena/config';
import { createPauseGrace, type Platform } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';

/** Creates the `Platform` of a service, whose timers follow the configuration. */
export function createServicePlatform(
  { server }: Pick<NodeConfig, 'server'>,
  outputs: Pick<Platform, 'logger' | 'tracer' | 'meter'>,
): Platform {
  const platform = createNodePlatform(outputs);
  const pauseGrace = createPauseGrace(server.number('pause.grace.ms'), outputs.meter);
  return { ...platform, timers: { ...platform.timers, pauseGrace } };
}
