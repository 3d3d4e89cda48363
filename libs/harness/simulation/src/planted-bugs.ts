import type { PortBug } from './nodes/planted/planted-ports';
import type { ShimBug } from './nodes/planted/planted-shim';
import type { ZookeeperModeBug } from './nodes/planted/planted-zookeeper-mode';
import type { ProfileName } from './profile-name';

/** The faulty port that the simulation gives to the servers in order to plant a bug. */
export interface Plant {
  readonly port?: PortBug;
  /** A bug in a port of the brokers; `port` applies to the controllers. */
  readonly brokerPort?: PortBug;
  readonly shim?: ShimBug;
  readonly zookeeperMode?: ZookeeperModeBug;
}

/** A planted bug with the profile whose checkers must catch it. */
export interface PlantedBug {
  /** The bug's name. It starts with its number in the catalogue (docs/internals/testing.md), if it has one. */
  readonly bug: string;
  readonly profile: ProfileName;
  readonly plant: Plant;
}

/**
 * The bugs that are planted in ports. Bugs in production code are patches, in `tools/sim/patches`.
 * `npm run sim -- --planted` fails when a bug of either kind is not caught.
 */
export const PLANTED_BUGS: readonly PlantedBug[] = [
  inPort('quorum', 'snapshot with a record too many', 'snapshots hold their last record twice'),
  inPort('quorum', '25 snapshot named before it is durable', 'snapshots are not synced'),
  inPort('quorum', '27 failed sync retried and believed', 'failed syncs are retried'),
  inPort('quorum', 'names believed without a sync of their directory', 'directories are not synced'),
  inPort('controller', '14 unclean election although it is off', 'unclean elections are always on'),
  inPort('controller', 'broker epoch unchecked', 'broker epochs are taken for current'),
  inPort('controller', 'acts on what is not committed', 'appends are reported as committed'),
  inPort('controller', 'two active controllers acting', 'resigning is not reported'),
  inPort('zookeeper', 'versions of znodes unchecked', 'versions of znodes are not compared'),
  inPort('zookeeper', 'numbers of znodes given again', 'numbers go on from the last znode that is there'),
  inPort('zookeeper', 'sessions end that live', 'signs of life are not heeded'),
  inShim('29 ephemeral znodes outlive their session', 'ends of sessions are not heard of'),
  inShim('30 watches set again without their zxid', 'missed watch events are not sent'),
  inShim('events sent after the change is visible', 'events come behind the next reply'),
  inShim('events sent twice', 'events are sent twice'),
  inShim('own writes not seen', 'writes are acknowledged before the tree has them'),
  inShim('syncs wait for nothing', 'nothing was committed before a sync'),
  inShim('clients served whose sessions end', 'renewals count when they are sent'),
  inShim('writes carried out twice', 'slow calls are sent again'),
  inZookeeperMode('controller epoch unchecked', 'the epoch is not checked'),
  inZookeeperMode('znodes written without a condition', 'writes have no condition'),
  inZookeeperMode('lost watches', 'watch events are dropped'),
  inZookeeperMode('LeaderAndIsr out of order', 'the former leader comes last'),
  inZookeeperMode('StopReplica of a topic made again', 'replicas are stopped by name'),
  inBrokerPort('a follower keeps its divergent tail', 'logs are cut at their own end'),
  inPort('cluster', '12 a previous incarnation joins the ISR', 'epochs of proposed members are not compared'),
  inPort('cluster', '13 every restart counts as a clean shutdown', 'restarts count as clean shutdowns'),
  inBrokerPort('16 duplicates are looked for in one batch', 'one batch of a producer is remembered'),
  inBrokerPort('followers do not learn of producers', 'followers forget producers'),
  inBrokerPort('17 producers forgotten over a restart', 'producer snapshots are empty'),
  inBrokerPort('18 a batch is taken for an aborted one', 'aborted batches are remembered'),
  inBrokerPort('share group: a failed state write is confirmed', 'failed share state writes are confirmed'),
  inBrokerPort('share group: a released record is skipped', 'a release counts as an accept'),
  inBrokerPort('share group: a rejected record is redelivered', 'a reject counts as a release'),
  inBrokerPort('20 a late marker ends the next transaction', 'markers end transactions of their own epoch'),
  inBrokerPort('22 aborted by producer id without epoch', 'aborts end whatever their producer has open'),
  inBrokerPort('a zombie producer adds partitions', 'AddPartitionsToTxn ignores the producer epoch'),
  inBrokerPort('a zombie producer ends a transaction', 'EndTxn ignores the producer epoch'),
  inBrokerPort('offsets of an aborted transaction are committed', 'abort markers commit offsets'),
  inBrokerPort('pending offsets count as stable', 'OffsetFetch ignores require_stable'),
  inBrokerPort('stable before the marker is replicated', 'the last stable offset ignores unreplicated markers'),
  inBrokerPort('an aborted transaction is not listed', 'aborted transactions are listed from the fetch offset'),
  inBrokerPort('a zombie member commits with a stale generation', 'OffsetCommit ignores the generation'),
  inBrokerPort('a zombie member commits with a stale member epoch', 'OffsetCommit ignores the member epoch'),
  inBrokerPort('23 former members commit offsets', 'commits skip the membership check'),
  inBrokerPort('24 partitions given before they are let go of', 'members have let go of everything'),
  inBrokerPort('26 logs unchecked after a crash', 'logs are not checked after a crash'),
  inBrokerPort('27 failed sync of a replica retried and believed', 'failed syncs are retried'),
];

function inBrokerPort(bug: string, brokerPort: PortBug): PlantedBug {
  return { bug, profile: 'cluster', plant: { brokerPort } };
}

function inPort(profile: PlantedBug['profile'], bug: string, port: PortBug): PlantedBug {
  return { bug, profile, plant: { port } };
}

function inShim(bug: string, shim: ShimBug): PlantedBug {
  return { bug, profile: 'zookeeper', plant: { shim } };
}

function inZookeeperMode(bug: string, zookeeperMode: ZookeeperModeBug): PlantedBug {
  return { bug, profile: 'zookeeper-mode', plant: { zookeeperMode } };
}
