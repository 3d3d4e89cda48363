import type { Connector, Logger } from '@milena/platform';
import {
  createMemoryNetwork,
  createSeededRandom,
  createVirtualTime,
  type Delivery,
  type MemoryNetwork,
  type SeededRandom,
  type VirtualTime,
} from '@milena/platform/testing';
import { Choices } from './choices/choices';
import type { Script } from './choices/script';
import { EventHash } from './event-hash';
import { drawQueuedWrites, type QueuedWrites, type WriteMode } from './queued-writes';
import type { RareState } from './rare-states';
import { ViolationFound, type Violation } from './violation';
import { createWorldLogger, type LogSink } from './world-log';

/** What all machines of a run share: time, randomness, the network, and the record of what happened. */
export interface World {
  /** What the host names of nodes begin with; empty unless the world has several clusters (`scopeWorld`). */
  readonly hostPrefix: string;
  readonly time: VirtualTime;
  readonly random: SeededRandom;
  /** Records the run's settings and actions. Every decision that a script should control goes through it. */
  readonly choices: Choices;
  /** The settings of the writer threads; undefined if the processes write on their event loops. */
  readonly queuedWrites: QueuedWrites | undefined;
  readonly network: MemoryNetwork;
  readonly hash: EventHash;
  /** Logger of all nodes; its lines carry virtual time. */
  readonly logger: Logger;
  /** The connector of the `outside` host, for clients that never crash. */
  readonly outside: Connector;
  /** Registers an observer that is called for every delivered message. */
  onDelivery(observer: (delivery: Delivery) => void): void;
  /** Registers an observer that is called with the sending host before every message is sent. */
  onSend(observer: (from: string) => void): void;
  /** Records that a rare state was reached; `marks` holds the names. */
  mark(name: RareState): void;
  readonly marks: ReadonlySet<RareState>;
  /** The first violation. The run ends after the event that set it. */
  readonly violation: Violation | undefined;
  /** Reports a violation. The run ends after this event. */
  report(invariant: string, message: string): void;
  /** Reports a violation and throws `ViolationFound`. */
  violated(invariant: string, message: string): never;
  /** Hashes and logs an event that is not a message, e.g. a crash. */
  note(kind: string): void;
}

/** The latency and the timeouts of a simulated network without faults. */
export const NETWORK_TIMES = { latencyMs: { min: 0.1, max: 2 }, keepAliveMs: 3000, connectTimeoutMs: 1000 };

const NO_BYTES = new Uint8Array(0);

/** The options of a world, apart from its seed. */
export interface WorldOptions {
  /** Receives the log output of the nodes. */
  readonly onLog?: LogSink;
  /** A script to replay. Without one, all settings and actions are generated from the seed. */
  readonly script?: Script;
  /** Default: the seed decides. A script has its own setting. */
  readonly writes?: WriteMode;
}

/** Creates a world that is fully determined by its seed and optional script. */
export function createWorld(seed: number, { onLog, script, writes }: WorldOptions = {}): World {
  const time = createVirtualTime();
  const random = createSeededRandom(seed);
  const hash = new EventHash();
  const logger = createWorldLogger(() => time.nowMs(), onLog);
  const observers: ((delivery: Delivery) => void)[] = [];
  const senders: ((from: string) => void)[] = [];
  const marks = new Set<RareState>();
  const network = createMemoryNetwork({
    ...NETWORK_TIMES,
    clock: time.clock,
    timers: time.timers,
    random: random.fork('network'),
    onSend: (from) => {
      for (const observe of senders) observe(from);
    },
    observe: (delivery) => {
      hash.add(time.nowMs(), `${delivery.from}>${delivery.to}${delivery.method}`, delivery.bytes);
      for (const observe of observers) observe(delivery);
    },
  });
  const choices = new Choices(time, script);
  let violation: Violation | undefined;
  return {
    get violation() {
      return violation;
    },
    hostPrefix: '',
    time,
    random,
    choices,
    queuedWrites: drawQueuedWrites(random.fork('queued writes'), choices, writes),
    network,
    hash,
    logger,
    outside: network.join('outside').connector,
    onDelivery: (observer) => void observers.push(observer),
    onSend: (observer) => void senders.push(observer),
    mark: (name) => void marks.add(name),
    marks,
    report: (invariant, message) => {
      violation ??= { invariant, message, atMs: time.nowMs() };
    },
    violated: (invariant, message) => {
      // Record it as well as throwing it: servers turn an exception from a listener into a fatal error of their own.
      violation ??= { invariant, message, atMs: time.nowMs() };
      throw new ViolationFound(violation);
    },
    note: (kind) => {
      hash.add(time.nowMs(), kind, NO_BYTES);
      logger.info(kind, { host: 'world' });
    },
  };
}
