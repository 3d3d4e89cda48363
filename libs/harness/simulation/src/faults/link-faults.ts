import type { ChoiceStream } from '../choices/choice-stream';
import type { World } from '../world';
import { pickOne } from './pick-one';

/** Blocks the ways between brokers of the source and of the mirror for `forMs`, or with 0 resets their connections. */
interface LinkFault {
  readonly do: 'cut link';
  readonly sources: readonly string[];
  readonly mirrors: readonly string[];
  readonly forMs: number;
}

/** Faults of the network between two clusters. Within each cluster, `ClusterFaults` has its own. */
export class LinkFaults {
  readonly #stream: ChoiceStream<LinkFault>;

  constructor(
    private readonly world: World,
    private readonly hosts: Pick<LinkFault, 'sources' | 'mirrors'>,
  ) {
    this.#stream = world.choices.stream('link faults');
  }

  start(): void {
    void this.#run();
  }

  /** Ends the faults. `ClusterFaults.heal` repairs the network. */
  heal(): void {
    this.#stream.end();
  }

  async #run(): Promise<void> {
    const random = this.world.random.fork('link faults');
    const some = (hosts: readonly string[]): readonly string[] =>
      random.chance(0.5) ? hosts : [pickOne(random, hosts)];
    const draw = (): LinkFault => ({
      do: 'cut link',
      sources: some(this.hosts.sources),
      mirrors: some(this.hosts.mirrors),
      forMs: random.chance(0.4) ? 0 : random.below(4_000),
    });
    for (;;) {
      const fault = await this.#stream.next(() => random.below(3_000), draw);
      if (fault === undefined) return;
      for (const source of fault.sources) for (const mirror of fault.mirrors) this.#cut(source, mirror, fault.forMs);
    }
  }

  #cut(source: string, mirror: string, forMs: number): void {
    const { network, time } = this.world;
    if (forMs === 0) return network.resetConnections(source, mirror);
    network.block(source, mirror);
    network.block(mirror, source);
    time.timers.after(forMs, () => {
      network.heal(source, mirror);
      network.heal(mirror, source);
    });
  }
}
