import { alterPartitionRpc, commitRemoteLogsRpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import { sleep, type ChannelFailure, type UnaryOutcome } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import type { AlterPartitionChecker } from '../checkers/alter-partition-checker';
import { withMethods } from '../with-methods';
import type { World } from '../world';
import { pickOne } from './pick-one';

/** Maximum delay of a request: longer than a broker takes to restart, register and be unfenced. */
const LATE_MS_MAX = 4_000;
const LITTLE_LATE_MS_MAX = 300;
const LOST: ChannelFailure = { reason: 'reset', message: 'the request or its response was lost' };
const FATES = ['lost', 'response lost', 'late', 'late', 'given up and late'] as const;
const METHODS: readonly string[] = [alterPartitionRpc.method, commitRemoteLogsRpc.method];

/** A request as the leader sent it. */
interface Sent {
  readonly method: string;
  readonly bytes: Uint8Array;
  readonly timeoutMs: number;
  readonly sentMs: number;
}

/** Options of `AlterPartitionFaults`. */
export interface AlterPartitionFaultsOptions {
  readonly world: World;
  /** Fraction of AlterPartition requests, 0 to 1, that suffer a fault. */
  readonly rate: number;
  /** The channel that delivers a delayed request to the controller, even if its sender has crashed. */
  readonly network: ActiveControllerChannel;
  /** Checks every AlterPartition response. */
  readonly verdicts: AlterPartitionChecker;
  /** Returns the latest committed metadata image. */
  image(): MetadataImage;
}

/**
 * Drops AlterPartition requests or their responses, or delays requests by seconds: until the proposed follower has
 * restarted, another broker leads, or the sender has timed out or crashed. The commits of remote logs, which a leader
 * proposes in the same way, get the same faults.
 */
export class AlterPartitionFaults {
  readonly #random: SeededRandom;
  #isHealed = false;

  constructor(private readonly options: AlterPartitionFaultsOptions) {
    this.#random = options.world.random.fork('stray proposals');
  }

  /** Stops the faults: from now on every request and response is delivered. */
  heal(): void {
    this.#isHealed = true;
  }

  /** Wraps the controller channel of one broker incarnation with these faults. */
  through(channel: ActiveControllerChannel, isAlive: () => boolean): ActiveControllerChannel {
    const unary: ActiveControllerChannel['unary'] = (method, bytes, timeoutMs, trace) => {
      if (!METHODS.includes(method)) return channel.unary(method, bytes, timeoutMs, trace);
      const sent = { method, bytes: Uint8Array.from(bytes), timeoutMs, sentMs: this.options.world.time.nowMs() };
      if (this.#isHealed || !this.#random.chance(this.options.rate)) return this.#deliver(sent, channel);
      // Never resolve in a process that has crashed.
      return this.#stray(sent, channel).then((outcome) => (isAlive() ? outcome : new Promise(() => undefined)));
    };
    return withMethods(channel, { unary });
  }

  async #stray(sent: Sent, channel: ActiveControllerChannel): Promise<UnaryOutcome> {
    const fate = pickOne(this.#random, FATES);
    if (fate === 'late') return this.#late(sent);
    if (fate === 'given up and late')
      void this.#late(sent).then(
        ({ ok }) => ok && this.options.world.mark('a proposal came that its leader had given up'),
      );
    await (fate === 'response lost' ? this.#deliver(sent, channel) : this.#pause(100));
    return { ok: false, error: LOST };
  }

  async #late(sent: Sent): Promise<UnaryOutcome> {
    const { world, network } = this.options;
    await this.#pause(this.#random.below(this.#random.chance(0.5) ? LITTLE_LATE_MS_MAX : LATE_MS_MAX));
    const outcome = await this.#deliver(sent, network);
    if (outcome.ok && sent.method === commitRemoteLogsRpc.method) world.mark('the commit of a remote log arrived late');
    else if (outcome.ok)
      world.mark(isAccepted(outcome.value) ? 'a late proposal was accepted' : 'a late proposal was rejected');
    return outcome;
  }

  async #deliver({ method, bytes, timeoutMs, sentMs }: Sent, channel: ActiveControllerChannel): Promise<UnaryOutcome> {
    const before = this.options.image();
    const outcome = await channel.unary(method, bytes, timeoutMs);
    if (method !== alterPartitionRpc.method) return outcome;
    const response = outcome.ok ? alterPartitionRpc.decodeResponse(outcome.value) : outcome;
    const request = alterPartitionRpc.decodeRequest(bytes);
    if (response.ok) this.options.verdicts.check({ request, response: response.value, sentMs, before });
    return outcome;
  }

  #pause(ms: number): Promise<void> {
    return sleep(this.options.world.time.timers, ms);
  }
}

function isAccepted(reply: Uint8Array): boolean {
  const response = alterPartitionRpc.decodeResponse(reply);
  return response.ok && response.value.topics.every(({ partitions }) => partitions.every(({ result }) => result.ok));
}
