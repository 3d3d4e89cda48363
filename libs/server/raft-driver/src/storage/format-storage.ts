import { dirname } from 'node:path';
import { METADATA_PARTITION, randomUuid, topicPartitionName, type Uuid } from '@milena/model';
import type { Platform } from '@milena/platform';
import type { VoterEndpoint, Voters } from '@milena/record-batch';
import { writeBootstrapCheckpoint } from './bootstrap-checkpoint';
import {
  checkMetaProperties,
  type MetaProperties,
  readMetaProperties,
  refuseOrphanedLog,
  UnusableLogFolder,
  writeMetaProperties,
} from './meta-properties';

/** The kraft.version range that is written for each initial voter. */
const KRAFT_VERSION_RANGE = { kraftVersionMin: 0, kraftVersionMax: 1 };

/**
 * The initial voters of a new quorum. `none`: for a broker, or a controller that joins an existing quorum.
 * `standalone`: only this node. `initial`: the listed voters, which include this node and must all be formatted with
 * the same list.
 */
export type FirstVoters =
  | { readonly kind: 'none' }
  | { readonly kind: 'standalone'; readonly endpoint: VoterEndpoint }
  | { readonly kind: 'initial'; readonly voters: readonly FirstVoter[] };

/** An initial voter: `id@host:port:directoryId` on the command line. */
export interface FirstVoter {
  readonly voterId: number;
  readonly directoryId: Uuid;
  readonly endpoints: readonly VoterEndpoint[];
}

/** Options of `formatStorage`. */
export interface FormatStorageOptions {
  readonly platform: Pick<Platform, 'disk' | 'clock' | 'random'>;
  /** All log directories of the node. */
  readonly logFolders: readonly string[];
  /** The log directory that holds the metadata log; one of `logFolders`. */
  readonly metadataLogFolder: string;
  readonly clusterId: string;
  readonly nodeId: number;
  readonly voters: FirstVoters;
  /** Values of a new cluster's bootstrap metadata records. Only initial voters store them. */
  readonly bootstrapRecords?: readonly Buffer[];
  /** Skips log directories that already have this node's meta.properties, instead of failing. */
  readonly ignoreFormatted?: boolean;
}

/** The result of formatting one log directory. */
export interface FormattedFolder {
  readonly logFolder: string;
  readonly properties: MetaProperties;
  /** False if the directory was already formatted. */
  readonly written: boolean;
}

/**
 * Formats a node's log directories. Writes the bootstrap checkpoint first and `meta.properties` last, so that only a
 * complete directory counts as formatted. Before writing anything, throws UnusableLogFolder if a directory is already
 * formatted (unless `ignoreFormatted` is set), belongs to another node or cluster, or has a metadata log but no
 * `meta.properties`.
 */
export async function formatStorage(options: FormatStorageOptions): Promise<readonly FormattedFolder[]> {
  const { platform, logFolders, metadataLogFolder, clusterId, nodeId } = options;
  const { disk, random } = platform;
  const found = logFolders.map((logFolder) => ({ logFolder, before: readMetaProperties(disk, logFolder) }));
  for (const { logFolder, before } of found) {
    if (before === undefined) refuseOrphanedLog(disk, logFolder);
    else refuseUnlessIgnored(logFolder, before, options);
  }
  const ownDirectoryId = directoryIdAmongVoters(options);
  const formatted: FormattedFolder[] = [];
  for (const { logFolder, before } of found) {
    if (before !== undefined) {
      formatted.push({ logFolder, properties: before, written: false });
      continue;
    }
    const holdsMetadata = logFolder === metadataLogFolder;
    const directoryId = (holdsMetadata ? ownDirectoryId : undefined) ?? randomUuid((count) => random.bytes(count));
    const properties = { clusterId, nodeId, directoryId };
    disk.makeDirectory(logFolder);
    if (holdsMetadata) await writeFirstVoters(options, directoryId);
    await writeMetaProperties(disk, logFolder, properties);
    await disk.fsyncDirectory(dirname(logFolder));
    formatted.push({ logFolder, properties, written: true });
  }
  return formatted;
}

function refuseUnlessIgnored(logFolder: string, found: MetaProperties, options: FormatStorageOptions): void {
  if (options.ignoreFormatted !== true) {
    throw new UnusableLogFolder(`log directory ${logFolder} is already formatted for node.id ${found.nodeId}`);
  }
  checkMetaProperties(logFolder, found, options);
}

function directoryIdAmongVoters({ voters, nodeId }: FormatStorageOptions): Uuid | undefined {
  if (voters.kind !== 'initial') return undefined;
  const self = voters.voters.find((voter) => voter.voterId === nodeId);
  if (self === undefined) throw new UnusableLogFolder(`node.id ${nodeId} is not among the initial voters`);
  return self.directoryId;
}

async function writeFirstVoters(options: FormatStorageOptions, directoryId: Uuid): Promise<void> {
  const { platform, voters, nodeId, metadataLogFolder, bootstrapRecords = [] } = options;
  if (voters.kind === 'none') return;
  const first =
    voters.kind === 'initial' ? voters.voters : [{ voterId: nodeId, directoryId, endpoints: [voters.endpoint] }];
  const entries: Voters['voters'] = first.map((voter) => ({ ...voter, ...KRAFT_VERSION_RANGE }));
  const folder = metadataFolder(metadataLogFolder);
  platform.disk.makeDirectory(folder);
  const checkpoint = { kraftVersion: 1, voters: entries, records: bootstrapRecords };
  await writeBootstrapCheckpoint(platform.disk, folder, checkpoint, platform.clock.wallMs());
  await platform.disk.fsyncDirectory(metadataLogFolder);
}

/** Returns the metadata log's directory, `__cluster_metadata-0`, inside a log directory. */
export function metadataFolder(logFolder: string): string {
  return `${logFolder}/${topicPartitionName(METADATA_PARTITION)}`;
}
