// A small second cluster on the operator's host, with a mirror link in each direction. No fault hits it.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AdminRequest, AdminResponse } from '../../conformance/harness/clients/admin-messages.ts';
import { OPERATOR_ADDRESS } from '../../conformance/harness/hosts/network.ts';
import {
  DISTANT_PARTITIONS,
  DISTANT_TOPICS,
  startDistantCluster,
  startLoad,
} from '../../conformance/harness/mirror/distant-cluster.ts';
import { failoverProblem } from '../../conformance/harness/mirror/failed-over-replica.ts';
import { SHARE_GROUP, TIERED_TOPICS, TOPICS } from '../clients/workload.ts';
import type { History } from '../history.ts';
import { sleepSeconds, waitFor } from '../wait-for.ts';
import type { Cluster } from './cluster.ts';
import type { Logs } from './node.ts';

const USER = 'mirror';
const LATENCY_MS = 20;
const DISTANT = DISTANT_TOPICS.flatMap((topic) => DISTANT_PARTITIONS.map((index) => `${topic}-${index}`));
const TIERED = TIERED_TOPICS.flatMap((topic) =>
  Array.from({ length: TOPICS[topic]!.partitions }, (_, index) => `${topic}-${index}`),
);

type ListPartitions = (
  request: AdminRequest<'MirrorService/ListMirrorPartitions'>,
) => Promise<AdminResponse<'MirrorService/ListMirrorPartitions'>>;

interface Link {
  name: string;
  /** Options of `milena mirror create`. */
  options: string[];
  /** Runs `milena` on the link's target. */
  milena: (args: string[]) => Promise<unknown>;
  list: ListPartitions;
}

/** Creates a user who may only read the application's topics and offsets, and returns its client properties file. */
async function createLinkUser({ operator, directory }: Cluster) {
  const password = crypto.randomUUID();
  await Promise.all([
    operator.milena(['user', 'set', USER, '--password-stdin'], { input: password }),
    operator.milena(['acl', 'allow', USER, 'READ,DESCRIBE_CONFIGS', 'topic', 'app.*']),
    operator.milena(['acl', 'allow', USER, 'DESCRIBE', 'group', 'app.*']),
  ]);
  const path = join(directory, `${USER}.properties`);
  const module = 'org.apache.kafka.common.security.scram.ScramLoginModule';
  const lines = [
    'security.protocol=SASL_SSL',
    'sasl.mechanism=SCRAM-SHA-512',
    `sasl.jaas.config=${module} required username="${USER}" password="${password}";`,
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${operator.credentials.caFile}`,
  ];
  writeFileSync(path, `${lines.join('\n')}\n`);
  return path;
}

/** Polls the partitions of a link. One makes progress if it has reached the end that its source had at the last poll. */
async function watchLink({ name, list }: Link, history: History, isStopped: () => boolean) {
  let before: { at: number; partitions: NonNullable<Awaited<ReturnType<ListPartitions>>['mirrorPartitions']> } = {
    at: 0,
    partitions: [],
  };
  for (; !isStopped(); await sleepSeconds(2)) {
    const at = Date.now();
    const response = await list({ parent: `mirrorLinks/${name}` }).catch((error: Error) => {
      history.report('error', name, error.message);
    });
    const partitions = response?.mirrorPartitions ?? [];
    for (const [index, state] of partitions.entries()) {
      const position = { topic: state.topic!.replace('topics/', ''), partition: state.partitionIndex! };
      if (state.stop !== undefined || Number(state.missedOffsetCount) > 0 || Number(state.truncatedOffsetCount) > 0)
        history.report('violation', name, `a source has lost records: ${JSON.stringify(state)}`);
      const { endOffset, sourceEndOffset } = before.partitions[index] ?? {};
      if (Number(state.endOffset) >= Math.max(Number(endOffset) + 1, Number(sourceEndOffset)))
        history.add({ type: 'mirror', client: name, at: Date.now(), sentAt: before.at, ...position });
    }
    before = { at, partitions };
  }
}

/** Leaves a transaction open, destroys the distant cluster, fails over, and checks every replica. */
async function failOver(
  cluster: Cluster,
  distant: Awaited<ReturnType<typeof startDistantCluster>>,
  load: Awaited<ReturnType<typeof startLoad>>,
  list: ListPartitions,
) {
  const ends = await load.leaveTransactionOpen();
  await load.stop();
  await waitFor(async () => {
    const { mirrorPartitions } = await list({ parent: 'mirrorLinks/inbound', topics: [`topics/${DISTANT_TOPICS[1]}`] });
    return ends.every((end, index) => Number(mirrorPartitions![index]!.endOffset) >= end)
      ? undefined
      : 'the mirror is behind';
  });
  await distant.destroy();
  await cluster.operator.milena(['mirror', 'failover', 'inbound']);
  for (const partition of DISTANT) {
    for (const id of cluster.partitions[partition]!.replicas) {
      const replica = join(cluster.withId(id).logDirectoryOf(id), partition);
      await waitFor(() => failoverProblem({ source: distant.directoryOf(partition)!, replica, endOffsetMin: 1 }));
    }
  }
}

/**
 * Starts the links: `inbound` mirrors the distant cluster's topics to the cluster under test, and `outbound` its tiered
 * topics and its groups to the distant cluster. `audit` throws if a mirror differs, and ends both links.
 */
export async function startMirrorLinks({ cluster, history, logs }: { cluster: Cluster; history: History; logs: Logs }) {
  const write = logs.open('distant-cluster');
  const log = (chunk: Buffer) => write(`${chunk}`.trimEnd());
  const starting = startDistantCluster({ latencyMs: LATENCY_MS, host: OPERATOR_ADDRESS, log });
  const [distant, configFile] = await Promise.all([starting, createLinkUser(cluster)]);
  const { operator } = cluster;
  const method = 'MirrorService/ListMirrorPartitions';
  const inbound: Link = {
    name: 'inbound',
    options: ['--source', distant.slowBootstrap, '--topics', 'distant.*', '--no-groups', '--replication-factor', '3'],
    milena: (args) => operator.milena(args),
    list: (request) => cluster.callGateway(method, false, request),
  };
  const topics = TIERED_TOPICS.flatMap((topic) => ['--topics', topic]);
  // The state of a share group is not mirrored, so `verify` could not compare it.
  const groups = ['--exclude-groups', SHARE_GROUP];
  // The distant cluster is smaller, and its defaults are weaker.
  const accept = ['--accept', 'DURABILITY_REDUCED'];
  const outbound: Link = {
    name: 'outbound',
    options: ['--source', operator.bootstrap, '--source-config', configFile, ...topics, ...groups, ...accept],
    milena: (args: string[]) => distant.operated.milena(args),
    list: (request) => distant.operated.call(method, request),
  };
  const load = await startLoad(distant.operated.cluster.bootstrap);
  let isStopped = false;
  for (const link of [inbound, outbound]) {
    await link.milena(['mirror', 'create', link.name, ...link.options]);
    void watchLink(link, history, () => isStopped);
  }
  return {
    flows: [...DISTANT.map((each) => `inbound mirrors ${each}`), ...TIERED.map((each) => `outbound mirrors ${each}`)],
    /** Call it after the application has stopped writing. */
    async audit() {
      isStopped = true;
      if (load.failure !== undefined) throw load.failure;
      const verify = () => outbound.milena(['mirror', 'verify', 'outbound']);
      await waitFor(() => verify().then(() => undefined, String));
      await failOver(cluster, distant, load, inbound.list);
    },
  };
}
