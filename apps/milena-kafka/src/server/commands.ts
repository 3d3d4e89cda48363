import { parseMessage, parseSeed, parseTopics, type SeedTopic } from '@milena/seed';
import { DEFAULT_TIMEOUT } from '../api/duration';
import type { RequestScope } from '../api/faults';
import type { KafkaOptions } from '../api/options';
import { ChaosMode, chaosSeedOf } from '../chaos/chaos-mode';
import { Cluster } from '../cluster/cluster';
import type { ClientConfigs } from '../control/json-lines';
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
import { applyUsersAndAcls } from '../probes/users-and-acls';
import { loadRegistry } from '../schema-registry/load-registry';
import type { Registry } from '../schema-registry/start-registry';
import { clientConfigsOf } from '../security/client-listener';
import { anything, command, count, duration, flag, listOf, optional, text, withDefault } from './parameters';

/** The methods of the control protocol that apply to a cluster. docs/reference/control-protocol.md describes them. */
export type Commands = ReturnType<typeof commandsOf>;

/** A cluster that the server has started. */
export interface ServedCluster {
  /** The result of `start`, without the cluster's number. */
  readonly addresses: ClientConfigs & { readonly brokers: string[]; readonly schemaRegistryUrl: string | undefined };
  readonly commands: Commands;
  readonly faults: InjectedFaults;
}

interface ClusterParts {
  readonly cluster: Cluster;
  readonly registry: Registry | undefined;
  /** The topics of the options. */
  readonly topics: readonly SeedTopic[];
  readonly faults: InjectedFaults;
  readonly chaos: ChaosMode | undefined;
  readonly restoreUsersAndAcls: () => Promise<void>;
}

const timeout = withDefault(duration, DEFAULT_TIMEOUT);
const offsetOrNull = withDefault(count, 0);
const offsetsByPartition = withDefault(listOf(offsetOrNull), []);

/** Starts a cluster. Resolves when its topics accept writes and its group coordinators are ready. */
export async function startCluster(options: KafkaOptions): Promise<ServedCluster> {
  const { topics } = parseSeed(options);
  optional(text)(options.dataDir, 'dataDir');
  const chaosSeed = chaosSeedOf(options);
  const cluster = new Cluster(options);
  try {
    const listener = await cluster.start();
    const restoreUsersAndAcls = await applyUsersAndAcls(cluster);
    const missing = topics.filter(({ name }) => cluster.image().topicByName(name) === undefined);
    await Promise.all([createTopics(cluster, missing), untilCoordinated(cluster)]);
    const clusterId = cluster.anyServer.context.clusterId;
    const registry = options.schemaRegistry ? await loadRegistry().start(options, clusterId) : undefined;
    const faults = new InjectedFaults();
    const chaos = chaosSeed === undefined ? undefined : new ChaosMode(cluster, chaosSeed);
    cluster.requestFaults.chaos = chaos;
    cluster.admitClients();
    const brokers = cluster.brokers.map(({ address }) => address);
    return {
      addresses: { brokers, schemaRegistryUrl: registry?.url, ...clientConfigsOf(listener, cluster.security, brokers) },
      commands: commandsOf({ cluster, registry, topics, faults, chaos, restoreUsersAndAcls }),
      faults,
    };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

function commandsOf({ cluster, registry, topics, faults, chaos, restoreUsersAndAcls }: ClusterParts) {
  /** Groups that had members at the last reset. */
  let lingering: readonly string[] = [];
  return {
    ...probeCommands(cluster, registry),
    ...faultCommands(cluster, faults),
    'clock.advance': command({ by: duration }, ({ by }) => cluster.exclusively(() => advanceClock(cluster, by))),
    'clock.now': command({}, (): number => cluster.time.wallMs()),
    'chaos.stop': command({}, async () => chaos?.stop()),
    'chaos.report': command({}, () => {
      if (chaos === undefined) throw new Error('this Kafka was started without the option chaos');
      return chaos.report();
    }),
    reset: command({}, async () => {
      await chaos?.stop();
      await faults.clear();
      await reset(cluster, topics);
      await restoreUsersAndAcls();
      await registry?.reset();
      lingering = await deleteEmptyGroups(cluster);
      chaos?.restart();
    }),
    finishReset: command({}, async () => {
      await chaos?.stop();
      lingering = await deleteEmptyGroups(cluster, lingering);
      chaos?.restart();
    }),
    stop: command({}, async () => {
      await chaos?.stop();
      await registry?.stop();
      await cluster.stop();
    }),
  };
}

function probeCommands(cluster: Cluster, registry: Registry | undefined) {
  return {
    createTopics: command({ topics: anything }, ({ topics }) =>
      cluster.exclusively(() => createTopics(cluster, parseTopics(topics))),
    ),
    produce: command({ topic: text, messages: listOf(anything) }, ({ topic, messages }) =>
      cluster.exclusively(() => produceMessages(cluster, topic, messages.map(parseMessage))),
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
    offsets: command({ topic: text, group: optional(text) }, ({ topic, ...of }) =>
      cluster.exclusively(() => offsetsOf(cluster, topic, of)),
    ),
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
  const brokerId = (given: number, name: string): number => cluster.broker(count(given, name)).id;
  const SCOPE = { clientId: optional(text), topic: optional(text), group: optional(text), broker: optional(brokerId) };
  const REQUESTS = { api: text, ...SCOPE, times: optional(count) };
  const oneBroker = { broker: withDefault(count, cluster.addresses.firstBrokerId) };
  return {
    'faults.error': command({ ...REQUESTS, error: text }, ({ error, ...requests }) => disturb({ error }, requests)),
    'faults.delay': command({ ...REQUESTS, by: duration }, ({ by, ...requests }) => disturb({ delayMs: by }, requests)),
    'faults.dropResponse': command(REQUESTS, (requests) => disturb({ dropsResponse: true }, requests)),
    'faults.closeConnections': command(SCOPE, (scope) => requestFaults.closeConnections(scope)),
    'faults.killBroker': command(oneBroker, async ({ broker }) => {
      const start = await cluster.exclusively(() => killBroker(cluster, broker));
      return faults.register({ undo: () => cluster.exclusively(start) });
    }),
    'faults.restartBroker': command(oneBroker, ({ broker }) =>
      cluster.exclusively(() => restartBroker(cluster, broker)),
    ),
    'faults.moveLeader': command(
      { topic: text, partition: optional(count), to: optional(count) },
      ({ topic, ...move }) => cluster.exclusively(() => moveLeader(cluster, topic, move)),
    ),
    'faults.expireMember': command({ group: text, clientId: optional(text) }, ({ group, ...only }) =>
      cluster.exclusively(() => expireMembers(cluster, group, only)),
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
