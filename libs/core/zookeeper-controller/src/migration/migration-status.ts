import { finalizeBlockers, type MetadataImage } from '@milena/metadata';
import type { MigrationCheck } from './check-migration';
import { findingsOf, type MigrationFinding } from './migration-finding';

/** The phases of a migration, as users see them. HYBRID has brokers in ZooKeeper mode; DUAL_WRITE has none. */
export const MIGRATION_PHASES = [
  'NONE',
  'WAITING_FOR_CONTROLLERS',
  'WAITING_FOR_BROKERS',
  'LOADING',
  'HYBRID',
  'DUAL_WRITE',
  'FINALIZED',
  'ROLLED_BACK',
] as const;

/** The phase of a migration; see `MIGRATION_PHASES`. */
type MigrationPhase = (typeof MIGRATION_PHASES)[number];

/** What the active controller knows about the migration. */
export interface MigrationFacts {
  /** The committed image. */
  readonly image: MetadataImage;
  readonly voterIds: readonly number[];
  /** The controllers that are registered with `zookeeper.metadata.migration.enable=true`. */
  readonly readyControllerIds: readonly number[];
  /** Whether /migration belongs to this attempt. The brokers then have no other controller, so the load cannot wait. */
  readonly hasClaim: boolean;
  /** Whether `decideClaim` has returned DONE. */
  readonly isZookeeperDone: boolean;
  /** Number of committed records that ZooKeeper lacks. */
  readonly writeBehindLag: number;
  /** The latest dry run of the load, if there has been one. */
  readonly check?: MigrationCheck | undefined;
  /** The brokers whose current incarnation has recently announced itself. */
  readonly announcedBrokerIds: readonly number[];
  /** The brokers that the controller has not reached on their inter-broker listener. */
  readonly unreachableBrokerIds: readonly number[];
  /** Why the controller cannot use ZooKeeper at the moment. */
  readonly problem?: string | undefined;
}

/** The state of a migration, for `milena migrate status`. */
export interface MigrationStatus {
  readonly phase: MigrationPhase;
  /** Id of this attempt; absent in phase NONE. */
  readonly migrationId?: string;
  /** Ids of the brokers in ZooKeeper mode. */
  readonly zkBrokers: readonly number[];
  /** Ids of the brokers that are registered in KRaft mode. */
  readonly kraftBrokers: readonly number[];
  /** The nodes that hold up the next phase. */
  readonly waitingFor: readonly { readonly nodeId: number; readonly reason: string }[];
  readonly findings: readonly MigrationFinding[];
  /** Number of committed records that ZooKeeper lacks. */
  readonly writeBehindLag: number;
  /** Whether the migration is finalized, or is rolled back and the brokers may elect their own controller. */
  readonly isComplete: boolean;
  /** What the operator should do next. */
  readonly nextStep: string;
}

type Progress = Pick<MigrationStatus, 'phase' | 'waitingFor' | 'nextStep'>;

const FLAG = 'zookeeper.metadata.migration.enable=true';

/** Brokers in ZooKeeper mode learn of no new leader during an outage, so a restart would make partitions unavailable. */
const RESTORE_ACCESS =
  'Resolve the blocker before you restart a broker. ZooKeeper and the brokers in ZooKeeper mode receive no changes.';

/** Computes the status. The controller may claim the cluster and copy its metadata exactly in phase LOADING. */
export function migrationStatus(facts: MigrationFacts): MigrationStatus {
  const { image, check, problem, writeBehindLag } = facts;
  const { state, migrationId } = image.zkMigration;
  const isBeforeLoad = state === 'PRE_MIGRATION';
  const findings = [
    ...findingsOf('BLOCKER', 'ZOOKEEPER_ACCESS', [problem]),
    ...(isBeforeLoad ? (check?.findings ?? []) : []),
  ];
  const registered = (inZookeeperMode: boolean): readonly number[] =>
    image
      .brokers()
      .flatMap(({ id, isMigratingZkBroker = false }) => (isMigratingZkBroker === inZookeeperMode ? [id] : []));
  return {
    ...progress(facts, findings),
    ...(state === 'NONE' ? {} : { migrationId }),
    zkBrokers: isBeforeLoad ? (check?.brokerIds ?? []) : registered(true),
    kraftBrokers: registered(false),
    findings,
    writeBehindLag,
    isComplete: state === 'POST_MIGRATION' || (state === 'ROLLED_BACK' && facts.isZookeeperDone),
  };
}

function progress(facts: MigrationFacts, findings: readonly MigrationFinding[]): Progress {
  switch (facts.image.zkMigration.state) {
    case 'NONE':
      return unblocked(
        'NONE',
        `Nothing: this cluster was created in KRaft mode. A migration needs newly formatted controllers that first start with ${FLAG}.`,
      );
    case 'PRE_MIGRATION':
      return beforeLoad(facts, findings);
    case 'MIGRATION':
      return { ...afterLoad(facts.image), ...(facts.problem === undefined ? {} : { nextStep: RESTORE_ACCESS }) };
    case 'POST_MIGRATION':
      return unblocked('FINALIZED', 'Remove the zookeeper.* keys from the controllers, and stop ZooKeeper.');
    case 'ROLLED_BACK':
      return unblocked(
        'ROLLED_BACK',
        facts.isZookeeperDone
          ? 'Stop the controllers, delete their metadata, and remove the migration keys from the brokers.'
          : 'Keep the controllers and ZooKeeper running until the rollback is complete.',
      );
  }
}

function beforeLoad(facts: MigrationFacts, findings: readonly MigrationFinding[]): Progress {
  const { check, voterIds, readyControllerIds } = facts;
  const loading = unblocked('LOADING', 'Wait while the controller copies the metadata from ZooKeeper.');
  if (facts.hasClaim) return loading;
  const unready = voterIds.filter((id) => !readyControllerIds.includes(id));
  if (unready.length > 0) {
    const waitingFor = unready.map((nodeId) => ({ nodeId, reason: `has not registered with ${FLAG}` }));
    return { phase: 'WAITING_FOR_CONTROLLERS', waitingFor, nextStep: `Start every controller with ${FLAG}.` };
  }
  const phase = 'WAITING_FOR_BROKERS';
  const waitingFor = check === undefined ? [] : awaitedBrokers(check, facts);
  if (findings.some(({ severity }) => severity === 'BLOCKER'))
    return { phase, waitingFor, nextStep: 'Resolve the blockers.' };
  if (check === undefined) return unblocked(phase, 'Wait while the controller checks the metadata in ZooKeeper.');
  if (waitingFor.length === 0 && check.brokerIds.length > 0) return loading;
  const nextStep = `Restart the brokers one at a time with ${FLAG} and controller.quorum.bootstrap.servers.`;
  return { phase, waitingFor, nextStep };
}

function awaitedBrokers({ brokerIds, liveBrokers }: MigrationCheck, facts: MigrationFacts): Progress['waitingFor'] {
  const live = new Set(liveBrokers.map(({ brokerId }) => brokerId));
  const announced = new Set(facts.announcedBrokerIds);
  const unreachable = new Set(facts.unreachableBrokerIds);
  return brokerIds.flatMap((nodeId) => {
    if (!live.has(nodeId)) return [{ nodeId, reason: 'has replicas and is offline' }];
    if (!announced.has(nodeId)) return [{ nodeId, reason: `runs without ${FLAG}, or cannot reach the quorum` }];
    return unreachable.has(nodeId) ? [{ nodeId, reason: 'is unreachable on its inter-broker listener' }] : [];
  });
}

function afterLoad(image: MetadataImage): Progress {
  const waitingFor = finalizeBlockers(image);
  if (waitingFor.length === 0)
    return unblocked('DUAL_WRITE', 'Run `milena migrate finalize` once you are sure that you will not roll back.');
  const nextStep = 'Restart the brokers one at a time with process.roles=broker and without the zookeeper.* keys.';
  return { phase: 'HYBRID', waitingFor, nextStep };
}

function unblocked(phase: MigrationPhase, nextStep: string): Progress {
  return { phase, waitingFor: [], nextStep };
}
