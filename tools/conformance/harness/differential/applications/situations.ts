// What an application does in its first minute on a new cluster. Each program in this directory, and ../../kafka-go, has
// these actions, with its client's default retries, behind the protocol of ../../client-matrix/conversation.ts:
//
//   produce {topic, value}     sends a record, always with the same producer
//   subscribe {topic, group}   does what a consumer of this client does first with a topic
//   consume {topic, group}     reads one record in a group and commits it; returns its value
//   committed {topic, group}   returns the committed offset of partition 0, or -1
//   transact {topic, value}    commits a record in a transaction
//   create {topic, replicas}, delete {topic}
//   describe {topic}           returns the number of partitions, and never creates the topic
import type { startClient } from '../../client-matrix/conversation.ts';
import { until } from '../../process.ts';

/** The options and the result of each action. */
export interface ApplicationActions {
  produce: [{ topic: string; value: string }, void];
  subscribe: [{ topic: string; group: string }, void];
  consume: [{ topic: string; group: string }, string];
  committed: [{ topic: string; group: string }, number];
  transact: [{ topic: string; value: string }, void];
  create: [{ topic: string; replicas: number }, void];
  describe: [{ topic: string }, number];
  delete: [{ topic: string }, void];
}

type Application = ReturnType<typeof startClient<ApplicationActions>>;
type ActionName = keyof ApplicationActions;
type Options = ApplicationActions[ActionName][0];

/** A cluster with one broker, which keeps its data between `stop` and `start`. */
export interface RestartableBroker {
  stop(): Promise<unknown>;
  start(): Promise<unknown>;
}

/** Runs an action once, and records its outcome under `title`. */
type Step = (title: string, action: ActionName, options: Options) => Promise<void>;
type Settle = (action: ActionName, options: Options, isDone?: (outcome: string) => boolean) => Promise<void>;

const SETTLED_WITHIN_MS = 90_000;
const isError = (outcome: string) => outcome.startsWith('error');

const UNKNOWN_TOPIC = /unknown.?topic|not listed|does not host/i;
const COORDINATOR = /coordinator/i;
const BROKER_DOWN = /connection|timeout|EOF|pipe|leader|unknown topic|does not host/i;

/**
 * The steps whose outcome on Kafka depends on timing, with the clients that notice. Milena must either succeed or fail
 * with the given error, whatever Kafka did in this run.
 */
export const RACES: Record<string, Record<string, RegExp>> = {
  // Kafka's broker learns of a change after the controller has responded.
  'create a topic': { kafkajs: UNKNOWN_TOPIC },
  'describe it at once': { all: UNKNOWN_TOPIC },
  'produce to it at once': { 'kafka-go': /unknown topic|leader/i },
  'describe the deleted topic at once': { all: UNKNOWN_TOPIC },
  // A coordinator is named before it has loaded its partition.
  'fetch the offsets of the first group': { kafkajs: COORDINATOR, librdkafka: COORDINATOR },
  'fetch the offsets just after it': { kafkajs: COORDINATOR, librdkafka: COORDINATOR, 'kafka-go': COORDINATOR },
  // These clients give up after a few seconds, and a restart may take longer.
  'produce during a restart': { kafkajs: BROKER_DOWN, 'kafka-go': BROKER_DOWN },
};

/**
 * Takes an application through all situations. Resolves to the outcome of each step: `ok`, `ok RESULT` or `error TEXT`.
 * `cluster` has one broker, which it can `stop` and `start`.
 */
export async function goThroughSituations(application: Application, cluster: RestartableBroker) {
  const outcomes = new Map<string, string>();
  const attempt = (action: ActionName, options: Options) =>
    application.call(action, options).then(
      (result) => (result === null ? 'ok' : `ok ${result}`),
      (error: Error) => `error ${error.message.split('\n')[0]!.slice(`${action}: `.length)}`,
    );
  const step = async (title: string, action: ActionName, options: Options) =>
    void outcomes.set(title, await attempt(action, options));
  /** Repeats an action until the races are over. */
  async function settle(action: ActionName, options: Options, isDone = (outcome: string) => !isError(outcome)) {
    let last: string | undefined;
    await until(action, SETTLED_WITHIN_MS, async () => isDone((last = await attempt(action, options)))).catch(
      (error: Error) => {
        throw new Error(`${error.message}; the last outcome was: ${last}`);
      },
    );
  }
  await firstUses(step, settle);
  await topicChanges(step, settle);
  await restart(step, settle, cluster);
  return outcomes;
}

async function firstUses(step: Step, settle: Settle) {
  const orders = { topic: 'orders', group: 'billing' };
  // Kafka accepts connections before it serves them.
  await settle('describe', { topic: 'orders' }, (outcome) => UNKNOWN_TOPIC.test(outcome));
  await step('describe a missing topic', 'describe', { topic: 'orders' });
  await step('produce to a missing topic', 'produce', { topic: 'orders', value: 'first' });
  await settle('produce', { topic: 'orders', value: 'first' });
  await step('fetch the offsets of the first group', 'committed', orders);
  await settle('committed', orders);
  await step('subscribe to a missing topic', 'subscribe', { topic: 'missing', group: 'early' });
  await step('consume in a new group', 'consume', orders);
  await step('run the first transaction', 'transact', { topic: 'orders', value: 'second' });
}

async function topicChanges(step: Step, settle: Settle) {
  const topic = 'payments';
  await step('create a topic', 'create', { topic, replicas: 1 });
  await step('describe it at once', 'describe', { topic });
  await step('produce to it at once', 'produce', { topic, value: 'first' });
  await settle('describe', { topic });
  await step('create it again', 'create', { topic, replicas: 1 });
  await step('create a topic with too many replicas', 'create', { topic: 'replicated', replicas: 3 });
  await step('create a topic with an invalid name', 'create', { topic: 'no good', replicas: 1 });

  // No producer knows this topic, so none creates it again.
  const unused = { topic: 'unused' };
  await settle('create', { ...unused, replicas: 1 }, () => true);
  await settle('describe', unused);
  await step('delete a topic', 'delete', unused);
  await step('describe the deleted topic at once', 'describe', unused);
  await settle('describe', unused, isError);
  await step('delete it again', 'delete', unused);
  await step('subscribe to the deleted topic', 'subscribe', { ...unused, group: 'late' });
}

async function restart(step: Step, settle: Settle, cluster: RestartableBroker) {
  const orders = { topic: 'orders', group: 'billing' };
  await cluster.stop();
  await Promise.all([
    step('produce during a restart', 'produce', { topic: 'orders', value: 'third' }),
    cluster.start(),
  ]);
  await step('fetch the offsets just after it', 'committed', orders);
  await settle('committed', orders);
  await step('fetch the offsets later', 'committed', orders);
}
