import { createMemoryNetwork } from '@milena/platform/testing';
import { withMethods } from './with-methods';
import { NETWORK_TIMES, type World } from './world';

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

/** Like `scopeWorld`, but the cluster has a network of its own, so that its hosts can have the names of another cluster's. */
export function isolateWorld(world: World, cluster: string): World {
  const { time, hash } = world;
  const scoped = scopeWorld(world, cluster);
  const network = createMemoryNetwork({
    ...NETWORK_TIMES,
    clock: time.clock,
    timers: time.timers,
    random: scoped.random.fork('network'),
    observe: ({ from, to, method, bytes }) => hash.add(time.nowMs(), `${cluster} ${from}>${to}${method}`, bytes),
  });
  return withMethods(scoped, {
    hostPrefix: '',
    network,
    outside: network.join('outside').connector,
    logger: world.logger.child({ cluster }),
    note: (kind) => world.note(`${cluster}: ${kind}`),
  });
}
