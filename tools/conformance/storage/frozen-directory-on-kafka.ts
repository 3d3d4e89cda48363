import { join } from 'node:path';
import { startApacheKafka } from '../harness/apache-kafka.ts';
import type { CaseContext, Note } from '../harness/case-context.ts';
import { mountFreezableDisk } from '../harness/freezable-disk.ts';
import { measureFrozenDirectory } from '../harness/frozen-directory.ts';

export const title = 'reports what a frozen log directory does to Apache Kafka, for comparison';
export const needs = ['kcat', 'python', 'kafkaTools', 'ext4', 'xfs'];
export const tier = 'full';
export const timeoutMs = 600_000;

const id = 1;

export async function run(note: Note, { rounds }: CaseContext) {
  for (const fileSystem of ['ext4', 'xfs'] as const) {
    const disk = await mountFreezableDisk(fileSystem);
    const frozen = join(disk.directory, 'logs');
    const set = (properties: Record<string, string>) =>
      properties['node.id'] === `${id}`
        ? { ...properties, 'log.dirs': `${properties['log.dirs']},${frozen}` }
        : properties;
    let kafka: Awaited<ReturnType<typeof startApacheKafka>> | undefined;
    try {
      kafka = await startApacheKafka({ nodes: 3, set });
      await measureFrozenDirectory({
        bootstrap: kafka.address,
        id,
        directories: { healthy: kafka.nodes[0]!.data, frozen },
        disk,
        isLong: rounds !== undefined,
        note: (line) => note(`${fileSystem}: ${line}`),
      });
    } finally {
      await kafka?.stop();
      await disk.remove();
    }
  }
}
