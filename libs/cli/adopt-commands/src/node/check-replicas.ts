import { MalformedInput } from '@milena/bytes';
import { parseLeaderEpochCheckpoint, readTextFile, scanHeaders } from '@milena/log-store';
import { isInternalTopic, type PartitionRecord } from '@milena/metadata';
import { parseTopicPartition, type Uuid } from '@milena/model';
import type { Disk } from '@milena/platform';
import { blocker, note, type Finding } from '../finding';
import { planRecords, type AdoptionPlan, type PlannedNode } from '../plan/adoption-plan';

/** Compares a broker's partition directories with the plan, and reads the header of every batch in them. */
export function checkReplicas(disk: Disk, plan: AdoptionPlan, node: PlannedNode): readonly Finding[] {
  const assigned = assignedPartitions(plan, node.nodeId);
  const found = new Set<string>();
  const findings: Finding[] = [];
  for (const logDir of node.dataDirs) {
    for (const name of disk.list(logDir)) {
      const dir = `${logDir}/${name}`;
      if (name.endsWith('-future'))
        findings.push(note(`${dir} is the unfinished copy of a move between log directories; Milena deletes it`));
      const topic = parseTopicPartition(name)?.topic;
      if (topic === undefined || topic === '__cluster_metadata' || !disk.isDirectory(dir)) continue;
      const partition = assigned.get(name);
      const topicId = /topic_id: (\S+)/.exec(readTextFile(disk, `${dir}/partition.metadata`) ?? '')?.[1];
      if (partition === undefined || (topicId ?? partition.topicId) !== partition.topicId)
        findings.push(note(`${dir} is not a replica of broker ${node.nodeId}; Milena does not serve it`));
      else if (found.has(name)) findings.push(blocker(`${dir}: another log directory has the same partition`));
      else found.add(name);
      const problem = logProblem(disk, dir, { topic, partition: found.has(name) ? partition : undefined });
      if (problem !== undefined) findings.push(blocker(problem));
    }
  }
  for (const [name, { isr }] of assigned) {
    if (!found.has(name) && isr.includes(node.nodeId))
      findings.push(
        blocker(`broker ${node.nodeId} is in the ISR of ${name}, but has no directory for it; check log.dirs`),
      );
  }
  return findings;
}

function assignedPartitions(plan: AdoptionPlan, nodeId: number): ReadonlyMap<string, PartitionRecord> {
  const topics = new Map<Uuid, string>();
  const assigned = new Map<string, PartitionRecord>();
  for (const record of planRecords(plan)) {
    if (record.type === 'TopicRecord') topics.set(record.topicId, record.name);
    if (record.type === 'PartitionRecord' && record.replicas.includes(nodeId))
      assigned.set(`${topics.get(record.topicId)}-${record.partitionId}`, record);
  }
  return assigned;
}

/** The first reason why Milena could not serve a log. A broker opens even the logs that are not assigned to it. */
function logProblem(
  disk: Disk,
  dir: string,
  { topic, partition }: { readonly topic: string; readonly partition: PartitionRecord | undefined },
): string | undefined {
  let path = `${dir}/leader-epoch-checkpoint`;
  try {
    const epochs = readTextFile(disk, path);
    const lastEpoch = epochs ? (parseLeaderEpochCheckpoint(epochs).at(-1)?.epoch ?? -1) : -1;
    if (partition !== undefined && lastEpoch >= partition.leaderEpoch)
      return `${dir} has leader epoch ${lastEpoch}, which is newer than the metadata of the plan; make the plan again`;
    for (const name of disk.list(dir).filter((each) => /^\d{20}\.log(\.swap)?$/.test(each))) {
      path = `${dir}/${name}`;
      if (hasCompressedBatch(disk, path) && isInternalTopic(topic))
        return `${path} has a compressed batch, which Milena's coordinators cannot load`;
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    return `${path} is corrupt or has messages of format v0 or v1: ${error.message}`;
  }
}

/** Scans a segment to its end. Throws MalformedInput for a batch that is not in format v2. */
function hasCompressedBatch(disk: Disk, path: string): boolean {
  const file = disk.open(path, { readOnly: true });
  try {
    let isCompressed = false;
    for (const { header } of scanHeaders(file, 0, file.size())) isCompressed ||= header.compression !== 'none';
    return isCompressed;
  } finally {
    file.close();
  }
}
