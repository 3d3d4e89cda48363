import type { SeededRandom } from '@milena/platform/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import type { BrokerNode } from '../nodes/broker-node';
import type { World } from '../world';

const PAUSE_MS_MAX = 4_000;
const DOWN_MS_MAX = 1_500;

/** A controlled shutdown of a broker, followed by a restart after `downMs`. */
interface ShutdownAction {
  readonly do: 'stop';
  readonly broker: number;
  readonly downMs: number;
}

/** Performs controlled shutdowns, one broker at a time and alongside the other faults, as in a rolling restart. */
export class ControlledShutdowns {
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<ShutdownAction>;

  constructor(
    private readonly world: World,
    private readonly brokers: readonly BrokerNode[],
  ) {
    this.#random = world.random.fork('orderly stops');
    this.#stream = world.choices.stream('orderly stops');
  }

  async run(): Promise<void> {
    for (;;) {
      const stop = await this.#stream.next(
        () => this.#random.below(PAUSE_MS_MAX),
        () => ({
          do: 'stop',
          broker: 1 + this.#random.below(this.brokers.length),
          downMs: this.#random.below(DOWN_MS_MAX),
        }),
      );
      if (stop === undefined) return;
      const broker = this.brokers.find(({ nodeId }) => nodeId === stop.broker);
      if (broker === undefined || !(await broker.stop())) continue;
      this.world.mark('a broker stopped in good order');
      this.world.time.timers.after(stop.downMs, () => broker.machine.start());
    }
  }

  /** Starts no more shutdowns. One that is in progress completes. */
  heal(): void {
    this.#stream.end();
  }
}
