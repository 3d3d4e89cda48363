// `REWRITE=1` updates the recording that case `differential/karapace-recorded` uses.
import { deepStrictEqual } from 'node:assert';
import { readFileSync, writeFileSync } from 'node:fs';
import type { Note } from '../harness/case-context.ts';
import { startCluster } from '../harness/cluster.ts';
import { compareWithKarapace, RECORDING } from '../harness/differential/karapace/comparison.ts';
import { startKarapace } from '../harness/karapace.ts';
import { expect } from '../harness/process.ts';
import { registryUrls } from '../harness/schema-registry.ts';

export const title = "Karapace and Milena's schema registry respond alike, except for the listed differences";
export const needs = ['karapace'];
export const tier = 'affected';
export const timeoutMs = 240_000;
export const covers = ['tools/conformance/harness/differential/karapace/'];

export async function run(note: Note) {
  const cluster = await startCluster({ controllers: 1, brokers: 1, registries: 1 });
  let karapace;
  try {
    karapace = await startKarapace({ bootstrap: cluster.bootstrap, topic: 'karapace-schemas' });
    await karapace.isWritable();
    note(`Karapace ${karapace.version}`);
    const { complaints, responses } = await compareWithKarapace(karapace.url, registryUrls(cluster)[0]!, note);
    if (process.env.REWRITE === '1') writeFileSync(RECORDING, JSON.stringify(responses));
    expect(complaints.length === 0, complaints.join('\n'));
    deepStrictEqual(responses, JSON.parse(readFileSync(RECORDING, 'utf8')));
  } finally {
    await karapace?.stop();
    await cluster.stop();
  }
}
