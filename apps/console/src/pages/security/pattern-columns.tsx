import type { Acl } from '@milena/proto/admin/acl';
import type { Column } from '../../ui/data-table';
import { Badge } from '../../ui/notices';
import { RESOURCE_TYPES } from './acl-text';

/** The columns for the resource pattern of an ACL or a permission. */
export const PATTERN_COLUMNS: readonly Column<Pick<Acl, 'resourceType' | 'resourceName' | 'patternType'>>[] = [
  { title: 'Type', cell: ({ resourceType }) => RESOURCE_TYPES[resourceType] ?? resourceType },
  {
    title: 'Resource',
    kind: 'text',
    cell: ({ resourceName, patternType }) => (
      <>
        <code>{resourceName}</code> {patternType === 'PREFIXED' && <Badge>prefix</Badge>}
      </>
    ),
  },
];
