import type { ProcessRole } from '@milena/model';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { runMilena, startCluster as startPlaintextCluster } from '../harness/cluster.ts';
import { until } from '../harness/process.ts';
import { administer } from '../harness/tiered-storage/restore.ts';
import { expectTrace, outline, withTracedCluster } from '../harness/tracing/traced-cluster.ts';

export const title =
  'Jaeger shows the promotion of a mirror link as one trace, from the request to the metadata change';
export const needs = ['jaeger'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const STEPS = [
  'wait for source-idle',
  'sync topics',
  'sync configs',
  'sync group offsets',
  'check end offsets',
  'make writable',
];

export async function run(note: Note, { startCluster }: CaseContext) {
  const source = await startPlaintextCluster({ controllers: 1, brokers: 1 });
  try {
    const atSource = (args: string[], input?: string) => runMilena([...args, '-b', source.bootstrap], { input });
    await atSource(['topic', 'create', 'orders']);
    await atSource(['produce', 'orders'], 'a\nb\n');
    await atSource(['consume', 'orders', '--group', 'billing', '-o', 'start', '-e']);
    await withTracedCluster({ startCluster, controllers: 1, brokers: 2, gateways: 1 }, async ({ cluster, jaeger }) => {
      const mirror = (...args: string[]) => administer(cluster, ['mirror', ...args]);
      await mirror('create', 'prod', '--source', source.bootstrap, '--topics', 'orders');
      await until('the mirror', 30_000, async () =>
        /^orders +mirroring/m.test((await mirror('describe', 'prod')).stdout),
      );
      await mirror('promote', 'prod', '--idle', '1s');
      const search = { role: 'broker', operation: 'mirror promotion', tags: { 'milena.mirror.link': 'prod' } };
      const trace = await expectTrace(jaeger, search, (spans) => {
        const promotion = spans.find(({ operation }) => operation === 'mirror promotion');
        const has = (role: ProcessRole, name: string) =>
          spans.some(({ service, operation }) => service.startsWith(role) && operation === name);
        return {
          'the request as the first span': spans[0]!.service.startsWith('gateway'),
          'a promotion of one topic without an error':
            !promotion?.tags.error && Number(promotion?.tags['milena.mirror.topic_count']) === 1,
          ...Object.fromEntries(STEPS.map((step) => [step, has('broker', step)])),
          'the commit of the group offsets': has('broker', 'CommitMirrorOffsets'),
          'the change on the controller': has('controller', 'CompleteMirrorPromotion'),
        };
      });
      note(`promotion:\n${outline(trace)}`);
    });
  } finally {
    await source.stop();
  }
}
