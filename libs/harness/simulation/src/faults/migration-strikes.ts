import { unreachable } from '@milena/model';
import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import type { MigratingCluster } from '../nodes/migration/migrating-cluster';
import type { ZookeeperOperator } from '../workload/zookeeper-mode/zookeeper-operator';
import type { World } from '../world';
import { pickOne } from './pick-one';

const KINDS = ['kill', 'kill', 'pause', 'cut from ZooKeeper', 'cut from the quorum', 'delete /controller'] as const;
/** A claim, a load and a release each take a few round trips, so the delays range from one to many. */
const DELAYS_MS_MAX = [2, 10, 50, 400] as const;
/** Long enough for a ZooKeeper session to expire and for another controller to be elected. */
const FAULT_MS_MAX = 4_000;
/** For how long changes pile up before the operator's next step, if ZooKeeper is to lag. */
const LAG_MS = 700;
/** A failover is a transition too, so without a limit the faults could go on for ever. */
const STRIKES_MAX = 8;

/** A fault of the host of a controller or broker, or the deletion of /controller. */
interface Strike {
  readonly do: (typeof KINDS)[number];
  readonly host: string;
  readonly forMs: number;
}

/** Options of `MigrationStrikes`. */
export interface MigrationStrikesOptions {
  readonly world: World;
  readonly cluster: MigratingCluster;
  readonly shell: ZookeeperOperator;
  /** Probability of a fault after each `provoke`. */
  readonly rate: number;
}

/** Injects faults just after the transitions of a migration, which are too short for random faults to hit. */
export class MigrationStrikes {
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<Strike>;
  readonly #inProgress: Promise<void>[] = [];

  constructor(private readonly options: MigrationStrikesOptions) {
    this.#random = options.world.random.fork('migration strikes');
    this.#stream = options.world.choices.stream('migration strikes');
    if (this.#stream.isScripted) void this.#replay();
  }

  /** May inject a fault soon, most often into the active controller. */
  provoke(): void {
    const random = this.#random;
    if (this.#stream.isScripted || !random.chance(this.options.rate)) return;
    this.#stream.after(
      random.fraction() * pickOne(random, DELAYS_MS_MAX),
      () => this.#draw(),
      (strike) => void this.#inProgress.push(this.#perform(strike)),
    );
  }

  /** Cuts the active controller off from ZooKeeper for a while, and resolves when it has had time to commit changes. */
  async delayWrites(): Promise<void> {
    const { world, cluster } = this.options;
    const host = cluster.quorum?.leader;
    if (host === undefined) return;
    const forMs = LAG_MS + world.random.fork(`lag at ${world.time.nowMs()}`).below(FAULT_MS_MAX - LAG_MS);
    this.#inProgress.push(this.#perform({ do: 'cut from ZooKeeper', host, forMs }));
    await sleep(world.time.timers, LAG_MS);
  }

  /** Injects no more faults, and resolves when those in progress have ended. */
  async end(): Promise<void> {
    this.#stream.end();
    await Promise.all(this.#inProgress);
  }

  async #replay(): Promise<void> {
    for (;;) {
      const strike = await this.#stream.next(
        () => 0,
        () => undefined,
      );
      if (strike === undefined) return;
      this.#inProgress.push(this.#perform(strike));
    }
  }

  #draw(): Strike | undefined {
    const random = this.#random;
    const { quorum, brokers } = this.options.cluster;
    const host = random.chance(0.8) ? quorum?.leader : pickOne(random, brokers).host;
    if (host === undefined || this.#inProgress.length >= STRIKES_MAX) return undefined;
    return { do: pickOne(random, KINDS), host, forMs: random.below(FAULT_MS_MAX) };
  }

  async #perform({ do: kind, host, forMs }: Strike): Promise<void> {
    const { world, cluster, shell } = this.options;
    const machine = cluster.machines.find((each) => each.host === host);
    const lasts = () => sleep(world.time.timers, forMs);
    switch (kind) {
      case 'kill':
        machine?.crash('keep');
        return lasts().then(() => machine?.start());
      case 'pause':
        machine?.pause();
        return lasts().then(() => machine?.resume());
      case 'cut from ZooKeeper':
      case 'cut from the quorum': {
        const others = (kind === 'cut from ZooKeeper' ? cluster.zookeeper.ensemble : cluster.quorum)?.machines ?? [];
        const ways = others.flatMap((other) =>
          other.host === host ? [] : [[host, other.host] as const, [other.host, host] as const],
        );
        for (const [from, to] of ways) world.network.block(from, to);
        await lasts();
        for (const [from, to] of ways) world.network.heal(from, to);
        return;
      }
      case 'delete /controller':
        return shell.depose();
      default:
        return unreachable(kind);
    }
  }
}
