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
  acls: string[];
}

const workload = (...args: string[]) =>
  run(python(), [join(import.meta.dirname, 'workload.py'), ...args], { timeoutMs: 240_000 });

/** Writes idempotent, compacted, committed and aborted records whose values start with `label`, and commits offsets. */
export const writeRecords = ({ bootstrap }: KafkaCluster, label: string) => workload('write', bootstrap, label);

/** Creates, deletes, grows and configures topics, writes to the new partitions, and adds an ACL for User:bob. */
export const changeMetadata = ({ bootstrap }: KafkaCluster) => workload('change', bootstrap, '');

/** Creates topics, ACLs, a SCRAM user and a quota, and writes the first records. */
export async function populate(cluster: KafkaCluster) {
  await workload('create', cluster.bootstrap, '');
  const quota = ['--alter', '--add-config', 'producer_byte_rate=1048576', '--user', 'alice'];
  await Promise.all([kafkaTool('kafka-configs', cluster.bootstrap, ...quota), writeRecords(cluster, 'kafka')]);
}

/** Waits for full ISRs, then returns every record with its offset, the group offsets, the ACLs and what the user sees. */
export async function readEverything({ bootstrap, saslBootstrap }: KafkaCluster): Promise<ClusterContent> {
  return JSON.parse((await workload('read', bootstrap, saslBootstrap)).stdout);
}
