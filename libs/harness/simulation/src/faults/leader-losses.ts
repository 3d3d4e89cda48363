import { unreachable } from '@milena/model';
import type { SeededRandom, StoreRequest } from '@milena/platform/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import type { BrokerNode } from '../nodes/broker-node';
import type { World } from '../world';
import { pickOne } from './pick-one';

const STRIKES_MAX = 4;

type LeaderLoss =
  /** A broker that is writing to the store is killed, paused, or cut off from all nodes but not from the store. */
  | { readonly do: 'kill' | 'pause' | 'isolate'; readonly host: string; readonly forMs: number }
  /** A broker is down for `behindMs`, and then the only one for `forMs`. If it `diverges`, it runs alone before that. */
  | {
      readonly do: 'fail over';
      readonly host: string;
      readonly behindMs: number;
      readonly forMs: number;
      readonly diverges: boolean;
    }
  /** All brokers but this one get empty disks. */
  | { readonly do: 'lose other disks'; readonly host: string }
  /** A broker gets an empty disk, and is then the only one for `forMs`. */
  | { readonly do: 'lose disk'; readonly host: string; readonly forMs: number };

/** Options of `LeaderLosses`. */
export interface LeaderLossesOptions {
  readonly world: World;
  readonly brokers: readonly BrokerNode[];
  readonly controllerHosts: readonly string[];
  /** Whether the topics allow unclean elections. */
  readonly forcesUncleanElections: boolean;
}

/** Takes leaders away in the middle of an upload or a deletion, and leaves partitions to stale or empty replicas. */
export class LeaderLosses {
  readonly #random: SeededRandom;
  readonly #strikes: ChoiceStream<LeaderLoss>;
  readonly #failovers: ChoiceStream<LeaderLoss>;
  #strikesLeft = 0;
  #isHealed = false;

  constructor(private readonly options: LeaderLossesOptions) {
    const { random, choices } = options.world;
    this.#random = random.fork('leader losses');
    this.#strikes = choices.stream('faults in uploads');
    this.#failovers = choices.stream('unclean failovers');
  }

  start(): void {
    if (this.#strikes.isScripted) void this.#run(this.#strikes);
    else this.#strikesLeft = this.#random.below(STRIKES_MAX + 1);
    if (this.options.forcesUncleanElections) void this.#run(this.#failovers);
  }

  /** Ends the faults. `ClusterFaults.heal` starts the machines and repairs the network. */
  heal(): void {
    this.#isHealed = true;
    this.#strikesLeft = 0;
    this.#strikes.end();
    this.#failovers.end();
  }

  /** Sometimes strikes a broker right after it has sent a write or a deletion to the store. */
  requested(host: string, { operation }: StoreRequest): void {
    const random = this.#random;
    if (this.#strikesLeft === 0 || (operation !== 'put' && operation !== 'delete') || !random.chance(0.02)) return;
    this.#strikesLeft -= 1;
    this.#strikes.after(
      random.fraction() * 20,
      () => ({ do: pickOne(random, ['kill', 'pause', 'isolate'] as const), host, forMs: random.below(5_000) }),
      (loss) => this.#perform(loss),
    );
  }

  async #run(stream: ChoiceStream<LeaderLoss>): Promise<void> {
    const random = this.#random.fork('failovers');
    for (;;) {
      const loss = await stream.next(
        () => 1_000 + random.below(5_000),
        () => this.#drawFailover(random),
      );
      if (loss === undefined) return;
      this.#perform(loss);
    }
  }

  #drawFailover(random: SeededRandom): LeaderLoss {
    const { host } = pickOne(random, this.options.brokers);
    const forMs = 1_000 + random.below(2_500);
    if (random.chance(0.4)) {
      return random.chance(0.5) ? { do: 'lose other disks', host } : { do: 'lose disk', host, forMs };
    }
    return { do: 'fail over', host, behindMs: 300 + random.below(2_500), forMs, diverges: random.chance(0.5) };
  }

  #perform(loss: LeaderLoss): void {
    const { world, brokers, controllerHosts } = this.options;
    const broker = brokers.find(({ host }) => host === loss.host);
    if (broker === undefined) return;
    const others = brokers.filter((other) => other !== broker);
    const { machine } = broker;
    if (loss.do === 'kill' || loss.do === 'pause' || loss.do === 'isolate')
      world.mark('a leader was lost in an upload');
    switch (loss.do) {
      case 'kill':
        return this.#kill([broker], loss.forMs);
      case 'pause':
        machine.pause();
        return this.#after(loss.forMs, () => machine.resume());
      case 'isolate':
        return this.#cut(broker, [...controllerHosts, ...others.map(({ host }) => host)], loss.forMs);
      case 'fail over':
        return this.#failOver(broker, others, loss);
      case 'lose other disks':
        return others.forEach((other) => void other.replaceDisk());
      case 'lose disk':
        void broker.replaceDisk();
        return this.#kill(others, loss.forMs);
      default:
        return unreachable(loss);
    }
  }

  #failOver(broker: BrokerNode, others: readonly BrokerNode[], loss: Extract<LeaderLoss, { do: 'fail over' }>): void {
    const aloneMs = loss.diverges ? 400 : 0;
    this.#cut(
      broker,
      others.map(({ host }) => host),
      aloneMs,
    );
    this.#after(aloneMs, () => this.#kill([broker], loss.behindMs));
    this.#after(aloneMs + loss.behindMs, () => this.#kill(others, loss.forMs));
  }

  #kill(victims: readonly BrokerNode[], forMs: number): void {
    for (const { machine } of victims) {
      machine.crash('keep');
      this.#after(forMs, () => machine.start());
    }
  }

  #cut({ host }: BrokerNode, peers: readonly string[], forMs: number): void {
    const { network } = this.options.world;
    const ways = peers.flatMap((peer) => [[host, peer] as const, [peer, host] as const]);
    for (const [from, to] of ways) network.block(from, to);
    this.#after(forMs, () => {
      for (const [from, to] of ways) network.heal(from, to);
    });
  }

  #after(delayMs: number, run: () => void): void {
    this.options.world.time.timers.after(delayMs, () => this.#isHealed || run());
  }
}
