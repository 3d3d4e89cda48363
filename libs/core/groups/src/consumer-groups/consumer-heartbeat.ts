import type { Partitions } from '@milena/group-metadata';
import type { ErrorName } from '@milena/model';

/** Member epoch of a member that joins, or joins again with nothing. */
export const JOINS = 0;
/** Member epoch of a member that leaves. */
export const LEAVES = -1;
/** Member epoch of a static member that goes away for a while. */
export const STEPS_OUT = -2;

/** Whether a member has the DESCRIBE permission on the topic of that name. */
export type MayDescribe = (topic: string) => boolean;

/** A consumer joins, is alive, or leaves (ConsumerGroupHeartbeat). What is undefined is as before. */
export interface ConsumerHeartbeatRequest {
  readonly groupId: string;
  /** Chosen by the member; empty only from members of version 0 that join. */
  readonly memberId: string;
  /** The epoch it is in, or JOINS, LEAVES, STEPS_OUT. */
  readonly memberEpoch: number;
  readonly instanceId?: string;
  readonly rackId?: string;
  readonly rebalanceTimeoutMs?: number;
  readonly topicNames?: readonly string[];
  readonly topicPattern?: string;
  /** Whether the ACLs allow the sender to describe a topic; undefined without an authorizer. */
  readonly mayDescribe?: MayDescribe;
  readonly serverAssignor?: string;
  /** All that the member has. */
  readonly owned?: Partitions;
  readonly clientId: string;
  /** Address of the client as administrators read it, such as `/10.0.0.7`. */
  readonly clientHost: string;
}

/** What a member is to go on with, or why it is none. */
export interface ConsumerHeartbeatResponse {
  readonly error: ErrorName;
  /** For people. */
  readonly message?: string;
  /** Empty on error. */
  readonly memberId: string;
  /** 0 on error. */
  readonly memberEpoch: number;
  /** 0 on error and for members that leave. */
  readonly heartbeatIntervalMs: number;
  /** All that the member may have; undefined when that is as before. */
  readonly assigned?: Partitions;
}

/** Why something is refused. */
export interface Refusal {
  readonly error: ErrorName;
  readonly message: string;
}

/** An answer that makes nobody a member. */
export function refusedHeartbeat({
  error,
  message,
}: Partial<Refusal> & Pick<Refusal, 'error'>): ConsumerHeartbeatResponse {
  return { error, ...(message === undefined ? {} : { message }), memberId: '', memberEpoch: 0, heartbeatIntervalMs: 0 };
}
