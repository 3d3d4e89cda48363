import type { MetadataRecord, RegisterBrokerRecord, ZkMigrationState } from '@milena/metadata';
import { uuidFromBytes } from '@milena/model';
import { loadCluster } from '../load/load-cluster';
import { imageOf, registerBrokers } from '../testing/test-controller';
import { ZnodeStore } from '../testing/znode-store';
import type { MigrationCheck } from './check-migration';
import { migrationStatus, type MigrationFacts } from './migration-status';

const migrationId = uuidFromBytes(Buffer.alloc(16, 9));
const store = new ZnodeStore();
registerBrokers(store);
const liveBrokers = loadCluster(store.found(), () => migrationId).records as readonly RegisterBrokerRecord[];
const check: MigrationCheck = {
  clusterId: 'cluster',
  brokerIds: [1, 2, 3, 4],
  liveBrokers,
  topicCount: 0,
  partitionCount: 0,
  findings: [],
};

/** The status of a quorum for which everything is ready, except for `facts`. */
function statusOf(state: ZkMigrationState, facts: Partial<MigrationFacts> = {}, records: MetadataRecord[] = []) {
  return migrationStatus({
    image: imageOf({ records: [{ type: 'ZkMigrationStateRecord', state, migrationId }, ...records], leftOut: [] }),
    voterIds: [100, 101],
    readyControllerIds: [100, 101],
    hasClaim: false,
    isZookeeperDone: false,
    writeBehindLag: 0,
    check,
    announcedBrokerIds: [1, 2, 3, 4],
    unreachableBrokerIds: [],
    ...facts,
  });
}

describe('migrationStatus', () => {
  const finding = { code: 'A', message: 'a' };

  it.each<[Partial<MigrationFacts>, string, number[]]>([
    [{}, 'LOADING', []],
    [{ check: { ...check, findings: [{ ...finding, severity: 'WARNING' }] } }, 'LOADING', []],
    [{ hasClaim: true, readyControllerIds: [], announcedBrokerIds: [] }, 'LOADING', []],
    [{ readyControllerIds: [100] }, 'WAITING_FOR_CONTROLLERS', [101]],
    [{ check: undefined }, 'WAITING_FOR_BROKERS', []],
    [{ problem: 'no connection' }, 'WAITING_FOR_BROKERS', []],
    [{ check: { ...check, findings: [{ ...finding, severity: 'BLOCKER' }] } }, 'WAITING_FOR_BROKERS', []],
    [{ check: { ...check, brokerIds: [], liveBrokers: [] } }, 'WAITING_FOR_BROKERS', []],
    [{ check: { ...check, liveBrokers: liveBrokers.slice(1) } }, 'WAITING_FOR_BROKERS', [1]],
    [{ announcedBrokerIds: [1, 3, 4], unreachableBrokerIds: [4] }, 'WAITING_FOR_BROKERS', [2, 4]],
  ])('allows the load only when everything is ready, and names the nodes that are not: %#', (facts, phase, ids) => {
    const status = statusOf('PRE_MIGRATION', facts);
    expect([status.phase, status.waitingFor.map(({ nodeId }) => nodeId)]).toEqual([phase, ids]);
  });

  it('is HYBRID until the last broker has left ZooKeeper mode', () => {
    const mixed = liveBrokers.map((broker) => ({ ...broker, isMigratingZkBroker: broker.brokerId === 3 }));
    expect(statusOf('MIGRATION', {}, mixed)).toMatchObject({
      phase: 'HYBRID',
      migrationId,
      zkBrokers: [3],
      kraftBrokers: [1, 2, 4],
      waitingFor: [{ nodeId: 3 }],
    });
    expect(statusOf('MIGRATION', {}, [...liveBrokers])).toMatchObject({ phase: 'DUAL_WRITE', isComplete: false });
  });

  it('does not advise restarting brokers while ZooKeeper receives no changes', () => {
    const brokers = liveBrokers.map((broker) => ({ ...broker, isMigratingZkBroker: true }));
    expect(statusOf('MIGRATION', {}, brokers).nextStep).toMatch(/^Restart/);
    expect(statusOf('MIGRATION', { problem: 'no connection' }, brokers).nextStep).toMatch(/^Resolve/);
  });

  it('reports a rollback as complete only once ZooKeeper is released', () => {
    expect(statusOf('ROLLED_BACK').isComplete).toBe(false);
    expect(statusOf('ROLLED_BACK', { isZookeeperDone: true }).isComplete).toBe(true);
  });
});
