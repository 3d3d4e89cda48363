import { parseMessage, parseSeed, parseTopics, type SeedTopic } from '@milena/seed';
import { DEFAULT_TIMEOUT } from '../api/duration';
import type { RequestScope } from '../api/faults';
import type { KafkaOptions } from '../api/options';
import { Cluster } from '../cluster/cluster';
import { advanceClock } from '../faults/advance-clock';
import { fillDisk, killBroker, restartBroker } from '../faults/broker-faults';
import { expireMembers } from '../faults/expire-members';
import { moveLeader } from '../faults/move-leader';
import { InjectedFaults } from '../faults/injected-faults';
import type { RequestEffect } from '../cluster/request-faults';
import { untilCoordinated, waitForGroup } from '../probes/groups';
import { offsetsOf } from '../probes/offsets';
import { produceMessages } from '../probes/produce-messages';
import { readMessages } from '../probes/read-messages';
import { deleteEmptyGroups, reset } from '../probes/reset';
import { createTopics } from '../probes/topics';
import { loadRegistry } from '../schema-registry/load-registry';
import type { Registry } from '../schema-registry/start-registry';
import { anything, command, count, duration, flag, listOf, optional, text, withDefault } from './parameters';

/** The methods of the control protocol that apply to a cluster. docs/reference/control-protocol.md describes them. */
export type Commands = ReturnType<typeof commandsOf>;

/** A cluster that the server has started. */
export interface ServedCluster {
  /** The result of `start`, without the cluster's number. */
  readonly addresses: { readonly brokers: string[]; readonly schemaRegistryUrl: string | undefined };
  readonly commands: Commands;
  readonly faults: InjectedFaults;
}

const timeout = withDefault(duration, DEFAULT_TIMEOUT);
const offsetOrNull = withDefault(count, 0);
const offsetsByPartition = withDefault(listOf(offsetOrNull), []);
const SCOPE = { clientId: optional(text), topic: optional(text), group: optional(text), broker: optional(count) };
const REQUESTS = { api: text, ...SCOPE, times: optional(count) };

/** Starts a cluster. Resolves when its topics accept writes and its group coordinators are ready. */
export async function startCluster(options: KafkaOptions): Promise<ServedCluster> {
  const { topics } = parseSeed(options);
  optional(text)(options.dataDir, 'dataDir');
  optional(flag)(options.developmentDefaults, 'developmentDefaults');
  const cluster = new Cluster(options);
  try {
    await cluster.start();
    const missing = topics.filter(({ name }) => cluster.image().topicByName(name) === undefined);
    await Promise.all([createTopics(cluster, missing), untilCoordinated(cluster)]);
    const clusterId = cluster.anyServer.context.clusterId;
    const registry = options.schemaRegistry ? await loadRegistry().start(options, clusterId) : undefined;
    const faults = new InjectedFaults();
    return {
      addresses: { brokers: cluster.brokers.map(({ address }) => address), schemaRegistryUrl: registry?.url },
      commands: commandsOf(cluster, registry, topics, faults),
      faults,
    };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

function commandsOf(
  cluster: Cluster,
  registry: Registry | undefined,
  topics: readonly SeedTopic[],
  faults: InjectedFaults,
) {
  /** Groups that had members at the last reset. */
  let lingering: readonly string[] = [];
  return {
    ...probeCommands(cluster, registry),
    ...faultCommands(cluster, faults),
    'clock.advance': command({ by: duration }, ({ by }) => advanceClock(cluster, by)),
    'clock.now': command({}, (): number => cluster.time.wallMs()),
    reset: command({}, async () => {
      await faults.clear();
      await reset(cluster, topics);
      await registry?.reset();
      lingering = await deleteEmptyGroups(cluster);
    }),
    finishReset: command({}, async () => {
      lingering = await deleteEmptyGroups(cluster, lingering);
    }),
    stop: command({}, async () => {
      await registry?.stop();
      await cluster.stop();
    }),
  };
}

function probeCommands(cluster: Cluster, registry: Registry | undefined) {
  return {
    createTopics: command({ topics: anything }, ({ topics }) => createTopics(cluster, parseTopics(topics))),
    produce: command({ topic: text, messages: listOf(anything) }, ({ topic, messages }) =>
      produceMessages(cluster, topic, messages.map(parseMessage)),
    ),
    read: command(
      {
        topic: text,
        from: offsetsByPartition,
        timeout: withDefault(duration, 0),
        raw: withDefault(flag, false),
      },
      async ({ topic, from, timeout: leftMs, raw }) => {
        const page = await readMessages(cluster, topic, { next: from, leftMs });
        return { ...page, decodings: raw ? undefined : await registry?.decode(topic, page.messages) };
      },
    ),
    offsets: command({ topic: text, group: optional(text) }, ({ topic, ...of }) => offsetsOf(cluster, topic, of)),
    waitForGroup: command(
      { group: text, members: optional(count), lag: optional(count), timeout },
      ({ group, timeout: timeoutMs, ...condition }) => waitForGroup(cluster, group, condition, timeoutMs),
    ),
  };
}

function faultCommands(cluster: Cluster, faults: InjectedFaults) {
  const { requestFaults, activity } = cluster;
  const disturb = (effect: RequestEffect, { api, ...scope }: RequestScope & { readonly api: string }): number =>
    faults.register(requestFaults.add(api, effect, scope));
  const oneBroker = { broker: withDefault(count, 1) };
  return {
    'faults.error': command({ ...REQUESTS, error: text }, ({ error, ...requests }) => disturb({ error }, requests)),
    'faults.delay': command({ ...REQUESTS, by: duration }, ({ by, ...requests }) => disturb({ delayMs: by }, requests)),
    'faults.dropResponse': command(REQUESTS, (requests) => disturb({ dropsResponse: true }, requests)),
    'faults.closeConnections': command(SCOPE, (scope) => requestFaults.closeConnections(scope)),
    'faults.killBroker': command(oneBroker, async ({ broker }) =>
      faults.register({ undo: await killBroker(cluster, broker) }),
    ),
    'faults.restartBroker': command(oneBroker, ({ broker }) => restartBroker(cluster, broker)),
    'faults.moveLeader': command(
      { topic: text, partition: optional(count), to: optional(count) },
      ({ topic, ...move }) => moveLeader(cluster, topic, move),
    ),
    'faults.expireMember': command({ group: text, clientId: optional(text) }, ({ group, ...only }) =>
      expireMembers(cluster, group, only),
    ),
    'faults.fillDisk': command({ broker: optional(count) }, ({ broker = null }) =>
      faults.register({ undo: fillDisk(cluster, broker) }),
    ),
    'fault.hit': command(
      { fault: count, times: withDefault(count, 1), timeout },
      async ({ fault, times, timeout: timeoutMs }) => {
        const hits = (): number => faults.hits(fault);
        await activity.until(
          () => hits() >= times || `the fault has affected ${hits()} requests, expected ${times}`,
          timeoutMs,
        );
      },
    ),
    'fault.undo': command({ fault: count }, ({ fault }) => faults.undo(fault)),
  };
}
