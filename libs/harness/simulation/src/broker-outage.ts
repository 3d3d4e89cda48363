import { NO_NODE, topicPartitionName, type TopicPartition } from '@milena/model';
import type { MetadataImage } from '@milena/metadata';
import type { CrashMode, SeededRandom } from '@milena/platform/testing';
import type { DurabilityGuarantee } from './durability-guarantee';
import type { BrokerNode } from './nodes/broker-node';
import type { World } from './world';

/** Time limit, from the restart of the other brokers, for every partition to have a leader among them. */
const LEADER_TIMEOUT_MS = 6_000;
const POLL_INTERVAL_MS = 50;
const DOWN_MS_MAX = 1_500;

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
 * Crashes all brokers at once, in a mode that the topic configuration tolerates, and restarts all but one. If
 * `min.insync.replicas` is at least 2, the restarted brokers together hold every acknowledged record, so every
 * partition must get a leader (L2).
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
  const others = brokers.filter((_, index) => index !== away);
  for (const { machine } of others) machine.start();
  const isLed = ({ topic, partition }: TopicPartition): boolean => {
    const state = image().topicByName(topic)?.partition(partition);
    const leader = state?.leader ?? NO_NODE;
    // During a reassignment an added replica may still be empty, and a removed one may have held the second copy of a
    // record. The running replicas then cannot prove that they are complete.
    if (state !== undefined && state.replicas.length - state.addingReplicas.length < brokers.length) return true;
    // An empty replica next to non-empty ones proves nothing: its disk may have been replaced.
    const haveRecords = new Set(others.map((node) => (node.log({ topic, partition }) ?? []).length > 0));
    if (haveRecords.size > 1) return true;
    // Replicas that have been empty and out of sync since the partition was created prove nothing (decision 35).
    const known = [state?.isr, state?.elr, state?.lastKnownElr].flat();
    if (haveRecords.has(false) && others.every(({ nodeId }) => !known.includes(nodeId))) return true;
    // A broker that had no free space for its boot marker cannot prove that it kept its unsynced data (decision 34).
    if (promise.name !== 'synced' && others.some(({ machine }) => machine.hasStartedFull)) return true;
    // The leader may be the broker that was to stay down: an earlier fault may have restarted it.
    return brokers.some(({ nodeId, machine }) => nodeId === leader && machine.isRunning);
  };
  const untilMs = world.time.nowMs() + LEADER_TIMEOUT_MS;
  while (!partitions.every(isLed) && world.time.nowMs() < untilMs) await run(POLL_INTERVAL_MS);
  const unled = partitions.find((partition) => !isLed(partition));
  if (promise.minInsyncReplicas > 1 && unled !== undefined) {
    const state = JSON.stringify(image().topicByName(unled.topic)?.partition(unled.partition));
    world.violated(
      'L2 leaders after an outage',
      `${topicPartitionName(unled)} has no leader in time (${promise.name}): ${state}`,
    );
  }
  for (const { machine } of brokers) machine.start();
}
