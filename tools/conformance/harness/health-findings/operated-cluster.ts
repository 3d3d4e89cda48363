// A cluster with the operations that the rows of the health findings share.
import { setTimeout as delay } from 'node:timers/promises';
import type { HealthFinding } from '@milena/proto/admin/cluster';
import type { StartCluster } from '../case-context.ts';
import type { Json } from '../clients/admin-messages.ts';
import { produce } from '../clients/kcat.ts';
import { runMilena, type ClusterOptions, type Cluster } from '../cluster.ts';
import { adminCalls, consoleUrl, type HttpAdminCall } from '../console/admin-calls.ts';
import { stopNode } from '../lost-quorum.ts';
import { expect, until } from '../process.ts';
import { readProperties, writeProperties } from '../properties.ts';

/** A finding of the cluster's health. */
export type Finding = Json<HealthFinding>;

/** Starts the cluster of a group of rows. `atEnd` registers a clean-up. */
export type StartRows = (
  startCluster: StartCluster,
  atEnd: (cleanUp: () => unknown) => void,
) => Promise<OperatedCluster>;

/** Keys of a node's configuration file. */
export type NodeKeys = Record<string, string | number>;

interface FollowOptions {
  values?: Record<string, string | number | undefined>;
  code?: number;
  edit?: (args: string[]) => string[];
}

export const WITHIN_MS = 60_000;
const POLL_MS = 250;

/** A finding as the rows write it: `CODE`, or `CODE < CAUSE` for a consequence. */
export const label = ({ code, cause }: Finding) => (cause ? `${code} < ${cause}` : code);

/** The ids of the brokers or nodes that a finding names. */
export const idsIn = ({ resources }: Finding) => resources.map((name) => Number(name.split('/')[1]));

/**
 * Returns the `start` of a group of rows: one controller, one broker and one gateway, unless `options` differ.
 */
export const clusterOf =
  (options: ClusterOptions): StartRows =>
  async (startCluster, atEnd) => {
    const defaults = { controllers: 1, brokers: 1, gateways: 1, readyWithinMs: 2 * WITHIN_MS };
    const cluster = await startCluster({ ...defaults, ...options });
    atEnd(() => cluster.stop());
    return new OperatedCluster(cluster);
  };

export class OperatedCluster {
  readonly cluster: Cluster;
  readonly call: HttpAdminCall;
  readonly adminServer: string;
  #topics: string[] = [];

  /** @param gateways The processes among which the gateway is. */
  constructor(cluster: Cluster, gateways: Cluster = cluster) {
    this.cluster = cluster;
    this.call = adminCalls(consoleUrl(gateways));
    this.adminServer = gateways.listener('gateway', gateways.ids('gateway')[0]!, 'GRPC');
  }

  /** Runs `milena` against this cluster, and expects an exit code. */
  async milena(args: readonly string[], code = 0) {
    const env = { MILENA_ADMIN_SERVER: this.adminServer, MILENA_BOOTSTRAP_SERVER: this.cluster.bootstrap };
    const result = await runMilena(args, { env, anyExit: true, timeoutMs: 2 * WITHIN_MS });
    expect(
      result.code === code,
      `milena ${args.join(' ')} exited with ${result.code}\n${result.stdout}${result.stderr}`,
    );
    return result.stdout;
  }

  /**
   * Runs the command in a finding's action that matches `pattern`. `values` replace its placeholders, and `edit` makes a
   * change that the action describes in words.
   */
  follow(
    { action }: Finding,
    pattern: RegExp,
    { values = {}, code = 0, edit = (args: string[]) => args }: FollowOptions = {},
  ) {
    const command = [...action.matchAll(/`milena ([^`]+)`/g)]
      .map(([, text]) => text!)
      .find((text) => pattern.test(text));
    expect(command !== undefined, `the action names no command that matches ${pattern}: ${action}`);
    const args = command
      .split(' ')
      .map((word) => word.replace(/\b[A-Z][A-Z_]*\b/g, (name) => `${values[name] ?? name}`));
    return this.milena(edit(args), code);
  }

  /** Polls the health until `accepts` returns true for its findings, and returns them. */
  async untilFindings(what: string, accepts: (findings: Finding[]) => boolean) {
    let latest: { health?: { findings?: Finding[] } | undefined; error?: string };
    const check = async () => {
      await delay(POLL_MS);
      latest = await this.call('ClusterService/GetClusterHealth').catch((error: Error) => ({ error: error.message }));
      const findings = latest.health && (latest.health.findings ?? []);
      return findings !== undefined && accepts(findings) && findings;
    };
    return until(what, WITHIN_MS, check).catch((error: Error) => {
      throw new Error(`${error.message}; the last response was ${JSON.stringify(latest)}`);
    });
  }

  /** Creates a topic with one partition for each list of replicas. */
  async createTopic(name: string, replicas: readonly (readonly number[])[], configs: Record<string, string> = {}) {
    const assignments = replicas.map((replicaIds) => ({ replicaIds }));
    await this.call('TopicService/CreateTopic', { topic: { name: `topics/${name}`, configs }, assignments });
    this.#topics.push(name);
  }

  /** Deletes the topics of `createTopic`. */
  async deleteTopics() {
    for (const name of this.#topics.splice(0)) await this.call('TopicService/DeleteTopic', { name: `topics/${name}` });
  }

  /** Writes records of 10 kB to a partition, with acks=1. */
  produce(topic: string, count: number, partition = 0) {
    const lines = `${'x'.repeat(9_999)}\n`.repeat(count);
    return produce(this.cluster.bootstrap, topic, lines, { partition, settings: ['acks=1'], timeoutMs: WITHIN_MS });
  }

  roleOf(id: number) {
    return this.cluster.ready.processes.find((each) => each.id === id)!.role;
  }

  configOf(id: number) {
    return this.cluster.configFile(this.roleOf(id), id);
  }

  /** Changes keys in the configuration file of a node. */
  configure(id: number, keys: NodeKeys) {
    writeProperties(this.configOf(id), { ...readProperties(this.configOf(id)), ...keys });
  }

  stop(id: number) {
    return stopNode(this.cluster, this.roleOf(id), id);
  }

  kill(id: number) {
    return this.cluster.kill9(this.roleOf(id), id);
  }

  /** Starts nodes, and waits until all are ready. */
  async start(...ids: number[]) {
    for (const id of ids) this.cluster.restart(this.roleOf(id), id);
    for (const id of ids) await this.cluster.isReady(this.roleOf(id), id, WITHIN_MS);
  }

  /** Restarts a node, with `keys` changed in its configuration. */
  async restart(id: number, keys: NodeKeys = {}) {
    await this.stop(id);
    this.configure(id, keys);
    await this.start(id);
  }
}
