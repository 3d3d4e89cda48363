import { CommandFailure, printObject, type OutputFormat } from '@milena/cli-runtime';
import type { NodeConfig } from '@milena/config';
import { endpointText } from '@milena/model';
import {
  planRecovery,
  recoverQuorum,
  UnreadableMetadataLog,
  UnusableBootstrapCheckpoint,
  UnusableLogDirectory,
  UnusableMetadataLog,
  UnusableQuorumState,
  UnusableSnapshot,
  type RecoveryPlan,
  type RecoverySubject,
} from '@milena/raft-driver';
import { loadNodeConfig } from '../load-node-config';
import { storagePlatform } from '../storage/storage-platform';

export interface RecoverOptions {
  /** Path of the surviving controller's `server.properties`. */
  readonly config?: string;
  /** The cluster id, which the operator enters to confirm the possible data loss. */
  readonly yesIAcceptDataLoss?: string;
  readonly output: OutputFormat;
}

/**
 * `milena quorum recover`: prints the plan for recovering a quorum that has lost its majority, and executes it if
 * confirmed. Run it with the controller stopped, on the surviving controller with the most recent log.
 */
export async function recoverQuorumCommand(options: RecoverOptions, environment: NodeJS.ProcessEnv): Promise<void> {
  const { config } = loadNodeConfig(options.config, environment);
  const subject = subjectOf(config);
  const platform = storagePlatform();
  const consent = options.yesIAcceptDataLoss;
  const plan = await withStorageErrorsAsFailures(() => planRecovery(platform.disk, subject));
  if (consent === undefined) {
    await printObject(options.output, { done: false, ...shown(plan) });
    process.stderr.write(
      `milena: nothing was changed. Find the surviving controller with the highest lastEpoch, then logEndOffset. Stop all controllers, and run this command on that one with --yes-i-accept-data-loss ${plan.clusterId}\n`,
    );
    return;
  }
  if (consent !== plan.clusterId) {
    throw new CommandFailure(2, `--yes-i-accept-data-loss ${consent}: this node belongs to cluster ${plan.clusterId}`);
  }
  const {
    auditFolder: auditDir,
    recoveryOffset,
    traceId,
  } = await withStorageErrorsAsFailures(() => recoverQuorum(platform, subject));
  await printObject(options.output, { done: true, ...shown(plan), recoveryOffset, traceId, auditFolder: auditDir });
}

function subjectOf(config: NodeConfig): RecoverySubject {
  const listener = config.listeners.controller;
  if (listener === undefined) throw new CommandFailure(2, `node ${config.nodeId} is not a controller`);
  if (config.quorum.voters.length > 0) {
    throw new CommandFailure(
      2,
      'recovery writes the new voter set to the metadata log: first replace controller.quorum.voters with controller.quorum.bootstrap.servers on every node',
    );
  }
  const { name, advertised: endpoint } = listener;
  return {
    nodeId: config.nodeId,
    logDir: config.metadataDir,
    listenerName: name,
    endpoint,
    configFile: config.file,
  };
}

function shown({ clusterId, nodeId, directoryId, dir, ...plan }: RecoveryPlan): Readonly<Record<string, unknown>> {
  const text = ({ voterId, directoryId: directory, endpoints: [endpoint] }: RecoveryPlan['voter']): string =>
    `${voterId}@${endpoint === undefined ? '' : endpointText(endpoint)}:${directory}`;
  return {
    clusterId,
    nodeId,
    directoryId,
    folder: dir,
    lastEpoch: plan.lastEpoch,
    logEndOffset: plan.logEndOffset,
    lastRecordAt: plan.lastTimestamp === undefined ? null : new Date(plan.lastTimestamp).toISOString(),
    damage: plan.damage ?? null,
    newEpoch: plan.newEpoch,
    votersBefore: plan.votersBefore.map(text),
    droppedVoters: plan.dropped.map(text),
    onlyVoter: text(plan.voter),
  };
}

async function withStorageErrorsAsFailures<T>(work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    const isKnown =
      cause instanceof UnusableLogDirectory ||
      cause instanceof UnreadableMetadataLog ||
      cause instanceof UnusableQuorumState ||
      cause instanceof UnusableBootstrapCheckpoint ||
      cause instanceof UnusableMetadataLog ||
      cause instanceof UnusableSnapshot;
    if (!isKnown) throw cause;
    throw new CommandFailure(1, cause.message, { cause });
  }
}
