import type { MetadataImage } from '@milena/metadata';
import type { SeededRandom } from '@milena/platform/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import type { BrokerNode } from '../nodes/broker-node';
import type { World } from '../world';
import { pickOne } from './pick-one';
import { CORRUPTION_KINDS, corruptReplica, type CorruptionKind } from './corrupt-replica';

const POLL_INTERVAL_MS = 100;

/** A broker crashes, loses part of its logs, and restarts after `downMs`. */
interface Loss {
  readonly do: 'crash';
  readonly host: string;
  readonly mode: 'lose-unsynced' | 'tear' | 'keep';
  /** The kind of corruption, if any. `replica` and `position`, both 0 to 1, select the replica and the place in it. */
  readonly rots?: CorruptionKind;
  readonly replica?: number;
  readonly position?: number;
  /** If set, the volume drops out this long before the process ends, and the machine stays up. */
  readonly droppedMs?: number;
  /** Whether the broker attempts a controlled shutdown on the dropped volume. */
  readonly shutsDown?: boolean;
  readonly downMs: number;
  /** How long after the restart the broker reaches only controllers, so that it is registered but cannot catch up. */
  readonly aloneMs?: number;
}

/** Options of `SingleLosses`. */
export interface SingleLossesOptions {
  readonly world: World;
  readonly brokers: readonly BrokerNode[];
  /** Returns the latest committed metadata image. */
  image(): MetadataImage;
}

/**
 * Cuts the power, drops the volume or corrupts a log of one broker at a time, and only while every partition has another
 * running ISR member, which has all acknowledged records. The next loss waits until the controller knows that the last victim may
 * have lost records. Without syncing, Kafka guarantees no more than that.
 */
export class SingleLosses {
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<Loss>;
  /** The last victim and its broker epoch at the time. It must register with a higher epoch before the next loss. */
  #victim: { readonly nodeId: number; readonly epoch: number } | undefined;
  #healed = false;

  constructor(private readonly options: SingleLossesOptions) {
    this.#random = options.world.random.fork('power cuts');
    this.#stream = options.world.choices.stream('power cuts');
  }

  start(): void {
    this.options.world.time.timers.after(POLL_INTERVAL_MS, () => {
      if (this.#healed) return;
      const cut = this.#stream.due(() => (this.#random.chance(0.2) ? this.#draw() : undefined));
      if (cut !== undefined) this.#perform(cut);
      this.start();
    });
  }

  heal(): void {
    this.#healed = true;
    for (const { machine } of this.options.brokers) {
      if (machine.hasDroppedVolume) machine.crash('keep');
      machine.start();
    }
  }

  /** Whether other brokers have all records that this broker may lose. */
  #isTolerated({ nodeId }: BrokerNode): boolean {
    const { brokers, image } = this.options;
    const newest = image();
    const victim = this.#victim;
    if (victim !== undefined && (newest.broker(victim.nodeId)?.epoch ?? -1) <= victim.epoch) return false;
    const others = brokers.filter((broker) => broker.nodeId !== nodeId && broker.machine.isRunning);
    for (const topic of newest.topics()) {
      for (const { isr } of topic.partitions()) {
        if (!others.some((other) => isr.includes(other.nodeId))) return false;
      }
    }
    return true;
  }

  #draw(): Loss | undefined {
    const { brokers } = this.options;
    const broker = brokers[this.#random.below(brokers.length)];
    const mode = this.#random.chance(0.5) ? 'lose-unsynced' : 'tear';
    const downMs = this.#random.chance(0.3) ? 1 : this.#random.below(3000);
    if (broker?.machine.isRunning !== true || !this.#isTolerated(broker)) return undefined;
    const alone = this.#random.chance(0.5) ? { aloneMs: this.#random.below(3000) } : {};
    return {
      do: 'crash',
      host: broker.host,
      mode,
      downMs,
      ...alone,
      ...(this.#random.chance(0.4) ? this.#drawCorruption() : this.#drawDroppedVolume()),
    };
  }

  #drawDroppedVolume(): Partial<Loss> {
    const random = this.#random;
    if (random.chance(0.5)) return {};
    return { mode: 'keep', droppedMs: random.chance(0.5) ? 0 : random.below(500), shutsDown: random.chance(0.5) };
  }

  /**
   * Generates a corruption. Half of the time the machine keeps its power, so that only the corruption reveals the loss.
   */
  #drawCorruption(): Partial<Loss> {
    const random = this.#random;
    const rot = { rots: pickOne(random, CORRUPTION_KINDS), replica: random.fraction(), position: random.fraction() };
    return random.chance(0.5) ? { ...rot, mode: 'keep' } : rot;
  }

  #perform(loss: Loss): void {
    const { brokers, world } = this.options;
    const broker = brokers.find(({ machine }) => machine.host === loss.host);
    if (broker === undefined || !this.#isTolerated(broker)) return;
    const { nodeId, machine } = broker;
    this.#victim = { nodeId, epoch: this.options.image().broker(nodeId)?.epoch ?? -1 };
    // A broker that is still starting could register with its dropped volume, which would look like the end of this loss.
    if (loss.droppedMs === undefined) return this.#crash(broker, loss);
    if (!broker.isHealthy) return this.#crash(broker, { ...loss, mode: 'lose-unsynced' });
    world.mark('a volume dropped out under a running broker');
    machine.dropVolume();
    if (loss.shutsDown === true) void broker.stop();
    world.time.timers.after(loss.droppedMs, () => {
      if (machine.hasDroppedVolume) this.#crash(broker, loss);
      else machine.start();
    });
  }

  #crash(broker: BrokerNode, { host, mode, downMs, aloneMs = 0, rots, replica = 0, position = 0 }: Loss): void {
    const { world } = this.options;
    const { machine } = broker;
    const dirs = broker.replicas().map(({ dir }) => dir);
    const dir = dirs[Math.floor(replica * dirs.length)];
    machine.crash(mode);
    if (rots !== undefined && dir !== undefined && corruptReplica(machine.disk, dir, rots, position)) {
      world.note(`rot a ${rots} of ${host} ${dir}`);
      world.mark(rots === 'sector' ? 'a sector of a log was lost' : 'a bit of a log was flipped');
    }
    world.time.timers.after(downMs, () => machine.start());
    if (aloneMs > 0) this.#cutOff(broker, downMs + aloneMs);
  }

  #cutOff({ host }: BrokerNode, forMs: number): void {
    const { brokers, world } = this.options;
    const others = brokers.filter((other) => other.host !== host);
    for (const other of others) world.network.block(host, other.host);
    world.time.timers.after(forMs, () => {
      for (const other of others) world.network.heal(host, other.host);
    });
  }
}
