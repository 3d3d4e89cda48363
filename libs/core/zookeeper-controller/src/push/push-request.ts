import type {
  ClientRecord,
  ConfigRecord,
  FeatureLevelRecord,
  PartitionRecord,
  RegisterBrokerRecord,
  RemoveTopicRecord,
  TopicRecord,
  UnregisterBrokerRecord,
} from '@milena/metadata';
import type { Offset } from '@milena/model';

/**
 * Type of a push request. LeaderAndIsr carries partitions that the broker replicates, StopReplica partitions that it no
 * longer replicates, and UpdateMetadata everything that it only caches.
 */
export type PushType = 'LeaderAndIsr' | 'UpdateMetadata' | 'StopReplica';

/** A record in a push request. Broker and partition records carry the full state, not a delta. */
export type PushedRecord =
  | RegisterBrokerRecord
  | UnregisterBrokerRecord
  | FeatureLevelRecord
  | TopicRecord
  | PartitionRecord
  | RemoveTopicRecord
  | ConfigRecord
  | ClientRecord;

/** Sender and recipient of a push request, with their epochs. */
export interface PushRoute {
  readonly controllerId: number;
  readonly controllerEpoch: number;
  readonly brokerId: number;
  /** Epoch of the broker incarnation that the request is for. */
  readonly brokerEpoch: Offset;
}

/**
 * A metadata request from the active controller to one broker. The requests of one change take effect atomically, with
 * the last one.
 */
export interface PushRequest extends PushRoute {
  readonly type: PushType;
  /** Sequence number, starting at 0 for each pair of controller epoch and broker epoch. */
  readonly sequence: number;
  /** Whether the change is a full image that replaces the broker's metadata, rather than a delta. */
  readonly isFull: boolean;
  /** Whether this is the last request of the change. */
  readonly isLast: boolean;
  /** The controller's metadata offset at the end of the change. */
  readonly metadataOffset: Offset;
  readonly records: readonly PushedRecord[];
}
