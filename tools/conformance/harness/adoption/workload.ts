// The data of the adoption cases. Milena listens on the ports of the Kafka cluster, so these functions work on both.
import { join } from 'node:path';
import { kafkaTool } from '../clients/kafka-tools.ts';
import { python } from '../prerequisites.ts';
import { run } from '../process.ts';
import type { KafkaCluster } from './kafka-cluster.ts';

/** What a cluster holds, as workload.py prints it. The cases also compare the fields that are not declared here. */
export interface ClusterContent {
  /** By topic. */
  records: Record<string, unknown[]>;
  /** As `user:password`. */
  validPasswords: string[];
}

const workload = (...args: string[]) =>
  run(python(), [join(import.meta.dirname, 'workload.py'), ...args], { timeoutMs: 240_000 });

/** Writes idempotent, compacted, committed and aborted records whose values start with `label`, and commits offsets. */
export const writeRecords = ({ bootstrap }: KafkaCluster, label: string) => workload('write', bootstrap, label);

const setQuota = ({ bootstrap }: KafkaCluster, rate: number) =>
  kafkaTool('kafka-configs', bootstrap, '--alter', '--add-config', `producer_byte_rate=${rate}`, '--user', 'alice');

/** Creates, deletes, grows and configures topics, writes to the new partitions, and changes ACLs, users and the quota. */
export const changeMetadata = (cluster: KafkaCluster) =>
  Promise.all([workload('change', cluster.bootstrap, ''), setQuota(cluster, 2097152)]);

/** Creates topics, ACLs, SCRAM users and a quota, and writes the first records. */
export async function populate(cluster: KafkaCluster) {
  await workload('create', cluster.bootstrap, '');
  await Promise.all([setQuota(cluster, 1048576), writeRecords(cluster, 'kafka')]);
}

/** Waits for full ISRs, then returns every record with its offset, the group offsets, the ACLs and what the user sees. */
export async function readEverything({ bootstrap, saslBootstrap }: KafkaCluster): Promise<ClusterContent> {
  return JSON.parse((await workload('read', bootstrap, saslBootstrap)).stdout);
}
