import { cpSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { random } from '../harness/case-random.ts';
import { createRecords } from '../harness/clients/every-partition.ts';
import type { Cluster } from '../harness/cluster.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'with any one file removed, emptied, truncated or overwritten, a node serves all records or names the corrupt path';
export const needs = ['kcat'];
export const tier = 'affected';
export const timeoutMs = 300_000;
export const isQuiet = true;

const partitions = 1;
const rounds = 3;
const startWithinMs = 60_000;
/** Read timeout, because a consumer waits indefinitely for an offline partition. */
const readWithinMs = 8_000;

const corruptions = {
  removed: (path: string) => rmSync(path),
  emptied: (path: string) => truncateSync(path, 0),
  'cut in half': (path: string) => truncateSync(path, statSync(path).size >>> 1),
  'filled with noise': (path: string) => writeFileSync(path, random.bytes(statSync(path).size)),
};

const filesBelow = (directory: string) =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));

/** The corruptions for a file: all of them with --rounds, otherwise one that varies from file to file. */
function corruptionsOf(file: string, index: number, isThorough: boolean) {
  const possible = Object.entries(corruptions).filter(([what]) => what === 'removed' || statSync(file).size > 0);
  return isThorough ? possible : [possible[index % possible.length]!];
}

/** Restarts the node. Returns the records read (`undefined` if the node exits) and its log output. */
async function startAgain(cluster: Cluster, records: Awaited<ReturnType<typeof createRecords>>) {
  const output: Buffer[] = [];
  const child = cluster.restart('broker', 1);
  child.stderr.on('data', (chunk: Buffer) => output.push(chunk));
  const ended = () => child.exitCode !== null;
  const serves = () =>
    cluster.seesBrokers(1, 0).then(
      () => true,
      () => false,
    );
  await until('the node to serve or to end', startWithinMs, async () => ended() || (await serves()));
  const count = ended() ? undefined : await records.read({ withinMs: readWithinMs }).catch(() => 0);
  if (!ended()) await cluster.kill9('broker', 1);
  return { count, output: Buffer.concat(output).toString() };
}

export async function run(note: Note, { rounds: requestedRounds }: CaseContext) {
  const cluster = await startCombinedNodes({ count: 1 });
  const data = join(cluster.data, 'node-1', 'data');
  const intact = `${data}-intact`;
  const outcomes = { 'all records': 0, 'some records, and says so': 0, 'no start, and says why': 0 };
  const wrong = [];
  try {
    const records = await createRecords(cluster.bootstrap, { topics: 1, partitionsPerTopic: partitions });
    for (let round = 0; round < rounds; round += 1) await records.writeOneEach();
    await cluster.terminate('broker', 1, 20_000);
    cpSync(data, intact, { recursive: true });
    for (const [index, file] of filesBelow(intact).entries()) {
      for (const [what, corrupt] of corruptionsOf(file, index, requestedRounds !== undefined)) {
        rmSync(data, { recursive: true });
        cpSync(intact, data, { recursive: true });
        const path = file.replace(intact, data);
        corrupt(path);
        const { count, output } = await startAgain(cluster, records);
        const names = output
          .split('\n')
          .some((line) => !line.includes('"level":"info"') && line.includes(join(path, '..')));
        if (count === partitions * rounds) outcomes['all records'] += 1;
        else if (names) outcomes[count === undefined ? 'no start, and says why' : 'some records, and says so'] += 1;
        else wrong.push(`${path} ${what}: ${count ?? 'no start'}\n${output.slice(-1500)}`);
      }
    }
    note(JSON.stringify(outcomes));
    expect(wrong.length === 0, `${wrong.length} corruptions are not handled:\n${wrong.join('\n')}`);
  } finally {
    await cluster.stop();
  }
}
