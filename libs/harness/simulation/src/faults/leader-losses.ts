import type { PartitionLog } from '@milena/log-store';
import type { MetadataImage } from '@milena/metadata';
import { unreachable, type TopicPartition, type Uuid } from '@milena/model';
import { sleep } from '@milena/platform';
import type { SeededRandom, StoreRequest } from '@milena/platform/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import type { BrokerNode } from '../nodes/broker-node';
import type { World } from '../world';
import { pickOne } from './pick-one';

/** `broker.session.timeout.ms` and `replica.lag.time.max.ms`: short, so that a run has several unclean elections. */
export const SESSION_MS = 1_200;
export const REPLICA_LAG_MS = 700;
const STRIKES_MAX = 4;
/** The longest wait for a step of a failover, which other faults may prevent. */
const WAIT_MS_MAX = 4_000;

type LeaderLoss =
  /** A broker that is writing to the store is killed, paused, or cut off from all nodes but not from the store. */
  | { readonly do: 'kill' | 'pause' | 'isolate'; readonly host: string; readonly forMs: number }
  /** A broker runs without the others and the store for `aloneMs`, is down until it has missed something, and then leads. */
  | { readonly do: 'fail over'; readonly host: string; readonly aloneMs: number }
  /** All brokers but this one get empty disks. */
  | { readonly do: 'lose other disks'; readonly host: string }
  /** A broker gets an empty disk, and then leads. */
  | { readonly do: 'lose disk'; readonly host: string };

/** The end of a replica's log when its broker was killed. */
type EndOfLog = Pick<PartitionLog, 'logEndOffset' | 'latestEpoch'> & TopicPartition & { readonly topicId: Uuid };

/** Options of `LeaderLosses`. */
export interface LeaderLossesOptions {
  readonly world: World;
  readonly brokers: readonly BrokerNode[];
  readonly controllerHosts: readonly string[];
  /** Whether the topics allow unclean elections. */
  readonly forcesUncleanElections: boolean;
  /** Makes the object store unreachable for one broker. Default: the cluster has no store. */
  readonly cutOffStore?: (host: string, forMs: number) => void;
  /** Whether a replica that is down has missed enough for its election to matter. */
  readonly hasMissed: (log: EndOfLog) => boolean;
  /** Returns the latest committed metadata image. */
  readonly image: () => MetadataImage;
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
      (loss) => void this.#perform(loss),
    );
  }

  async #run(stream: ChoiceStream<LeaderLoss>): Promise<void> {
    const random = this.#random.fork('failovers');
    for (;;) {
      const loss = await stream.next(
        () => random.below(2_500),
        () => this.#drawFailover(random),
      );
      if (loss === undefined) return;
      if (stream === this.#failovers) await this.#perform(loss);
      else void this.#perform(loss);
    }
  }

  #drawFailover(random: SeededRandom): LeaderLoss {
    const { host } = pickOne(random, this.options.brokers);
    if (random.chance(0.3)) return { do: random.chance(0.5) ? 'lose other disks' : 'lose disk', host };
    return { do: 'fail over', host, aloneMs: random.chance(0.3) ? 0 : random.below(3_000) };
  }

  async #perform(loss: LeaderLoss): Promise<void> {
    const { world, brokers, controllerHosts } = this.options;
    const broker = brokers.find(({ host }) => host === loss.host);
    if (broker === undefined) return;
    const others = brokers.filter((other) => other !== broker);
    const { machine } = broker;
    if (loss.do === 'kill' || loss.do === 'pause' || loss.do === 'isolate')
      world.mark('a leader was lost in an upload');
    switch (loss.do) {
      case 'kill':
        return this.#killUntil([broker], () => false, loss.forMs);
      case 'pause':
        machine.pause();
        return this.#after(loss.forMs, () => machine.resume());
      case 'isolate':
        return this.#cut(broker, [...controllerHosts, ...others.map(({ host }) => host)], loss.forMs);
      case 'fail over':
        return this.#failOver(broker, others, loss.aloneMs);
      case 'lose other disks':
        return others.forEach((other) => void other.replaceDisk());
      case 'lose disk':
        void broker.replaceDisk();
        return this.#leaveTo(broker, others);
      default:
        return unreachable(loss);
    }
  }

  async #failOver(broker: BrokerNode, others: readonly BrokerNode[], aloneMs: number): Promise<void> {
    const { cutOffStore, hasMissed } = this.options;
    cutOffStore?.(broker.host, aloneMs);
    this.#cut(
      broker,
      others.map(({ host }) => host),
      aloneMs,
    );
    await this.#until(() => false, aloneMs);
    const logs = broker.replicas().map(({ topicId = '', topicPartition, logEndOffset, latestEpoch }) => {
      return { topicId, ...topicPartition, logEndOffset, latestEpoch };
    });
    await this.#killUntil([broker], () => logs.some(hasMissed), WAIT_MS_MAX);
    await this.#leaveTo(broker, others);
  }

  /** Keeps the other brokers down until this is the only unfenced one, and so leads all its partitions. */
  #leaveTo(broker: BrokerNode, others: readonly BrokerNode[]): Promise<void> {
    const { image } = this.options;
    const isAlone = (): boolean =>
      [broker, ...others].every(({ nodeId }) => image().broker(nodeId)?.fenced === (nodeId !== broker.nodeId));
    return this.#killUntil(others, isAlone, WAIT_MS_MAX);
  }

  async #killUntil(victims: readonly BrokerNode[], isDone: () => boolean, withinMs: number): Promise<void> {
    if (this.#isHealed) return;
    for (const { machine } of victims) machine.crash('keep');
    await this.#until(isDone, withinMs);
    for (const { machine } of victims) machine.start();
  }

  async #until(isDone: () => boolean, withinMs: number): Promise<void> {
    const { time } = this.options.world;
    const untilMs = time.nowMs() + withinMs;
    while (!this.#isHealed && !isDone() && time.nowMs() < untilMs) await sleep(time.timers, Math.min(20, withinMs));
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
