// Starts the client programs, and turns their output into entries of the history.
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { python } from '../../conformance/harness/prerequisites.ts';
import { onHost } from '../../conformance/harness/hosts/network.ts';
import type { Cluster, PartitionReport } from '../cluster/cluster.ts';
import type { Logs } from '../cluster/node.ts';
import type { History, Entry } from '../history.ts';
import { javaClassPath } from '../prerequisites.ts';
import { START_TIMEOUT_MS, waitForFlows } from '../wait-for.ts';
import { createBulkLimit } from './bulk-limit.ts';
import { callGateway, GATEWAY_FLOW } from './call-gateway.ts';
import { startPace } from './pace.ts';
import { produceValidated, VALIDATED_FLOW } from './produce-validated.ts';
import { registerSchemas } from './register-schemas.ts';
import { committingGroups, flowsOf, PAUSE_MS, type Client, type Variant } from './workload.ts';

/**
 * Real clients have their own cores. Here they would take the CPU from the nodes just when these need it: after a fault,
 * dozens of Java threads reconnect at once, and librdkafka polls in a busy loop during a TLS handshake.
 */
const LOW_PRIORITY = ['nice', '-n', '5'];
const JAVA_CLIENTS = [
  ...[...LOW_PRIORITY, 'java', '-Xmx768m', '-XX:+UseSerialGC'],
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
  // The Java client logs a lost connection at this level.
  '-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients.NetworkClient=info',
  '-Dorg.slf4j.simpleLogger.showShortLogName=true',
  ...['-cp', javaClassPath, 'Clients'],
];
const LIBRDKAFKA_CLIENTS = [...LOW_PRIORITY, python(), join(import.meta.dirname, 'clients.py')];
/** A warning or a lost connection, in the log of the Java clients or of librdkafka, or an exception in Python. */
const PROBLEM = /\] (WARN|ERROR) |disconnected|^%[0-4]\||\|FAIL\||^Traceback/;
/** Retries that Apache Kafka causes too, whenever a request arrives before the markers of a transaction are written. */
const EXPECTED = /UNSTABLE_OFFSET_COMMIT|retrying .* CONCURRENT_TRANSACTIONS/;

interface Surroundings {
  cluster: Cluster;
  variant: Variant;
  history: History;
  logs: Logs;
}

interface Program<Line> extends Pick<Surroundings, 'history' | 'logs'> {
  name: string;
  argv: string[];
  /** Receives each line of JSON that the program writes. */
  onEntry: (entry: Line) => void;
}

function startProgram<Line = Entry>({ name, argv, history, logs, onEntry }: Program<Line>) {
  const child = spawn(argv[0]!, argv.slice(1));
  const log = logs.open(name);
  createInterface({ input: child.stdout }).on('line', (line) =>
    line.startsWith('{"') ? onEntry(JSON.parse(line)) : log(line),
  );
  createInterface({ input: child.stderr }).on('line', (line) => {
    log(line);
    if (PROBLEM.test(line) && !EXPECTED.test(line)) history.report('error', name, line);
  });
  child.on('exit', (code, signal) => {
    if (!child.stdin.writableEnded) history.report('violation', name, `exited with ${code ?? signal}`);
  });
  child.stdin.on('error', () => {}); // the exit is reported above
  return child;
}

function writeWorkload(
  { cluster, variant }: Pick<Surroundings, 'cluster' | 'variant'>,
  name: string,
  clients: readonly { name: string; kind: string; library: string }[],
) {
  const path = join(cluster.directory, `${name}.json`);
  const [shim] = cluster.withRole('shim');
  const workload = {
    ...cluster.operator.credentials,
    bootstrap: cluster.operator.bootstrap,
    zookeeper: shim === undefined ? undefined : `${shim.host.address}:2181`,
    topics: variant.topics,
    groups: committingGroups(variant),
    pauseMs: PAUSE_MS,
    clients,
  };
  writeFileSync(path, JSON.stringify(workload));
  return path;
}

/**
 * Starts the observers, which pass the state of the partitions to `cluster` and the committed offsets to `history`. They
 * run on the operator's host, so that no network fault hides the cluster from them.
 */
export function startObservers({ cluster, variant, history, logs }: Surroundings) {
  const observers = ['partition-observer', 'offset-observer'].map((kind) => ({ name: kind, kind, library: 'java' }));
  const argv = [...JAVA_CLIENTS, writeWorkload({ cluster, variant }, 'observers', observers)];
  const onEntry = (entry: Entry | PartitionReport) =>
    entry.type === 'partitions' ? cluster.observe(entry) : history.add(entry);
  startProgram({ name: 'observers', argv, history, logs, onEntry });
}

/** Starts all clients for which the cluster has a service. `flows` are those in which they must make progress. */
export async function startClients({ cluster, variant, history, logs }: Surroundings) {
  const hasGateway = cluster.withRole('gateway').length > 0;
  const clients = variant.clients.filter(({ kind }) => kind !== 'lock' || cluster.withRole('shim').length > 0);
  const workload = writeWorkload({ cluster, variant }, 'clients', clients);
  const bulkLimitAfter = createBulkLimit(variant);
  function onEntry(entry: Entry) {
    history.add(entry);
    const limit = bulkLimitAfter(entry);
    if (limit !== undefined) java.stdin.write(`bulk-limit ${limit}\n`);
  }
  const start = (name: string, command: string[]) =>
    startProgram({
      name,
      argv: onHost(cluster.clientHost, ...command, workload),
      history,
      logs,
      onEntry,
    });
  const flowsOfAll = (some: readonly Client[]) => [...new Set(some.flatMap((each) => flowsOf(each, variant.topics)))];
  // A cold JVM needs half a minute of CPU time to connect its clients. Beside the other clients, and at its low priority,
  // it would get that only in about two minutes.
  const java = start('java-clients', JAVA_CLIENTS);
  await waitForFlows(
    history,
    flowsOfAll(clients.filter(({ library, output }) => library === 'java' && output)),
    START_TIMEOUT_MS,
  );
  const programs = [java, start('librdkafka-clients', LIBRDKAFKA_CLIENTS)];
  const stops = hasGateway ? [callGateway(cluster, history), produceValidated(cluster, history)] : [];
  const send = (command: `pause-ms ${number}` | 'stop-writing' | 'audit') =>
    programs.forEach(({ stdin }) => stdin.write(`${command}\n`));
  const pace = startPace((ms) => send(`pause-ms ${ms}`));
  const schemas = registerSchemas(cluster, history, () => 2 * pace.pauseMs());
  return {
    flows: [...flowsOfAll(clients), ...(hasGateway ? [GATEWAY_FLOW, VALIDATED_FLOW] : []), ...schemas.flows],
    auditSchemas: schemas.audit,
    producerCount: clients.filter(({ kind }) => kind === 'producer').length,
    send,
    setQuiet: pace.setQuiet,
    /** Makes the programs log the stack of every thread. */
    logStacks: () => programs.forEach((program) => program.kill('SIGQUIT')),
    stop() {
      pace.stop();
      for (const stop of stops) stop();
      for (const { stdin } of programs) stdin.end();
    },
  };
}
