import type { SeededRandom } from '@milena/platform/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import type { BrokerNode } from '../nodes/broker-node';
import type { QueuedWrites } from '../queued-writes';
import type { World } from '../world';
import { pickOne } from './pick-one';

const PAUSE_MS_MAX = 4_000;
const DOWN_MS_MAX = 1_500;
/** Long enough for a batch of every producer to be queued. */
const QUEUEING_MS_MAX = 400;

/** A fault of the disks of some brokers. Times are in virtual milliseconds. */
interface WriterFault {
  readonly do: 'stall writer' | 'fail write' | 'fill disk';
  readonly hosts: readonly string[];
  /** How long the disks stall, and when `kill -9` follows. */
  readonly forMs: number;
  /** If set, the processes are killed after `forMs`, and stay down this long. */
  readonly downMs?: number;
}

/**
 * Stalls, fails and fills the disks of brokers that have writer threads, and kills them while their writes are queued.
 * No page cache is lost, so every durability guarantee covers these faults, also on all brokers at once.
 */
export class WriterFaults {
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<WriterFault>;
  #isHealed = false;

  constructor(
    private readonly world: World,
    private readonly brokers: readonly BrokerNode[],
    private readonly settings: QueuedWrites,
  ) {
    this.#random = world.random.fork('writer faults');
    this.#stream = world.choices.stream('writer faults');
  }

  async run(): Promise<void> {
    for (;;) {
      const fault = await this.#stream.next(
        () => this.#random.below(PAUSE_MS_MAX),
        () => this.#draw(),
      );
      if (fault === undefined) return;
      this.#perform(fault);
    }
  }

  /** Stops injecting faults. `Machine.heal` ends those in effect. */
  heal(): void {
    this.#isHealed = true;
    this.#stream.end();
  }

  #draw(): WriterFault {
    const random = this.#random;
    const hosts = (random.chance(0.2) ? this.brokers : [pickOne(random, this.brokers)]).map(({ host }) => host);
    if (random.chance(0.4))
      return { do: 'stall writer', hosts, forMs: this.settings.stallTimeoutMs + random.below(2_000) };
    const kind = pickOne(random, ['stall writer', 'stall writer', 'fail write', 'fill disk'] as const);
    const isKilled = kind !== 'fill disk' || random.chance(0.5);
    const forMs = random.below(QUEUEING_MS_MAX);
    return { do: kind, hosts, forMs, ...(isKilled && { downMs: random.below(DOWN_MS_MAX) }) };
  }

  #perform({ do: kind, hosts, forMs, downMs }: WriterFault): void {
    const { timers } = this.world.time;
    for (const broker of this.brokers.filter(({ host, isServing }) => isServing && hosts.includes(host))) {
      const { machine } = broker;
      // The kill comes first, so that the end of the stall writes nothing.
      if (downMs !== undefined) {
        timers.after(forMs, () => {
          if (this.#isHealed || !machine.isRunning) return;
          machine.crash('keep');
          timers.after(downMs, () => machine.start());
        });
      }
      if (kind === 'stall writer') machine.stallDisk(forMs);
      else if (kind === 'fill disk') machine.fillDisk(0);
      else broker.failNextWrite();
    }
  }
}
