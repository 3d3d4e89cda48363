// Admin API clients that concurrently write and read a few keys, and record their history for a linearizability check.
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import type {
  Operation,
  SequentialModel,
} from '../../../../libs/harness/simulation/src/linearizability/check-linearizable.ts';
import type {
  RegisterInput,
  RegisterOutput,
  registerModel,
} from '../../../../libs/harness/simulation/src/linearizability/register-model.ts';
import type {
  TopicInput,
  TopicOutput,
  topicModel,
} from '../../../../libs/harness/simulation/src/linearizability/topic-model.ts';
import { random } from '../case-random.ts';
import { adminPackage } from './admin-callers.ts';
import { fetchFrom } from '../secured/client-security.ts';
import type { AdminRequest, AdminResponse, AdminMethod } from './admin-messages.ts';

const callTimeoutMs = 12_000;
/** Pause of a client between two calls; with four of them a minute gives a key about a thousand operations. */
const pauseMs = { min: 100, max: 300 };
/** Pause after a call with an unknown outcome, so that few such calls are pending at a time. */
const pauseAfterUnknownMs = 1_000;

/** Errors of writes that were certainly not carried out. */
const rejections = new Set([
  'NOT_CONTROLLER',
  'BROKER_NOT_AVAILABLE',
  'LEADER_NOT_AVAILABLE',
  'THROTTLING_QUOTA_EXCEEDED',
]);

interface CallResult<Body> {
  body?: Body;
  reason?: string | undefined;
  didNothing?: boolean;
}

interface Outcome<Output> extends Omit<CallResult<never>, 'body'> {
  output: Output | undefined;
}

/** A key that clients write and read, with the model that its history must satisfy. */
export interface RegisterKey<Input = TopicInput | RegisterInput, Output = TopicOutput | RegisterOutput> {
  name: string;
  model(models: {
    topicModel: typeof topicModel;
    registerModel: typeof registerModel;
  }): SequentialModel<string, Input, Output>;
  /** Chooses the next operation. */
  draw(): Input;
  isRead(input: Input): boolean;
  perform(input: Input, gateway: string): Promise<Outcome<Output>>;
}

type History = Operation<TopicInput | RegisterInput, TopicOutput | RegisterOutput>[];

/** Returns the response, or the Kafka error name and the gRPC code name. Undefined if there was no response. */
async function call<Method extends AdminMethod>(
  gateway: string,
  method: Method,
  request: AdminRequest<Method>,
): Promise<CallResult<AdminResponse<Method>>> {
  try {
    const response = await fetchFrom(gateway, `/${adminPackage}.${method}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(request),
      signal: AbortSignal.timeout(callTimeoutMs),
    });
    const body: AdminResponse<Method> & { code?: string; details?: { value: string }[] } = JSON.parse(
      await response.text(),
    );
    if (response.ok) return { body };
    const details = (body.details ?? []).map(({ value }) => Buffer.from(value, 'base64').toString('latin1'));
    return {
      reason: details.map((text) => /[A-Z]+(?:_[A-Z]+)+/.exec(text)?.[0]).find((found) => found) ?? body.code,
    };
  } catch (error) {
    const cause = error instanceof Error ? error.cause : undefined;
    return { didNothing: cause instanceof Error && 'code' in cause && cause.code === 'ECONNREFUSED' };
  }
}

/** The outcome of a call: an output, or else whether the call certainly had no effect. */
function outcomeOf<Body, Output>(
  { body, reason, didNothing }: CallResult<Body>,
  outputs: { done: (body: Body) => NoInfer<Output>; rejected?: Record<string, NoInfer<Output>> },
): Outcome<Output> {
  if (body !== undefined) return { output: outputs.done(body) };
  const output = outputs.rejected?.[reason ?? ''];
  if (output !== undefined) return { output };
  return { output: undefined, didNothing: didNothing === true || rejections.has(reason ?? ''), reason };
}

/** A topic name: created, deleted and described. */
export function topicKey(
  name: string,
  { readConsistency }: { readConsistency: string },
): RegisterKey<TopicInput, TopicOutput> {
  const resource = `topics/${name}`;
  const missing = { UNKNOWN_TOPIC_OR_PARTITION: { type: 'missing' } } as const;
  const operations: Record<TopicInput, (gateway: string) => Promise<Outcome<TopicOutput>>> = {
    async create(gateway) {
      const topic = { name: resource, partitionCount: 1, replicationFactor: 1 };
      return outcomeOf(await call(gateway, 'TopicService/CreateTopic', { topic }), {
        done: (body) => ({ type: 'created', topicId: body.topic!.uid! }),
        rejected: { TOPIC_ALREADY_EXISTS: { type: 'exists' } },
      });
    },
    async delete(gateway) {
      return outcomeOf(await call(gateway, 'TopicService/DeleteTopic', { name: resource }), {
        done: () => ({ type: 'deleted', topicId: undefined }),
        rejected: missing,
      });
    },
    async describe(gateway) {
      return outcomeOf(await call(gateway, 'TopicService/GetTopic', { name: resource, readConsistency }), {
        done: (body) => ({ type: 'described', topicId: body.topic!.uid! }),
        rejected: missing,
      });
    },
  };
  const inputs: TopicInput[] = ['create', 'delete', 'describe', 'describe'];
  return {
    name,
    model: ({ topicModel }) => topicModel,
    draw: () => random.pick(inputs),
    isRead: (input) => input === 'describe',
    perform: (input, gateway) => operations[input](gateway),
  };
}

/** A config key of an existing topic, which is set to unique values and read in one of two ways. */
export function configKey(
  topic: string,
  key: string,
  { initial, readConsistency, read }: { initial: string; readConsistency: string; read: 'topic' | 'config' },
): RegisterKey<RegisterInput, RegisterOutput> {
  let next = Number(initial);
  const name = `topics/${topic}/configs/${key}`;
  const reads: Record<typeof read, (gateway: string) => Promise<Outcome<RegisterOutput>>> = {
    async topic(gateway) {
      const response = await call(gateway, 'TopicService/GetTopic', { name: `topics/${topic}`, readConsistency });
      return outcomeOf(response, { done: (body) => ({ type: 'read', value: body.topic!.configs![key]! }) });
    },
    async config(gateway) {
      const response = await call(gateway, 'TopicService/GetTopicConfig', { name, readConsistency });
      return outcomeOf(response, { done: (body) => ({ type: 'read', value: body.config!.value! }) });
    },
  };
  return {
    name: `${name}, read by ${read}`,
    model: ({ registerModel }) => registerModel(initial),
    draw: () => (random.chance(0.5) ? { type: 'read' } : { type: 'write', value: `${(next += 1)}` }),
    isRead: ({ type }) => type === 'read',
    async perform(input, gateway) {
      if (input.type === 'read') return reads[read](gateway);
      const alterations = [{ key, operation: 'OPERATION_SET', value: input.value }];
      const response = await call(gateway, 'TopicService/UpdateTopicConfigs', { name: `topics/${topic}`, alterations });
      return outcomeOf(response, { done: () => ({ type: 'written' }) });
    },
  };
}

/**
 * Starts `clientsPerKey` clients per key. Each makes one call at a time, and counts as a new client after an unknown
 * outcome. `stop()` returns each key's history for `checkLinearizable`, without the calls that certainly had no effect.
 */
export function startRegisterClients({
  gateways,
  keys,
  clientsPerKey,
}: {
  gateways: readonly string[];
  keys: readonly RegisterKey[];
  clientsPerKey: number;
}) {
  let isRunning = true;
  const histories = keys.map((): History => []);
  const failures = new Map<string, number>();
  const work = async (key: RegisterKey, history: History) => {
    while (isRunning) {
      await delay(pauseMs.min + random.next() * (pauseMs.max - pauseMs.min));
      const input = key.draw();
      const invokedAt = performance.now();
      const gateway = random.pick(gateways);
      const { output, didNothing, reason } = await key.perform(input, gateway);
      const returnedAt = performance.now();
      if (output === undefined) {
        failures.set(reason ?? 'no response', (failures.get(reason ?? 'no response') ?? 0) + 1);
        if (didNothing || key.isRead(input)) continue;
      }
      history.push({ input, output, invokedAt, returnedAt });
      if (output === undefined) await delay(pauseAfterUnknownMs);
    }
  };
  const all = keys.flatMap((key, index) => Array.from({ length: clientsPerKey }, () => work(key, histories[index]!)));
  return {
    /** Operations whose outcome is known. */
    known: () => histories.flat().filter(({ output }) => output !== undefined).length,
    async stop() {
      isRunning = false;
      await Promise.all(all);
      return { histories: keys.map((key, index) => ({ key, operations: histories[index]! })), failures };
    },
  };
}
