import type { MetadataImage } from '@milena/metadata';
import { NO_EPOCH, NO_NODE, type ErrorName, type TopicPartition } from '@milena/model';
import type { CurrentLeader } from '@milena/replica-manager';
import { clientEndpoint, type ClientEndpoint } from '../cluster/client-endpoints';

/** The result for a partition, with the leader that was known when the result was produced. */
export interface OutcomeWithLeader {
  readonly error: ErrorName;
  readonly topicPartition?: TopicPartition;
  readonly currentLeader?: CurrentLeader;
}

/**
 * Collects the current leaders and their endpoints to return with leadership errors, so that a client can retry without
 * a Metadata request (KIP-951).
 */
export class LeaderHints {
  /** Created by the first hint, because few responses have any. */
  #endpoints: Map<number, ClientEndpoint> | undefined;

  constructor(
    readonly image: MetadataImage,
    readonly listenerName: string,
  ) {}

  /** The current leader to return with an error; null if the error is not about leadership or no leader is known. */
  for(outcome: OutcomeWithLeader): CurrentLeader | null {
    const { error, topicPartition, currentLeader } = outcome;
    if (error !== 'NOT_LEADER_OR_FOLLOWER' && error !== 'FENCED_LEADER_EPOCH') return null;
    const newest = topicPartition && this.#leaderOf(topicPartition);
    // A broker that catches up with the metadata log can apply several leader changes between a result and its response.
    const isSuperseded = currentLeader === undefined || (newest?.leaderEpoch ?? NO_EPOCH) > currentLeader.leaderEpoch;
    const leader = isSuperseded ? newest : currentLeader;
    if (leader === undefined || leader.leaderId === NO_NODE) return null;
    const registration = this.image.broker(leader.leaderId);
    const endpoint = registration && !registration.fenced ? clientEndpoint(registration, this.listenerName) : undefined;
    if (endpoint !== undefined) (this.#endpoints ??= new Map()).set(endpoint.nodeId, endpoint);
    return leader;
  }

  #leaderOf({ topic, partition }: TopicPartition): CurrentLeader | undefined {
    const state = this.image.topicByName(topic)?.partition(partition);
    return state && { leaderId: state.leader, leaderEpoch: state.leaderEpoch };
  }

  /** The distinct endpoints of the leaders returned so far. */
  endpoints(): readonly ClientEndpoint[] {
    return this.#endpoints === undefined ? [] : [...this.#endpoints.values()];
  }
}
