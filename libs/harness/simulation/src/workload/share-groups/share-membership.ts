import { shareGroupHeartbeat } from '@milena/kafka-protocol';
import { errorName, type Endpoint } from '@milena/model';
import { CoordinatorLookup } from '../../clients/coordinator-lookup';
import type { KafkaClient } from '../../clients/kafka-client';

const HEARTBEAT_MS = 300;
const JOIN_EPOCH = 0;
const LEAVE_EPOCH = -1;

/** A member of a share group and its subscription. */
export interface ShareMembershipOptions {
  readonly client: KafkaClient;
  readonly bootstrap: readonly Endpoint[];
  readonly groupId: string;
  readonly memberId: string;
  readonly topic: string;
}

/** Keeps one member in a share group with ShareGroupHeartbeat, and rejoins when the coordinator has removed it. */
export class ShareMembership {
  /** The partitions that the coordinator assigned last. */
  assigned: readonly number[] = [];
  readonly #lookup: CoordinatorLookup;
  #epoch = JOIN_EPOCH;
  #isStopped = false;

  constructor(private readonly options: ShareMembershipOptions) {
    this.#lookup = new CoordinatorLookup({ ...options, key: options.groupId, keyType: 'group' });
  }

  /** Sends heartbeats until `stop` or `leave`. */
  async run(): Promise<void> {
    while (!this.#isStopped) {
      await this.#heartbeat(this.#epoch);
      await this.options.client.pause(HEARTBEAT_MS);
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  leave(): Promise<void> {
    this.stop();
    return this.#heartbeat(LEAVE_EPOCH);
  }

  async #heartbeat(memberEpoch: number): Promise<void> {
    const { client, groupId, memberId, topic } = this.options;
    const coordinator = await this.#lookup.find();
    if (coordinator === undefined) return;
    const subscribedTopicNames = memberEpoch === JOIN_EPOCH ? [topic] : null;
    const request = { groupId, memberId, memberEpoch, subscribedTopicNames };
    const response = await client.call(coordinator.endpoint, shareGroupHeartbeat, 1, request);
    const error = response && errorName(response.errorCode);
    if (response !== undefined && error === 'NONE') {
      this.#epoch = response.memberEpoch;
      this.assigned = response.assignment?.topicPartitions.flatMap(({ partitions }) => partitions) ?? this.assigned;
    } else if (error === 'UNKNOWN_MEMBER_ID' || error === 'FENCED_MEMBER_EPOCH') {
      this.#epoch = JOIN_EPOCH;
      this.assigned = [];
    } else this.#lookup.forget();
  }
}
