import type { Note, CaseContext } from '../harness/case-context.ts';
import { checkReauthentication, checkRecords, cliWith, SASL_SESSION_MS } from '../harness/clients/cli-records.ts';

export const title =
  '`milena produce` and `milena consume` agree with librdkafka and kafkajs on records and partitions';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;

export async function run(_note: Note, { startCluster }: CaseContext) {
  const set = ['group.initial.rebalance.delay.ms=0', `connections.max.reauth.ms=${SASL_SESSION_MS}`];
  const cluster = await startCluster({ controllers: 1, brokers: 1, set });
  try {
    await checkRecords(cluster.bootstrap);
    await checkReauthentication(cliWith('-b', cluster.bootstrap), 'sessions');
  } finally {
    await cluster.stop();
  }
}
