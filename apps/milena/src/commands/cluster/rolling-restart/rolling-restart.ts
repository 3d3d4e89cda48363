import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { CommandFailure, printable, printRows, type Column, type GatewayOptions } from '@milena/cli-runtime';
import { stableName, type RunningNode } from './cluster-view';
import { checkTemplate, commandFor } from './command-template';
import { createRestartCluster, type RestartCluster } from './restart-cluster';
import { ambiguityOf, selectNodes, type NodeSelection } from './restart-rules';
import { RestartRun } from './restart-run';
import { readState, withoutExcluded, writeState, type RestartState } from './restart-state';
import { isProcessRunning, startShellCommand } from './shell-command';
import { waitFor, type WaitEnvironment } from './wait-for';

/** A stateless service needs up to 5 s to attach to another controller, and is not listed meanwhile. */
const PLAN_TIMEOUT_MS = 10_000;
const HOW_TO_RESUME = 'to continue, repeat the command with --resume';

export interface RollingRestartOptions extends GatewayOptions, NodeSelection {
  readonly exec: string;
  /** Limits the command and each wait, in milliseconds. */
  readonly timeout: number;
  readonly stateFile: string;
  readonly resume?: true;
  readonly dryRun?: true;
  readonly strict?: true;
}

const ENVIRONMENT: WaitEnvironment = {
  report: (line) => void process.stderr.write(`${printable(line)}\n`),
  nowMs: () => performance.now(),
  sleep,
};

const COLUMNS: readonly Column<ReturnType<typeof nodeRow>>[] = [
  { heading: 'NODE', cell: ({ nodeIds }) => nodeIds.join() },
  { heading: 'ROLES', cell: ({ roles }) => roles.join() },
  { heading: 'HOST', cell: ({ host }) => host },
  { heading: 'VERSION', cell: ({ version }) => version },
];

/** `milena cluster rolling-restart`. Progress goes to stderr, and the list of restarted nodes to stdout. */
export async function rollingRestart(options: RollingRestartOptions): Promise<void> {
  const { exec: template, stateFile, output } = options;
  const cluster = createRestartCluster(options);
  if (options.dryRun) return printPlan((await plan(cluster, options)).nodes, options);
  const state = await (options.resume ? resumedState(cluster, options) : newState(cluster, options));
  writeState(stateFile, state, { isNew: !options.resume });
  process.once('SIGINT', () => {
    process.stderr.write(`milena: interrupted; a restart command that has begun runs to its end; ${HOW_TO_RESUME}\n`);
    process.kill(process.pid, 'SIGINT');
  });
  const run = new RestartRun(state, {
    ...ENVIRONMENT,
    cluster,
    template,
    timeoutMs: options.timeout,
    startCommand: startShellCommand,
    isProcessRunning,
    save: (changed) => writeState(stateFile, changed),
  });
  const nodes = await run.finish().catch((error: unknown) => {
    if (!(error instanceof CommandFailure)) throw error;
    throw new CommandFailure(error.exitCode, `${printable(error.message)}; ${HOW_TO_RESUME}`);
  });
  rmSync(stateFile, { force: true });
  await printRows(output, nodes.map(nodeRow), COLUMNS);
}

/** Selects the nodes, and finds the mistakes that would otherwise end the run after some nodes have restarted. */
async function plan(cluster: RestartCluster, options: RollingRestartOptions) {
  // This call is not repeated, so that a wrong address or password fails at once.
  const { clusterId } = await cluster.view();
  const nodes = await waitFor(async () => selectNodes(await cluster.view(), options), PLAN_TIMEOUT_MS, ENVIRONMENT);
  if (nodes.length === 0) throw new CommandFailure(3, 'no running node matches --role and --exclude');
  const ambiguity = ambiguityOf(nodes);
  if (ambiguity !== undefined) throw new CommandFailure(1, printable(ambiguity));
  checkTemplate(options.exec, nodes);
  if (nodes.some(({ roles }) => roles.includes('broker'))) await cluster.electPreferredLeaders({ validateOnly: true });
  return { clusterId, nodes };
}

async function newState(cluster: RestartCluster, options: RollingRestartOptions): Promise<RestartState> {
  // Resuming by default would skip nodes in a later upgrade, if an earlier run was abandoned.
  if (readIdleState(options.stateFile) !== undefined) {
    const choices = 'continue it with --resume, or delete the file to start over';
    throw new CommandFailure(2, `${options.stateFile} has an unfinished rolling restart; ${choices}`);
  }
  const { clusterId, nodes } = await plan(cluster, options);
  return { clusterId, roles: options.role, pending: nodes.map(stableName), done: [] };
}

async function resumedState(cluster: RestartCluster, options: RollingRestartOptions): Promise<RestartState> {
  const { stateFile, timeout } = options;
  const state = readIdleState(stateFile);
  if (state === undefined) throw new CommandFailure(3, `there is nothing to resume: ${stateFile} does not exist`);
  if (state.roles.toSorted().join() !== options.role.toSorted().join()) {
    const roles = state.roles.length === 0 ? 'no --role' : `--role ${state.roles.join(' ')}`;
    throw new CommandFailure(2, `the rolling restart of ${stateFile} began with ${roles}; resume it in the same way`);
  }
  // This claims the file before the wait, so that a second --resume is rejected.
  writeState(stateFile, state);
  const view = await waitFor(async () => ({ value: await cluster.view() }), timeout, ENVIRONMENT);
  if (view.clusterId !== state.clusterId)
    throw new CommandFailure(2, `${stateFile} is for cluster ${state.clusterId}, not for ${view.clusterId}`);
  const supervisors = view.nodes.filter(({ nodeIds }) => nodeIds.some((id) => options.exclude.includes(id)));
  const resumed = withoutExcluded(state, [...options.exclude, ...supervisors.map(({ nodeId }) => nodeId)]);
  const pending = view.nodes.filter((node) => resumed.pending.includes(stableName(node)));
  checkTemplate(options.exec, pending);
  return resumed;
}

/** Reads the state file, and fails if its rolling restart is still running. */
function readIdleState(path: string): RestartState | undefined {
  const state = readState(path);
  if (state === undefined || !isProcessRunning(state.pid)) return state;
  throw new CommandFailure(1, `the rolling restart of ${path} is still running as process ${state.pid}`);
}

function printPlan(nodes: readonly RunningNode[], { exec, output }: RollingRestartOptions): Promise<void> {
  const rows = nodes.map((node) => ({ ...nodeRow(node), command: commandFor(exec, node) }));
  return printRows(output, rows, [...COLUMNS, { heading: 'COMMAND', cell: ({ command }) => command }]);
}

function nodeRow({ nodeId, nodeIds, roles, host, version }: RunningNode) {
  return { nodeId, nodeIds, roles, host, version };
}
