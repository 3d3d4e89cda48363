import type { Note, CaseContext } from '../harness/case-context.ts';
import { behaviours, type WrittenValues } from '../harness/client-matrix/behaviours.ts';
import { clients } from '../harness/client-matrix/clients.ts';
import { startClient, type RunningClient } from '../harness/client-matrix/conversation.ts';
import { comparePage, startMatrix, type Matrix } from '../harness/client-matrix/matrix.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { milenaJson, type Cluster } from '../harness/cluster.ts';
import { expect, withDetails } from '../harness/process.ts';
import { clientCredentials } from '../harness/secured/client-security.ts';

export const title =
  'eight clients use topics, codecs, groups, transactions and admin APIs, and survive a broker failure';
export const needs = ['kcat', 'python', 'kafkaTools', 'goClients'];
export const clusterKinds = ['secured', 'quorum'];
export const tier = 'core';
export const timeoutMs = 360_000;
export const covers = ['tools/conformance/harness/client-matrix/', 'docs/get-started/clients.md'];

const backWithinMs = 60_000;
const times = ['session.timeout.ms=10000', 'heartbeat.interval.ms=1000'];
const settings = times.flatMap((each) => [`group.consumer.${each}`, `group.consumer.min.${each}`]);

/** Runs a group of behaviours: the clients in parallel, the behaviours of each client in sequence. */
async function perform<Context>(
  matrix: Matrix,
  running: readonly RunningClient[],
  group: Record<string, (client: RunningClient, context: Context) => Promise<string>>,
  context: Context,
) {
  const all = running.map(async (client) => {
    for (const [name, behaviour] of Object.entries(group))
      await matrix.try(client, name, () => behaviour(client, context));
  });
  await Promise.all(all);
}

/**
 * Runs the behaviours that need no other client, except the transactions of
 * @platformatic/kafka. That client sends a version of AddPartitionsToTxn that is meant for brokers, and needs
 * CLUSTER_ACTION for it, in Apache Kafka too. Returns a function that runs those transactions. Call it last, so
 * that no other behaviour has that permission.
 */
async function performAlone(matrix: Matrix, running: readonly RunningClient[], context: WrittenValues) {
  const { transactions, ...withoutTransactions } = behaviours.alone;
  const platformatic = running.filter(({ name }) => name === 'platformatic');
  const others = running.filter((client) => !platformatic.includes(client));
  await Promise.all([
    perform(matrix, platformatic, withoutTransactions, context),
    perform(matrix, others, behaviours.alone, context),
  ]);
  return async (bootstrap: string) => {
    const user = clientCredentials()?.username;
    if (user !== undefined) await milenaJson('acl', 'allow', user, 'CLUSTER_ACTION', 'cluster', '-b', bootstrap);
    await perform(matrix, platformatic, { transactions }, context);
  };
}

async function kcatReads(bootstrap: string, written: WrittenValues['written']) {
  for (const [topic, values] of written) {
    const found = (await readAll(bootstrap, topic)).map(([, , value]) => value);
    expect(`${found.sort()}` === `${[...values].sort()}`, `kcat reads ${found.length} of ${values.length} of ${topic}`);
  }
}

/** Kills a broker while every client is producing. The clients continue until the broker is back in every ISR. */
async function whileOneDies(cluster: Cluster, matrix: Matrix, running: readonly RunningClient[]) {
  const back: PromiseWithResolvers<void> = Promise.withResolvers();
  const writing = running.map(() => Promise.withResolvers<void>());
  const performed = running.map(async (client, index) => {
    const context = { brokerIsBack: back.promise, atTheKill: writing[index]!.resolve };
    await perform(matrix, [client], behaviours.whileOneDies, context);
    writing[index]!.resolve(); // it may have failed before
  });
  try {
    await Promise.all(writing.map(({ promise }) => promise));
    const victim = cluster.ids('broker')[0]!;
    await cluster.killAndRestart('broker', victim);
    // a client that failed before may have left no topic to wait for
    const wrote = running.filter(
      ({ name }) => !matrix.outcomes.get(name)!.has(Object.keys(behaviours.whileOneDies)[0]!),
    );
    for (const { name } of wrote) await cluster.inEveryIsr(`${name}.killed`, victim, backWithinMs);
  } finally {
    back.resolve();
    await Promise.all(performed);
  }
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, set: ['broker.session.timeout.ms=3000', ...settings] });
  const { bootstrap } = cluster;
  const running = clients.map(({ name, command }) => {
    const [program, args] = command();
    return startClient({ name, command: program, args }, bootstrap);
  });
  const matrix = startMatrix();
  const written = new Map<string, string[]>();
  try {
    // Otherwise the work of the clients that start quickly delays the start of the others.
    await Promise.all(running.map((client) => client.call('topics')));
    const performRest = await performAlone(matrix, running, { written });
    await perform(matrix, running, behaviours.together, { written });
    await kcatReads(bootstrap, written);
    await whileOneDies(cluster, matrix, running);
    await performRest(bootstrap);
    expect(matrix.failures.length === 0, matrix.failures.join('\n---\n'));
    comparePage(matrix.outcomes);
    note(`${running.length} clients, as docs/get-started/clients.md has it`);
  } catch (error) {
    throw withDetails(error, matrix.failures.join('\n---\n'));
  } finally {
    await Promise.all(running.map((client) => client.stop()));
    await cluster.stop();
  }
}
