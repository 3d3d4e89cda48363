import type { Kafka } from '../api/kafka';
import type { KafkaOptions } from '../api/options';
import type { ControlClient } from '../control/control-client';
import type { ServedCluster } from '../server/commands';
import { clientConfigOf, kafkajsConfigOf } from './client-config';
import { disposers } from './disposers';
import type { Remote } from './remote';
import { remoteFaults } from './remote-faults';
import { waitForMessages } from './wait-for-messages';

/** A `Kafka` handle with the extra method that test runner hooks need. */
export interface OpenKafka extends Kafka {
  /** Deletes the groups that had members at the last reset and are now empty. */
  finishReset(): Promise<void>;
}

/**
 * Starts a cluster in the server and returns its handle. `stop` calls and awaits `onStopped` after the cluster has
 * stopped.
 */
export async function openKafka(
  client: ControlClient,
  options: KafkaOptions,
  onStopped: () => unknown,
): Promise<OpenKafka> {
  const started = await client.call({ method: 'start', params: withChaosSeed(options) });
  const { cluster, clientConfig, userConfigs, ...addresses } = started as {
    readonly cluster: number;
  } & ServedCluster['addresses'];
  let stopping: Promise<void> | undefined;
  const remote = (async (method, params) =>
    method === 'fault.undo' && stopping !== undefined
      ? undefined
      : await client.call({ cluster, method, params })) as Remote;
  let isChaosReported = false;
  const configOf = (user?: string) => clientConfigOf({ clientConfig, userConfigs }, user);
  const others = new Set<Kafka>();
  async function stopAll(): Promise<void> {
    await Promise.all([...others].map((other) => other.stop()));
    if (client.isClosed) return;
    // A test without hooks cannot tell the handle that it has failed.
    if (options.chaos && !isChaosReported) console.error((await remote('chaos.report')).text);
    await remote('stop');
  }
  const stop = (): Promise<void> => (stopping ??= stopAll().finally(onStopped));
  async function fresh(given: KafkaOptions = {}): Promise<Kafka> {
    const other: Kafka = await openKafka(client, given, () => others.delete(other));
    others.add(other);
    return other;
  }
  return {
    ...addresses,
    bootstrapServers: addresses.brokers.join(','),
    clientConfig: configOf,
    kafkajsConfig: (user) => kafkajsConfigOf(configOf(user)),
    faults: remoteFaults(remote),
    chaos: {
      stop: () => remote('chaos.stop'),
      report() {
        isChaosReported = true;
        return remote('chaos.report');
      },
    },
    clock: { advance: (by) => remote('clock.advance', { by }), now: () => remote('clock.now') },
    createTopics: (topics) => remote('createTopics', { topics }),
    produce: (topic, messages) => remote('produce', { topic, messages: [messages].flat() }),
    messages: waitForMessages.bind(undefined, remote) as Kafka['messages'],
    offsets: (topic, of) => remote('offsets', { ...of, topic }),
    waitForGroup: (group, condition) => remote('waitForGroup', { ...condition, group }),
    reset: () => remote('reset'),
    finishReset: () => remote('finishReset'),
    fresh: fresh as Kafka['fresh'],
    stop,
    ...disposers('asyncDispose', stop),
  };
}

/** Takes the chaos seed from the environment, unless the options have one. The server's thread has no environment. */
function withChaosSeed(options: KafkaOptions): KafkaOptions {
  const text = process.env['MILENA_KAFKA_CHAOS_SEED'];
  if (!text || !options.chaos) return options;
  if (!/^\d+$/.test(text)) throw new Error(`MILENA_KAFKA_CHAOS_SEED must be an integer from 0, got ${text}`);
  return { ...options, chaos: { seed: Number(text), ...(options.chaos !== true && options.chaos) } };
}
