import { withMethods } from './with-methods';
import type { World } from './world';

/**
 * Returns the world as one of several clusters sees it. Time and the network are shared. Host names, settings, actions and
 * random numbers are the cluster's own, so that code which was written for a single cluster can run twice.
 */
export function scopeWorld(world: World, cluster: string): World {
  const { choices } = world;
  return withMethods(world, {
    hostPrefix: `${cluster}-`,
    random: world.random.fork(cluster),
    choices: withMethods(choices, {
      setting: (name, drawn, simpler) => choices.setting(`${cluster}: ${name}`, drawn, simpler),
      stream: (by) => choices.stream(`${cluster}: ${by}`),
    }),
  });
}
