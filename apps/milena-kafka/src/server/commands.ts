import { parseMessage, parseSeed, parseTopics, type SeedTopic } from '@milena/seed';
import type { RequestScope, Scope } from '../api/faults';
import type { KafkaOptions, MessageInput, Topics } from '../api/options';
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
import { readMessages, type Reading } from '../probes/read-messages';
import { deleteEmptyGroups, reset } from '../probes/reset';
import { createTopics } from '../probes/topics';
import { loadRegistry } from '../schema-registry/load-registry';
import type { Registry } from '../schema-registry/start-registry';

/** The commands that a test can run on a cluster. Arguments and results are sent as JSON. */
export type Commands = ReturnType<typeof commandsOf>;

/** Starts a cluster. Resolves when its topics accept writes and its group coordinators are ready. */
export async function startCommands(options: KafkaOptions): Promise<Commands> {
  const { topics } = parseSeed(options);
  const cluster = new Cluster(options);
  try {
    await cluster.start();
    const missing = topics.filter(({ name }) => cluster.image().topicByName(name) === undefined);
    await Promise.all([createTopics(cluster, missing), untilCoordinated(cluster)]);
    const clusterId = cluster.anyServer.context.clusterId;
    return commandsOf(
      cluster,
      options.schemaRegistry ? await loadRegistry().start(options, clusterId) : undefined,
      topics,
    );
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

function commandsOf(cluster: Cluster, registry: Registry | undefined, topics: readonly SeedTopic[]) {
  const { requestFaults, activity } = cluster;
  const faults = new InjectedFaults();
  /** Groups that had members at the last reset. */
  let lingering: readonly string[] = [];
  return {
    addresses: () => ({ brokers: cluster.brokers.map(({ address }) => address), schemaRegistryUrl: registry?.url }),
    createTopics: (given: Topics) => createTopics(cluster, parseTopics(given)),
    produce: (topic: string, messages: readonly MessageInput[]) =>
      produceMessages(cluster, topic, messages.map(parseMessage)),
    async read(topic: string, reading: Reading, isRaw: boolean) {
      const page = await readMessages(cluster, topic, reading);
      return { ...page, decodings: isRaw ? undefined : await registry?.decode(topic, page.messages) };
    },
    offsets: offsetsOf.bind(undefined, cluster),
    waitForGroup: waitForGroup.bind(undefined, cluster),
    advance: advanceClock.bind(undefined, cluster),
    now: (): number => cluster.time.wallMs(),
    moveLeader: moveLeader.bind(undefined, cluster),
    expireMembers: expireMembers.bind(undefined, cluster),
    restartBroker: restartBroker.bind(undefined, cluster),
    closeConnections: (scope: Scope) => requestFaults.closeConnections(scope),
    killBroker: async (id: number) => faults.register({ undo: await killBroker(cluster, id) }),
    fillDisk: (id: number | null) => faults.register({ undo: fillDisk(cluster, id) }),
    disturb: (api: string, effect: RequestEffect, scope: RequestScope) =>
      faults.register(requestFaults.add(api, effect, scope)),
    async hit(id: number, times: number, timeoutMs: number): Promise<void> {
      const hits = (): number => faults.hits(id);
      await activity.until(
        () => hits() >= times || `the fault has affected ${hits()} requests, expected ${times}`,
        timeoutMs,
      );
    },
    undo: (id: number) => faults.undo(id),
    settled: () => faults.settled(),
    async reset(): Promise<void> {
      await faults.clear();
      await reset(cluster, topics);
      await registry?.reset();
      lingering = await deleteEmptyGroups(cluster);
    },
    async finishReset(): Promise<void> {
      lingering = await deleteEmptyGroups(cluster, lingering);
    },
    async stop(): Promise<void> {
      await registry?.stop();
      await cluster.stop();
    },
  };
}
