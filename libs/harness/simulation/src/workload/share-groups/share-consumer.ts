import type { SeededRandom } from '@milena/platform/testing';
import type { ChoiceStream } from '../../choices/choice-stream';
import { KafkaClient } from '../../clients/kafka-client';
import { pickOne } from '../../faults/pick-one';
import type { BrokerNode } from '../../nodes/broker-node';
import type { Acknowledgement, Delivery, DeliveryLimits } from './delivery-history';
import { ShareMembership } from './share-membership';
import { ShareSession, type FetchSize, type ShareGroupContext } from './share-session';

const RETRY_MS = 100;
const PROCESSING_MS_MAX = 100;
/** The chance that a consumer fails after a ShareFetch response with records. */
const FAILURE_RATE = 0.06;
/** The chance that a consumer fails while it holds all record locks of a partition. */
const FAILURE_RATE_AT_LOCK_LIMIT = 0.4;
const MAX_RECORDS = [5, 30, 500, 500] as const;
/** A consumer always releases a poison record; their offsets are this far apart. */
const POISON_EVERY = 97;

/** What a consumer does instead of acknowledging its records in time. */
interface ConsumerFailure {
  /**
   * `crash` closes the connections; `vanish` leaves them open, so that the record locks must expire; `leave` closes the share
   * session with half of the records acknowledged; `stall` acknowledges after `forMs`.
   */
  readonly do: 'crash' | 'vanish' | 'leave' | 'stall';
  readonly forMs: number;
}

const FAILURES = ['crash', 'vanish', 'leave', 'stall', 'stall'] as const;

/** Options of `ShareConsumer`. */
export interface ShareConsumerOptions extends ShareGroupContext {
  readonly name: string;
  readonly brokers: readonly BrokerNode[];
  readonly limits: DeliveryLimits & { readonly recordLocksMax: number };
  /** The fraction of records, 0 to 1, that the consumer releases. It rejects a fifth as many. */
  readonly releaseRate: number;
}

/** One incarnation of a share consumer, with a member id of its own. */
interface Incarnation {
  readonly memberId: string;
  readonly membership: ShareMembership;
  /**
   * The client for heartbeats and metadata, separate so that their timeouts do not close a share session's connection.
   */
  readonly control: KafkaClient;
  readonly client: KafkaClient;
  readonly sessions: Map<BrokerNode, ShareSession>;
  isAlive: boolean;
}

/** A share consumer (KIP-932) that accepts, releases and rejects records, and sometimes fails while it holds some. */
export class ShareConsumer {
  readonly #random: SeededRandom;
  /**
   * Separate from `#random`: a scripted run generates no failures, yet must get the same values for everything else.
   */
  readonly #failureRandom: SeededRandom;
  readonly #failures: ChoiceStream<ConsumerFailure>;
  #isHealed = false;
  #isStopped = false;

  constructor(private readonly options: ShareConsumerOptions) {
    this.#random = options.world.random.fork(`share consumer ${options.name}`);
    this.#failureRandom = this.#random.fork('failures');
    this.#failures = options.world.choices.stream(options.name);
  }

  /** Consumes until `stop`, and restarts after each failure. */
  async run(): Promise<void> {
    for (let number = 1; !this.#isStopped; number += 1) await this.#consume(this.#start(number));
  }

  /** From now on the consumer does not fail, and processes records at once. */
  heal(): void {
    this.#isHealed = true;
    this.#failures.end();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #start(number: number): Incarnation {
    const { world, brokers, name, groupId, topic } = this.options;
    const bootstrap = brokers.map(({ endpoint }) => endpoint);
    const memberId = `${name}-${number}`;
    const control = new KafkaClient(world, bootstrap, memberId);
    const client = new KafkaClient(world, bootstrap, memberId);
    const membership = new ShareMembership({ client: control, bootstrap, groupId, memberId, topic });
    void membership.run();
    return { memberId, membership, control, client, sessions: new Map(), isAlive: true };
  }

  async #consume(incarnation: Incarnation): Promise<void> {
    const { brokers, topic } = this.options;
    const { membership, control } = incarnation;
    while (incarnation.isAlive && !this.#isStopped) {
      let fetched = 0;
      for (const broker of brokers) {
        const led = membership.assigned.filter((partition) => control.leader(topic, partition)?.host === broker.host);
        if (led.length > 0 && (await this.#poll(incarnation, broker, led))) fetched += led.length;
      }
      if (fetched > 0 && fetched === membership.assigned.length) continue;
      await control.pause(RETRY_MS);
      if (membership.assigned.length > 0) await control.refresh([topic]);
    }
    membership.stop();
  }

  /** Fetches from one broker until the consumer holds none of its records; false after an error. */
  async #poll(incarnation: Incarnation, broker: BrokerNode, partitions: readonly number[]): Promise<boolean> {
    const session = this.#session(incarnation, broker);
    if (session === undefined) return false;
    for (let acknowledgements: readonly Acknowledgement[] = []; ;) {
      const { deliveries, isFailed } = await session.fetch(partitions, this.#drawSize(), acknowledgements);
      if (deliveries.length === 0) return !isFailed;
      acknowledgements = deliveries.map((delivery) => ({ delivery, type: this.#drawType(delivery) }));
      const failure = this.#failures.due(() => this.#drawFailure(deliveries.length));
      if (failure !== undefined && failure.do !== 'stall') {
        await this.#fail(incarnation, failure, () => session.close(acknowledgements.slice(deliveries.length >> 1)));
        return true;
      }
      const processingMs = failure?.forMs ?? (this.#isHealed ? 0 : this.#random.below(PROCESSING_MS_MAX));
      await incarnation.client.pause(processingMs);
      // The next ShareFetch carries the acknowledgements.
      if (this.#random.chance(0.3)) continue;
      await session.acknowledge(acknowledgements);
      return !isFailed;
    }
  }

  async #fail(incarnation: Incarnation, failure: ConsumerFailure, closeSession: () => Promise<void>): Promise<void> {
    const { membership, client } = incarnation;
    this.options.world.mark('a share consumer died holding records');
    incarnation.isAlive = false;
    membership.stop();
    if (failure.do === 'leave') await Promise.all([closeSession(), membership.leave()]);
    if (failure.do !== 'vanish') client.disconnect();
    await client.pause(failure.forMs);
  }

  /** Returns the share session with a broker, creating it if needed; undefined if the incarnation has ended. */
  #session(incarnation: Incarnation, broker: BrokerNode): ShareSession | undefined {
    const { memberId, control, client, sessions, isAlive } = incarnation;
    const topicId = control.topicId(this.options.topic);
    if (!isAlive || topicId === undefined) return undefined;
    const session = sessions.get(broker) ?? new ShareSession({ ...this.options, client, broker, memberId, topicId });
    sessions.set(broker, session);
    return session;
  }

  #drawSize(): FetchSize {
    return { maxRecords: pickOne(this.#random, MAX_RECORDS), shareAcquireMode: this.#random.below(2) };
  }

  #drawType({ offset }: Delivery): Acknowledgement['type'] {
    const { releaseRate } = this.options;
    if (offset % POISON_EVERY === POISON_EVERY - 1 || this.#random.chance(releaseRate)) return 'release';
    return this.#random.chance(releaseRate / 5) ? 'reject' : 'accept';
  }

  #drawFailure(records: number): ConsumerFailure | undefined {
    const random = this.#failureRandom;
    const { recordLocksMax, lockMs } = this.options.limits;
    if (!random.chance(records < recordLocksMax ? FAILURE_RATE : FAILURE_RATE_AT_LOCK_LIMIT)) return undefined;
    return { do: pickOne(random, FAILURES), forMs: random.below(1.5 * lockMs) };
  }
}
