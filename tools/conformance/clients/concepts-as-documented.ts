import { runOnDevCluster } from '../harness/dev-cluster-pages.ts';

export const title = 'the commands of the pages on concepts run as written, and print what the pages show';
export const needs = [];
export const tier = 'affected';
export const timeoutMs = 200_000;

export async function run() {
  const pages = ['topics-and-partitions', 'delivery-guarantees', 'consumer-groups'];
  await runOnDevCluster(pages.map((name) => `concepts/${name}.md`));
}
