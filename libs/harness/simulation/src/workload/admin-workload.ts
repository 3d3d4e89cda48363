import { createTopicsRpc, deleteTopicsRpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import type { SeededRandom } from '@milena/platform/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import type { World } from '../world';

const CALL_TIMEOUT_MS = 3000;
/** From this number of topics on, deletions are as frequent as creations, which keeps snapshots small and runs fast. */
const TOPICS_MANY = 12;

/** The known state of a topic name after the calls so far. `unknown`: the last call was not acknowledged. */
export type Fate = 'created' | 'deleted' | 'unknown';

/** One call of the workload. */
interface TopicAction {
  readonly do: 'create' | 'delete';
  readonly topic: string;
}

/** Creates and deletes topics, one call at a time per name, and records the results. */
export class AdminWorkload {
  readonly fates = new Map<string, Fate>();
  acknowledged = 0;
  readonly #stream: ChoiceStream<TopicAction>;
  #next = 0;

  constructor(
    private readonly world: World,
    private readonly controllers: ActiveControllerChannel,
    private readonly options: { readonly label: string; readonly meanPauseMs: number },
  ) {
    this.#stream = world.choices.stream(`admin ${options.label}`);
  }

  /** Runs until stopped. Failed calls are expected and only make a topic's state unknown. */
  async run(): Promise<void> {
    const { label, meanPauseMs } = this.options;
    const random = this.world.random.fork(`admin ${label}`);
    for (;;) {
      const action = await this.#stream.next(
        () => random.below(2 * meanPauseMs),
        () => this.#draw(random),
      );
      if (action === undefined) return;
      if (action.do === 'delete') await this.delete(action.topic);
      else await this.create(action.topic);
    }
  }

  stop(): void {
    this.#stream.end();
  }

  #draw(random: SeededRandom): TopicAction {
    const created = [...this.fates].filter(([, fate]) => fate === 'created').map(([name]) => name);
    const victim = created[random.below(Math.max(1, created.length))];
    const mayDelete = random.chance(created.length < TOPICS_MANY ? 0.2 : 0.5);
    if (victim !== undefined && mayDelete) return { do: 'delete', topic: victim };
    return { do: 'create', topic: `${this.options.label}-${this.#next++}` };
  }

  /** Creates a topic. Resolves to whether the creation was acknowledged. */
  async create(name: string): Promise<boolean> {
    this.fates.set(name, 'unknown');
    const topic = { name, partitions: 2, replicationFactor: 2, assignments: [], configs: [] };
    const request = { principal: 'User:simulation', topics: [topic], validateOnly: false, timeoutMs: CALL_TIMEOUT_MS };
    const outcome = await this.controllers.unary(
      createTopicsRpc.method,
      createTopicsRpc.encodeRequest(request),
      CALL_TIMEOUT_MS,
    );
    if (!outcome.ok) return false;
    const result = createTopicsRpc.decodeResponse(outcome.value).topics[0]?.result;
    if (result?.ok !== true) return false;
    this.#settle(name, 'created');
    return true;
  }

  async delete(name: string): Promise<void> {
    this.fates.set(name, 'unknown');
    const request = { principal: 'User:simulation', topics: [{ name }], timeoutMs: CALL_TIMEOUT_MS };
    const outcome = await this.controllers.unary(
      deleteTopicsRpc.method,
      deleteTopicsRpc.encodeRequest(request),
      CALL_TIMEOUT_MS,
    );
    if (!outcome.ok) return;
    if (deleteTopicsRpc.decodeResponse(outcome.value).topics[0]?.result.ok === true) this.#settle(name, 'deleted');
  }

  /** Checks R11: topics whose creation was acknowledged exist, and those whose deletion was acknowledged do not. */
  checkOutcome(image: MetadataImage): void {
    for (const [name, fate] of this.fates) {
      const exists = image.topicByName(name) !== undefined;
      if (fate === 'created' && !exists) {
        this.world.violated('R11 acknowledged write present', `topic ${name} is lost`);
      }
      if (fate === 'deleted' && exists) {
        this.world.violated('R11 acknowledged write present', `deleted topic ${name} is back`);
      }
    }
  }

  #settle(name: string, fate: Fate): void {
    this.acknowledged += 1;
    this.fates.set(name, fate);
  }
}
