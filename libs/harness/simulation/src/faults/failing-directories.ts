import type { SeededRandom } from '@milena/platform/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import type { BrokerNode } from '../nodes/broker-node';
import type { World } from '../world';

const PAUSE_MS_MAX = 6_000;
/** Interval at which the simulated operator checks for offline log directories. */
const OFFLINE_CHECK_MS = 1_000;

/** The next write to a broker's spare log directory fails. */
interface DirectoryFailure {
  readonly do: 'fail directory';
  readonly broker: number;
}

/**
 * Fails a log directory while the broker continues with the others. The machine is then rebooted, because its page
 * cache cannot be trusted. So this suits only topics that sync records before acknowledging them (`isSynced`). With
 * other topics a directory can be offline too, for lack of space at the start, and the broker is then only restarted.
 */
export class FailingDirectories {
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<DirectoryFailure>;

  constructor(
    private readonly world: World,
    private readonly brokers: readonly BrokerNode[],
    private readonly options: { readonly isSynced: boolean },
  ) {
    this.#random = world.random.fork('failing directories');
    this.#stream = world.choices.stream('failing directories');
  }

  /**
   * Fails writes at random times if `failsWrites` is set. Failed syncs from other injectors also take directories
   * offline.
   */
  async run(failsWrites: boolean): Promise<void> {
    this.#rebootOffline();
    while (failsWrites) {
      const failure = await this.#stream.next(
        () => this.#random.below(PAUSE_MS_MAX),
        () => ({ do: 'fail directory', broker: 1 + this.#random.below(this.brokers.length) }),
      );
      if (failure === undefined) return;
      this.brokers.find(({ nodeId }) => nodeId === failure.broker)?.failSpareDirectory();
    }
  }

  /** Stops injecting failures. Brokers with an offline directory are still rebooted. */
  heal(): void {
    this.#stream.end();
  }

  #rebootOffline(): void {
    for (const { hasOfflineDirectory, machine } of this.brokers) {
      if (!hasOfflineDirectory) continue;
      this.world.mark('a broker went on without one of its log directories');
      const keepsPageCache = !machine.hasFailedSync && (machine.hasFailedWrite || !this.options.isSynced);
      machine.crash(keepsPageCache ? 'keep' : 'lose-unsynced');
      machine.start();
    }
    this.world.time.timers.after(OFFLINE_CHECK_MS, () => this.#rebootOffline());
  }
}
