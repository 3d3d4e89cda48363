import { setTimeout as delay } from 'node:timers/promises';
import { joinFrame, produce, type Frame } from '@milena/kafka-protocol';
import { OFFSETS_TOPIC } from '@milena/metadata';
import type { TopicPartition } from '@milena/model';
import type { GroupMember } from '../api/kafka';
import type { Cluster } from '../cluster/cluster';
import type { InterceptedRequest, Process } from '../cluster/request-faults';
import { restartBroker } from '../faults/broker-faults';
import { removeMembers } from '../faults/expire-members';
import { moveLeader } from '../faults/move-leader';
import { describeGroup } from '../probes/groups';
import type { ChaosFault } from './chaos-schedule';

const DELAY_MS_MIN = 20;
const DELAY_MS_MAX = 400;

/** A request that is to get a fault. */
export interface ChaosTarget {
  readonly cluster: Cluster;
  readonly request: InterceptedRequest;
  /** The first partition that the request writes, or from which it has read records. */
  readonly partition: TopicPartition | undefined;
  /** From 0 to below 1. */
  readonly strength: number;
  readonly process: Process;
  /** Changes the cluster while no other change and no call of the handle is in progress, unless a broker is down. */
  change(work: () => Promise<unknown>): Promise<void>;
  /** Adds a sentence to the report. */
  note(text: string): void;
}

/** Each function injects its fault, and resolves to the response as a FrameHandler does. */
export const CHAOS_FAULTS: Readonly<Record<ChaosFault, (target: ChaosTarget) => Promise<Frame | undefined>>> = {
  async 'lost response'({ request, process, note }) {
    await process();
    note('the broker processed it, but the connection closed before the response');
    return void request.close();
  },

  async 'timeout after the write'({ request, process, note }) {
    const response = await process();
    if (response === undefined || !isWritten(request, response)) return response;
    note('the broker wrote the records, but responded with REQUEST_TIMED_OUT, as when its followers are slow');
    return request.errorResponse('REQUEST_TIMED_OUT');
  },

  async 'slow response'({ strength, process, note }) {
    const delayMs = Math.round(DELAY_MS_MIN + strength * (DELAY_MS_MAX - DELAY_MS_MIN));
    note(`the response was ${delayMs} ms late`);
    const response = await process();
    return delay(delayMs, response);
  },

  async 'leader move'(target) {
    const { request, partition, note } = target;
    if (partition === undefined) return target.process();
    const moved = await moveLeadership(target, partition);
    // An error alone would let the next pipelined batch fail with OUT_OF_ORDER_SEQUENCE_NUMBER, after which librdkafka
    // duplicates records. A former leader rejects that batch too.
    if (request.api.name === 'Produce' && moved === AWAY_AND_BACK) {
      note('the connection closed before the broker read it');
      return void request.close();
    }
    note(`the leader of ${partition.topic}-${partition.partition} ${moved}: NOT_LEADER_OR_FOLLOWER`);
    return request.api.name === 'Produce' ? target.process() : request.errorResponse('NOT_LEADER_OR_FOLLOWER');
  },

  async 'coordinator move'(target) {
    const { request, note } = target;
    const [group] = request.sender.groups;
    const isOfGroup = group !== undefined && request.api.name !== 'AddOffsetsToTxn';
    const at = isOfGroup && { topic: OFFSETS_TOPIC, partition: request.broker.groups.partitionFor(group) };
    note(`the coordinator ${at === false ? AWAY_AND_BACK : await moveLeadership(target, at)}: NOT_COORDINATOR`);
    return request.errorResponse('NOT_COORDINATOR');
  },

  async rebalance(target) {
    const { cluster, request, change, note } = target;
    await change(async () => {
      for (const { groupId, isClassic, members } of await membersOf(target)) {
        await removeMembers(cluster, { groupId, isClassic }, members);
        const when = request.api.name === 'Fetch' ? 'while the client had these records' : 'before the commit';
        note(`its session in group ${groupId} expired ${when}, so the group rebalanced`);
      }
    });
    return target.process();
  },

  async restart({ cluster, request, process, change, note }) {
    const response = await process();
    const id = request.broker.nodeId;
    await change(async () => {
      note(`broker ${id} processed it, but was killed before the response, and restarted`);
      await restartBroker(cluster, id);
    });
    return response;
  },
};

function isWritten({ apiVersion }: InterceptedRequest, response: Frame): boolean {
  const { responses } = produce.decodeResponse(apiVersion, joinFrame(response)).body;
  return responses.every(({ partitionResponses }) => partitionResponses.every(({ errorCode }) => errorCode === 0));
}

/** With one replica, the client sees what it would see of a production cluster whose leader moves twice. */
const AWAY_AND_BACK = 'moved away and back';

/** Moves the leader of a partition if another replica can take over. Resolves to the words for the report. */
async function moveLeadership({ cluster, change }: ChaosTarget, { topic, partition }: TopicPartition): Promise<string> {
  let to: number | undefined;
  const isrSize = (): number => cluster.image().topicByName(topic)?.partition(partition)?.isr.length ?? 0;
  await change(async () => {
    if (isrSize() > 1) to = await moveLeader(cluster, topic, { partition });
  });
  return to === undefined ? AWAY_AND_BACK : `moved to broker ${to}`;
}

/** The members that may have sent the request, by group. A Fetch names no group, so its client id and partition decide. */
async function membersOf({ cluster, request: { body, sender }, partition: at }: ChaosTarget) {
  const isSender = ({ memberId, clientId, partitions }: GroupMember): boolean =>
    at === undefined
      ? memberId === body['memberId']
      : clientId === sender.clientId && partitions[at.topic]?.includes(at.partition) === true;
  const listed = cluster.servers.map(({ context }) =>
    context.groups.listGroups({ states: ['Stable'], types: ['classic', 'consumer'] }),
  );
  const stable = (await Promise.all(listed)).flatMap(({ groups }) => groups.map(({ groupId }) => groupId));
  const described = stable
    .filter((groupId) => at !== undefined || sender.groups.has(groupId))
    .map(async (groupId) => {
      const { type, members } = await describeGroup(cluster, groupId);
      return { groupId, isClassic: type === 'classic', members: members.filter(isSender) };
    });
  return (await Promise.all(described)).filter(({ members }) => members.length > 0);
}
