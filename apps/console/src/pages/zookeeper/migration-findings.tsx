import type { MigrationProblem } from '@milena/proto/admin/migration';
import type { ReactNode } from 'react';
import { formatCount } from '../../format/numbers';
import { DataTable, type Column } from '../../ui/data-table';
import { Badge } from '../../ui/notices';

const ROWS_MAX = 100;

const COLUMNS: readonly Column<MigrationProblem>[] = [
  { title: 'Code', cell: ({ code }) => <span className="mono">{code}</span> },
  {
    title: 'Kind',
    cell: ({ blocker }) => (blocker ? <Badge tone="danger">Blocker</Badge> : <Badge tone="warning">Warning</Badge>),
  },
  { title: 'Problem', kind: 'text', cell: ({ message }) => message },
];

/** The problems of a migration, blockers first. */
export function MigrationFindings({ findings }: { readonly findings: readonly MigrationProblem[] }): ReactNode {
  const rows = findings.toSorted((left, right) => Number(right.blocker) - Number(left.blocker)).slice(0, ROWS_MAX);
  return (
    <>
      <DataTable
        label="Findings"
        columns={COLUMNS}
        rows={rows}
        rowKey={(_finding, index) => index}
        empty="Nothing blocks the migration."
      />
      {findings.length > ROWS_MAX && (
        <p className="muted">{formatCount(findings.length - ROWS_MAX)} more are not shown.</p>
      )}
    </>
  );
}
