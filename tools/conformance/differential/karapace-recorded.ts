import type { Note } from '../harness/case-context.ts';
import { startCluster } from '../harness/cluster.ts';
import { compareWithKarapace } from '../harness/differential/karapace/comparison.ts';
import { expect } from '../harness/process.ts';
import { registryUrls } from '../harness/schema-registry.ts';

export const title =
  'the schema registry gives the responses recorded from Karapace, except for the listed differences';
export const needs = [];
export const tier = 'affected';
export const timeoutMs = 90_000;
export const covers = ['tools/conformance/harness/differential/karapace/'];

export async function run(note: Note) {
  const cluster = await startCluster({ controllers: 1, brokers: 1, registries: 1 });
  try {
    const { complaints } = await compareWithKarapace(undefined, registryUrls(cluster)[0]!, note);
    expect(complaints.length === 0, complaints.join('\n'));
  } finally {
    await cluster.stop();
  }
}
