import type { FaultAction } from './faults/fault-action';
import type { ProfileName } from './profile-name';

/** Of whoever keeps a log. */
const OF_DISKS = [
  'a process ended for failed sync',
  'a process ended for no space',
  'a process ended for failed read',
  'a bit of a log was flipped',
  'a sector of a log was lost',
] as const;

/** Of raft and the metadata log. */
const OF_QUORUM = [
  'a leader was elected while nothing was committed',
  'a leader was woken after another was elected',
  'a leader stepped down because no majority fetched from it',
  'a leader had more than ten epochs before it',
  'a follower threw away a divergent tail',
  'the same node led two epochs in a row',
  'a node started on a damaged disk',
  'a damaged log was refused',
  'a process met what had rotted under it',
  'a damaged quorum-state was refused',
  'a refused disk was replaced',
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
  'a leader could not tell a reader in time that it leads',
] as const;

/** Of partitions, with or without records in them. */
const OF_ELECTIONS = [
  'an in-sync set shrank to one replica',
  'a leader was elected from the ELR',
  'a partition was left without a leader',
  'a broker stopped in good order',
] as const;

/** Of what brokers and operators ask of the controller. */
const OF_CONTROLLER = [
  'a broker took over its own registration',
  'a broker was unregistered',
  'a leader was elected uncleanly',
  'a reassignment was cancelled',
  'a reassignment took the leader away',
  'a level was refused because some node did not know it',
] as const;

/** Of brokers that elect their controller. */
const OF_ZOOKEEPER_MODE = [
  'two brokers took themselves for the controller',
  'a broker came back before its session ended',
] as const;

/** Of replicas, and of the coordinators that live in them. */
const OF_REPLICAS = [
  'a leader was found by comparing logs',
  'all brokers lost power and one kept its log',
  'a replica cut off what its leader does not have',
  'a machine took records with it that it had not synced',
  'a replica came back into the in-sync set',
  'an in-sync set was too small to acknowledge anything',
  'an epoch began on replicas of different length',
  'a topic was made again under its name',
  'a late proposal was accepted',
  'a late proposal was refused',
  'a broker went on without one of its log directories',
  'a partition was taken from a silent member',
  'a commit of a stale generation was rejected',
  'a commit of a stale member epoch was rejected',
  'a zombie producer was fenced',
  'a proposal came that its leader had given up',
  'a proposal named a replica that was not eligible',
  'the end of a transaction came again, late',
] as const;

/** Of share groups. */
const OF_SHARE_GROUPS = ['a share consumer died holding records', 'a record reached the delivery count limit'] as const;

/** A fault that was brought about. */
type Storm = `storm: ${FaultAction['do']}`;

const STORMS: readonly Storm[] = [
  'storm: crash',
  'storm: pause',
  'storm: cut',
  'storm: isolate',
  'storm: flap',
  'storm: reset',
];
const STORMS_OF_MACHINES: readonly Storm[] = [
  'storm: fail sync',
  'storm: fail read',
  'storm: fill disk',
  'storm: stall disk',
  'storm: jump clock',
];

/**
 * States that are easy to write a bug for and seldom reached, by the profile that is to reach them. Each run reports those it
 * came through; `npm run sim` names what too few seeds reach, because what is never reached is never checked ("sometimes"
 * assertions).
 */
export const RARE_STATES = {
  quorum: [...STORMS, ...STORMS_OF_MACHINES, ...OF_DISKS, ...OF_QUORUM],
  controller: [...STORMS, ...STORMS_OF_MACHINES, ...OF_ELECTIONS, ...OF_CONTROLLER],
  zookeeper: STORMS,
  cluster: [...STORMS, ...STORMS_OF_MACHINES, ...OF_DISKS, ...OF_ELECTIONS, ...OF_REPLICAS, ...OF_SHARE_GROUPS],
  'zookeeper-mode': [...STORMS, ...OF_ZOOKEEPER_MODE],
} as const satisfies Record<ProfileName, readonly string[]>;

/** One of them. */
export type RareState = (typeof RARE_STATES)[ProfileName][number];
