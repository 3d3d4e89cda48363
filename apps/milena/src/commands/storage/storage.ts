import { randomBytes } from 'node:crypto';
import { CommandFailure, printRows, type OutputFormat } from '@milena/cli-runtime';
import type { NodeConfig } from '@milena/config';
import {
  CLUSTER_ID_CHARACTERS_MAX,
  isClusterId,
  isUuid,
  parseReachableEndpoint,
  randomUuid,
  ZERO_UUID,
} from '@milena/model';
import {
  formatStorage,
  UnusableLogDirectory,
  type FirstVoter,
  type FirstVoters,
  type FormattedDirectory,
} from '@milena/raft-driver';
import { addScramRecord } from '../security/credentials';
import { bootstrapFeatureRecords } from './bootstrap-feature-records';
import { loadNodeConfig } from '../load-node-config';
import { storagePlatform } from './storage-platform';

export interface FormatOptions {
  readonly clusterId: string;
  readonly standalone?: true;
  /** False for --no-initial-controllers. */
  readonly initialControllers?: string | false;
  readonly verifyNewQuorum?: true;
  /** Initial feature levels, as `name=level`. */
  readonly feature: readonly string[];
  readonly addScram?: readonly string[];
  readonly releaseVersion?: string;
  readonly ignoreFormatted?: true | undefined;
}

export interface FormatCommandOptions extends FormatOptions {
  /** Path of a properties file. */
  readonly config?: string;
  readonly set: readonly string[];
  readonly output: OutputFormat;
}

/** `milena storage format`: formats the log directories of one node. */
export async function formatStorageCommand(
  options: FormatCommandOptions,
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const { config } = loadNodeConfig(options.config, environment, options.set);
  const formatted = await formatNode(config, options);
  const rows = formatted.map(({ logDir, properties, written }) => ({ logDirectory: logDir, written, ...properties }));
  await printRows(options.output, rows, [
    { heading: 'PATH', cell: ({ logDirectory }) => logDirectory },
    { heading: 'NODE', cell: ({ nodeId }) => nodeId },
    { heading: 'CLUSTER', cell: ({ clusterId }) => clusterId },
    { heading: 'DIRECTORY', cell: ({ directoryId }) => directoryId },
    { heading: 'FORMATTED', cell: ({ written }) => (written ? 'now' : 'before') },
  ]);
}

/** Formats the log directories of a node. Throws a CommandFailure. */
export async function formatNode(config: NodeConfig, options: FormatOptions): Promise<readonly FormattedDirectory[]> {
  if (config.isDiskless) {
    throw new CommandFailure(
      2,
      'this node has only stateless roles, holds the metadata log in memory, and has nothing to format',
    );
  }
  if (!isClusterId(options.clusterId)) {
    throw new CommandFailure(
      2,
      `--cluster-id must have 1 to ${CLUSTER_ID_CHARACTERS_MAX} characters; milena storage random-uuid generates an id`,
    );
  }
  const voters = firstVoters(config, options);
  const verifiesNewQuorum = options.verifyNewQuorum === true;
  if (verifiesNewQuorum && voters.kind !== 'initial')
    throw new CommandFailure(2, '--verify-new-quorum requires --initial-controllers');
  const bootstrapRecords = [
    ...bootstrapFeatureRecords(options.feature, options.releaseVersion, config.quorum.voters.length > 0 ? 0 : 1),
    ...(options.addScram ?? []).map(addScramRecord),
  ];
  if (config.zkMigration !== undefined && bootstrapRecords.length > 0) {
    throw new CommandFailure(
      2,
      '--add-scram, --feature and --release-version cannot be combined with zookeeper.metadata.migration.enable=true: the users come from ZooKeeper, and features can be enabled after the migration is finalized',
    );
  }
  if (voters.kind === 'none' && bootstrapRecords.length > 0) {
    // Kafka accepts them on every node, so scripts format all nodes with the same options.
    process.stderr.write(
      `warning: --add-scram, --feature and --release-version have no effect on node ${config.nodeId}, because it is not an initial controller of a new quorum\n`,
    );
  }
  return formatStorage({
    platform: storagePlatform(),
    logDirs: [...new Set([config.metadataDir, ...config.dataDirs])],
    metadataLogDir: config.metadataDir,
    clusterId: options.clusterId,
    nodeId: config.nodeId,
    voters,
    verifiesNewQuorum,
    bootstrapRecords,
    ignoreFormatted: options.ignoreFormatted === true,
  }).catch((cause: unknown) => {
    if (!(cause instanceof UnusableLogDirectory)) throw cause;
    throw new CommandFailure(1, cause.message, { cause });
  });
}

/** `milena storage random-uuid`. */
export function printRandomUuid(): void {
  process.stdout.write(`${randomUuid(randomBytes)}\n`);
}

function firstVoters(config: NodeConfig, { standalone, initialControllers }: FormatOptions): FirstVoters {
  const given = standalone === true || typeof initialControllers === 'string';
  if (config.quorum.voters.length > 0) {
    if (!given) return { kind: config.quorum.voters.some(({ id }) => id === config.nodeId) ? 'static' : 'none' };
    throw new CommandFailure(
      2,
      'controller.quorum.voters already defines the voters; remove it, or omit --standalone and --initial-controllers',
    );
  }
  const listener = config.listeners.controller;
  if (listener === undefined) {
    if (!given) return { kind: 'none' };
    throw new CommandFailure(2, `node ${config.nodeId} is not a controller, so it cannot be a voter`);
  }
  const { name } = listener;
  if (typeof initialControllers === 'string') return { kind: 'initial', voters: parseVoters(initialControllers, name) };
  if (standalone === true) return { kind: 'standalone', endpoint: { name, ...listener.advertised } };
  if (initialControllers === false) return { kind: 'none' };
  throw new CommandFailure(
    2,
    'a controller needs --standalone (new single-voter quorum), --initial-controllers (new quorum) or --no-initial-controllers (join an existing quorum)',
  );
}

function parseVoters(text: string, listenerName: string): readonly FirstVoter[] {
  const voters = text.split(',').map((item) => {
    const match = /^(\d{1,9})@(.+):([\w-]{22})$/.exec(item.trim());
    const endpoint = parseReachableEndpoint(match?.[2] ?? '');
    const directoryId = match?.[3] ?? '';
    if (match === null || endpoint === undefined || !isUuid(directoryId) || directoryId === ZERO_UUID) {
      throw new CommandFailure(2, `--initial-controllers: ${item}: must be id@host:port:directoryId`);
    }
    return { voterId: Number(match[1]), directoryId, endpoints: [{ name: listenerName, ...endpoint }] };
  });
  for (const key of ['voterId', 'directoryId'] as const) {
    const twice = voters.find((voter, index) => voters.findIndex((each) => each[key] === voter[key]) < index)?.[key];
    if (twice !== undefined) throw new CommandFailure(2, `--initial-controllers names ${twice} twice`);
  }
  return voters;
}
