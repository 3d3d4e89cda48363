import type { SeededRandom } from '@milena/platform/testing';
import type { FaultAction } from './fault-action';
import { pickOne } from './pick-one';

/** Options of `NetworkFaultDraws`. */
export interface NetworkFaultDrawsOptions {
  readonly random: SeededRandom;
  readonly hosts: readonly string[];
  /** Returns the host of a node that considers itself leader. */
  leader(): string | undefined;
}

/** Generates random network faults. Each generator returns the faults that start together, possibly none. */
export class NetworkFaultDraws {
  constructor(private readonly options: NetworkFaultDrawsOptions) {}

  /** One generator for each kind of network partition. */
  get partitions(): readonly (() => readonly FaultAction[])[] {
    return [() => this.#cut(), () => this.#isolate(), () => this.#split(), () => this.#flap()];
  }

  /** Generates a reset of the connections between two hosts. */
  reset(): readonly FaultAction[] {
    return [{ do: 'reset', left: this.#host(), right: this.#host() }];
  }

  #cut(): readonly FaultAction[] {
    const { random } = this.options;
    const from = this.#host();
    const to = this.#host();
    if (from === to) return [];
    return [{ do: 'cut', from, to, bothWays: random.chance(0.7), forMs: random.below(4000) }];
  }

  #isolate(): readonly FaultAction[] {
    const leader = this.options.leader();
    const forMs = this.#longMs();
    return [
      { do: 'isolate', host: leader !== undefined && this.options.random.chance(0.5) ? leader : this.#host(), forMs },
    ];
  }

  /** Splits the hosts into two sides that cannot reach each other. Sometimes one host can still reach both. */
  #split(): readonly FaultAction[] {
    const { random, hosts } = this.options;
    const bridge = random.chance(0.3) ? this.#host() : undefined;
    const left = hosts.filter((host) => host !== bridge && random.chance(0.5));
    const right = hosts.filter((host) => host !== bridge && !left.includes(host));
    const forMs = this.#longMs();
    return left.flatMap((from) => right.map((to) => ({ do: 'cut' as const, from, to, bothWays: true, forMs })));
  }

  #flap(): readonly FaultAction[] {
    const { random } = this.options;
    const left = this.#host();
    const right = this.#host();
    if (left === right) return [];
    return [{ do: 'flap', left, right, times: 2 + random.below(9), eachMs: 10 + random.below(500) }];
  }

  /** Returns the duration of a partition, sometimes longer than the check-quorum timeout. */
  #longMs(): number {
    const { random } = this.options;
    return random.chance(0.3) ? 4000 + random.below(4000) : random.below(4000);
  }

  #host(): string {
    return pickOne(this.options.random, this.options.hosts);
  }
}
