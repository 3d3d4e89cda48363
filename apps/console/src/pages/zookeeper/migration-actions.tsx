import { useQuery } from '@connectrpc/connect-query';
import { Migration_Phase as Phase, MigrationService, type Migration } from '@milena/proto/admin/migration';
import type { ReactNode } from 'react';
import { useMay } from '../../caller/caller';
import { ActionButton, ActionForm } from '../../ui/action';
import { DialogButton } from '../../ui/dialog';
import { Grpcurl } from '../../ui/grpcurl';
import { QueryView } from '../../ui/query-view';
import { MigrationFindings } from './migration-findings';

const { checkMigration, rollbackMigration, finalizeMigration } = MigrationService.method;

/** The buttons that check, roll back and finalize a migration, in the phases that allow it. */
export function MigrationActions({ migration: { phase, migrationId } }: { readonly migration: Migration }): ReactNode {
  const mayAlter = useMay()('ALTER', 'CLUSTER');
  const isWaiting = phase === Phase.WAITING_FOR_CONTROLLERS || phase === Phase.WAITING_FOR_BROKERS;
  const hasEnded = phase === Phase.FINALIZED || phase === Phase.ROLLED_BACK;
  return (
    <>
      {mayAlter && isWaiting && (
        <DialogButton label="Check znodes" isWide>
          <Check />
        </DialogButton>
      )}
      <ActionButton
        label="Roll back"
        title="Roll back the migration"
        variant="danger"
        isAllowed={mayAlter && !hasEnded}
      >
        <ActionForm method={rollbackMigration} request={() => ({})} submitLabel="Roll back" confirmName={migrationId}>
          <p>
            The quorum gives the cluster back to ZooKeeper mode, and the brokers elect a controller among themselves.
            First restart each broker that runs in KRaft mode in ZooKeeper mode.
          </p>
        </ActionForm>
      </ActionButton>
      <ActionButton
        label="Finalize"
        title="Finalize the migration"
        variant="danger"
        isAllowed={mayAlter && phase === Phase.DUAL_WRITE}
      >
        <ActionForm method={finalizeMigration} request={() => ({})} submitLabel="Finalize" confirmName={migrationId}>
          <p>The controllers stop writing to ZooKeeper. This cannot be undone: afterwards no rollback is possible.</p>
        </ActionForm>
      </ActionButton>
    </>
  );
}

function Check(): ReactNode {
  // A check reads all znodes of the cluster.
  const query = useQuery(checkMigration, {}, { refetchInterval: false, refetchOnWindowFocus: false, gcTime: 0 });
  return (
    <>
      <QueryView query={query}>{({ findings }) => <MigrationFindings findings={findings} />}</QueryView>
      <Grpcurl method={checkMigration} request={() => ({})} />
    </>
  );
}
