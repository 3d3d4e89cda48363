import { NO_NODE, topicPartitionName, type TopicPartition } from '@milena/model';
import type { MetadataImage } from '@milena/metadata';
import type { CrashMode, SeededRandom } from '@milena/platform/testing';
import type { DurabilityGuarantee } from './durability-guarantee';
import type { BrokerNode } from './nodes/broker-node';
import type { World } from './world';

/** Time limit, from the restart of the last broker, for every partition to have a leader. */
const LEADER_TIMEOUT_MS = 6_000;
const POLL_INTERVAL_MS = 50;
const DOWN_MS_MAX = 1_500;
/** How long the last broker stays down after the others have started: enough for a wrong election. */
const AWAY_MS = 2_000;

/** Options of `playBrokerOutage`. */
export interface BrokerOutageOptions {
  readonly world: World;
  readonly brokers: readonly BrokerNode[];
  readonly promise: DurabilityGuarantee;
  readonly partitions: readonly TopicPartition[];
  readonly random: SeededRandom;
  /** Returns the latest committed metadata image. */
  image(): MetadataImage;
}

/**
 * Crashes all brokers at once, in a mode that the topic configuration tolerates, and restarts one of them late. Every
 * partition must then get a leader without an operator (L2).
 */
export async function playBrokerOutage(
  { world, brokers, promise, partitions, random, image }: BrokerOutageOptions,
  run: (forMs: number) => Promise<void>,
): Promise<void> {
  const { choices } = world;
  const modes: readonly CrashMode[] = promise.allBear;
  const isDrawn = random.chance(0.5);
  const mode = modes[random.below(Math.max(1, modes.length))];
  const away = choices.setting('broker that stays away', random.below(brokers.length), []);
  const downMs = choices.setting('outage ms', 1 + random.below(DOWN_MS_MAX), [1]);
  if (!choices.setting('an outage of all brokers', isDrawn, [false]) || mode === undefined) return;
  for (const { machine } of brokers) machine.crash(mode);
  await run(downMs);
  for (const { machine } of brokers.filter((_, index) => index !== away)) machine.start();
  await run(AWAY_MS);
  for (const { machine } of brokers) machine.start();
  const isLed = ({ topic, partition }: TopicPartition): boolean =>
    (image().topicByName(topic)?.partition(partition)?.leader ?? NO_NODE) !== NO_NODE;
  const untilMs = world.time.nowMs() + LEADER_TIMEOUT_MS;
  while (!partitions.every(isLed) && world.time.nowMs() < untilMs) await run(POLL_INTERVAL_MS);
  const unled = partitions.find((partition) => !isLed(partition));
  if (unled !== undefined) {
    const state = JSON.stringify(image().topicByName(unled.topic)?.partition(unled.partition));
    world.violated(
      'L2 leaders after an outage',
      `${topicPartitionName(unled)} has no leader in time (${promise.name}): ${state}`,
    );
  }
}
