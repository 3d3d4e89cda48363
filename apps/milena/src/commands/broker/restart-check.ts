import { setTimeout as sleep } from 'node:timers/promises';
import { CommandFailure, dataText, tableText, type Column, type OutputFormat } from '@milena/cli-runtime';
import { kafkaFailure, withCluster, type ClusterOptions } from '@milena/cli-runtime/kafka';
import type { PartitionAtRisk, RestartCheck } from '@milena/controller';
import { describeCluster } from '@milena/kafka-protocol';
import { errorName } from '@milena/model';

const POLL_MS = 1_000;
/** Longer than the steps of a check on the broker take if each of them times out. */
const REQUEST_TIMEOUT_MS = 15_000;

export interface RestartCheckOptions extends ClusterOptions {
  /** Repeat the check until the node may stop. */
  readonly wait?: true;
  /** How long `wait` repeats the check, in seconds. */
  readonly timeout: number;
  /** Treat warnings as reasons not to stop the node. */
  readonly strict?: true;
}

const COLUMNS: readonly Column<PartitionAtRisk & { readonly risk: string }>[] = [
  { heading: 'TOPIC', cell: ({ topic }) => topic },
  { heading: 'PARTITION', cell: ({ partition }) => partition },
  { heading: 'RISK', cell: ({ risk }) => risk },
  { heading: 'REPLICAS', cell: ({ replicas }) => replicas.join() },
  { heading: 'REMAINING ISR', cell: ({ remainingIsr }) => remainingIsr.join() || '-' },
  { heading: 'MIN ISR', cell: ({ minInsyncReplicas }) => minInsyncReplicas },
];

/**
 * `milena broker restart-check <node>`. Exit codes: 0 the node may stop, 1 it must not or the check failed, 3 the node
 * is unknown, 124 `--wait` timed out.
 */
export async function checkRestart(nodeId: number, options: RestartCheckOptions): Promise<void> {
  const deadlineMs = performance.now() + (options.wait ? options.timeout * 1_000 : 0);
  let check = await attempt(nodeId, options);
  while (!check.safe && performance.now() < deadlineMs) {
    await sleep(POLL_MS);
    check = await attempt(nodeId, options);
  }
  await print(options.output, check);
  if (check.safe) return;
  const reasons = check.reasons.join('; ');
  if (options.wait)
    throw new CommandFailure(124, `node ${nodeId} must not stop after ${options.timeout} s: ${reasons}`);
  throw new CommandFailure(1, `node ${nodeId} must not stop now: ${reasons}`);
}

/** Runs one check. It connects each time, because the bootstrap broker may be one that is restarting. */
async function attempt(nodeId: number, options: RestartCheckOptions): Promise<RestartCheck> {
  const body = { includeClusterAuthorizedOperations: false, restartCheckNodeId: nodeId };
  let response;
  try {
    response = await withCluster(options, ({ any }) =>
      any.request(describeCluster, body, { timeoutMs: REQUEST_TIMEOUT_MS }),
    );
  } catch (error) {
    if (!options.wait || !(error instanceof CommandFailure) || error.exitCode === 2) throw error;
    return { nodeId, safe: false, reasons: [error.message], warnings: [] };
  }
  const error = errorName(response.errorCode);
  if (error === 'BROKER_ID_NOT_REGISTERED') {
    throw new CommandFailure(3, `${response.errorMessage}; see milena broker list and milena quorum describe`);
  }
  if (error !== 'NONE') throw kafkaFailure('cluster', error, response.errorMessage);
  if (response.restartCheck === null) {
    throw new CommandFailure(1, 'the bootstrap broker has no restart check: it runs Apache Kafka or an older Milena');
  }
  const check = JSON.parse(response.restartCheck.toString()) as RestartCheck;
  if (!options.strict || check.warnings.length === 0) return check;
  return { ...check, safe: false, reasons: [...check.reasons, ...check.warnings], warnings: [] };
}

async function print(format: OutputFormat, check: RestartCheck): Promise<void> {
  if (format !== 'table') {
    process.stdout.write(await dataText(format, check));
    return;
  }
  const lists = { offline: check.offline, 'under min ISR': check.underMinIsr, 'never safe': check.neverSafe };
  const rows = Object.entries(lists).flatMap(([risk, list]) => list?.partitions.map((row) => ({ ...row, risk })) ?? []);
  const omitted = Object.values(lists).reduce((sum, list) => sum + (list?.count ?? 0), 0) - rows.length;
  if (rows.length > 0) process.stdout.write(tableText(rows, COLUMNS));
  if (omitted > 0) process.stdout.write(`and ${omitted} more partitions\n`);
  for (const warning of check.warnings) process.stderr.write(`warning: ${warning}\n`);
  if (check.safe) process.stdout.write(`Node ${check.nodeId} may stop now.\n`);
}
