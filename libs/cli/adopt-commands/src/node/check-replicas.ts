import { MalformedInput } from '@milena/bytes';
import type { ServerConfig } from '@milena/config-schema';
import {
  CLEAN_SHUTDOWN_FILE,
  parseLeaderEpochCheckpoint,
  readAtStartup,
  readTextFile,
  scanHeaders,
} from '@milena/log-store';
import { isInternalTopic, type MetadataRecord, type PartitionRecord } from '@milena/metadata';
import { parseTopicPartition, type Uuid } from '@milena/model';
import type { Disk } from '@milena/platform';
import { blocker, note, type Finding } from '../finding';
import { planRecords, type AdoptionPlan, type PlannedNode } from '../plan/adoption-plan';
import { imageOf } from '../undo/kafka-store';
import { overdueRetention } from './overdue-retention';

const SEGMENT_NAME = /^\d{20}\.log(\.swap)?$/;

/** Compares a broker's partition directories with the plan, and reads the header of every batch in them. */
export function checkReplicas(
  disk: Disk,
  plan: AdoptionPlan,
  node: PlannedNode,
  server: ServerConfig | undefined,
): readonly Finding[] {
  const records = planRecords(plan);
  const assigned = assignedPartitions(records, node.nodeId);
  const broker = server && { image: imageOf(records), nodeId: node.nodeId, server };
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
        findings.push(
          note(`${dir} is not a replica of broker ${node.nodeId}; Milena renames it to *-stray and does not serve it`),
        );
      else if (found.has(name)) findings.push(blocker(`${dir}: another log directory has the same partition`));
      else found.add(name);
      const problem = logProblem(disk, dir, { topic, partition: found.has(name) ? partition : undefined });
      if (problem !== undefined) findings.push(blocker(problem));
      else if (broker !== undefined && found.has(name))
        findings.push(...retentionFindings(disk, broker, { logDir, dir, topic }));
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

function retentionFindings(
  disk: Disk,
  broker: Parameters<typeof overdueRetention>[0],
  { logDir, dir, topic }: { readonly logDir: string; readonly dir: string; readonly topic: string },
): readonly Finding[] {
  const oldest = disk
    .list(dir)
    .filter((name) => SEGMENT_NAME.test(name))
    .sort()[0];
  if (oldest === undefined) return [];
  const path = `${dir}/${oldest}`;
  const { maxTimestamp } = scanSegment(disk, path);
  if (maxTimestamp === undefined) return [];
  const stoppedMs = disk.modifiedMs(`${logDir}/${CLEAN_SHUTDOWN_FILE}`);
  const retentionMs = overdueRetention(broker, topic, { maxTimestamp, modifiedMs: disk.modifiedMs(path), stoppedMs });
  if (retentionMs === undefined) return [];
  const hint =
    'set log.retention.* and log.cleanup.policy as Kafka had them, or run Kafka until it has deleted the segment';
  return [blocker(`Kafka retained ${path}, and Milena would delete it with retention.ms=${retentionMs}; ${hint}`)];
}

function assignedPartitions(records: readonly MetadataRecord[], nodeId: number): ReadonlyMap<string, PartitionRecord> {
  const topics = new Map<Uuid, string>();
  const assigned = new Map<string, PartitionRecord>();
  for (const record of records) {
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
    for (const name of disk.list(dir).filter((each) => SEGMENT_NAME.test(each))) {
      path = `${dir}/${name}`;
      if (scanSegment(disk, path).isCompressed && isInternalTopic(topic))
        return `${path} has a compressed batch, which Milena's coordinators cannot load`;
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    return `${path} is corrupt or has messages of format v0 or v1: ${error.message}`;
  }
}

/** Scans a segment to its end; an empty one has no `maxTimestamp`. Throws MalformedInput for a batch that is not in format v2. */
function scanSegment(disk: Disk, path: string): { isCompressed: boolean; maxTimestamp: number | undefined } {
  const file = disk.open(path, { readOnly: true });
  try {
    let isCompressed = false;
    let maxTimestamp: number | undefined;
    const scan = scanHeaders(file, 0, file.size(), ({ header }) => {
      isCompressed ||= header.compression !== 'none';
      maxTimestamp = Math.max(maxTimestamp ?? -1, header.maxTimestamp);
    });
    readAtStartup(scan);
    return { isCompressed, maxTimestamp };
  } finally {
    file.close();
  }
}
