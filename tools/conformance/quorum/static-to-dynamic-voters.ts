import type { Note } from '../harness/case-context.ts';
import {
  kafkaMetadataQuorum,
  startJoiner,
  untilQuorum,
  type QuorumDescription,
} from '../harness/clients/controllers.ts';
import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { milenaJson, type Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';
import { readProperties, writeProperties } from '../harness/properties.ts';

export const title = 'kafka-features upgrades a static quorum to kraft.version 1, and a controller is added';
export const needs = ['kcat', 'kafkaTools'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const feature = 'kraft.version';
const boundMs = 60_000;

/** What the tool prints of a command that may fail. */
function features(cluster: Cluster, ...args: string[]) {
  return kafkaTool('kafka-features', cluster.bootstrap, ...args).catch((error: Error) => error.message);
}

/** Finalized level of kraft.version as Kafka's tool shows it. */
async function level(cluster: Cluster) {
  return /Feature: kraft\.version.*FinalizedVersionLevel: (\d+)/.exec(await features(cluster, 'describe'))?.[1];
}

const upgrade = (cluster: Cluster) => features(cluster, 'upgrade', '--feature', `${feature}=1`);

const allVote = (ids: number[]) => (quorum: QuorumDescription) =>
  quorum.voters.length === ids.length && quorum.voters.every(({ id, lag }) => ids.includes(id) && lag >= 0 && lag < 50);

/** The upgrade is rejected while a voter is down, because its directory ID is unknown. The error names that voter. */
async function rejectedWithout(cluster: Cluster, ids: number[]) {
  const away = ids[0]!;
  const others = ids.slice(1);
  for (const id of [away, ...others]) await cluster.kill9('broker', id);
  for (const id of others) cluster.restart('broker', id);
  const rejected = await until('the quorum of two to respond', boundMs, async () => {
    const text = await upgrade(cluster);
    return /Could not upgrade|voter|controller/.test(text) && !/TimeoutException|NOT_CONTROLLER/.test(text) && text;
  });
  expect(
    new RegExp(`(voter|controller) ${away} has not `).test(rejected),
    `the rejection does not name it:\n${rejected}`,
  );
  expect((await level(cluster)) === '0', `kraft.version is ${await level(cluster)} after the rejection`);
  cluster.restart('broker', away);
  await cluster.seesBrokers(others.length + 1, boundMs);
}

/** Replaces controller.quorum.voters with bootstrap servers in a rolling restart. */
async function forgetsTheSetting(cluster: Cluster, ids: number[], servers: string[]) {
  for (const id of ids) {
    const config = cluster.configFile('broker', id);
    const { 'controller.quorum.voters': _former, ...rest } = readProperties(config);
    writeProperties(config, { ...rest, 'controller.quorum.bootstrap.servers': servers.join() });
    await cluster.terminate('broker', id, 20_000);
    cluster.restart('broker', id);
    await cluster.seesBrokers(ids.length, boundMs);
  }
}

export async function run(note: Note) {
  const cluster = await startCombinedNodes();
  try {
    const ids = cluster.ids('controller');
    const servers = ids.map((id) => cluster.listener('controller', id, 'CONTROLLER'));
    expect((await level(cluster)) === '0', `static voters show kraft.version ${await level(cluster)}`);
    await rejectedWithout(cluster, ids);
    note('rejected while a voter was away');
    await until('the upgrade', boundMs, async () => !/Could not|rror/.test(await upgrade(cluster)));
    expect((await level(cluster)) === '1', `after the upgrade kraft.version is ${await level(cluster)}`);
    const back = await features(cluster, 'downgrade', '--feature', `${feature}=0`, '--unsafe');
    expect(/cannot be downgraded to a static/.test(back), `a downgrade printed:\n${back}`);
    const { voters } = await milenaJson('quorum', 'describe', '--bootstrap-controller', servers.join());
    expect(
      voters.every(({ directoryId }) => directoryId !== undefined),
      `voters without directory: ${JSON.stringify(voters)}`,
    );
    note(`kraft.version 1, voters ${voters.map(({ id }) => id).join(', ')}`);
    const set = { 'controller.quorum.voters': '' };
    const config = await startJoiner(cluster, { id: 14, model: ids[0]!, bootstrap: servers, set });
    const follows = ({ observers }: QuorumDescription) => observers.some(({ id }) => id === 14);
    await untilQuorum('14 to follow', cluster, ids, follows);
    await kafkaMetadataQuorum(cluster.bootstrap, { config, args: ['add-controller'] });
    await untilQuorum('14 to vote', cluster, ids, allVote([...ids, 14]));
    await forgetsTheSetting(cluster, ids, servers);
    await untilQuorum('all to vote', cluster, ids, allVote([...ids, 14]));
    note('14 was added, and every node restarted without controller.quorum.voters');
  } finally {
    await cluster.stop();
  }
}
