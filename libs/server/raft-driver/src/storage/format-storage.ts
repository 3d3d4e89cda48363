import { dirname } from 'node:path';
import { METADATA_PARTITION, randomUuid, topicPartitionName, type Uuid } from '@milena/model';
import type { Platform } from '@milena/platform';
import type { VoterEndpoint } from '@milena/record-batch';
import { beginPendingRepair } from '../log/pending-repair';
import { writeBootstrapCheckpoint, type BootstrapCheckpoint } from './bootstrap-checkpoint';
import {
  checkMetaProperties,
  type MetaProperties,
  readMetaProperties,
  checkNoOrphanedLog,
  UnusableLogDirectory,
  writeMetaProperties,
} from './meta-properties';

/** The kraft.version range that is written for each initial voter. */
const KRAFT_VERSION_RANGE = { kraftVersionMin: 0, kraftVersionMax: 1 };

/**
 * The initial voters of a new quorum. `none`: for a broker, or a controller that joins an existing quorum.
 * `standalone`: only this node. `initial`: the listed voters, which include this node and must all be formatted with
 * the same list. `static`: the voters of `controller.quorum.voters`, which are not stored.
 */
export type FirstVoters =
  | { readonly kind: 'none' }
  | { readonly kind: 'static' }
  | { readonly kind: 'standalone'; readonly endpoint: VoterEndpoint }
  | { readonly kind: 'initial'; readonly voters: readonly FirstVoter[] };

/** An initial voter: `id@host:port:directoryId` on the command line. */
export interface FirstVoter {
  readonly voterId: number;
  readonly directoryId: Uuid;
  readonly endpoints: readonly VoterEndpoint[];
}

export interface FormatStorageOptions {
  readonly platform: Pick<Platform, 'disk' | 'clock' | 'random'>;
  /** All log directories of the node. */
  readonly logDirs: readonly string[];
  /** The log directory that holds the metadata log; one of `logDirs`. */
  readonly metadataLogDir: string;
  readonly clusterId: string;
  readonly nodeId: number;
  readonly voters: FirstVoters;
  /** Values of a new cluster's bootstrap metadata records. They are not stored if `voters` is `none`. */
  readonly bootstrapRecords?: readonly Buffer[];
  /** Skips log directories that already have this node's meta.properties, instead of failing. */
  readonly ignoreFormatted?: boolean;
  /** Keeps an initial voter from voting until `LogRepair` has ruled out that it lacks what an earlier disk had. */
  readonly verifiesNewQuorum?: boolean;
}

/** The result of formatting one log directory. */
export interface FormattedDirectory {
  readonly logDir: string;
  readonly properties: MetaProperties;
  /** False if the directory was already formatted. */
  readonly written: boolean;
}

/**
 * Formats a node's log directories. Writes the bootstrap checkpoint first and `meta.properties` last, so that only a
 * complete directory counts as formatted. Before writing anything, throws UnusableLogDirectory if a directory is already
 * formatted (unless `ignoreFormatted` is set), belongs to another node or cluster, or has a metadata log but no
 * `meta.properties`.
 */
export async function formatStorage(options: FormatStorageOptions): Promise<readonly FormattedDirectory[]> {
  const { platform, logDirs, metadataLogDir, clusterId, nodeId } = options;
  const { disk, random } = platform;
  const found = logDirs.map((logDir) => ({ logDir, before: readMetaProperties(disk, logDir) }));
  for (const { logDir, before } of found) {
    if (before === undefined) checkNoOrphanedLog(disk, logDir);
    else failUnlessIgnored(logDir, before, options);
  }
  const ownDirectoryId = directoryIdAmongVoters(options);
  const formatted: FormattedDirectory[] = [];
  for (const { logDir, before } of found) {
    if (before !== undefined) {
      formatted.push({ logDir, properties: before, written: false });
      continue;
    }
    const holdsMetadata = logDir === metadataLogDir;
    const directoryId = (holdsMetadata ? ownDirectoryId : undefined) ?? randomUuid((count) => random.bytes(count));
    const properties = { clusterId, nodeId, directoryId };
    disk.makeDirectory(logDir);
    if (holdsMetadata) await writeCheckpoint(options, directoryId);
    await writeMetaProperties(disk, logDir, properties);
    await disk.fsyncDirectory(dirname(logDir));
    formatted.push({ logDir, properties, written: true });
  }
  return formatted;
}

function failUnlessIgnored(logDir: string, found: MetaProperties, options: FormatStorageOptions): void {
  if (options.ignoreFormatted !== true) {
    throw new UnusableLogDirectory(`log directory ${logDir} is already formatted for node.id ${found.nodeId}`);
  }
  checkMetaProperties(logDir, found, options);
}

function directoryIdAmongVoters({ voters, nodeId }: FormatStorageOptions): Uuid | undefined {
  if (voters.kind !== 'initial') return undefined;
  const self = voters.voters.find((voter) => voter.voterId === nodeId);
  if (self === undefined) throw new UnusableLogDirectory(`node.id ${nodeId} is not among the initial voters`);
  return self.directoryId;
}

async function writeCheckpoint(options: FormatStorageOptions, directoryId: Uuid): Promise<void> {
  const { platform, metadataLogDir } = options;
  const checkpoint = checkpointOf(options, directoryId);
  if (checkpoint === undefined) return;
  const dir = metadataDir(metadataLogDir);
  platform.disk.makeDirectory(dir);
  await writeBootstrapCheckpoint(platform.disk, dir, checkpoint, platform.clock.wallMs());
  if (options.verifiesNewQuorum === true && checkpoint.voters.length > 1) await beginPendingRepair(platform.disk, dir);
  await platform.disk.fsyncDirectory(metadataLogDir);
}

function checkpointOf(options: FormatStorageOptions, directoryId: Uuid): BootstrapCheckpoint | undefined {
  const { voters, nodeId, bootstrapRecords: records = [] } = options;
  if (voters.kind === 'none') return undefined;
  if (voters.kind === 'static') return records.length === 0 ? undefined : { kraftVersion: 0, voters: [], records };
  const first =
    voters.kind === 'initial' ? voters.voters : [{ voterId: nodeId, directoryId, endpoints: [voters.endpoint] }];
  return { kraftVersion: 1, voters: first.map((voter) => ({ ...voter, ...KRAFT_VERSION_RANGE })), records };
}

/** Returns the metadata log's directory, `__cluster_metadata-0`, inside a log directory. */
export function metadataDir(logDir: string): string {
  return `${logDir}/${topicPartitionName(METADATA_PARTITION)}`;
}
