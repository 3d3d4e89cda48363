import type { ErrorName } from '@milena/model';
import type { Random } from '@milena/platform';
import { describeConsumerGroup } from '../consumer-groups/describe-consumer-group';
import { CONSUMER_GROUPS, CONSUMER_TIMES, topicsView } from './fixtures';
import { FaultInjectingCoordinator } from './fault-injecting-coordinator';

const GROUP = 'g';
const TOPICS = ['t', 'u'];
/** A client that gets no response for this long drops its partitions, before the coordinator reassigns them. */
const GIVES_UP_MS = CONSUMER_TIMES.sessionTimeoutMs - 1_000;

/** The state of a simulated consumer. */
interface Client {
  readonly memberId: string;
  readonly instanceId?: string;
  epoch: number;
  /** The partitions it consumes, as `topicId|partition`. */
  reads: ReadonlySet<string>;
  /** Whether its next heartbeat must report its full state. */
  hasChanges: boolean;
  topicNames: readonly string[];
  isWaiting: boolean;
  respondedMs: number;
}

/**
 * A randomized test of one consumer group (KIP-848) with simulated clients. The coordinator can fail over at any time
 * and lose any suffix of its uncommitted writes. Checks that no partition ever has two consumers, and that once faults
 * stop, all partitions are assigned evenly and stay put.
 */
export class ConsumerRun {
  readonly violations: string[] = [];
  readonly marks = new Set<string>();
  readonly #clients: readonly Client[];
  #counts = new Map([
    ['t', 4],
    ['u', 3],
  ]);
  #topics = topicsView(this.#counts, 1);
  readonly #tried: FaultInjectingCoordinator;

  constructor(private readonly random: Random) {
    this.#clients = ['a', 'b', 'c', 'd'].map((memberId, index) => ({
      memberId,
      ...(index === 3 ? { instanceId: 'static' } : {}),
      epoch: 0,
      reads: new Set(),
      hasChanges: true,
      topicNames: TOPICS,
      isWaiting: false,
      respondedMs: 0,
    }));
    this.#tried = new FaultInjectingCoordinator(random, () => this.#topics);
  }

  step(): void {
    const client = this.#clients[this.random.below(this.#clients.length)];
    const dice = this.random.below(100);
    if (client === undefined) return;
    if (dice < 55) this.#beat(client);
    else if (dice < 75) this.#tried.commitSome();
    else if (dice < 89) this.#pass(this.random.below(1_000));
    else if (dice < 90) this.#fallSilent();
    else if (dice < 92) this.#leave(client);
    else if (dice < 94) this.#readOthers(client);
    else if (dice < 95) this.#addPartition();
    else if (dice < 97) this.#die(client);
    else this.#failover();
  }

  /** Stops injecting faults, then checks that the assignment becomes complete, balanced and stable. */
  finish(): void {
    for (const client of this.#clients) client.topicNames = TOPICS;
    for (const client of this.#clients) client.hasChanges = true;
    for (let round = 0; round < 200; round += 1) this.#runRound();
    const { state } = describeConsumerGroup(this.#tried.committed, GROUP, CONSUMER_GROUPS.assignors);
    if (state !== 'Stable') this.violations.push(`the group is ${state} at the end`);
    const partitions = [...this.#counts.values()].reduce((sum, count) => sum + count, 0);
    const loads = this.#clients.map(({ reads }) => reads.size);
    const total = loads.reduce((sum, load) => sum + load, 0);
    if (total !== partitions) this.violations.push(`${total} of ${partitions} partitions are read at the end`);
    if (Math.max(...loads) - Math.min(...loads) > 1) this.violations.push(`shared unevenly: ${loads.join()}`);
    const before = this.#clients.map(({ reads }) => reads);
    for (let round = 0; round < 20; round += 1) this.#runRound();
    if (this.#clients.some(({ reads }, index) => reads !== before[index]))
      this.violations.push('partitions still move');
  }

  #runRound(): void {
    for (const client of this.#clients) this.#beat(client);
    for (let count = 0; count < 5; count += 1) this.#tried.commitSome();
    this.#pass(100);
  }

  #beat(client: Client): void {
    if (client.isWaiting) return;
    const { memberId, epoch, instanceId, hasChanges, topicNames } = client;
    const isComplete = epoch === 0 || hasChanges;
    const owned = new Map<string, Set<number>>();
    for (const place of client.reads) {
      const [topicId = '', partition] = place.split('|');
      owned.set(topicId, (owned.get(topicId) ?? new Set()).add(Number(partition)));
    }
    const text = isComplete ? { rebalanceTimeoutMs: 8_000, topicNames, owned } : {};
    const instance = instanceId === undefined ? {} : { instanceId };
    const request = {
      groupId: GROUP,
      memberId,
      memberEpoch: epoch,
      ...instance,
      ...text,
      clientId: memberId,
      clientHost: '/',
    };
    client.isWaiting = true;
    client.hasChanges = false;
    this.#tried.groups.consumerHeartbeat(
      { ...request, mayDescribe: undefined },
      this.#tried.now,
      ({ error, memberEpoch, assigned }) => {
        client.isWaiting = false;
        if (error !== 'NONE') return this.#onError(client, error);
        client.respondedMs = this.#tried.nowMs;
        client.epoch = memberEpoch;
        if (assigned === undefined) return;
        const places = [...assigned].flatMap(([topicId, partitions]) =>
          [...partitions].map((each) => `${topicId}|${each}`),
        );
        client.hasChanges = places.length !== client.reads.size || places.some((place) => !client.reads.has(place));
        if (client.hasChanges) client.reads = new Set(places);
        this.#checkReaders();
      },
    );
  }

  #onError(client: Client, error: ErrorName): void {
    this.marks.add(error);
    if (error === 'NOT_COORDINATOR' || error === 'COORDINATOR_NOT_AVAILABLE') {
      // The client does not know what the coordinator received, so it sends its full state again.
      client.hasChanges = true;
      return;
    }
    this.#stopReading(client);
  }

  #checkReaders(): void {
    const readers = new Map<string, string>();
    for (const { memberId, reads } of this.#clients) {
      for (const place of reads) {
        const other = readers.get(place);
        if (other !== undefined) this.violations.push(`${place} is read by ${other} and ${memberId}`);
        readers.set(place, memberId);
      }
    }
  }

  #stopReading(client: Client): void {
    client.epoch = 0;
    client.reads = new Set();
    client.hasChanges = true;
  }

  #leave(client: Client): void {
    if (client.isWaiting || client.epoch === 0) return;
    const { memberId, instanceId } = client;
    this.#stopReading(client);
    const isAway = instanceId !== undefined && this.random.below(2) === 0;
    const instance = instanceId === undefined ? {} : { instanceId };
    const leaving = {
      groupId: GROUP,
      memberId,
      ...instance,
      memberEpoch: isAway ? -2 : -1,
      clientId: '',
      clientHost: '/',
    };
    this.#tried.groups.consumerHeartbeat({ ...leaving, mayDescribe: undefined }, this.#tried.now, ({ error }) =>
      this.marks.add(`left ${error}`),
    );
  }

  #readOthers(client: Client): void {
    client.topicNames = [['t'], ['u'], TOPICS][this.random.below(3)] ?? TOPICS;
    client.hasChanges = true;
  }

  #addPartition(): void {
    const count = this.#counts.get('t') ?? 0;
    if (count >= 8) return;
    this.#counts = new Map(this.#counts).set('t', count + 1);
    this.#topics = topicsView(this.#counts, this.#topics.version + 1);
  }

  /** Restarts the client's process under the same member id. */
  #die(client: Client): void {
    if (!client.isWaiting) this.#stopReading(client);
  }

  /**
   * Silences all clients for longer than the session timeout. Writes never take that long, so they are committed first.
   */
  #fallSilent(): void {
    this.#tried.commitAll();
    this.#pass(CONSUMER_TIMES.sessionTimeoutMs + 1_000);
  }

  #pass(ms: number): void {
    this.#tried.nowMs += ms;
    for (const client of this.#clients) {
      if (this.#tried.nowMs - client.respondedMs > GIVES_UP_MS && client.reads.size > 0) this.#stopReading(client);
    }
    this.#tried.advance();
  }

  #failover(): void {
    this.marks.add(
      `failover while ${describeConsumerGroup(this.#tried.latest, GROUP, CONSUMER_GROUPS.assignors).state}`,
    );
    this.#tried.failover();
  }
}
