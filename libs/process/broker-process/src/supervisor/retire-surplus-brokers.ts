import { brokerSubdirectory } from '@milena/config';
import { METADATA_PARTITION, parseTopicPartition, shellWord } from '@milena/model';
import { DiskError, type Disk, type Platform } from '@milena/platform';
import { brokerDirectories, readableEntries, type MachineDirectories } from './broker-directories';
import { ExitError, INVALID_CONFIG_EXIT_CODE } from './exit-error';
import { readStoredMembership, type StoredMembership } from './stored-membership';

/**
 * Renames the directories of the brokers that are no longer among `nodeIds`, so that a broker with such an id later
 * starts empty. Throws an `ExitError`, and renames nothing, unless all of these brokers have left the cluster. The
 * caller must hold `lockBrokerDirectories`.
 *
 * The proof is a local copy of the metadata log, so that no controller is needed. If the proof is out of date, a broker
 * stays down and its data is still there (decision 83).
 */
export function retireSurplusBrokers(
  { disk, clock, logger }: Pick<Platform, 'disk' | 'clock' | 'logger'>,
  machine: MachineDirectories,
  nodeIds: readonly number[],
): void {
  const surplus = [...brokerDirectories(disk, machine)].filter(([nodeId]) => !nodeIds.includes(nodeId));
  if (surplus.length === 0) return;
  const ofFirstBroker = readStoredMembership(disk, machine.metadataDir);
  const members = surplus.filter(([nodeId, directories]) => {
    if (ofFirstBroker.brokers.has(nodeId)) return true;
    if (!directories.some((directory) => hasReplicas(disk, directory))) return false;
    // The broker was down during its decommission, or the first broker has missed its registration.
    const own = readStoredMembership(disk, brokerSubdirectory(machine.metadataDir, nodeId));
    return !later(ofFirstBroker, own).decommissionedIds.has(nodeId);
  });
  if (members.length > 0)
    throw notDecommissionedError(
      members.map(([nodeId]) => nodeId),
      machine,
    );
  for (const directory of surplus.flatMap(([, directories]) => directories)) {
    const renamed = `${directory}.retired.${clock.wallMs()}`;
    try {
      disk.rename(directory, renamed);
      logger.info('renamed the directory of a broker that has left the cluster; it may be deleted', {
        directory: renamed,
      });
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      logger.warn('failed to rename the directory of a broker that has left the cluster', { directory, error });
    }
  }
}

function later(left: StoredMembership, right: StoredMembership): StoredMembership {
  return right.endOffset > left.endOffset ? right : left;
}

function hasReplicas(disk: Disk, directory: string): boolean {
  const topics = readableEntries(disk, directory).map((name) => parseTopicPartition(name)?.topic);
  return topics.some((topic) => topic !== undefined && topic !== METADATA_PARTITION.topic);
}

function notDecommissionedError(nodeIds: readonly number[], { metadataDir }: MachineDirectories): ExitError {
  return new ExitError(
    INVALID_CONFIG_EXIT_CODE,
    `broker.count: this configuration does not run broker(s) ${nodeIds.join(', ')}, which are not decommissioned according to the metadata log in ${metadataDir}. ` +
      `Start with the previous broker.count and broker.node.id.step, run \`milena broker decommission ${nodeIds.map(shellWord).join(' ')} --wait\`, and then lower broker.count`,
  );
}
