import type { MetadataImage } from '@milena/metadata';
import type { BrokerNode } from './nodes/broker-node';
import type { World } from './world';

const DOWN_MS_MAX = 4_000;
const LOSSES = ['lose-unsynced', 'tear', 'prefix'] as const;

/** Options of `playPowerFailure`. */
export interface PowerFailureOptions {
  readonly world: World;
  readonly brokers: readonly BrokerNode[];
  /** Returns the latest committed metadata image. */
  image(): MetadataImage;
}

/**
 * Cuts the power of all brokers of a cluster that does not sync before it acknowledges. One member of every ISR keeps its whole
 * log, as if the kernel had just written it back; the others lose what they had not synced. The brokers return in any order.
 * The controller cannot know which replica is intact, yet no acknowledged record may be lost, because one replica still has it.
 */
export async function playPowerFailure(
  { world, brokers, image }: PowerFailureOptions,
  run: (forMs: number) => Promise<void>,
): Promise<void> {
  const { choices } = world;
  const random = world.random.fork('power failure');
  const first = choices.setting('broker that keeps its log', random.below(brokers.length), []);
  const plans = brokers.map(({ host, machine }) => ({
    machine,
    loss: choices.setting(`loss of ${host}`, LOSSES[random.below(LOSSES.length)] ?? 'tear', []),
    downMs: choices.setting(`${host} down ms`, 1 + random.below(DOWN_MS_MAX), [1]),
  }));
  if (!choices.setting('a power failure of all brokers', true, [false])) return;
  const intact = [...brokers.slice(first), ...brokers].find((broker) => isInEveryIsr(broker, image()));
  if (intact === undefined) return;
  world.mark('all brokers lost power and one kept its log');
  for (const { machine, loss, downMs } of plans) {
    machine.crash(machine === intact.machine ? 'keep' : loss);
    world.time.timers.after(downMs, () => machine.start());
  }
  await run(Math.max(...plans.map(({ downMs }) => downMs)));
}

function isInEveryIsr(broker: BrokerNode, image: MetadataImage): boolean {
  // The ISR says nothing about a broker that has lost records and has not registered again yet.
  if (broker.brokerEpoch() !== image.broker(broker.nodeId)?.epoch) return false;
  return [...image.topics()].every((topic) => [...topic.partitions()].every(({ isr }) => isr.includes(broker.nodeId)));
}
