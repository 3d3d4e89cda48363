// The nodes of a run, and what the observer last saw of their partitions.
import type { Agent } from 'node:https';

import type { AdminMethod, AdminRequest, AdminResponse } from '../../conformance/harness/clients/admin-messages.ts';
import { expect } from '../../conformance/harness/process.ts';
import { mountXfsVolume } from '../../conformance/harness/xfs-volume.ts';
import { createHosts, OPERATOR_ADDRESS, type Host } from '../../conformance/harness/hosts/network.ts';
import { startS3Store } from '../../conformance/harness/tiered-storage/test-store.ts';
import type { History } from '../history.ts';
import { waitFor } from '../wait-for.ts';
import { clusterFile } from './cluster-file.ts';
import { Node, type NodeRole, type Logs } from './node.ts';
import { Operator } from './operator.ts';

/** What differs between Milena and Apache Kafka. */
export interface System {
  name: string;
  roles: NodeRole[];
  isMilena: boolean;
  brokersPerMachine: number;
  /**
   * Installs the directory that `milena cluster init` wrote for the node, as its install.sh does with this option.
   */
  install: (node: Node, option: string) => Promise<unknown>;
  /** Makes a running controller whose disk was replaced a voter again. */
  rejoinQuorum: (node: Node, operator: Operator) => Promise<unknown>;
  commandOf: (node: Node) => { argv: string[]; env: NodeJS.ProcessEnv };
  readLogLine: (line: string) => { warning?: string | undefined; isReady?: boolean; isBrokerExit?: boolean };
  whyNotReady: (node: Node, operator: Operator) => Promise<string | undefined>;
  /** Lines that a quiet period must not change. */
  changeCounters: (node: Node, operator: Operator) => Promise<string[]>;
}

/** Each machine has one replica of every partition. */
const NODES: { name: string; role: NodeRole; id: number | undefined }[] = [
  ...[101, 102, 103].map((id) => ({ name: `controller-${id}`, role: 'controller' as const, id })),
  ...[1, 2, 3].map((id) => ({ name: `machine-${id}`, role: 'broker' as const, id })),
  { name: 'gateway', role: 'gateway', id: undefined },
  { name: 'shim', role: 'shim', id: undefined },
  ...[1, 2].map((number) => ({ name: `registry-${number}`, role: 'registry' as const, id: undefined })),
];
/** The common names in the certificates of the nodes that have an id. */
export const CERTIFICATE_NAMES = NODES.filter(({ id }) => id !== undefined).map(({ role, id }) => `${role}-${id}`);
/** The volume of a machine holds a copy of all data. */
const VOLUME_MIB: Partial<Record<NodeRole, number>> = { controller: 512, broker: 1024 };

export interface PartitionState {
  leader: number;
  replicas: number[];
  isr: number[];
}

/** A line of the partition observer. */
export interface PartitionReport {
  type: 'partitions';
  sentAt: number;
  partitions: Record<string, PartitionState>;
}

type S3Store = Awaited<ReturnType<typeof startS3Store>>;

export class Cluster {
  readonly system: System;
  readonly nodes: Node[];
  readonly clientHost: Host;
  readonly operator: Operator;
  /** SeaweedFS and its proxy, on the operator's host. Apache Kafka has no object store. */
  readonly store: S3Store | undefined;
  readonly directory: string;
  readonly history: History;
  /** By `topic-partition`. */
  partitions: Record<string, PartitionState> = {};
  /** When the observer requested `partitions`. */
  #observedAt = 0;

  constructor({
    system,
    nodes,
    clientHost,
    operator,
    store,
    directory,
    history,
  }: {
    system: System;
    nodes: Node[];
    clientHost: Host;
    operator: Operator;
    store: S3Store | undefined;
    directory: string;
    history: History;
  }) {
    this.system = system;
    this.nodes = nodes;
    this.clientHost = clientHost;
    this.operator = operator;
    this.store = store;
    this.directory = directory;
    this.history = history;
  }

  withRole(role: NodeRole) {
    return this.nodes.filter((node) => node.role === role);
  }

  /** The controller with this id, or the machine of the broker. */
  withId(id: number) {
    const found = this.nodes.find((node) => node.ids.includes(id));
    expect(found !== undefined, `the cluster has no node ${id}`);
    return found;
  }

  /** Takes a report of the observer. */
  observe({ sentAt, partitions }: PartitionReport) {
    const changed = Object.keys({ ...this.partitions, ...partitions }).filter(
      (name) => JSON.stringify(this.partitions[name]) !== JSON.stringify(partitions[name]),
    );
    if (changed.length > 0) {
      const example = `${changed[0]}: ${JSON.stringify(partitions[changed[0]!])}`;
      this.history.report('change', 'observer', `${changed.length} partitions changed, such as ${example}`);
    }
    for (const name of changed.filter(
      (each) => `${this.partitions[each]?.replicas}` !== `${partitions[each]?.replicas}`,
    )) {
      const replicas = partitions[name]?.replicas.map((id) => ({ id, machine: this.withId(id).name }));
      if (replicas !== undefined)
        this.history.add({ type: 'assignment', client: 'observer', at: sentAt, name, replicas });
    }
    this.partitions = partitions;
    this.#observedAt = sentAt;
  }

  /** Waits until all nodes are ready, and then until all replicas are in sync. */
  async waitUntilHealthy() {
    for (const node of this.nodes) await this.waitUntilReady(node);
    await this.waitForPartitions('are under-replicated', ({ leader, replicas, isr }) => {
      return leader >= 0 && isr.length === replicas.length;
    });
  }

  waitUntilReady(node: Node) {
    return waitFor(async () => {
      expect(node.isRunning, `${node.name} has exited`);
      const reason = await this.system.whyNotReady(node, this.operator);
      return reason === undefined ? undefined : `${node.name} is not ready: ${reason}`;
    });
  }

  /** Waits until every partition satisfies `isDone` in a new report of the observer. `problem` describes the others. */
  waitForPartitions(problem: string, isDone: (state: PartitionState, name: string) => boolean) {
    const since = Date.now();
    return waitFor(() => {
      if (this.#observedAt < since) return 'no broker responds to Metadata requests';
      const pending = Object.entries(this.partitions).filter(([name, state]) => !isDone(state, name));
      if (pending.length === 0) return undefined;
      return `${pending.length} partitions ${problem}, such as ${JSON.stringify(pending[0])}`;
    });
  }

  /**
   * Calls a method of the admin API and returns the response.
   * @param method Such as `TopicService/ListTopics`.
   */
  async callGateway<Method extends AdminMethod>(
    method: Method,
    agent: Agent | false,
    json?: AdminRequest<Method>,
  ): Promise<AdminResponse<Method>> {
    const url = `https://${this.withRole('gateway')[0]!.host.address}:8080/milena.admin.v1.${method}`;
    const { status, text } = await this.operator.request(url, { agent, json: json ?? {} });
    expect(status === 200, `${method} returned ${status}: ${text}`);
    return JSON.parse(text);
  }

  /** Replaces the disk of a stopped node by an empty one. `startOnNewDisk` starts the node. */
  async replaceDisk(node: Node) {
    node.erase();
    await this.system.install(node, '--replace-disk');
  }

  async startOnNewDisk(node: Node) {
    node.start();
    if (node.role === 'controller') await this.system.rejoinQuorum(node, this.operator);
  }
}

/** Creates the hosts and volumes, and deploys the cluster as docs/operate/production-deployment.md does. */
export async function startCluster({
  system,
  cliCommand,
  directory,
  history,
  logs,
}: {
  system: System;
  cliCommand: string;
  directory: string;
  history: History;
  logs: Logs;
}) {
  const planned = NODES.filter(({ role }) => system.roles.includes(role));
  const wanted = planned.map(({ name, role }) => ({ name, roles: [role] }));
  const hosts = await createHosts([...wanted, { name: 'clients', roles: ['clients'] }], directory);
  const createNode = async ({ id, role }: (typeof NODES)[number], index: number) => {
    const volume = id === undefined ? undefined : await mountXfsVolume(VOLUME_MIB[role]);
    return new Node({ host: hosts[index]!, role, id, volume, directory, system, history, logs });
  };
  const [store, ...nodes] = await Promise.all([
    system.isMilena ? startS3Store({ proxyHost: OPERATOR_ADDRESS }) : undefined,
    ...planned.map(createNode),
  ]);
  const operator = new Operator({ command: cliCommand, directory, hosts });
  await operator.createCluster(clusterFile({ nodes, store }));
  await Promise.all(nodes.map((node) => system.install(node, '--new-cluster')));
  const cluster = new Cluster({ system, nodes, clientHost: hosts.at(-1)!, operator, store, directory, history });
  for (const node of nodes) node.start();
  for (const node of nodes) await cluster.waitUntilReady(node);
  return cluster;
}
