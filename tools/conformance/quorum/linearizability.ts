import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { configKey, startRegisterClients, topicKey } from '../harness/clients/register-clients.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { loadChecker } from '../harness/linearizability.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'admin reads and writes at two gateways are linearizable while active controllers are killed and paused';
export const needs = [];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const clientsPerKey = 4;
const quietMs = 2_500;
const stoppedMs = 4_500;
const resumesWithinMs = 15_000;
/** The sequence of faults, which takes about a minute. */
const faults = ['stop', 'kill', 'stop', 'gateway', 'kill', 'stop', 'kill'];
const knownPerKeyMin = 60;

const initial = '1000000';

async function strike(cluster: Cluster, fault: string) {
  const active = await cluster.activeController();
  if (fault === 'gateway') {
    const gateway = cluster.ids('gateway')[1]!;
    await cluster.killAndRestart('gateway', gateway);
  } else if (fault === 'kill') {
    await cluster.kill9('controller', active);
    await delay(1_000);
    cluster.restart('controller', active);
  } else {
    cluster.signal('controller', active, 'SIGSTOP');
    try {
      await delay(stoppedMs);
    } finally {
      cluster.signal('controller', active, 'SIGCONT');
    }
  }
}

/** Runs the clients while faults are injected, and returns their histories by key. */
export async function historiesUnderFaults(cluster: Cluster, { readConsistency }: { readConsistency: string }) {
  const gateways = cluster.ids('gateway').map((id) => cluster.listener('gateway', id, 'HTTP'));
  for (const topic of ['by-topic', 'by-config']) {
    await createTopic(cluster.bootstrap, topic, { partitions: 1, replicas: 1, configs: [`retention.ms=${initial}`] });
  }
  const keys = [
    topicKey('register-a', { readConsistency }),
    topicKey('register-b', { readConsistency }),
    configKey('by-topic', 'retention.ms', { initial, readConsistency, read: 'topic' }),
    configKey('by-config', 'retention.ms', { initial, readConsistency, read: 'config' }),
  ];
  const clients = startRegisterClients({ gateways, keys, clientsPerKey });
  for (const fault of faults) {
    await delay(quietMs);
    await strike(cluster, fault);
    const before = clients.known();
    await until(`clients to go on after: ${fault}`, resumesWithinMs, () => clients.known() > before + 10);
  }
  await delay(quietMs);
  return clients.stop();
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const { checkLinearizable, ...models } = await loadChecker();
  const cluster = await startCluster({ controllers: 3, brokers: 1, gateways: 2 });
  try {
    const { histories, failures } = await historiesUnderFaults(cluster, {
      readConsistency: 'READ_CONSISTENCY_LINEARIZABLE',
    });
    for (const { key, operations } of histories) {
      const unknown = operations.filter(({ output }) => output === undefined).length;
      const reads = operations.filter(({ input }) => key.isRead(input)).length;
      const verdict = checkLinearizable(key.model(models), operations);
      note(
        `${key.name}: ${operations.length} operations, ${reads} of them reads, ${unknown} of unknown outcome: ${verdict}`,
      );
      expect(verdict === 'linearizable', `${key.name} is ${verdict}`);
      expect(
        operations.length - unknown >= knownPerKeyMin,
        `only ${operations.length - unknown} outcomes of ${key.name}`,
      );
    }
    note(
      `calls without an outcome: ${[...failures].map(([reason, count]) => `${count} ${reason}`).join(', ') || 'none'}`,
    );
  } finally {
    await cluster.stop();
  }
}
