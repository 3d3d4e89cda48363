import { readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic, milenaJson, type Cluster } from '../harness/cluster.ts';
import { metadataOf, partitionsOf, produceLines, readAll } from '../harness/clients/kcat.ts';
import { configureNode, formatNode } from '../harness/milena-node.ts';
import { listenersText, nodeProperties } from '../harness/node-properties.ts';
import { expect, run as runCommand, until } from '../harness/process.ts';
import { freeListeners, propertiesModelledOn, readProperties } from '../harness/properties.ts';

export const title = 'a duplicate broker id is rejected; a broker with an empty disk catches up before it leads';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topic = 'identity';
const records = 50_000;

/**
 * Starts a second broker 1 with its own data. It must exit with an error that names the ID and its holder's address.
 */
async function impostor(cluster: Cluster, clusterId: string, note: Note) {
  const original = cluster.process('broker', 1);
  const originalConfig = cluster.configFile('broker', 1);
  const directory = join(cluster.data, 'impostor');
  const config = join(directory, 'server.properties');
  const listeners = await freeListeners(['PLAINTEXT', 'INTERNAL', 'monitor']);
  const argv = original.argv.map((word) => (word === originalConfig ? config : word));
  configureNode(
    { ...original, listeners, config, argv },
    {
      ...propertiesModelledOn(originalConfig, 'impostor'),
      ...nodeProperties({ listeners }),
      'advertised.listeners': listenersText(listeners, ['PLAINTEXT', 'INTERNAL']),
      'log.dirs': join(directory, 'data'),
    },
  );
  await formatNode(config, { clusterId });
  const outcome = await runCommand(argv[0]!, argv.slice(1), { cwd: original.cwd, anyExit: true, timeoutMs: 20_000 });
  const line = outcome.stderr.trim().split('\n').at(-1)!;
  expect(
    outcome.code !== 0 && outcome.code !== null,
    `the second broker 1 ended with ${outcome.code ?? outcome.signal}`,
  );
  const holder = cluster.listener('broker', 1, 'PLAINTEXT').split(':').at(-1)!;
  expect(/\b1\b/.test(line) && line.includes(holder), `it does not name the id and the holder: ${line}`);
  note(`exit code ${outcome.code}: ${line.slice(0, 300)}`);
  expect(cluster.isAlive('broker', 1), 'the rightful broker 1 is gone');
}

/** Empties the log directory of a stopped broker and formats it again. */
async function wipe(cluster: Cluster, clusterId: string, id: number) {
  const config = cluster.configFile('broker', id);
  const directory = readProperties(config)['log.dirs']!;
  for (const name of readdirSync(directory)) {
    const path = join(directory, name);
    if (path !== config && path !== dirname(config)) rmSync(path, { recursive: true });
  }
  await formatNode(config, { clusterId });
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ set: ['broker.session.timeout.ms=3000'] });
  try {
    await createTopic(cluster.bootstrap, topic, { partitions: 6, replicas: 3 });
    await produceLines(cluster.bootstrap, topic, (stdin) => {
      for (let index = 0; index < records; index += 1) stdin.write(`${index}\n`);
      stdin.end();
    });
    const { clusterId } = await milenaJson('storage', 'info', '--config', cluster.configFile('broker', 1));
    await impostor(cluster, clusterId, note);

    await cluster.kill9('broker', 2);
    // The killed process stays in the ISRs until it is fenced, which would pass for a broker that has caught up.
    await until('broker 2 to leave the ISRs', 30_000, async () => {
      for (const id of [1, 3]) {
        const partitions = await partitionsOf(cluster.listener('broker', id, 'PLAINTEXT'), topic);
        if (partitions.some(({ isrs }) => isrs.some((member) => member.id === 2))) return false;
      }
      return true;
    });
    await wipe(cluster, clusterId, 2);
    cluster.restart('broker', 2);
    let samples = 0;
    await until('broker 2 to be refilled', 60_000, async () => {
      const partitions = await partitionsOf(cluster.bootstrap, topic);
      for (const { partition, leader, isrs } of partitions) {
        const inSync = isrs.some(({ id }) => id === 2);
        expect(leader !== 2 || inSync, `broker 2 leads partition ${partition} outside its ISR`);
      }
      samples += 1;
      return partitions.every(({ isrs }) => isrs.some(({ id }) => id === 2));
    });
    note(`refilled; it led nothing outside the ISR in ${samples} samples`);

    for (const id of [1, 3]) await cluster.kill9('broker', id);
    const alone = cluster.listener('broker', 2, 'PLAINTEXT');
    await until('broker 2 to lead everything', 30_000, async () => {
      const metadata = await metadataOf(alone, topic).catch(() => undefined);
      return metadata?.topics[0]!.partitions.every(({ leader }) => leader === 2);
    });
    const rows = await readAll(alone, topic);
    expect(
      new Set(rows.map(([, , value]) => value)).size === records && rows.length === records,
      `${rows.length} of ${records} records on the refilled disk`,
    );
    note(`the refilled broker alone serves all ${records} records`);
  } finally {
    await cluster.stop();
  }
}
