import { MalformedInput } from '@milena/bytes';
import type { Offset, Result } from '@milena/model';
import {
  ZkMigrationService,
  type MigrationFinding as WireMigrationFinding,
  type MigrationStatus as WireMigrationStatus,
} from '@milena/proto/controller/migration';
import { MIGRATION_PHASES, type MigrationFinding, type MigrationStatus } from '@milena/zookeeper-controller';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetFromWire, uuidFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire, type WireOutcome } from './wire-outcome';

/** A broker in ZooKeeper mode that is ready for the migration to KRaft. */
export interface ZkBrokerAnnouncement {
  readonly clusterId: string;
  readonly brokerId: number;
  /** The czxid of the broker's znode. */
  readonly brokerEpoch: Offset;
}

/** A request to roll back or finalize the migration. */
export interface EndMigrationRequest {
  readonly principal: string;
  readonly validateOnly: boolean;
  readonly timeoutMs: number;
}

type NoFields = Readonly<Record<string, never>>;

const noFields = { toWire: (_: NoFields) => ({}), fromWire: (): NoFields => ({}) };

const endRequest = {
  toWire: (request: EndMigrationRequest) => request,
  fromWire: ({ principal, validateOnly, timeoutMs }: EndMigrationRequest): EndMigrationRequest => ({
    principal,
    validateOnly,
    timeoutMs: naturalFromWire(timeoutMs, 'timeout'),
  }),
};

const statusResponse = {
  toWire: (result: Result<MigrationStatus>) => ({
    ...outcomeToWire(result),
    ...(result.ok ? { status: statusToWire(result.value) } : {}),
  }),
  fromWire: (message: WireOutcome & { readonly status?: WireMigrationStatus | undefined }): Result<MigrationStatus> =>
    outcomeFromWire(message, () => statusFromWire(message.status)),
};

function findingToWire({ severity, code, message }: MigrationFinding) {
  return { isBlocker: severity === 'BLOCKER', code, message };
}

function findingFromWire({ isBlocker, code, message }: WireMigrationFinding): MigrationFinding {
  return { severity: isBlocker ? 'BLOCKER' : 'WARNING', code, message };
}

function statusToWire(status: MigrationStatus) {
  return {
    ...status,
    migrationId: status.migrationId ?? '',
    zkBrokers: [...status.zkBrokers],
    kraftBrokers: [...status.kraftBrokers],
    waitingFor: [...status.waitingFor],
    findings: status.findings.map(findingToWire),
    writeBehindLag: BigInt(status.writeBehindLag),
  };
}

function statusFromWire(message: WireMigrationStatus | undefined): MigrationStatus {
  const phase = MIGRATION_PHASES.find((name) => name === message?.phase);
  if (message === undefined || phase === undefined)
    throw new MalformedInput(`unknown migration phase ${message?.phase}`);
  const { zkBrokers, kraftBrokers, isComplete, nextStep } = message;
  const id = message.migrationId === '' ? {} : { migrationId: uuidFromWire(message.migrationId) };
  return {
    phase,
    ...id,
    zkBrokers,
    kraftBrokers,
    isComplete,
    nextStep,
    waitingFor: message.waitingFor.map(({ nodeId, reason }) => ({ nodeId, reason })),
    findings: message.findings.map(findingFromWire),
    writeBehindLag: offsetFromWire(message.writeBehindLag),
  };
}

/** Reports to the active KRaft controller that a broker in ZooKeeper mode is ready for the migration. */
export const announceZkBrokerRpc = defineRpc(
  ZkMigrationService.method.announceZkBroker,
  {
    toWire: (request: ZkBrokerAnnouncement) => ({ ...request, brokerEpoch: BigInt(request.brokerEpoch) }),
    fromWire: (message): ZkBrokerAnnouncement => ({
      clusterId: message.clusterId,
      brokerId: naturalFromWire(message.brokerId, 'broker id'),
      brokerEpoch: offsetFromWire(message.brokerEpoch),
    }),
  },
  {
    toWire: (response: Result<null>) => outcomeToWire(response),
    fromWire: (message): Result<null> => outcomeFromWire(message, () => null),
  },
);

/** Returns the status of the migration from ZooKeeper mode to KRaft. */
export const describeMigrationRpc = defineRpc(ZkMigrationService.method.describeMigration, noFields, statusResponse);

/** Checks the cluster's znodes for blockers of the migration, and for metadata that will not carry over. */
export const checkMigrationRpc = defineRpc(ZkMigrationService.method.checkMigration, noFields, {
  toWire: (result: Result<readonly MigrationFinding[]>) => ({
    ...outcomeToWire(result),
    findings: result.ok ? result.value.map(findingToWire) : [],
  }),
  fromWire: (message): Result<readonly MigrationFinding[]> =>
    outcomeFromWire(message, () => message.findings.map(findingFromWire)),
});

/** Rolls the migration back, and responds when the brokers can elect a controller again. */
export const rollbackMigrationRpc = defineRpc(ZkMigrationService.method.rollbackMigration, endRequest, statusResponse);

/** Finalizes the migration, which cannot be undone. */
export const finalizeMigrationRpc = defineRpc(ZkMigrationService.method.finalizeMigration, endRequest, statusResponse);
