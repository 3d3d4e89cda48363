import type { TopicImage } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import type { MachineSharingContext } from './machine-sharing';

/** The input of every planner. Brokers that are fenced or in controlled shutdown in the image get no new replica. */
export interface PlanRequest extends MachineSharingContext {
  /** Ids of the brokers that keep their replicas and get no new ones (KIP-1066). */
  readonly cordoned: ReadonlySet<number>;
  /** Ids of the brokers that must lose all their replicas. */
  readonly decommissioning: ReadonlySet<number>;
  /** Ids of the brokers that are expected to stop soon. Like fenced brokers, they get no new replica until they are back. */
  readonly inMaintenance?: ReadonlySet<number>;
  /** The size of one replica of a partition in bytes. Without sizes, disk use is not balanced. */
  readonly sizeOf: ((topic: TopicImage, partition: number) => number) | undefined;
  /** The free space that new replicas may take, by broker id. A broker without an entry has no limit. */
  readonly spareBytes?: ReadonlyMap<number, number>;
}

/** The reassignment of one partition. A move that only changes the order of the replicas copies nothing. */
export interface Move {
  readonly topicId: Uuid;
  readonly topic: string;
  readonly partition: number;
  /** The current replicas; during a reassignment, its target replicas. */
  readonly from: readonly number[];
  /** The new replicas, preferred leader first. */
  readonly to: readonly number[];
  /** The bytes to copy: the size of the partition times the number of new replicas. */
  readonly bytes: number;
}

/** What one broker holds. `leaders` counts the partitions whose preferred leader it is. */
export interface Load {
  readonly replicas: number;
  readonly leaders: number;
  readonly bytes: number;
}

/** What one broker holds before and after a plan. */
export interface BrokerLoad {
  readonly brokerId: number;
  readonly before: Load;
  readonly after: Load;
}

/** The output of every planner. */
export interface Plan {
  /** At most one move per partition, grouped by topic. The moves may run in any order. */
  readonly moves: readonly Move[];
  /** At most 10 sentences for the operator, each about something that the plan had to leave undone. */
  readonly obstacles: readonly string[];
  /** The registered brokers and the unregistered ones that still have replicas, sorted by id. */
  readonly brokers: readonly BrokerLoad[];
}
