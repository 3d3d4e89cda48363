import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { startFlinkCopier } from '../harness/clients/flink-copier.ts';
import { produceLines, readAll } from '../harness/clients/kcat.ts';
import { expect, until, withDetails } from '../harness/process.ts';

export const title = 'Apache Flink copies a topic exactly once while its job and a broker are killed';
export const needs = ['kcat', 'flink'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'full';
export const timeoutMs = 600_000;

const linesPerRound = 5_000;
const copiedWithinMs = 90_000;

/**
 * Copies lines in rounds. The second round kills and restarts the job, the third a broker. `strategy` is how Flink
 * finds the open transactions of a killed job: by probing their IDs or by listing them.
 */
async function copyThrough({ cluster, strategy }: { cluster: Cluster; strategy: string }) {
  const { bootstrap, data } = cluster;
  const input = `${strategy}-input`;
  const output = `${strategy}-output`;
  for (const topic of [input, output]) {
    await createTopic(bootstrap, topic, { partitions: 2, replicas: 3 });
  }
  const start = () => startFlinkCopier({ bootstrap, input, output, directory: join(data, strategy), strategy });
  let copier = start();
  let written = 0;
  const write = async () => {
    const lines = Array.from({ length: linesPerRound }, (_, index) => `line ${written + index}`);
    written += linesPerRound;
    await produceLines(bootstrap, input, `${lines.join('\n')}\n`, { batchRecords: 50 });
  };
  const copied = async () => (await readAll(bootstrap, output)).map(([, , value]) => value);
  const everythingIsCopied = () =>
    until(`${written} lines to be copied`, copiedWithinMs, async () => {
      expect(!copier.hasEnded(), 'Flink has ended');
      return (await copied()).length >= written;
    });
  try {
    await write();
    await everythingIsCopied();
    await write();
    copier.kill();
    copier = start();
    await everythingIsCopied();
    const victim = cluster.ids('broker')[0]!;
    const writing = write();
    await cluster.kill9('broker', victim);
    await writing;
    await everythingIsCopied();
    cluster.restart('broker', victim);
    const lines = await copied();
    const different = new Set(lines).size;
    expect(different === written && lines.length === written, `${lines.length} lines, ${different} different`);
    return `${strategy}: ${written} lines copied, each once`;
  } catch (error) {
    throw withDetails(error, copier.output());
  } finally {
    copier.kill();
  }
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, set: ['broker.session.timeout.ms=3000'] });
  try {
    for (const strategy of ['INCREMENTING', 'POOLING']) note(await copyThrough({ cluster, strategy }));
  } finally {
    await cluster.stop();
  }
}
