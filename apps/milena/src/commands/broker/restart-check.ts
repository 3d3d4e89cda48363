import { setTimeout as sleep } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import { CommandFailure, tableText, type Column, type GatewayOptions, type OutputFormat } from '@milena/cli-runtime';
import { kafkaErrorOf, printMessage, withGateway } from '@milena/cli-runtime/gateway';
import { ClusterService } from '@milena/proto/admin/cluster';
import { RestartCheckSchema, type PartitionAtRisk, type RestartCheck } from '@milena/proto/admin/restart_check';

const POLL_MS = 1_000;

export interface RestartCheckOptions extends GatewayOptions {
  /** Repeat the check until the node may stop. */
  readonly wait?: true;
  /** How long `wait` repeats the check, in seconds. */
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
 * `milena broker restart-check <node>`. Exit codes: 0 the node may stop, 1 it must not or the check failed, 3 the node
 * is unknown, 124 `--wait` timed out.
 */
export async function checkRestart(nodeId: number, options: RestartCheckOptions): Promise<void> {
  const deadlineMs = performance.now() + (options.wait ? options.timeout * 1_000 : 0);
  let check = await attempt(nodeId, options);
  while (check.safe !== true && performance.now() < deadlineMs) {
    await sleep(POLL_MS);
    check = await attempt(nodeId, options);
  }
  await print(options.output, check);
  if (check.safe === true) return;
  const reasons = check.reasons.join('; ');
  if (options.wait)
    throw new CommandFailure(124, `node ${nodeId} must not stop after ${options.timeout} s: ${reasons}`);
  throw new CommandFailure(1, `node ${nodeId} must not stop now: ${reasons}`);
}

/** Runs one check. It connects each time, because the gateway may be on a node that is restarting. */
export async function requestRestartCheck(
  nodeId: number,
  options: Omit<RestartCheckOptions, 'wait' | 'timeout'>,
): Promise<RestartCheck> {
  const { restartCheck: check = create(RestartCheckSchema) } = await withGateway(options, (gateway) =>
    gateway.client(ClusterService).getRestartCheck({ nodeId }),
  );
  if (!options.strict || check.warnings.length === 0) return check;
  return { ...check, safe: false, reasons: [...check.reasons, ...check.warnings], warnings: [] };
}

async function attempt(nodeId: number, options: RestartCheckOptions): Promise<RestartCheck> {
  try {
    return await requestRestartCheck(nodeId, options);
  } catch (error) {
    if (!options.wait || !isTransient(error)) throw error;
    return create(RestartCheckSchema, { nodeId, safe: false, reasons: [error.message] });
  }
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
  if (check.safe === true) process.stdout.write(`Node ${check.nodeId} may stop now.\n`);
}
