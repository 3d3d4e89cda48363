import { brokerName, topicName } from '@milena/admin-api';
import { sharedMachinePartitions } from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import { shellWord } from '@milena/model';
import { agreeing, named, partitionsOf, type Finding } from './finding';

/** Describes the partitions that have several replicas on one machine, and the machines that claim several racks. */
export function machineFindings(image: MetadataImage): readonly Finding[] {
  return [...sharedMachineFindings(image), ...splitMachineFindings(image)];
}

function sharedMachineFindings(image: MetadataImage): readonly Finding[] {
  const { count, replicationFactors, machineCount } = sharedMachinePartitions(image);
  if (count === 0) return [];
  const topics = [...replicationFactors.keys()].sort();
  const tooWide = topics.filter((name) => (replicationFactors.get(name) ?? 0) > machineCount);
  const topic = (tooWide.length === 1 ? tooWide[0] : undefined) ?? 'TOPIC';
  const sentences = [
    tooWide.length < topics.length &&
      'Review the moves with `milena cluster balance`, then run `milena cluster balance --execute`.',
    tooWide.length > 0 &&
      `${named('Topic', tooWide)} ${agreeing(tooWide.length, 'has', 'have')} more replicas than the cluster has machines. ` +
        `Add a machine and balance the cluster, or run \`milena topic set-replication-factor ${shellWord(topic)} ${machineCount} --wait\`.`,
  ];
  return [
    {
      code: 'REPLICAS_SHARE_MACHINE',
      problem:
        `${partitionsOf(count, topics)} ${agreeing(count, 'has', 'have')} several replicas on one machine. The failure ` +
        'of that machine would cost all of them at once.',
      action: sentences.filter((sentence) => sentence !== false).join(' '),
      resources: topics.map(topicName),
    },
  ];
}

function splitMachineFindings(image: MetadataImage): readonly Finding[] {
  const brokers = image.brokers().filter(({ machineId }) => machineId !== undefined);
  const lastRack = new Map(brokers.map(({ machineId, rack }) => [machineId, rack]));
  const differing = brokers.filter(({ machineId, rack }) => rack !== lastRack.get(machineId));
  const split = new Set(differing.map(({ machineId }) => machineId));
  if (split.size === 0) return [];
  const names = [...split].map((machineId) => `'${machineId}'`);
  return [
    {
      code: 'MACHINE_IN_SEVERAL_RACKS',
      problem:
        `The brokers of ${named('machine', names)} have different racks. A machine is in one rack, so \`broker.rack\` or ` +
        '`broker.machine.id` is wrong, and replicas may be spread less than they appear to be.',
      action:
        'Compare the RACK and MACHINE columns of `milena broker list`. Correct the two configs, restart those brokers, ' +
        'and run `milena cluster balance --execute`.',
      resources: brokers.flatMap(({ id, machineId }) => (split.has(machineId) ? [brokerName(id)] : [])),
    },
  ];
}
