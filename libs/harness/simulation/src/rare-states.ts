import type { FaultAction } from './faults/fault-action';
import type { ProfileName } from './profile-name';

/** Rare states of any node that stores a log. */
const OF_DISKS = [
  'a process ended for failed sync',
  'a process ended for no space',
  'a process ended for failed read',
  'a bit of a log was flipped',
  'a sector of a log was lost',
] as const;

/** Rare states of the writer threads of brokers. */
const OF_WRITERS = [
  'a process ended for failed write',
  'a process ended with queued writes',
  'a queued write failed',
  'a queued write ran out of space',
  'a queued write was overdue',
  'a write buffer was full',
] as const;

/** Rare states of Raft and the metadata log. */
const OF_QUORUM = [
  'a leader was elected while nothing was committed',
  'a leader was woken after another was elected',
  'a leader stepped down because no majority fetched from it',
  'a leader had more than ten epochs before it',
  'a follower threw away a divergent tail',
  'the same node led two epochs in a row',
  'a node started on a corrupt disk',
  'a corrupt log was rejected',
  'a process met what had rotted under it',
  'a corrupt quorum-state was rejected',
  'a rejected disk was replaced',
  'a snapshot of the leader was installed',
  'a restarted node loaded a snapshot',
  'an observer loaded a snapshot',
  'the leader changed while a snapshot was fetched',
  'a crash interrupted the fetch of a snapshot',
  'a crash interrupted the install of a snapshot',
  'a newcomer became a voter',
  'static voters became voters of the log',
  'a voter came back with another disk',
  'a change of the voters was undone',
  'a leader removed itself from the voters',
  'a leader could not confirm its leadership to a reader in time',
] as const;

/** Rare states of partition leadership, which need no records. */
const OF_ELECTIONS = [
  'an ISR shrank to one replica',
  'a leader was elected from the ELR',
  'a partition was left without a leader',
  'a broker stopped in good order',
] as const;

/** Rare states of the requests that brokers and operators send to the controller. */
const OF_CONTROLLER = [
  'a broker took over its own registration',
  'a broker was unregistered',
  'a leader was elected uncleanly',
  'a reassignment was cancelled',
  'a reassignment took the leader away',
  'a level was rejected because some node did not know it',
] as const;

/** Rare states of ZooKeeper mode. */
const OF_ZOOKEEPER_MODE = [
  'two brokers took themselves for the controller',
  'a broker came back before its session ended',
] as const;

/** Rare states of replicas and of the coordinators that store their state in them. */
const OF_REPLICAS = [
  'a leader was found by comparing logs',
  'a volume dropped out under a running broker',
  'all brokers lost power and one kept its log',
  'a replica cut off what its leader does not have',
  'a machine took records with it that it had not synced',
  'a replica rejoined the ISR',
  'an ISR was too small to acknowledge anything',
  'an epoch began on replicas of different length',
  'a topic was made again under its name',
  'a late proposal was accepted',
  'a late proposal was rejected',
  'a broker went on without one of its log directories',
  'a partition was taken from a silent member',
  'a commit of a stale generation was rejected',
  'a commit of a stale member epoch was rejected',
  'a zombie producer was fenced',
  'a proposal came that its leader had given up',
  'a proposal named a replica that was not eligible',
  'the end of a transaction came again, late',
] as const;

/** Rare states of share groups. */
const OF_SHARE_GROUPS = ['a share consumer died holding records', 'a record reached the delivery count limit'] as const;

/** Rare states of balances, maintenance and decommissions. */
const OF_BALANCING = [
  'a balance was cancelled with moves in flight',
  'the controller was killed with moves in flight',
  'a broker in maintenance was the only possible leader',
  'a decommission was undone',
  'a dead broker was decommissioned',
] as const;

/** Rare states of a migration from ZooKeeper to KRaft. */
const OF_MIGRATION = [
  'the load was aborted',
  'ZooKeeper lagged behind the log by a second',
  'a migration was rolled back before the load',
  'a migration was rolled back after the load',
  'a migration was rolled back by force',
  'a broker returned to ZooKeeper mode',
] as const;

/** Rare states of tiered storage. */
const OF_TIERING = [
  'the store had an outage',
  'a put took effect late',
  'a delete took effect late',
  'an upload was stored with a flipped bit',
  'a download had a flipped bit',
  'the commit of a remote log arrived late',
  'a leader was lost in an upload',
  'a remote segment ended inside a transaction',
  'a remote segment had several chunks',
  'a manifest had full pages',
  'local retention deleted a segment',
  'the start of a remote log rose',
  'a start was committed without a manifest',
  'retention emptied a remote log',
  'DeleteRecords succeeded on a tiered topic',
  'uploads were stopped',
  'a remote log was discarded',
  'a topic with objects was deleted',
  'a follower restarted its log in the remote log',
  'an empty leader restarted at the remote end',
  'a leader that was behind restarted at the remote end',
  'a leader that had diverged restarted at the remote end',
  'a leader wrote a marker that had been lost',
  'a consumer read remote records',
  'a remote read listed an aborted transaction',
  'a lookup by time ended in the remote log',
] as const;

/** Rare states of recovery points. */
const OF_BACKUP = [
  'a recovery point was abandoned',
  'a log start passed the offsets of a point',
  'a point had a new partition',
  'a compacted partition had several backup segments',
  'a compacted partition was uploaded again',
] as const;

/** Rare states of mirror topics. */
const OF_MIRRORS = [
  'a mirror fetched a compacted batch',
  'a mirror topic got a new partition',
  'a mirror stopped at a truncation of its source',
  'a mirror truncated committed batches',
  'a mirror fell behind the log start of its source',
  'a mirror topic failed',
  'a topic was promoted during the faults',
  'the source was destroyed',
  'a failover aborted a transaction',
  'a local producer had the id of a mirrored one',
] as const;

/** The mark that records that a kind of fault was injected. */
type FaultMark = `storm: ${FaultAction['do']}`;

const FAULT_MARKS: readonly FaultMark[] = [
  'storm: crash',
  'storm: pause',
  'storm: cut',
  'storm: isolate',
  'storm: flap',
  'storm: reset',
];
const MACHINE_FAULT_MARKS: readonly FaultMark[] = [
  'storm: fail sync',
  'storm: fail read',
  'storm: fill disk',
  'storm: stall disk',
  'storm: jump clock',
];

/**
 * Error-prone states that are rarely reached, by the profile that must reach them. Each run reports the ones it
 * reached, and `npm run sim` lists those that too few seeds reach, because they go unchecked ("sometimes" assertions).
 */
export const RARE_STATES = {
  quorum: [...FAULT_MARKS, ...MACHINE_FAULT_MARKS, ...OF_DISKS, ...OF_QUORUM],
  controller: [...FAULT_MARKS, ...MACHINE_FAULT_MARKS, ...OF_ELECTIONS, ...OF_CONTROLLER],
  zookeeper: FAULT_MARKS,
  cluster: [
    ...FAULT_MARKS,
    ...MACHINE_FAULT_MARKS,
    ...OF_DISKS,
    ...OF_WRITERS,
    ...OF_ELECTIONS,
    ...OF_REPLICAS,
    ...OF_SHARE_GROUPS,
  ],
  'bit-rot': ['bit rot on a leader', 'bit rot on a follower', 'bit rot outside the CRC', 'bit rot on several brokers'],
  fencing: [
    'a firewall rejects a broker',
    'a firewall drops a broker',
    'a broker stalls',
    'the connections of a broker are reset once',
    'a firewall rejects connections to brokers while the controller restarts',
    'a firewall rejects a standby controller',
    'a live broker was fenced early',
  ],
  combined: [
    'the disk of a partition leader stalled on the active controller',
    'the disk of a partition leader stalled on a standby controller',
  ],
  'kafka-client': ['a send of the client failed', 'a member of the client resumed at a committed offset'],
  'schema-registry': [
    'a registry was paused',
    'only registries reach a leader',
    'a schema was imported',
    'a concurrent version was rejected',
  ],
  'tiered-storage': [...FAULT_MARKS, ...MACHINE_FAULT_MARKS, ...OF_TIERING],
  'tiering-operator': [
    'a copy ran beside its original',
    'a copy started before the next heartbeat of its running original',
    'a copy became the owner of the store',
    'an original returned after its copy had become the owner',
    'a read-only copy ran',
    'a cluster that only reads deleted a topic',
    'a take-over was rejected while the owner ran',
    'a store was taken over',
    'a manifest was rebuilt',
    'a broker ran on an empty prefix',
    'a broker ran on a copy of the prefix',
    'a cluster was restored',
    'a cluster was restored without manifests',
    'a remote log stayed after tiering was turned off',
  ],
  backup: [...FAULT_MARKS, ...OF_BACKUP],
  mirror: [...FAULT_MARKS, ...MACHINE_FAULT_MARKS, ...OF_MIRRORS],
  balancing: [...FAULT_MARKS, ...OF_BALANCING],
  machines: [
    'a machine was killed with the active controller',
    'a machine lost power',
    'the brokers of a machine stopped together',
    'replicas were assigned while a machine was down',
    'an ISR of several brokers was on one machine',
  ],
  'zookeeper-mode': [...FAULT_MARKS, ...OF_ZOOKEEPER_MODE],
  migration: [...FAULT_MARKS, ...OF_MIGRATION],
} as const satisfies Record<ProfileName, readonly string[]>;

/** The name of a state in `RARE_STATES`. */
export type RareState = (typeof RARE_STATES)[ProfileName][number];
