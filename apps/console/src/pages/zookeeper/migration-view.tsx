import { useQuery } from '@connectrpc/connect-query';
import {
  Migration_Phase as Phase,
  MigrationService,
  type Migration,
  type MigrationHoldup,
} from '@milena/proto/admin/migration';
import type { ReactNode } from 'react';
import { NodeNames } from '../../cluster/node-names';
import { plural } from '../../format/numbers';
import { DataTable, type Column } from '../../ui/data-table';
import { Facts } from '../../ui/facts';
import { Empty, Notice } from '../../ui/notices';
import { Card } from '../../ui/page';
import { QueryView } from '../../ui/query-view';
import { MigrationActions } from './migration-actions';
import { MigrationFindings } from './migration-findings';

const STEPS = [
  [Phase.WAITING_FOR_CONTROLLERS, 'Waiting for controllers'],
  [Phase.WAITING_FOR_BROKERS, 'Waiting for brokers'],
  [Phase.LOADING, 'Copying metadata'],
  [Phase.HYBRID, 'Hybrid'],
  [Phase.DUAL_WRITE, 'Dual write'],
  [Phase.FINALIZED, 'Finalized'],
] as const;

const HOLDUP_COLUMNS: readonly Column<MigrationHoldup>[] = [
  { title: 'Node', cell: ({ nodeId }) => <NodeNames names={[`nodes/${nodeId}`]} /> },
  { title: 'Reason', kind: 'text', cell: ({ reason }) => reason },
];

/** The state of the migration from ZooKeeper mode to KRaft. */
export function MigrationView(): ReactNode {
  const query = useQuery(MigrationService.method.getMigration, {});
  return (
    <QueryView query={query}>
      {({ migration }) =>
        migration === undefined || migration.phase === Phase.NONE ? (
          <Card title="No migration">
            <Empty>
              This cluster runs in KRaft mode, and its controllers were not formatted for a migration from ZooKeeper.
            </Empty>
          </Card>
        ) : (
          <Progress migration={migration} />
        )
      }
    </QueryView>
  );
}

function Progress({ migration }: { readonly migration: Migration }): ReactNode {
  const { phase, migrationId, zkBrokerIds, kraftBrokerIds, waitingFor, findings, writeBehindLag, complete, nextStep } =
    migration;
  const current = STEPS.findIndex(([each]) => each === phase);
  return (
    <>
      <Card title="Migration to KRaft" actions={<MigrationActions migration={migration} />}>
        {phase === Phase.ROLLED_BACK ? (
          <Notice tone="warning" title="Rolled back">
            The quorum no longer controls the cluster.
          </Notice>
        ) : (
          <ol className="migration-steps" aria-label="Phases">
            {STEPS.map(([each, label], index) => (
              <li
                key={each}
                className={index <= current ? 'reached' : undefined}
                aria-current={index === current && 'step'}
              >
                {label}
              </li>
            ))}
          </ol>
        )}
        {nextStep !== '' && (
          <Notice tone={complete ? 'success' : 'info'} title="Next step">
            {nextStep}
          </Notice>
        )}
        <Facts
          items={{
            'Migration id': <span className="mono">{migrationId}</span>,
            'Brokers in ZooKeeper mode': zkBrokerIds.join(', ') || 'None',
            'Brokers in KRaft mode': kraftBrokerIds.join(', ') || 'None',
            'Not yet written to ZooKeeper': plural(writeBehindLag ?? 0n, 'record'),
          }}
        />
      </Card>
      {waitingFor.length > 0 && (
        <Card title="Waiting for" description="These nodes hold up the next phase.">
          <DataTable
            label="Waiting for"
            columns={HOLDUP_COLUMNS}
            rows={waitingFor}
            rowKey={(_node, index) => index}
            empty=""
          />
        </Card>
      )}
      {findings.length > 0 && (
        <Card title="Blockers and warnings">
          <MigrationFindings findings={findings} />
        </Card>
      )}
    </>
  );
}
