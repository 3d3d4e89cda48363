import {
  checkMigrationRpc,
  describeMigrationRpc,
  finalizeMigrationRpc,
  rollbackMigrationRpc,
} from '@milena/cluster-protocol';
import { failure, success } from '@milena/model';
import type { MigrationStatus } from '@milena/zookeeper-controller';
import { GatewayFixture, testUuid } from '../testing/gateway-fixture';

const migrationId = testUuid(1);
const warning = { severity: 'WARNING', code: 'DELEGATION_TOKENS', message: 'tokens are not copied' } as const;
const blocker = { severity: 'BLOCKER', code: 'ZOOKEEPER_ACCESS', message: 'ZooKeeper is unreachable' } as const;
const status: MigrationStatus = {
  phase: 'HYBRID',
  migrationId,
  zkBrokers: [1],
  kraftBrokers: [2],
  waitingFor: [{ nodeId: 1, reason: 'runs in ZooKeeper mode' }],
  findings: [warning],
  writeBehindLag: 7,
  isComplete: false,
  nextStep: 'Restart broker 1.',
};

describe('MigrationService', () => {
  it('returns the status and the findings of the active controller', async () => {
    const fixture = await GatewayFixture.with();
    fixture.controller(describeMigrationRpc, () => success(success(status)));
    fixture.controller(checkMigrationRpc, () => success(success([blocker])));
    expect(await fixture.call('MigrationService/GetMigration')).toEqual({
      migration: {
        phase: 'PHASE_HYBRID',
        migrationId,
        zkBrokerIds: [1],
        kraftBrokerIds: [2],
        waitingFor: status.waitingFor,
        findings: [{ code: warning.code, message: warning.message }],
        writeBehindLag: '7',
        nextStep: status.nextStep,
      },
    });
    expect(await fixture.call('MigrationService/CheckMigration')).toEqual({
      findings: [{ blocker: true, code: blocker.code, message: blocker.message }],
    });
  });

  it.each([
    ['Rollback', rollbackMigrationRpc],
    ['Finalize', finalizeMigrationRpc],
  ])('passes validate_only of %sMigration to the controller, and returns its rejection', async (verb, rpc) => {
    const fixture = await GatewayFixture.with();
    fixture.controller(rpc, ({ validateOnly }) =>
      success(validateOnly ? success(status) : failure('INVALID_REQUEST', 'no')),
    );
    const method = `MigrationService/${verb}Migration`;
    expect(await fixture.call(method, { validateOnly: true })).toMatchObject({ migration: { phase: 'PHASE_HYBRID' } });
    expect(await fixture.call(method)).toMatchObject({ failure: { code: 'INVALID_REQUEST', message: 'no' } });
  });
});

describe('the health report', () => {
  it.each([
    ['MIGRATION', [warning, blocker], ['The migration from ZooKeeper is blocked: ZooKeeper is unreachable.']],
    ['MIGRATION', [warning], []],
    ['POST_MIGRATION', [blocker], []],
  ] as const)('in state %s reports only a blocker of a migration in progress', async (state, findings, expected) => {
    const fixture = await GatewayFixture.with([{ type: 'ZkMigrationStateRecord', state, migrationId }]);
    fixture.controller(describeMigrationRpc, () => success(success({ ...status, findings })));
    const { reasons } = (await fixture.call('ClusterService/GetClusterHealth'))['health'] as { reasons: string[] };
    expect(reasons.filter((reason) => reason.includes('migration'))).toEqual(expected);
  });
});
