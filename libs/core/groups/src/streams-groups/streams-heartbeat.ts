import type { Endpoint, InternalTopic, KeyValue, Tasks, Topology } from '@milena/group-metadata';
import type { ErrorName, Int64 } from '@milena/model';
import type { Refusal } from '../consumer-groups/consumer-heartbeat';
import type { StreamsStatus } from './streams-status';

/** How far the stores of tasks are restored, by subtopology and partition. */
export type TaskOffsets = ReadonlyMap<string, ReadonlyMap<number, Int64>>;

/** A member of a Kafka Streams application joins, is alive, or leaves (StreamsGroupHeartbeat). What is undefined is as before. */
export interface StreamsHeartbeatRequest {
  readonly groupId: string;
  /** Chosen by the member. */
  readonly memberId: string;
  /** The epoch it is in, or JOINS, LEAVES, STEPS_OUT as for consumers. */
  readonly memberEpoch: number;
  /** Of the latest endpoints that it was told of. */
  readonly endpointEpoch: number;
  readonly instanceId?: string;
  readonly rackId?: string;
  readonly rebalanceTimeoutMs?: number;
  /** From members that join, and only from them. */
  readonly topology?: Topology;
  /** All that the member has. */
  readonly owned?: Tasks;
  readonly processId?: string;
  readonly userEndpoint?: Endpoint;
  readonly clientTags?: readonly KeyValue[];
  readonly taskOffsets?: TaskOffsets;
  readonly taskEndOffsets?: TaskOffsets;
  /** Something went wrong that no member can go on after: all of them are to stop. */
  readonly shutsDown: boolean;
  /** Whether it understands that client tags are missing. */
  readonly knowsClientTagStatus: boolean;
  readonly clientId: string;
  /** Address of the client as administrators read it, such as `/10.0.0.7`. */
  readonly clientHost: string;
}

/** Partitions of a topic. */
export interface ReadPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** What can be asked of an instance in interactive queries. */
export interface EndpointPartitions {
  readonly endpoint: Endpoint;
  readonly active: readonly ReadPartitions[];
  readonly standby: readonly ReadPartitions[];
}

/** What a member is to go on with, or why it is none. */
export interface StreamsHeartbeatResponse {
  readonly error: ErrorName;
  /** For people. */
  readonly message?: string;
  /** Empty on error. */
  readonly memberId: string;
  /** 0 on error. */
  readonly memberEpoch: number;
  /** 0 on error and for members that leave. */
  readonly heartbeatIntervalMs: number;
  readonly statuses: readonly StreamsStatus[];
  /** All that the member may have; undefined when that is as before. */
  readonly assigned?: Tasks;
  readonly endpointEpoch: number;
  /** Undefined when the member knows them. */
  readonly endpoints?: readonly EndpointPartitions[];
  /** Topics that the brokers are to create before the group can go on. */
  readonly missingTopics: readonly InternalTopic[];
}

/** An answer that makes nobody a member. */
export function refusedStreamsHeartbeat({
  error,
  message,
}: Partial<Refusal> & Pick<Refusal, 'error'>): StreamsHeartbeatResponse {
  const nobody = { memberId: '', memberEpoch: 0, heartbeatIntervalMs: 0, endpointEpoch: 0 };
  return { error, ...(message === undefined ? {} : { message }), ...nobody, statuses: [], missingTopics: [] };
}
