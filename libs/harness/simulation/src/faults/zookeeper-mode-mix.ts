import type { SeededRandom } from '@milena/platform/testing';
import type { Choices } from '../choices/choices';
import type { ZookeeperEnsembleOptions } from '../nodes/zookeeper-ensemble';
import { drawFaultMix, type FaultMix } from './fault-mix';

/**
 * Faults are this much rarer than in the `quorum` profile: a crashed broker rejoins only after its session expires, and
 * the cluster needs time to build up state that can be lost.
 */
const FAULT_PAUSE_FACTOR = 4;

/** Chooses a mix of crashes, network faults and pauses that may exceed the session timeout. */
export function drawZookeeperModeMix(random: SeededRandom): FaultMix {
  const mix = drawFaultMix(random, { crashesAndNetworkOnly: true });
  return {
    ...mix,
    meanPauseMs: FAULT_PAUSE_FACTOR * mix.meanPauseMs,
    pauses: mix.meanPauseMs > 0 && random.chance(0.7),
    crashModes: [...new Set(['keep' as const, ...mix.crashModes])],
  };
}

/** Chooses the size of the ZooKeeper ensemble, its lag, and how often it elects a leader. */
export function drawEnsemble(
  random: SeededRandom,
  choices: Choices,
  mix: FaultMix,
): Omit<ZookeeperEnsembleOptions, 'world'> {
  return {
    servers: choices.setting('zookeeper servers', 1 + random.below(3), [1]),
    lagMsMax: choices.setting('zookeeper lag ms', [1, 20, 200][random.below(3)] ?? 1, [1]),
    meanElectionPauseMs: mix.meanPauseMs > 0 && random.chance(0.3) ? 4_000 : 0,
  };
}
