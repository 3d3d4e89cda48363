// What the commands of `milena` print with `-o json`. Commands that call the admin API print its messages. The rows of
// the other commands are private to their modules in apps/milena/src/commands, so they are declared again here.
import type { Backup, RestoredTopic, RestoreSummary, RestoreWarning } from '@milena/proto/admin/backup';
import type { ReplicaLog } from '@milena/proto/admin/broker';
import type { Cluster, ClusterHealth } from '@milena/proto/admin/cluster';
import type { Group } from '@milena/proto/admin/group';
import type { LogDirectory, StrayDirectory } from '@milena/proto/admin/log_directory';
import type {
  MirrorGroupsVerification,
  MirrorLink,
  MirrorPartition,
  MirrorPartitionVerification,
  MirrorTopic,
} from '@milena/proto/admin/mirror';
import type { Node } from '@milena/proto/admin/node';
import type { Quota } from '@milena/proto/admin/quota';
import type { Record as RecordMessage, TruncatedPartition } from '@milena/proto/admin/record';
import type { Subject } from '@milena/proto/admin/schema';
import type { GetTieredStorageResponse, PartitionTiering } from '@milena/proto/admin/tiered_storage';
import type { Topic } from '@milena/proto/admin/topic';
import type { HangingTransaction, Producer, Transaction } from '@milena/proto/admin/transaction';
import type { GetCallerResponse } from '@milena/proto/admin/user';
import type { DiscardedRange } from '@milena/proto/admin/verification';
import type { Znode, ZnodeSession, ZnodeWatch } from '@milena/proto/admin/znode';
import type { Json } from './admin-messages.ts';

interface TopicRow {
  name: string;
  topicId: string;
  partitions: number;
  replicationFactor: number;
}

interface PartitionRow {
  partition: number;
  leader: number;
  leaderEpoch: number;
  replicas: number[];
  isr: number[];
  offline: number[];
  /** Only for a tiered topic, like `tiering`. */
  localBytes?: number;
  tiering?: Json<PartitionTiering>;
}

interface ReassignmentRow {
  topic: string;
  partition: number;
  replicas: number[];
  adding: number[];
  removing: number[];
}

interface BrokerRow {
  id: number;
  host: string;
  port: number;
  rack: string | null;
  machine: string | null;
  state: 'live' | 'fenced';
  leads: number;
  replicas: number;
  inSync: number;
  disk: 'ok' | 'nearly full' | 'full' | 'failed' | 'unknown';
  diskFreeBytes: number | null;
}

interface QuorumReplicaRow {
  role: 'leader' | 'voter' | 'observer';
  id: number;
  directoryId?: string;
  endpoint?: string;
  logEndOffset: number;
  lag: number;
  lastFetchTimestamp: number;
  lastCaughtUpTimestamp: number;
  softwareVersion?: string;
}

interface GroupRow {
  groupId: string;
  state: string;
  protocolType: string;
  coordinator: number;
}

interface DescribedGroup extends GroupRow {
  protocol: string;
  lag: number | null;
  members: { memberId: string; clientId: string; assignment: { topic: string; partitions: number[] }[] }[];
  offsets: {
    topic: string;
    partition: number;
    /** A decimal string above 2^53. */
    committed: number | string | null;
    end: number | null;
    lag: number | null;
    metadata: string;
    memberId: string | null;
  }[];
}

/** The output of each command whose output a tool reads. */
export interface CliOutputs {
  'backup create': Json<Backup>;
  'backup status': Json<Backup>;
  'broker describe': BrokerRow[];
  'broker list': BrokerRow[];
  'broker log-dirs': Json<LogDirectory>[];
  'broker replicas': Json<ReplicaLog>[];
  'broker strays': Json<StrayDirectory>[];
  'cluster describe': Json<Cluster>;
  'cluster health': Json<ClusterHealth>;
  'cluster tiered-storage': Json<GetTieredStorageResponse>;
  'config get': { key: string; value: string | null; source: string; readOnly: boolean }[];
  'features describe': { feature: string; finalizedLevel: number; minLevel?: number; maxLevel?: number }[];
  'group describe': DescribedGroup[];
  'group lag': Json<Group>[];
  'group list': (GroupRow & { type: string })[];
  'migrate check': { clusterId?: string; findings: { code: string }[] };
  'migrate offsets': { group: string; action: 'commit' | 'keep' | 'skip'; offset?: number }[];
  /** Only with `--zookeeper`. */
  'migrate rollback': { deleted: boolean };
  'migrate status': { phase: string };
  'migrate znodes': {
    znodes: number;
    created: number;
    overwritten: number;
    verified: boolean;
    findings: { kind: string; path: string }[];
  };
  'mirror describe': {
    mirrorLink: Json<MirrorLink>;
    mirrorTopics: Json<MirrorTopic>[];
    /** Only with `--partitions`. */
    mirrorPartitions?: Json<MirrorPartition>[];
  };
  'mirror list': Json<MirrorLink>[];
  'mirror verify': { partitions: Json<MirrorPartitionVerification>[]; groupOffsets?: Json<MirrorGroupsVerification> };
  'node list': Json<Node>[];
  'node set-log-level': { nodeId: number; previousLogLevel: string; logLevel: string };
  'quorum describe': {
    clusterId: string;
    leaderId: number;
    leaderEpoch: number;
    highWatermark: number;
    maxFollowerLag: number;
    voters: QuorumReplicaRow[];
    observers: QuorumReplicaRow[];
  };
  'quota list': Json<Quota>[];
  restore: Json<RestoreSummary> & { topics: Json<RestoredTopic>[]; warnings: Json<RestoreWarning>[] };
  'schema list': Json<Subject>[];
  'storage info': { clusterId: string; nodeId: number; directoryId: string; logDirectories: string[] };
  'topic create': TopicRow;
  'topic delete-records': Json<TruncatedPartition>[];
  'topic describe': (Omit<TopicRow, 'partitions'> & {
    mirror?: { link: string; state: string };
    partitions: PartitionRow[];
  })[];
  'topic discard-corrupt': Json<DiscardedRange>[];
  'topic elect-leader': { topic: string; partition: number; outcome: string }[];
  'topic list': (TopicRow & { health: string; affectedPartitions: number })[];
  'topic reassign': ReassignmentRow[];
  'topic reassignments': ReassignmentRow[];
  'topic search': Json<RecordMessage>[];
  'topic sizes': Json<Topic>[];
  'transaction describe': Json<Transaction>;
  'transaction find-hanging': Json<HangingTransaction>[];
  'transaction producers': Json<Producer>[];
  'transaction list': Json<Transaction>[];
  'user list': { user: string; mechanisms: string[] }[];
  whoami: Json<GetCallerResponse>;
  why: { role: string; causeUnknown: boolean; record: { summary: string } }[];
  'znode get': Json<Znode>;
  'znode sessions': Json<ZnodeSession>[];
  'znode watches': Json<ZnodeWatch>[];
}

/** A line of `milena metadata dump` or `milena metadata at`. The other fields depend on the record's `type`. */
export interface MetadataRecordLine {
  type: string;
  offset: number;
  /** Set for a record of a snapshot. */
  snapshot?: unknown;
  name?: string;
  topicId?: string;
  partitionId?: number;
  isr?: number[];
  resourceName?: string;
  value?: string;
}

type OutputOf<Command, Otherwise> = Command extends keyof CliOutputs ? CliOutputs[Command] : Otherwise;

/**
 * The output of the command with these arguments, chosen by the first two or by the first; `unknown` for a command that
 * `CliOutputs` does not list. A wrapper passes it on with `<const Args extends readonly string[]>(...args: Args)`.
 */
export type CliOutput<Args extends readonly string[]> = Args extends readonly [
  infer First extends string,
  infer Second extends string,
  ...unknown[],
]
  ? OutputOf<`${First} ${Second}`, OutputOf<First, unknown>>
  : OutputOf<Args[0], unknown>;
