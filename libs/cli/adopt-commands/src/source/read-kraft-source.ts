import { CommandFailure } from '@milena/cli-runtime';
import { readKafkaMetadata } from '@milena/kafka-metadata-log';
import type { Disk } from '@milena/platform';
import { metadataDir } from '@milena/raft-driver';
import { blocker, note } from '../finding';
import { readIdentity } from '../node/kept-files';
import { listItems, type KafkaNode } from '../plan/kafka-node';
import type { KafkaSource } from './kafka-source';

/**
 * Reads the metadata of a KRaft cluster from the logs of all its controllers: those on this machine, and `copies` of the
 * others' metadata.log.dir. Throws a CommandFailure if a log is missing or unreadable.
 */
export function readKraftSource(disk: Disk, nodes: readonly KafkaNode[], copies: readonly string[]): KafkaSource {
  const controllers = nodes.filter(({ isController }) => isController);
  const found = controllers.map(({ nodeId, metadataDir: own }) => {
    for (const dir of [own, ...copies]) {
      const identity = readIdentity(disk, dir);
      if (identity?.nodeId === nodeId && disk.isDirectory(metadataDir(dir))) return { dir, ...identity };
    }
    const hint = `copy meta.properties and __cluster_metadata-0 from its ${own}, and add --controller-dir`;
    throw new CommandFailure(2, `the metadata log of controller ${nodeId} is not on this machine; ${hint}`);
  });
  const clusterId = found[0]?.clusterId;
  if (clusterId === undefined)
    throw new CommandFailure(2, 'add the configuration file of each controller with --config');
  const foreign = found.find((each) => each.clusterId !== clusterId);
  if (foreign !== undefined)
    throw new CommandFailure(1, `${foreign.dir} belongs to cluster ${foreign.clusterId}, not to ${clusterId}`);
  const read = readKafkaMetadata(
    disk,
    found.map(({ dir }) => metadataDir(dir)),
  );
  if (!read.ok) throw new CommandFailure(1, read.error.message);
  const { records, features, brokers, voters, notCarriedOver, end } = read.value;
  const staticIds = nodes.flatMap(({ properties }) =>
    listItems(properties.get('controller.quorum.voters')).map((item) => Number.parseInt(item, 10)),
  );
  const voterIds = new Set(voters.length > 0 ? voters.map(({ voterId }) => voterId) : staticIds);
  const missing = [...voterIds].filter((id) => !controllers.some(({ nodeId }) => nodeId === id));
  const findings = [
    ...notCarriedOver.map(note),
    ...missing.map((id) => blocker(`controller ${id} is a voter; add its configuration file with --config`)),
  ];
  return { clusterId, records, features, brokers, voters, logEnd: end, findings };
}
