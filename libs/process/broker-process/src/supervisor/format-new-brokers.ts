import type { MachineBroker, NodeConfig } from '@milena/config';
import { directoriesText } from '@milena/config-schema';
import { shellWord } from '@milena/model';
import type { Platform } from '@milena/platform';
import { formatStorage, ownMetaProperties } from '@milena/raft-driver';
import { readStoredMembership } from './stored-membership';

type Storage = Pick<Platform, 'disk' | 'clock' | 'random' | 'logger'>;

/** Whether a broker's metadata log directory has been formatted. The broker validates the content itself. */
export function isFormatted({ disk }: Pick<Platform, 'disk'>, { metadataDir }: MachineBroker): boolean {
  return disk.exists(`${metadataDir}/meta.properties`);
}

/**
 * Formats the brokers that are new to the cluster, with the cluster id of the machine's first broker. Resolves to the
 * reasons, by node id, why other unformatted brokers must not start. With `storage.auto.format`, the brokers format
 * themselves. The caller must hold `lockBrokerDirectories`.
 *
 * Only the metadata log directory is formatted, so that one rename decides the outcome after a crash. No broker may be
 * running: after the replacement of a disk, the first one would learn of the others' former registrations.
 */
export async function formatNewBrokers(
  platform: Storage,
  { nodeId, metadataDir, file, quorum }: Pick<NodeConfig, 'nodeId' | 'metadataDir' | 'file' | 'quorum'>,
  { brokers, machineId }: { readonly brokers: readonly MachineBroker[]; readonly machineId: string },
): Promise<ReadonlyMap<number, string>> {
  const { disk, logger } = platform;
  const first = quorum.autoFormat ? undefined : ownMetaProperties(disk, metadataDir, { nodeId, configFile: file });
  const unformatted = brokers.slice(1).filter((broker) => !isFormatted(platform, broker));
  const obstacles = new Map<number, string>();
  if (unformatted.length === 0) return obstacles;
  const known = readStoredMembership(disk, metadataDir);
  for (const broker of unformatted) {
    const { nodeId: id, metadataDir: directory } = broker;
    if (known.controllerIds.has(id) || (known.brokers.has(id) && known.brokers.get(id) !== machineId)) {
      obstacles.set(id, `node id ${id} belongs to a controller or to another machine; change broker.node.id.step`);
    } else if (first === undefined) {
      continue;
    } else if (known.brokers.has(id)) {
      const command = formatCommand(broker, { file, clusterId: first.clusterId });
      obstacles.set(
        id,
        `log directory ${directory} of this registered broker is not formatted; restore it, or if its data is lost run ${command}`,
      );
    } else {
      const { clusterId } = first;
      await formatStorage({
        platform,
        logDirs: [directory],
        metadataLogDir: directory,
        clusterId,
        nodeId: id,
        voters: { kind: 'none' },
      });
      await disk.fsyncDirectory(metadataDir);
      logger.info('formatted the log directory of a new broker', { brokerId: id, directory });
    }
  }
  return obstacles;
}

function formatCommand(
  { nodeId, metadataDir }: MachineBroker,
  { file, clusterId }: { readonly file: string | undefined; readonly clusterId: string },
): string {
  const overrides = [
    `node.id=${nodeId}`,
    `log.dirs=${directoriesText([metadataDir])}`,
    `metadata.log.dir=${metadataDir}`,
    'cordoned.log.dirs=',
  ];
  const config = file === undefined ? '' : ` --config ${shellWord(file)}`;
  return `milena storage format --cluster-id=${shellWord(clusterId)}${config} --set ${overrides.map(shellWord).join(' --set ')}`;
}
