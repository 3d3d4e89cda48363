// One run, as the first process of new network, mount and PID namespaces. When it exits, the kernel ends every process
// and removes every host and volume. run.ts starts it with its options as JSON.
import { spawnSync } from 'node:child_process';
import { openSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { checkCoordination } from './checks/check-coordination.ts';
import { checkEffects } from './checks/check-effects.ts';
import { checkMachines } from './checks/check-machines.ts';
import { checkMaintenance } from './checks/check-maintenance.ts';
import { checkQuietPeriods } from './checks/check-quiet-periods.ts';
import { checkDelivery, checkRecords } from './checks/check-records.ts';
import { checkReplicas } from './checks/check-replicas.ts';
import { checkThroughput } from './checks/check-throughput.ts';
import { checkTiering } from './checks/check-tiering.ts';
import type { Finding } from './checks/finding.ts';
import { longestPauses } from './checks/longest-pauses.ts';
import { startClients, startObservers } from './clients/start-clients.ts';
import { VARIANTS } from './clients/workload.ts';
import { apacheKafkaSystem } from './cluster/apache-kafka.ts';
import { startCluster, type Cluster } from './cluster/cluster.ts';
import { milenaSystem } from './cluster/milena.ts';
import { startMirrorLinks } from './cluster/mirror-links.ts';
import type { Logs } from './cluster/node.ts';
import { startTraceCollector } from './cluster/trace-collector.ts';
import { History } from './history.ts';
import { deniedConnections } from '../conformance/harness/hosts/network.ts';
import { clock } from './report/chart.ts';
import { reportPage } from './report/report-page.ts';
import { runStep, type Period, type Run } from './run-step.ts';
import type { IsolatedOptions } from './run.ts';
import { plannedMinutesOf, type Step } from './schedule.ts';
import { RECOVERY_TIMEOUT_MS, sleepSeconds, START_TIMEOUT_MS, waitFor, waitForFlows } from './wait-for.ts';

const options: IsolatedOptions = JSON.parse(process.argv[2]!);
const { release, steps, stopAfterMinutes = Infinity, directory, out } = options;
const variant = VARIANTS[options.variant]!;
const system = options.system === 'kafka' ? apacheKafkaSystem : milenaSystem(release, variant.brokersPerMachine);
const historyFile = openSync(join(out, 'history.ndjson'), 'w');
const history = new History((entry) => writeSync(historyFile, `${JSON.stringify(entry)}\n`));
const timeline: Period[] = [];
const completedSteps: Step[] = [];
const print = (line: string) =>
  console.log(`${clock(Date.now() - (timeline[0]?.from ?? Date.now())).padStart(5)}  ${line}`);
/** Each line of a log starts with the runner's time, because the clocks of the nodes jump. */
const logs: Logs = {
  open(name: string) {
    const file = openSync(join(out, `${name}.log`), 'w');
    return (line) => writeSync(file, `${new Date().toISOString()} ${line}\n`);
  },
};

interface StartedRun extends Run {
  clients: Awaited<ReturnType<typeof startClients>>;
  links: Awaited<ReturnType<typeof startMirrorLinks>> | undefined;
}

async function verifyBackup({ operator }: Cluster) {
  print('verify the backup');
  const { code, stdout, stderr } = await operator.milena(['backup', 'verify', '--checksums'], { anyExit: true });
  logs.open('backup-verify')(`${stdout}${stderr}`);
  return code === 0 ? [] : [{ message: `milena backup verify exited with ${code}: ${stderr}` }];
}

/** Lets the clients finish, reads all topics and schemas again, verifies the backup, and compares the replicas. */
async function audit({ cluster, clients, links }: StartedRun) {
  print('audit');
  clients.send('stop-writing');
  await waitFor(() =>
    history.of('flushed').length < clients.producerCount ? 'a producer has not finished' : undefined,
  );
  await sleepSeconds(2);
  // If records do not arrive, `checkRecords` reports them.
  await waitFor(() => checkDelivery(history)[0]?.message).catch(() => {});
  clients.send('audit');
  await waitFor(() => (history.of('audited').length === 0 ? 'the audit has not read all topics' : undefined));
  // One instance of the schema registry must rebuild its state from the topic, and the other one has followed it.
  for (const node of cluster.withRole('registry').slice(0, 1)) {
    await node.stop('SIGKILL');
    node.start();
    await cluster.waitUntilReady(node);
  }
  await clients.auditSchemas();
  await links?.audit();
  clients.stop();
  await cluster.waitUntilHealthy();
  const backup = cluster.store === undefined ? [] : await verifyBackup(cluster);
  for (const node of cluster.nodes) node.signal('SIGSTOP');
  await sleepSeconds(0.5);
  const tiering = cluster.store === undefined ? [] : checkTiering(cluster, history, await cluster.store.objects());
  return [
    ...checkReplicas(cluster, variant.topics),
    ...checkMaintenance(cluster.withRole('controller'), history, plannedMinutesOf(completedSteps)),
    ...tiering,
    ...backup,
  ];
}

/** The firewall has denied nothing, and every node that can has exported spans. */
async function checkDeployment({ nodes }: Cluster, exporters: ReadonlySet<string | undefined>) {
  const nameOf = (address: string | undefined) => nodes.find(({ host }) => host.address === address)?.name ?? address;
  const problems = [];
  for (const { name, host } of nodes) {
    for (const { from, port } of await deniedConnections(host))
      problems.push(`${nameOf(from)} connects to port ${port} of ${name}, which the manual does not list`);
    if (system.isMilena && !exporters.has(host.address)) problems.push(`${name} has exported no trace`);
  }
  return problems.map((message) => ({ message }));
}

/**
 * Stops at the first lost or duplicated record, so that the logs end with the step that has caused it. Only `conclude` checks
 * the whole history: after two hours that takes many seconds, in which this process serves neither clients nor the store.
 */
async function runSchedule(run: Run) {
  const stopAt = Date.now() + stopAfterMinutes * 60_000;
  for (const [index, step] of steps.entries()) {
    // The last step is the quiet period, which every run needs.
    if (Date.now() >= stopAt && index < steps.length - 1) continue;
    const checkedFrom = Date.now() - RECOVERY_TIMEOUT_MS;
    await runStep(run, step);
    completedSteps.push(step);
    const [finding] = checkRecords(history.since(checkedFrom), timeline).findings;
    if (finding !== undefined)
      return [{ ...finding, message: `stopped after step ${index + 1} of ${steps.length}: ${finding.message}` }];
  }
  return [];
}

/** Runs the schedule, and returns the findings that need the cluster. A step that fails ends the run. */
async function exercise() {
  const exporters = await startTraceCollector();
  print(`starting ${system.name}`);
  const cluster = await startCluster({ system, cliCommand: release.cli!.command, directory, history, logs });
  await cluster.operator.setUpApplication(system, variant.topics);
  startObservers({ cluster, variant, history, logs });
  const links = system.isMilena ? await startMirrorLinks({ cluster, history, logs }) : undefined;
  print('starting the clients');
  const clients = await startClients({ cluster, variant, history, logs });
  clients.flows.push(...(links?.flows ?? []));
  const run = { cluster, history, timeline, print, clients, links };
  try {
    await waitForFlows(history, clients.flows, START_TIMEOUT_MS);
    await cluster.waitUntilHealthy();
    return [...(await runSchedule(run)), ...(await audit(run)), ...(await checkDeployment(cluster, exporters))];
  } catch (error) {
    run.clients.logStacks();
    await sleepSeconds(1);
    throw error;
  }
}

function conclude(clusterFindings: Finding[]) {
  const { counts, findings: recordFindings } = checkRecords(history, timeline);
  const machines = checkMachines(history);
  const throughput = checkThroughput(history, timeline, variant);
  const findings = [
    ...history
      .of('violation')
      .slice(0, 10)
      .map(({ client, message, at }) => ({ message: `${client}: ${message}`, at })),
    ...clusterFindings,
    ...recordFindings,
    ...machines.findings,
    ...checkCoordination(history, timeline),
    ...checkQuietPeriods(history, timeline),
    ...checkEffects(history, timeline),
    ...throughput.findings,
  ];
  const pauses = longestPauses(history);
  const describePause = (pause: (typeof pauses)[number] | undefined) =>
    pause === undefined ? '-' : `${(pause.ms / 1000).toFixed(1)} s (${pause.flow})`;
  const figures = {
    'steps with faults': timeline.filter(({ type }) => type === 'fault').length,
    'observed effects of faults': history.of('effect').length,
    'acknowledged records': counts.acknowledged,
    'lost with acks=all': counts.lost,
    'lost with acks=1': counts.lostAcks1,
    'duplicates with idempotence': counts.duplicated,
    'duplicates with acks=1': counts.duplicatedAcks1,
    ...machines.figures,
    ...throughput.figures,
    'longest pause of a producer': describePause(pauses.find(({ flow }) => flow.includes(' writes '))),
    'longest pause of any client': describePause(pauses[0]),
  };
  const page = join(out, 'report.html');
  const { command } = options;
  writeFileSync(page, reportPage({ systemName: system.name, command, findings, figures, pauses, history, timeline }));
  for (const [label, value] of Object.entries(figures)) console.log(`${label}: ${value}`);
  for (const { message } of findings) console.log(`FAILED: ${message}`);
  console.log(`${findings.length === 0 ? 'Passed' : 'Failed'}. Report: ${page}\nTo repeat the schedule: ${command}`);
  process.exit(findings.length === 0 ? 0 : 1);
}

// The kernel cannot end a process that waits for a frozen file system.
process.on('exit', () => {
  for (const [, mountPoint] of readFileSync('/proc/self/mounts', 'utf8').matchAll(/^\S+ (\S+) xfs /gm))
    if (mountPoint!.startsWith(directory)) spawnSync('fsfreeze', ['--unfreeze', mountPoint!]);
});
for (const signal of ['SIGINT', 'SIGTERM'])
  process.on(signal, () => conclude([{ message: `interrupted by ${signal}` }]));
conclude(await exercise().catch((error: Error) => [{ message: error.message, at: Date.now() }]));
