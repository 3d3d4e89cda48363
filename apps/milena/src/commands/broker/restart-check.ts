import { setTimeout as sleep } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import { CommandFailure, tableText, type Column, type GatewayOptions, type OutputFormat } from '@milena/cli-runtime';
import { kafkaErrorOf, printMessage, withGateway } from '@milena/cli-runtime/gateway';
import { idsText } from '@milena/model';
import { ClusterService } from '@milena/proto/admin/cluster';
import { RestartCheckSchema, type PartitionAtRisk, type RestartCheck } from '@milena/proto/admin/restart_check';
import { brokerSelection, type MachineOption } from './broker-selection';

const POLL_MS = 1_000;

export interface RestartCheckOptions extends GatewayOptions, MachineOption {
  /** Repeat the check until the node may stop. */
  readonly wait?: true;
  /** How long `wait` repeats the check, in milliseconds. */
  readonly timeout: number;
  /** Treat warnings as reasons not to stop the node. */
  readonly strict?: true;
}

const COLUMNS: readonly Column<PartitionAtRisk & { readonly risk: string }>[] = [
  { heading: 'PARTITION', cell: ({ partition }) => partition },
  { heading: 'RISK', cell: ({ risk }) => risk },
  { heading: 'REPLICAS', cell: ({ replicaIds }) => replicaIds.join() },
  { heading: 'REMAINING ISR', cell: ({ remainingIsrIds }) => remainingIsrIds.join() || '-' },
  { heading: 'MIN ISR', cell: ({ minInsyncReplicas }) => minInsyncReplicas },
];

/**
 * `milena broker restart-check`. Exit codes: 0 the nodes may stop, 1 they must not or the check failed, 3 a node or the
 * machine is unknown, 124 `--wait` timed out.
 */
export async function checkRestart(nodeIds: readonly number[], options: RestartCheckOptions): Promise<void> {
  const deadlineMs = performance.now() + (options.wait ? options.timeout : 0);
  let check = await attempt(nodeIds, options);
  while (check.safe !== true && performance.now() < deadlineMs) {
    await sleep(POLL_MS);
    check = await attempt(nodeIds, options);
  }
  await print(options.output, check);
  const subject = subjectOf(check.nodeIds.length > 0 ? check.nodeIds : nodeIds, options);
  if (check.safe !== true) {
    const when = options.wait ? `after ${options.timeout / 1_000} s` : 'now';
    throw new CommandFailure(options.wait ? 124 : 1, `${subject} must not stop ${when}: ${check.reasons.join('; ')}`);
  }
  if (options.output === 'table')
    process.stdout.write(`${subject.replace(/^./, (first) => first.toUpperCase())} may stop now.\n`);
}

/** Runs one check. It connects each time, because the gateway may be on a node that is restarting. */
export async function requestRestartCheck(
  nodeIds: readonly number[],
  options: Omit<RestartCheckOptions, 'wait' | 'timeout'>,
): Promise<RestartCheck> {
  const selection = brokerSelection(nodeIds, options);
  const { restartCheck: check = create(RestartCheckSchema) } = await withGateway(options, (gateway) =>
    gateway.client(ClusterService).getRestartCheck('name' in selection ? { nodeId: nodeIds[0] } : selection),
  );
  if (!options.strict || check.warnings.length === 0) return check;
  return { ...check, safe: false, reasons: [...check.reasons, ...check.warnings], warnings: [] };
}

async function attempt(nodeIds: readonly number[], options: RestartCheckOptions): Promise<RestartCheck> {
  try {
    return await requestRestartCheck(nodeIds, options);
  } catch (error) {
    if (!options.wait || !isTransient(error)) throw error;
    return create(RestartCheckSchema, {
      nodeId: nodeIds[0],
      nodeIds: [...nodeIds],
      safe: false,
      reasons: [error.message],
    });
  }
}

/** Names all nodes that were checked, which may be more than the command named. */
function subjectOf(nodeIds: readonly number[], { machine }: MachineOption): string {
  if (machine === undefined) return idsText('node', nodeIds);
  return nodeIds.length === 0 ? `machine ${machine}` : `machine ${machine} (${idsText('node', nodeIds)})`;
}

/** Whether waiting may help: not for a usage error, an unknown node or a denied request. */
function isTransient(error: unknown): error is CommandFailure {
  if (!(error instanceof CommandFailure) || error.exitCode === 2 || error.exitCode === 3) return false;
  return kafkaErrorOf(error.cause) !== 'CLUSTER_AUTHORIZATION_FAILED';
}

async function print(format: OutputFormat, check: RestartCheck): Promise<void> {
  if (format !== 'table') return printMessage(format, RestartCheckSchema, check);
  const lists = { offline: check.offline, 'under min ISR': check.underMinIsr, 'never safe': check.neverSafe };
  const rows = Object.entries(lists).flatMap(([risk, list]) => list?.partitions.map((row) => ({ ...row, risk })) ?? []);
  const omitted = Object.values(lists).reduce((sum, list) => sum + (list?.partitionCount ?? 0), 0) - rows.length;
  if (rows.length > 0) process.stdout.write(tableText(rows, COLUMNS));
  if (omitted > 0) process.stdout.write(`and ${omitted} more partitions\n`);
  for (const warning of check.warnings) process.stderr.write(`warning: ${warning}\n`);
}
