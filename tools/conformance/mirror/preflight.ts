import { deepStrictEqual, equal, match } from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { withLinkedClusters, type LinkedClusters } from '../harness/mirror/linked-clusters.ts';
import { administer } from '../harness/tiered-storage/restore.ts';

export const title =
  'the preflight check finds what would stall, weaken or spoil a cutover from Apache Kafka, and its remedies work';
export const needs = ['kafkaTools', 'kcat'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const CANARY = '__amazon_msk_canary';
const BLOCKERS = ['ACLS_UNREADABLE', 'DURABILITY_REDUCED', 'PLATFORM_TOPIC', 'SCHEMAS_LEFT_BEHIND', 'TOPIC_NAME_TAKEN'];

const local = ({ cluster }: LinkedClusters, words: string) => administer(cluster, words.split(' '));
const codesIn = ({ stderr }: { stderr: string }) =>
  [...stderr.matchAll(/\[([A-Z_]+)\]/g)].map(([, code]) => code).sort();

async function create(linked: LinkedClusters) {
  const { source } = linked;
  const compacted = { 'cleanup.policy': 'compact' };
  await linked.createSourceTopics({ orders: {}, taken: {}, [CANARY]: {}, state: compacted, _schemas: compacted });
  const producer = source.client.producer();
  await producer.connect();
  for (const topic of ['orders', 'state', '_schemas'])
    await producer.send({ topic, messages: [{ key: 'k', value: 'old', timestamp: `${Date.now() - 7_200_000}` }] });
  await producer.disconnect();
  await linked.produce('orders', 'new');
  await local(linked, 'topic create taken');
  const words = `create --source ${source.secureBootstrap} --source-config ${source.configFile} --topics .* --acls --since 1h`;
  deepStrictEqual(codesIn(await linked.mirror(words, 1)), BLOCKERS);
  await linked.mirror(`${words} ${BLOCKERS.map((code) => `--accept ${code}`).join(' ')}`);
  for (const topic of ['orders', 'state']) await linked.untilMirrored(topic);
  deepStrictEqual([await linked.read('orders'), await linked.read('state')], [['1 new'], ['0 old']]);
}

async function applyRemedies(linked: LinkedClusters) {
  deepStrictEqual(codesIn(await linked.mirror('promote --dry-run', 1)), BLOCKERS);
  await local(linked, 'config set broker default min.insync.replicas=2');
  await linked.mirror('update --no-acls --schemas');
  await linked.untilMirrored('_schemas');
  deepStrictEqual(codesIn(await linked.mirror('promote', 1)), ['PLATFORM_TOPIC', 'TOPIC_NAME_TAKEN']);
  equal((await linked.link()).state, 'STATE_ACTIVE');
}

async function deletePromotedTopic(linked: LinkedClusters) {
  await linked.mirror('promote --topic state --idle 1s');
  await local(linked, 'topic delete state');
  await linked.untilSynced();
  equal((await linked.topics()).state, undefined);
}

async function promoteBesideCanary(linked: LinkedClusters) {
  let isOver = false;
  const canary = async () => {
    for (; !isOver; await delay(200)) await linked.produce(CANARY, 'alive');
  };
  const promote = async () => {
    const accept = '--accept TOPIC_NAME_TAKEN --accept TOPIC_DELETED';
    await linked.mirror(`promote --idle 3s --no-wait ${accept} --accept PLATFORM_TOPIC`);
    await linked.untilTopic('orders', ({ waitingFor = '' }) => waitingFor.includes(CANARY));
    await linked.mirror(`update --exclude-topics ${CANARY}`);
    const { stdout } = await linked.mirror(`promote --idle 3s --timeout 60s ${accept}`);
    match(stdout, /^__amazon_msk_canary +paused[^]*^orders +promoted/m);
  };
  await Promise.all([canary(), promote().finally(() => (isOver = true))]);
}

export function run(_note: Note, { startCluster }: CaseContext) {
  const source = { access: 'no authorizer', set: { 'min.insync.replicas': '2' } } as const;
  return withLinkedClusters({ startCluster, source }, async (linked) => {
    for (const stage of [create, applyRemedies, deletePromotedTopic, promoteBesideCanary]) await stage(linked);
  });
}
