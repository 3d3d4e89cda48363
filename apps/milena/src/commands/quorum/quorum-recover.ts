import { CommandFailure, printObject, printRows, type Column, type OutputFormat } from '@milena/cli-runtime';
import type { NodeConfig } from '@milena/config';
import { encodeMetadataRecord, recoveredRecords, type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { Replay } from '@milena/metadata-history';
import { endpointText, runAtOnce, shellWord } from '@milena/model';
import { DiskError, type Disk, type Platform } from '@milena/platform';
import {
  inspectedRecords,
  inspectLog,
  lockLogDir,
  metadataDir,
  ownLogDirs,
  ownMetaProperties,
  planRecovery,
  recoverQuorum,
  UnusableLogDirectory,
  type InspectedLog,
  type MetaProperties,
  type RecoveryPlan,
} from '@milena/raft-driver';
import { loadNodeConfig } from '../load-node-config';
import { storagePlatform } from '../storage/storage-platform';

export interface RecoverOptions {
  /** Path of the `server.properties` of the controller that becomes the only voter. */
  readonly config?: string;
  /** Directories with copies of other nodes' `meta.properties` and `__cluster_metadata-0`. */
  readonly from?: readonly string[];
  /** The brokers whose metadata logs the operator cannot supply. */
  readonly lostBrokers?: readonly number[];
  /** The node whose log to recover from, although other logs have records that it lacks. */
  readonly useNode?: number;
  /** The cluster id, which the operator enters to confirm the possible data loss. */
  readonly yesIAcceptDataLoss?: string;
  readonly output: OutputFormat;
}

const COLUMNS: readonly Column<ReturnType<typeof shownLog>>[] = [
  { heading: 'NODE', cell: ({ nodeId }) => nodeId },
  { heading: 'LAST-EPOCH', cell: ({ lastEpoch }) => lastEpoch },
  { heading: 'LOG-END-OFFSET', cell: ({ logEndOffset }) => logEndOffset },
  { heading: 'LAST-RECORD', cell: ({ lastRecordAt }) => lastRecordAt ?? '-' },
  { heading: 'STATUS', cell: ({ status }) => status },
  { heading: 'DIRECTORY', cell: ({ directory }) => directory },
  { heading: 'CORRUPTION', cell: ({ corruption }) => corruption ?? '-' },
];

/**
 * `milena quorum recover`: compares the metadata logs of the nodes and prints the plan. If confirmed, it makes this
 * stopped controller the only voter, with the metadata of the most complete log (decision 24).
 */
export async function recoverQuorumCommand(options: RecoverOptions, environment: NodeJS.ProcessEnv): Promise<void> {
  const { config } = loadNodeConfig(options.config, environment);
  const platform = storagePlatform();
  const consent = options.yesIAcceptDataLoss;
  try {
    const { nodeId, file: configFile } = config;
    const identity = ownMetaProperties(platform.disk, config.metadataDir, { nodeId, configFile });
    if (consent !== undefined && consent !== identity.clusterId) {
      const owner = `this node belongs to cluster ${identity.clusterId}`;
      throw new CommandFailure(2, `--yes-i-accept-data-loss ${consent}: ${owner}`);
    }
    const lock = lockLogDir(platform.disk, config.metadataDir);
    await recover(platform, config, identity, options).finally(() => lock.release());
  } catch (cause) {
    if (!(cause instanceof UnusableLogDirectory || cause instanceof DiskError)) throw cause;
    throw new CommandFailure(1, cause.message, { cause });
  }
}

async function recover(
  platform: Platform,
  config: NodeConfig,
  identity: MetaProperties,
  options: RecoverOptions,
): Promise<void> {
  const { disk } = platform;
  const { clusterId, nodeId, directoryId } = identity;
  const logDir = config.metadataDir;
  const endpoint = voterEndpoint(config);
  const { from = [] } = options;
  const without = from.find((dir) => !disk.exists(metadataDir(dir)));
  if (without !== undefined) throw new CommandFailure(2, `--from ${without}: it has no __cluster_metadata-0`);
  const logs = [...ownLogDirs(disk, logDir), ...from].map((dir) => inspectLog(disk, dir));
  const planned = planRecovery(clusterId, logs, options.useNode);
  if (!planned.ok) throw new CommandFailure(1, planned.error.message);
  const plan = planned.value;
  const image = imageOf(disk, plan.source);
  // The controller would found an empty cluster, and the running brokers would delete their partitions.
  if (image.features().length === 0) {
    throw new CommandFailure(
      1,
      `the metadata log in ${plan.source.logDir} has no metadata; add other logs with --from`,
    );
  }
  const blockers = blockersOf(plan, logs, image, options);
  const done = blockers.length === 0 && options.yesIAcceptDataLoss !== undefined;
  let recoveryDirectory: string | null = null;
  if (done) {
    const abandoned = plan.abandoned.map((log) => imageOf(disk, log));
    const records = encoded(recoveredRecords(image, abandoned));
    recoveryDirectory = await recoverQuorum(platform, { logDir, identity, endpoint, plan, records });
  }
  const summary = {
    done,
    clusterId,
    sourceNodeId: plan.source.nodeId,
    topics: image.topicCount,
    brokers: image.brokers().map(({ id }) => id),
    newEpoch: plan.start.epoch,
    newLogStartOffset: plan.start.offset,
    onlyVoter: `${nodeId}@${endpointText(endpoint)}:${directoryId}`,
    recoveryDirectory,
  };
  const rows = logs.map((log) => shownLog(log, plan));
  await print(options.output, summary, rows);
  if (blockers.length > 0) throw new CommandFailure(1, `nothing was changed. ${blockers.join(' ')}`);
  const next = done
    ? 'the quorum is recovered. Start this controller.'
    : `nothing was changed. To recover, add --yes-i-accept-data-loss ${shellWord(clusterId)}`;
  process.stderr.write(`milena: ${next}\n`);
}

function voterEndpoint({ listeners, quorum, nodeId }: NodeConfig) {
  if (listeners.controller === undefined) {
    throw new CommandFailure(2, `node ${nodeId} is not a controller; copy its log to a controller, and use --from`);
  }
  if (quorum.voters.length > 0 || quorum.bootstrap.length === 0) {
    throw new CommandFailure(
      2,
      'recovery writes the new voter set to the metadata log: first set controller.quorum.bootstrap.servers, and remove controller.quorum.voters, on every controller',
    );
  }
  return { name: listeners.controller.name, ...listeners.controller.advertised };
}

function imageOf(disk: Disk, log: InspectedLog): MetadataImage {
  const replay = new Replay({ offset: log.end.offset });
  for (const record of inspectedRecords(disk, log)) runAtOnce(replay.add(record));
  return replay.finish().image;
}

function* encoded(records: Iterable<MetadataRecord>): Iterable<Uint8Array> {
  for (const record of records) yield encodeMetadataRecord(record);
}

/** The reasons why the plan may lose metadata that some node still has, unless the operator has accepted them. */
function blockersOf(
  { source, abandoned }: RecoveryPlan,
  logs: readonly InspectedLog[],
  image: MetadataImage,
  { lostBrokers = [], useNode }: RecoverOptions,
): readonly string[] {
  const blockers: string[] = [];
  const known = new Set([...logs.map(({ nodeId }) => nodeId), ...lostBrokers]);
  // A broker in ZooKeeper mode has no metadata log.
  const missing = image
    .brokers()
    .flatMap(({ id, isMigratingZkBroker }) => (isMigratingZkBroker || known.has(id) ? [] : id));
  if (missing.length > 0) {
    blockers.push(
      `A broker may have newer metadata, and no metadata log was given for brokers ${missing.join(', ')}. Add copies with --from. Only if their metadata logs are lost, add --lost-brokers ${shellWord([...lostBrokers, ...missing].join())}.`,
    );
  }
  if (abandoned.length > 0 && useNode === undefined) {
    const ids = abandoned.map(({ nodeId }) => nodeId).join(', ');
    blockers.push(
      `No log contains all others: the log of node ${source.nodeId} lacks changes that nodes ${ids} have, or had before a corruption. Choose the log to keep with --use-node ID.`,
    );
  }
  return blockers;
}

function shownLog(log: InspectedLog, { source, abandoned }: RecoveryPlan) {
  const other = abandoned.includes(log) ? 'abandoned' : 'contained';
  return {
    nodeId: log.nodeId,
    lastEpoch: log.end.epoch,
    logEndOffset: log.end.offset,
    lastRecordAt: log.lastTimestamp === undefined ? null : new Date(log.lastTimestamp).toISOString(),
    status: log === source ? 'source' : other,
    directory: log.logDir,
    corruption: log.corruption ?? null,
  };
}

async function print(
  format: OutputFormat,
  summary: Readonly<Record<string, unknown>>,
  logs: readonly ReturnType<typeof shownLog>[],
): Promise<void> {
  if (format !== 'table') return printObject(format, { ...summary, logs });
  await printRows(format, logs, COLUMNS);
  process.stdout.write('\n');
  await printObject(format, summary);
}
