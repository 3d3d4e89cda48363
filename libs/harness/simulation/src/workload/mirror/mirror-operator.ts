import { changeMirrorStateRpc, createMirrorLinkRpc, deleteTopicsRpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import { isReadOnlyMirror, type MirrorLink, type MirrorLinkSettings, type MirrorTopic } from '@milena/metadata';
import { uuidFromBytes } from '@milena/model';
import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import type { MirrorCheckers } from '../../checkers/mirror/mirror-checkers';
import type { ChoiceStream } from '../../choices/choice-stream';
import { pickOne } from '../../faults/pick-one';
import type { NamedCluster } from '../../nodes/named-cluster';
import { callController } from '../call-controller';

const SHARED = { principal: 'User:simulation', validateOnly: false, timeoutMs: 2_000 } as const;
const RETRY_MS = 200;
const ALL = { include: ['.*'], exclude: [] };

/** A change of the state of one topic, or without `topic` of the whole link. */
interface StateChange {
  readonly do: 'pause' | 'resume' | 'promote' | 'failover';
  readonly topic?: string;
  readonly truncates?: boolean;
  readonly idleMs?: number;
  /** Whether the clients of the source are stopped for good first, as in a migration. */
  readonly stopsClients?: boolean;
}

type OperatorAction =
  | StateChange
  /** Deletes the failed mirror topics, so that their successors are mirrored. */
  | { readonly do: 'delete failed topics' }
  /** The source loses all its machines for good. The operator fails over. */
  | { readonly do: 'destroy the source' };

/** Options of `MirrorOperator`. */
export interface MirrorOperatorOptions {
  readonly source: NamedCluster;
  readonly mirror: NamedCluster;
  readonly checkers: MirrorCheckers;
}

/** Creates the link, and pauses, resumes, promotes and fails over its topics with the RPCs that the gateway uses. */
export class MirrorOperator {
  isSourceDestroyed = false;
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<OperatorAction>;
  readonly #controllers: ActiveControllerChannel;
  #promotions = 0;

  constructor(private readonly options: MirrorOperatorOptions) {
    const { mirror } = options;
    this.#random = mirror.world.random.fork('operator');
    this.#stream = mirror.world.choices.stream('operator');
    this.#controllers = mirror.channel('operator');
  }

  get readOnlyTopics(): readonly MirrorTopic[] {
    return [...this.options.mirror.image().mirrorTopics.values()].filter(isReadOnlyMirror);
  }

  get #link(): MirrorLink | undefined {
    return this.options.mirror.image().mirrorLinkByName('link');
  }

  async createLink(): Promise<void> {
    const { source } = this.options;
    const settings = this.#drawSettings();
    const request = { ...SHARED, name: 'link', sourceClusterId: source.id, settings };
    await this.#repeat(
      () => this.#link !== undefined,
      () => callController(this.#controllers, createMirrorLinkRpc, request),
    );
  }

  /** Runs one operation at a time until stopped. Failures are expected. */
  async run(stopSourceClients: () => void): Promise<void> {
    const random = this.#random;
    const habits = { pauses: random.chance(0.5), promotes: random.chance(0.4), failsOver: random.chance(0.5) };
    for (let last: OperatorAction | undefined; ;) {
      // The next action might cancel a promotion.
      const pauseMsMax = last?.do === 'promote' ? 6_000 : 1_200;
      const action = await this.#stream.next(
        () => random.below(pauseMsMax),
        () => this.#draw(habits),
      );
      if (action === undefined) return;
      last = action;
      if (action.do === 'promote' && action.stopsClients === true) stopSourceClients();
      if (action.do === 'delete failed topics') await this.#deleteFailedTopics();
      else if (action.do === 'destroy the source') await this.#destroySource();
      else await this.#change(action);
    }
  }

  stop(): void {
    this.#stream.end();
  }

  /** Does what the states of the link and its topics require of an operator, until `isDone`. It cancels no promotion needlessly. */
  attendUntil(isDone: () => boolean): Promise<void> {
    return this.#repeat(isDone, async () => {
      const image = this.options.mirror.image();
      const needsResume = ({ state, topicId }: MirrorTopic): boolean =>
        state === 'paused' || [...image.mirrorPartitions(topicId)].some(([, { stop }]) => stop !== undefined);
      await this.#deleteFailedTopics();
      if (this.#link?.state === 'paused' || this.readOnlyTopics.some(needsResume))
        await this.#change({ do: 'resume', truncates: true });
    });
  }

  /** Requests the promotion or the failover of the whole link, until the link has accepted it. */
  cutOver(change: StateChange): Promise<void> {
    const isAccepted = (): boolean => {
      const state = this.#link?.state;
      return state === 'promoted' || state === 'failed-over' || (state === 'promoting' && change.do === 'promote');
    };
    return this.#repeat(isAccepted, () => this.#change(change));
  }

  #drawSettings(): MirrorLinkSettings {
    const { source, mirror } = this.options;
    const { choices } = mirror.world;
    const random = mirror.world.random.fork('link');
    return {
      connection: { bootstrapServers: source.bootstrap, tls: undefined, sasl: undefined },
      topics: ALL,
      groups: ALL,
      mirrorsAcls: false,
      mirrorsQuotas: false,
      mirrorsSchemas: false,
      rateLimitBytesPerSecond: choices.setting('rate limit', pickOne(random, [0, 0, 0, 8_000]), [0]),
      startTimestampMs: 0,
      followsTruncation: choices.setting('follows truncation', random.chance(0.4), [false]),
      compactsMirrors: choices.setting('compacts mirrors', random.chance(0.4), [false]),
      replicationFactor: 0,
    };
  }

  #draw({ pauses, promotes, failsOver }: Record<'pauses' | 'promotes' | 'failsOver', boolean>): OperatorAction {
    const random = this.#random;
    const scope = random.chance(0.5) ? {} : { topic: pickOne(random, ['orders', 'orders', 'state', 'recreated']) };
    if (pauses && random.chance(0.25)) return { do: 'pause', ...scope };
    if (promotes && random.chance(0.3))
      return { do: 'promote', ...scope, idleMs: pickOne(random, [20, 100, 400]), stopsClients: random.chance(0.5) };
    if (failsOver && random.chance(0.1))
      return random.chance(0.4) ? { do: 'destroy the source' } : { do: 'failover', ...scope };
    if (random.chance(0.4)) return { do: 'delete failed topics' };
    return { do: 'resume', ...scope, truncates: random.chance(0.7) };
  }

  async #change({ do: action, topic, truncates = false, idleMs = 0 }: StateChange): Promise<void> {
    const { mirror, checkers } = this.options;
    const { random, time } = mirror.world;
    const linkId = this.#link?.id;
    const topicId = topic === undefined ? undefined : mirror.image().topicByName(topic)?.id;
    if (linkId === undefined || (topic !== undefined && topicId === undefined)) return;
    checkers.isTruncationRequested ||= truncates;
    const id = uuidFromBytes(random.fork(`promotion ${(this.#promotions += 1)}`).bytes(16));
    const promotion = {
      id,
      idleMs,
      requestedAtMs: Math.floor(time.clock.wallMs()),
      traceparent: '',
      // The source may re-create a topic that has become writable here, and the promotion would wait for its deletion.
      skipsTakenNames: true,
    };
    const change = { action, truncates, acceptsMissedTombstones: topic !== undefined, promotion, cutovers: [] };
    const topicIds = topicId === undefined ? [] : [topicId];
    await callController(this.#controllers, changeMirrorStateRpc, { ...SHARED, linkId, topicIds, change });
  }

  async #deleteFailedTopics(): Promise<void> {
    const topics = this.readOnlyTopics.filter(({ state }) => state === 'failed').map(({ topicId }) => ({ topicId }));
    if (topics.length > 0) await callController(this.#controllers, deleteTopicsRpc, { ...SHARED, topics });
  }

  #destroySource(): Promise<void> {
    const { source } = this.options;
    this.isSourceDestroyed = true;
    source.world.mark('the source was destroyed');
    source.destroy();
    return this.cutOver({ do: 'failover' });
  }

  async #repeat(isDone: () => boolean, attempt: () => Promise<unknown>): Promise<void> {
    while (!isDone()) {
      await attempt();
      if (!isDone()) await sleep(this.options.mirror.world.time.timers, RETRY_MS);
    }
  }
}
