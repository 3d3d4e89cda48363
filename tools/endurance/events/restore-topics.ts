// Deletes a tiered and a compacted topic while they are written, and brings each back with `milena topic restore`.
// The topics and their writers exist only for this event, because a deletion loses the records that are not yet uploaded.
import { Agent } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from '../../conformance/harness/process.ts';
import { checkRestoredTopic, type TopicRecord } from '../checks/check-restored-topic.ts';
import { TIERED_CONFIG } from '../clients/workload.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { sleepSeconds, waitFor } from '../wait-for.ts';
import type { Running } from './events.ts';

const PARTITIONS = [0, 1];
const KEYS = 200;
const RECORDS_PER_REQUEST = 20;
const PAUSE_MS = 400;
/** How long the topics are written before the recovery point, and again after it. */
const WRITE_SECONDS = 12;

const TOPICS = [
  { name: 'restored.tiered', isCompacted: false, config: TIERED_CONFIG },
  {
    name: 'restored.compacted',
    isCompacted: true,
    config: { 'cleanup.policy': 'compact', 'segment.ms': 5_000, 'min.cleanable.dirty.ratio': 0.1 },
  },
];

interface Topic {
  cluster: Cluster;
  agent: Agent;
  name: string;
}

/** Writes through the gateway, which unlike a Kafka producer does not auto-create a deleted topic. Keys begin with `prefix`. */
function startWriter({ cluster, agent, name }: Topic, prefix: string) {
  const acknowledged: TopicRecord[] = [];
  let isStopped = false;
  async function write() {
    for (let first = 0; !isStopped; first += RECORDS_PER_REQUEST) {
      const records = Array.from({ length: RECORDS_PER_REQUEST }, (_, index) => ({
        partitionIndex: index % PARTITIONS.length,
        key: `${prefix}-${(first + index) % KEYS}`,
        value: `${prefix}-${first + index}`,
      }));
      // Requests fail while the topic is deleted, and while it is being restored.
      const response = await cluster
        .callGateway('RecordService/ProduceRecords', agent, { parent: `topics/${name}`, records })
        .catch(() => undefined);
      for (const [index, { partitionIndex, key, value }] of records.entries()) {
        const offset = response?.results?.[index]?.offset;
        if (typeof offset === 'string')
          acknowledged.push({ partition: partitionIndex, offset: Number(offset), key, value });
      }
      await delay(PAUSE_MS);
    }
  }
  const written = write();
  return {
    /** By partition, the offset after the last acknowledged record. */
    ends: () =>
      PARTITIONS.map((index) => (acknowledged.findLast(({ partition }) => partition === index)?.offset ?? -1) + 1),
    /** Returns the acknowledged records. */
    async stop() {
      isStopped = true;
      await written;
      return acknowledged;
    },
  };
}

type Writer = ReturnType<typeof startWriter>;

const untilWritten = ({ name }: Topic, writer: Writer) =>
  waitFor(() => (writer.ends().includes(0) ? `a partition of ${name} accepts no record` : undefined));

/** By partition, the end of the remote log; 0 if there is none. */
async function remoteEnds({ cluster, agent, name }: Topic) {
  const request = { parent: `topics/${name}`, includeLogs: true };
  const { partitions } = await cluster.callGateway('TopicService/ListPartitions', agent, request);
  return partitions!.map(({ tiering }) => Number(tiering?.remoteEndOffset ?? 0));
}

async function readRecords({ cluster, name }: Topic): Promise<TopicRecord[]> {
  const { stdout } = await cluster.operator.milena(['consume', name, '--exit', '--raw', '--format', '%p %o %k %v\\n']);
  return [...stdout.matchAll(/^(\d+) (\d+) (\S+) (\S+)$/gm)].map(([, partition, offset, key, value]) => ({
    partition: Number(partition),
    offset: Number(offset),
    key: key!,
    value: value!,
  }));
}

/** Returns what was written to a topic before its deletion, and how much of that is known to have been uploaded. */
async function deleteUnderLoad(topic: Topic, writer: Writer, pointEnds: number[]) {
  const uploadedEnds = (await remoteEnds(topic)).map((end, index) => Math.max(end, pointEnds[index]!));
  const { cluster, agent, name } = topic;
  const described = await cluster.callGateway('TopicService/GetTopic', agent, { name: `topics/${name}` });
  await cluster.operator.milena(['topic', 'delete', name]);
  return { topicId: described.topic!.uid!, uploadedEnds, deleted: await writer.stop() };
}

/** Returns what was written to a topic since its restore began, what it has afterwards, and how long the command took. */
async function restoreUnderLoad(topic: Topic, topicId: string) {
  const writer = startWriter(topic, 'new');
  const startedAt = Date.now();
  // Earlier runs of this event have deleted topics with the same name.
  await topic.cluster.operator.milena(['topic', 'restore', topic.name, `--topic-id=${topicId}`]);
  const restoreMs = Date.now() - startedAt;
  await untilWritten(topic, writer);
  return { restoreMs, appended: await writer.stop(), read: await readRecords(topic) };
}

export async function restoreTopics({ cluster, note }: Running<'restore-topics'>) {
  const { operator } = cluster;
  const agent = new Agent({ keepAlive: true });
  const topics = [];
  for (const { name, isCompacted, config } of TOPICS) {
    const configs = Object.entries(config).flatMap(([key, value]) => ['--config', `${key}=${value}`]);
    await operator.milena(['topic', 'create', name, '--partitions', `${PARTITIONS.length}`, ...configs]);
    const topic = { cluster, agent, name, isCompacted };
    topics.push({ ...topic, writer: startWriter(topic, 'old') });
  }
  await sleepSeconds(WRITE_SECONDS);
  for (const topic of topics) await untilWritten(topic, topic.writer);
  const pointEnds = topics.map(({ writer }) => writer.ends());
  await operator.milena(['backup', 'create', '--wait']);
  await sleepSeconds(WRITE_SECONDS);
  for (const [index, topic] of topics.entries()) {
    const { topicId, ...before } = await deleteUnderLoad(topic, topic.writer, pointEnds[index]!);
    const after = await restoreUnderLoad(topic, topicId);
    const { findings, restoredCount } = checkRestoredTopic({ ...topic, ...before, ...after });
    expect(findings.length === 0, findings.map(({ message }) => message).join('\n'));
    note(`${topic.name}: restored ${restoredCount} of ${before.deleted.length} records in ${after.restoreMs} ms`);
  }
  await operator.milena(['topic', 'delete', ...TOPICS.map(({ name }) => name)]);
  agent.destroy();
}
