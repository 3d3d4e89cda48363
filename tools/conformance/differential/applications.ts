import { createRequire } from 'node:module';
import { join } from 'node:path';
import { startApacheKafka } from '../harness/apache-kafka.ts';
import type { Note } from '../harness/case-context.ts';
import { startClient } from '../harness/client-matrix/conversation.ts';
import { root } from '../harness/cluster.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import {
  goThroughSituations,
  RACES,
  type RestartableBroker,
  type ApplicationActions,
} from '../harness/differential/applications/situations.ts';
import { checkAgainstKnown, type NamedDifference } from '../harness/differential/known-differences.ts';
import { kafkaClassPath, kafkaGoApplication, python } from '../harness/prerequisites.ts';
import { expect, run as runCommand, withDetails } from '../harness/process.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

type Program = ReturnType<typeof applications>[number];

interface TestedBroker extends RestartableBroker {
  address: string;
  /** Stops the broker, and deletes its data. */
  remove(): Promise<unknown>;
}

export const title =
  'applications on kafkajs, librdkafka, kafka-go and Java see the same on Apache Kafka, Milena and milena-kafka: on a cold cluster, around topic changes and during a restart';
export const needs = ['kcat', 'kafkaTools', 'python', 'kafkaGo'];
export const tier = 'affected';
export const timeoutMs = 900_000;
export const covers = ['tools/conformance/harness/differential/applications/', 'tools/conformance/harness/kafka-go/'];

const here = (file: string) => join(import.meta.dirname, '..', 'harness', 'differential', 'applications', file);
const applications = () => [
  { name: 'kafkajs', command: process.execPath, args: [here('kafkajs.ts')] },
  { name: 'librdkafka', command: python(), args: [here('librdkafka.py')] },
  { name: 'kafka-go', command: kafkaGoApplication(), args: [] },
  {
    name: 'java',
    command: 'java',
    args: ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath(), here('Application.java')],
  },
];

const set = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.min.isr': '1',
};
/** Milena's error messages only start as Kafka's do. */
const COMPARED_ERROR_CHARS = 150;

async function apacheKafka() {
  const { address, nodes, stop } = await startApacheKafka({ set });
  const node = nodes[0]!;
  return { address, stop: () => node.kill('SIGTERM'), start: () => node.start().then(node.isReady), remove: stop };
}

async function milenaServer() {
  const cluster = await startCombinedNodes({ count: 1, set });
  return {
    address: cluster.bootstrap,
    stop: () => (cluster.signal('broker', 1, 'SIGTERM'), cluster.exited('broker', 1, 60_000)),
    start: () => (cluster.restart('broker', 1), cluster.seesBrokers(1, 60_000)),
    remove: () => cluster.stop(),
  };
}

/** The part of the package milena-kafka that this case uses. */
interface PackagedKafka {
  brokers: string[];
  faults: Record<'killBroker' | 'restartBroker', (id: number) => Promise<unknown>>;
  stop(): Promise<void>;
}

async function milenaPackage(directory: string) {
  const { startKafka }: { startKafka: (options: object) => Promise<PackagedKafka> } = createRequire(import.meta.url)(
    directory,
  );
  const kafka = await startKafka({ developmentDefaults: false, config: set });
  return {
    address: kafka.brokers[0]!,
    stop: () => kafka.faults.killBroker(1),
    start: () => kafka.faults.restartBroker(1),
    remove: () => kafka.stop(),
  };
}

/** Runs an application on a cluster of its own, because a cluster is cold only once. */
async function outcomesOn(startCluster: () => Promise<TestedBroker>, program: Program) {
  const cluster = await startCluster();
  const application = startClient<ApplicationActions>(program, cluster.address);
  try {
    return await goThroughSituations(application, cluster);
  } catch (error) {
    throw withDetails(error, `${program.name} on ${startCluster.name}:\n${application.output()}`);
  } finally {
    await application.stop();
    await cluster.remove();
  }
}

const raceOf = (step: string, client: string) => RACES[step]?.[client] ?? RACES[step]?.all;

function isAlike({ reference, milena }: NamedDifference, race: RegExp | undefined) {
  if (race !== undefined) return milena.startsWith('ok') || race.test(milena);
  return reference.startsWith('ok')
    ? milena === reference
    : milena.startsWith(reference.slice(0, COMPARED_ERROR_CHARS));
}

export async function run(note: Note) {
  const directory = temporaryDirectory('milena-package');
  const found = [];
  await runCommand(process.execPath, [join(root, 'tools', 'package', 'package.ts'), directory]);
  const inPackage = () => milenaPackage(directory);
  for (const program of applications()) {
    const runs = [apacheKafka, milenaServer, inPackage].map((start) => outcomesOn(start, program));
    await Promise.allSettled(runs);
    const [kafka, server, packaged] = await Promise.all(runs);
    for (const [step, reference] of kafka!) {
      const race = raceOf(step, program.name);
      for (const [kind, outcomes] of Object.entries({ server, package: packaged })) {
        const pair = { name: `${program.name}: ${kind}: ${step}`, reference, milena: outcomes!.get(step)! };
        if (!isAlike(pair, race)) found.push(pair);
        else if (race !== undefined && pair.milena !== reference)
          note(`race: ${pair.name}: Kafka ${reference}, Milena ${pair.milena}`);
      }
    }
  }

  const areas = applications().map(({ name }) => name);
  const complaints = checkAgainstKnown(found, { areas, file: here('known-differences.txt'), reference: 'Kafka' });
  expect(complaints.length === 0, complaints.join('\n'));
  note(`${found.length} known differences`);
}
