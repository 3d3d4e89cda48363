import { createTopicsRpc, deleteTopicsRpc } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import type { Endpoint } from '@milena/model';
import type { ChannelFailure } from '@milena/platform';
import type { ChoiceStream } from '../choices/choice-stream';
import { checkLinearizable, type Operation } from '../linearizability/check-linearizable';
import { topicModel, type TopicInput, type TopicOutput } from '../linearizability/topic-model';
import type { World } from '../world';
import { ReadIndexClient } from './read-index-client';

const CALL_TIMEOUT_MS = 1500;
const CLIENTS = 4;
const INPUTS = ['create', 'delete', 'describe'] as const;
const NAMES = ['register-a', 'register-b', 'register-c'];

/** One operation of a client, sent to the controller on host `at`. */
interface RegisterAction {
  readonly do: TopicInput;
  readonly topic: string;
  readonly at: string;
}

/** A describe operation. Its result is the topic's state at the read index that the controller returned. */
interface TopicRead {
  readonly readIndex: number;
  readonly invokedAt: number;
  readonly returnedAt: number;
}

/** The committed state that the clients' histories are checked against. */
export interface TopicRegisterFacts {
  /** Returns the highest high watermark that any leader has had. */
  committedEnd(): number;
  /** Returns the image of the committed records before `end`; undefined if it is no longer retained. */
  before(end: number): MetadataImage | undefined;
}

/** The result of a call or, without one, whether the call certainly had no effect. */
type Outcome = { readonly output: TopicOutput } | { readonly output: undefined; readonly didNothing: boolean };

/**
 * Clients that create, delete and describe a few shared topic names at any controller, without retries. Their history
 * must be linearizable. A describe requests the read index and sees the log only up to it, which is the oldest state
 * that a gateway may return.
 */
export class TopicRegisterClients {
  readonly #histories = new Map<string, Operation<TopicInput, TopicOutput>[]>(NAMES.map((name) => [name, []]));
  readonly #reads = new Map<string, TopicRead[]>(NAMES.map((name) => [name, []]));
  readonly #streams: readonly ChoiceStream<RegisterAction>[];

  constructor(
    private readonly world: World,
    private readonly controllers: readonly Endpoint[],
    private readonly facts: TopicRegisterFacts,
  ) {
    this.#streams = Array.from({ length: CLIENTS }, (_, client) => world.choices.stream(`register client ${client}`));
  }

  start(): void {
    this.#streams.forEach((stream, client) => void this.#work(stream, `register client ${client}`));
  }

  stop(): void {
    for (const stream of this.#streams) stream.end();
  }

  /** Number of writes whose outcome is known. */
  get known(): number {
    let known = 0;
    for (const history of this.#histories.values())
      known += history.filter(({ output }) => output !== undefined).length;
    return known;
  }

  /** Checks that the history of each topic name is linearizable. */
  check(): void {
    for (const [name, writes] of this.#histories) {
      const history = [...writes, ...this.#descriptions(name)];
      const verdict = checkLinearizable(topicModel, history);
      if (verdict === 'linearizable') continue;
      const shown = history
        .toSorted((left, right) => left.invokedAt - right.invokedAt)
        .slice(-24)
        .map(({ input, output, invokedAt, returnedAt }) => {
          const end = output === undefined ? '?' : returnedAt.toFixed(1);
          return `${invokedAt.toFixed(1)}-${end} ${input} ${JSON.stringify(output)}`;
        });
      this.world.report('linearizability', `${name}: ${verdict}: ... ${shown.join('; ')}`);
    }
  }

  async #work(stream: ChoiceStream<RegisterAction>, client: string): Promise<void> {
    const random = this.world.random.fork(client);
    const pick = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
    const reader = new ReadIndexClient(this.world, () => this.facts.committedEnd());
    for (;;) {
      const action = await stream.next(
        () => random.below(200),
        () => {
          const input = pick(INPUTS);
          const topic = pick(NAMES);
          const anybody = pick(this.controllers).host;
          return { do: input, topic, at: input === 'describe' ? (reader.trusted ?? anybody) : anybody };
        },
      );
      if (action === undefined) return;
      await this.#perform(action, reader);
    }
  }

  async #perform({ do: input, topic, at }: RegisterAction, reader: ReadIndexClient): Promise<void> {
    const endpoint = this.controllers.find(({ host }) => host === at);
    if (endpoint === undefined) return;
    const invokedAt = this.world.time.nowMs();
    if (input === 'describe') {
      const readIndex = await reader.requestReadIndex(endpoint);
      if (readIndex === undefined) return;
      this.#reads.get(topic)?.push({ readIndex, invokedAt, returnedAt: this.world.time.nowMs() });
      return;
    }
    const outcome = await this.#call(endpoint, topic, input);
    if (outcome.output === undefined && outcome.didNothing) return;
    const returnedAt = this.world.time.nowMs();
    this.#histories.get(topic)?.push({ input, output: outcome.output, invokedAt, returnedAt });
  }

  /**
   * Resolves the describe operations of a name against the committed log, omitting those whose image is no longer
   * retained.
   */
  #descriptions(name: string): readonly Operation<TopicInput, TopicOutput>[] {
    return (this.#reads.get(name) ?? []).flatMap(({ readIndex, invokedAt, returnedAt }) => {
      const image = this.facts.before(readIndex);
      if (image === undefined) return [];
      const topicId = image.topicByName(name)?.id;
      const output: TopicOutput = topicId === undefined ? { type: 'missing' } : { type: 'described', topicId };
      return [{ input: 'describe', output, invokedAt, returnedAt }];
    });
  }

  async #call(endpoint: Endpoint, name: string, input: 'create' | 'delete'): Promise<Outcome> {
    const channel = this.world.outside.connect(endpoint, 'admin');
    const shared = { principal: 'User:simulation', timeoutMs: CALL_TIMEOUT_MS };
    const options = { timeoutMs: CALL_TIMEOUT_MS };
    try {
      if (input === 'create') {
        const topic = { name, partitions: 1, replicationFactor: 1, assignments: [], configs: [] };
        const request = createTopicsRpc.encodeRequest({ ...shared, topics: [topic], validateOnly: false });
        const response = await channel.unary(createTopicsRpc.method, request, options);
        if (!response.ok) return failed(response.error);
        const result = createTopicsRpc.decodeResponse(response.value).topics[0]?.result;
        if (result?.ok === true) return { output: { type: 'created', topicId: result.value.topicId ?? '' } };
        return rejectedOutcome(result?.error.code, 'TOPIC_ALREADY_EXISTS', { type: 'exists' });
      }
      const request = deleteTopicsRpc.encodeRequest({ ...shared, topics: [{ name }] });
      const response = await channel.unary(deleteTopicsRpc.method, request, options);
      if (!response.ok) return failed(response.error);
      const topic = deleteTopicsRpc.decodeResponse(response.value).topics[0];
      if (topic?.result.ok === true) return { output: { type: 'deleted', topicId: topic.topicId ?? '' } };
      const code = topic?.result.ok === false ? topic.result.error.code : undefined;
      return rejectedOutcome(code, 'UNKNOWN_TOPIC_OR_PARTITION', { type: 'missing' });
    } finally {
      channel.close();
    }
  }
}

function rejectedOutcome(code: string | undefined, expected: string, output: TopicOutput): Outcome {
  if (code === expected) return { output };
  return { output: undefined, didNothing: code !== 'REQUEST_TIMED_OUT' };
}

function failed(failure: ChannelFailure): Outcome {
  const didNothing =
    failure.reason === 'refused' || (failure.reason === 'status' && isRejection(failure.failure?.code));
  return { output: undefined, didNothing };
}

function isRejection(code: string | undefined): boolean {
  return code === 'NOT_CONTROLLER' || code === 'THROTTLING_QUOTA_EXCEEDED';
}
